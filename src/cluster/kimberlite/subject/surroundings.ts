import type { Health } from '../../../engine/checkers/healthy-majorities.ts';
import { slowestOf } from '../../../plan/hardware.ts';
import type { LinkPlan } from '../../../plan/plan.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import type { Us } from '../../../sim/time.ts';
import type { Timing } from '../../vsr/properties/availability/bounds.ts';
import type { Clocks } from '../../vsr/properties/log/cluster-time.ts';
import type { LossyLinks } from '../../vsr/properties/views/losses.ts';
import type { KimberliteCluster } from '../cluster.ts';
import { isRecoverable } from './recoverable.ts';
import type { Simulation } from './simulation.ts';

/* Hosts, links and clocks as the properties of time and availability see them. */

/** A link that loses or damages more than 3 % is none over which replicas "can talk". */
const LOSS_PER_65536_MAX = 1_966;

/** Under these faults heartbeats say nothing of a link: they pass alone, or come again from a primary that is gone. */
const MISLEADING: readonly string[] = ['net.hold', 'net.echo-on-change'];

export function healthOf(simulation: Simulation): Health {
  const { cluster } = simulation;
  const { network } = slowestOf(cluster.plan);
  return {
    isHealthy: (replica) => isHealthy(simulation, replica),
    areInTouch: (one, other) =>
      isGood(cluster, network, one, other) &&
      isGood(cluster, network, other, one) &&
      belongTogether(cluster, one, other),
    electoratesOf: (replica) => cluster.nodes[replica]?.vsr.replica.electorates ?? [],
    wholeSinceUs: (replicas) => {
      if (!isRecoverable(simulation, replicas)) return -1;
      const damage = cluster.world.ledger.entries.filter(({ host }) => replicas.includes(host));
      return damage.reduce((latestUs, { clearedUs }) => Math.max(latestUs, clearedUs), 0);
    },
  };
}

/** Faults of the network show on the links; any other that is at work on a host makes it unhealthy, however mild. */
function isHealthy({ cluster, engine }: Simulation, replica: number): boolean {
  const seen = cluster.observation(replica);
  if (seen === null || seen.mustRecover || seen.isolated || seen.retired === true) return false;
  if (machineOf(cluster, replica).paused || refusesLoad(cluster, replica)) return false;
  for (const { fault, hosts } of engine.nemesis.inForce) {
    if (MISLEADING.includes(fault.kind)) return false;
    if (hosts.includes(replica) && !fault.kind.startsWith('net.')) return false;
  }
  return true;
}

/** A setting under which a server has to refuse the clients' requests: no protocol can do anything about that. */
function refusesLoad({ batching, nodes, plan }: KimberliteCluster, replica: number): boolean {
  const node = nodes[replica] ?? null;
  if (batching === null || node === null) return false;
  return batching.environment(replica, node.machine).bodyBytesMax() < plan.workload.bodyBytesMax;
}

/** Open, and no slower than the plan's own links, from which the bounds are computed. */
function isGood({ world }: KimberliteCluster, network: LinkPlan, from: number, to: number): boolean {
  const link = world.network.link(from, to);
  return (
    link.cutCount === 0 &&
    link.clogUntilUs <= world.nowUs &&
    link.busyUntilUs <= world.nowUs + 8 * network.latencyUsMean &&
    link.lossPer65536 + link.corruptPer65536 <= LOSS_PER_65536_MAX &&
    Math.max(link.latencyUsMin, link.latencyUsMean) <= network.latencyUsMean &&
    link.reorderUsMax <= network.reorderUsMax &&
    link.bytesPerMs === network.bytesPerMs &&
    link.queueMax === network.queueMax &&
    (world.scheduling?.delayUs(from, to) ?? 0) === 0
  );
}

/** Servers of one epoch whose clocks agree. Nothing of the kind is asked of a client. */
function belongTogether(cluster: KimberliteCluster, one: number, other: number): boolean {
  if (Math.max(one, other) >= cluster.serverHosts.length) return true;
  const apartUs = Math.abs(machineOf(cluster, one).wallUs() - machineOf(cluster, other).wallUs());
  return (
    2 * apartUs <= cluster.config.clockToleranceUs &&
    cluster.observation(one)?.epoch === cluster.observation(other)?.epoch
  );
}

/** With the longest election timeout that was configured, in the plan or by an operator. */
export function timingOf({ config, nodes }: KimberliteCluster, commitUs: Us): Timing {
  let { electionTimeoutUs } = config;
  for (const node of nodes) electionTimeoutUs = Math.max(electionTimeoutUs, node?.machine.electionTimeoutUs ?? 0);
  const clockUs = 2 * (config.clockWindowUs + config.pingUs);
  return { electionTimeoutUs, abdicateUs: config.abdicateUs, clockUs, commitUs };
}

/** Half of the shortest election timeout that was configured: the other half is for clocks that run fast. */
export function silenceUsOf({ config, nodes }: KimberliteCluster, replica: number): Us {
  const setUs = nodes[replica]?.machine.electionTimeoutUs ?? 0;
  return Math.floor(Math.min(config.electionTimeoutUs, setUs > 0 ? setUs : config.electionTimeoutUs) / 2);
}

export function clocksOf(cluster: KimberliteCluster): Clocks {
  const { clockToleranceUs, clockEpochUs, clockWindowUs, pingUs } = cluster.config;
  return {
    toleranceUs: clockToleranceUs,
    // A window stays open for three times its length at most, and pings are half their interval apart at least.
    roundsMax: Math.ceil((2 * (clockEpochUs + 4 * clockWindowUs)) / pingUs),
    monotonicUs: (replica) => machineOf(cluster, replica).monotonicUs(),
    wallUs: (replica) => machineOf(cluster, replica).wallUs(),
    isPrompt: (replica) => !machineOf(cluster, replica).paused && machineOf(cluster, replica).cpu.isPrompt,
    quorumOf: (replica) => Math.floor((cluster.nodes[replica]?.vsr.replica.membership.voters.length ?? 0) / 2) + 1,
  };
}

export function lossyLinksOf({ world: { network }, config }: KimberliteCluster): LossyLinks {
  return {
    lostBetween: (one, other) => network.link(one, other).dropped + network.link(other, one).dropped,
    streakUs: Math.floor(config.electionTimeoutUs / 2),
    retryUs: config.prepareRetryUs,
  };
}

function machineOf({ world }: KimberliteCluster, host: number): Machine {
  return world.machines[host] as Machine;
}
