import type { FaultSurface, Zone } from '../../../faults/surface.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { OPERATION } from '../../storage/prepare.ts';
import { write32 } from '../../storage/record.ts';
import { FILE, HEADER_SECTOR_BYTES } from '../../vsr/config.ts';
import { SUPERBLOCK_COPIES, SUPERBLOCK_COPY_BYTES } from '../../vsr/superblock.ts';
import type { KimberliteCluster } from '../cluster.ts';
import { firstVoterCount } from '../hosts.ts';
import type { Batching } from '../server/batching.ts';
import { SETTING } from '../server/machine.ts';
import { PoisonOp } from '../server/poison-op.ts';
import { identitySurface } from './fault-identity.ts';
import type { FaultHooks } from './fault-kinds.ts';
import type { Simulation } from './simulation.ts';

type LoadSurface = Required<Pick<FaultHooks, 'offerLoad' | 'setCost'>>;

/** What faults may do where there is background load. */
function loadSurface(batching: Batching): LoadSurface {
  return {
    offerLoad: (opsPerS) => {
      const before = batching.load.offeredPerS;
      batching.load.offeredPerS = opsPerS;
      return before;
    },
    setCost: (host, nsPerOp) => {
      batching.setHot(host, nsPerOp);
      return true;
    },
  };
}

/** A change of a cluster setting like any other: the first client's host sends it, and the log carries it. */
function setWrong(cluster: KimberliteCluster, key: string, value: number): boolean {
  const setting = key === 'max-batch-size' || key === 'batching-enabled' ? SETTING[key] : 0;
  const client = cluster.clients[0] ?? null;
  if (setting === 0 || client === null) return false;
  const body = new Uint8Array(8);
  write32(body, 0, setting);
  write32(body, 4, value);
  client.plan({ operation: OPERATION.config, key: 0, value: 0, body });
  return true;
}

/** The interval of some hosts' compaction in seconds; 0 switches it off there. */
function switchCompaction(simulation: Simulation, hosts: readonly number[], seconds: number): boolean {
  const compaction = simulation.fleet?.compaction ?? null;
  if (compaction === null) return false;
  for (const host of hosts) {
    if (seconds === 0) compaction.disabled.add(host);
    else compaction.setEvery(host, seconds * 1_000_000);
  }
  return true;
}

/** Changes of settings, where there are settings that can be wrong. */
function settingSurface(simulation: Simulation): Pick<FaultHooks, 'changeSetting'> {
  const { cluster, plan } = simulation;
  if (cluster.batching === null && plan.compaction === undefined) return {};
  return {
    changeSetting: (hosts, key, value) =>
      key === 'compaction' ? switchCompaction(simulation, hosts, value) : setWrong(cluster, key, value),
  };
}

/** Releases with something wrong, where the servers are installed from packages or images. */
function releaseSurface(simulation: Simulation): Pick<FaultHooks, 'releases'> {
  const { cluster, plan } = simulation;
  if (plan.deployment === undefined) return {};
  return {
    releases: {
      regress: (label, release, kind, amount) => cluster.releases.addDefect({ label, release, kind, ...amount }),
      mend: (label) => cluster.releases.removeDefect(label),
    },
  };
}

/** Queries of people and programs beside the plan's clients, and the pace of those. */
function clientLoad(cluster: KimberliteCluster): Required<FaultSurface>['load'] {
  return {
    connect: (host, spec, delayUs) => {
      const queries = cluster.queries[host];
      if (queries === undefined) return null;
      const session = queries.connect(spec, delayUs);
      return () => queries.disconnect(session);
    },
    pace: (host, thinkUs) => {
      if (thinkUs < 0) cluster.paces.delete(host);
      else cluster.paces.set(host, thinkUs);
    },
  };
}

/** Who leads the newest view that any server has been in. */
function firstInLine({ nodes }: KimberliteCluster): number {
  const [newest] = nodes.flatMap((node) => node?.vsr.replica ?? []).sort((left, right) => right.view - left.view);
  return newest?.leaderOf(newest.view) ?? 0;
}

/** Where a server stands in its work, as it would print it. */
function activityOf(cluster: KimberliteCluster, host: number): string {
  const node = cluster.nodes[host];
  if (node === undefined || node === null) return '';
  const { view, op, commit } = node.vsr.replica;
  return `${node.status}, view ${view}, op ${op}, commit ${commit}`;
}

export const ZONE_NAMES = [
  { name: 'superblock', holds: 'copies' },
  { name: 'journal-headers', holds: 'slots' },
  { name: 'journal-prepares', holds: 'slots' },
  { name: 'checkpoint', holds: 'files' },
] as const;

function zonesOf({ cluster, plan }: Simulation): Zone[] {
  const { journalSlots: units, slotBytes } = plan.cluster;
  const [superblock, headers, prepares, checkpoint] = ZONE_NAMES;
  const newestBytes = (host: number): number | undefined => {
    const replica = cluster.nodes[host]?.vsr.replica;
    return replica?.journal.entry(replica.op)?.record.length;
  };
  const newestUnit = (host: number): number | null => {
    const replica = cluster.nodes[host]?.vsr.replica;
    return replica === undefined ? null : replica.journal.slotOf(replica.op);
  };
  return [
    { ...superblock, file: FILE.superblock, unitBytes: SUPERBLOCK_COPY_BYTES, units: SUPERBLOCK_COPIES },
    { ...headers, file: FILE.headers, unitBytes: HEADER_SECTOR_BYTES, units, newestUnit },
    { ...prepares, file: FILE.prepares, unitBytes: slotBytes, units, newestUnit, newestBytes },
    { ...checkpoint, file: FILE.checkpoint[0], unitBytes: 4096, units: 1 },
  ];
}

function hooksOf(simulation: Simulation): FaultHooks {
  const { cluster } = simulation;
  const { batching } = cluster;
  return {
    ...(batching === null ? {} : loadSurface(batching)),
    ...settingSurface(simulation),
    ...identitySurface(simulation),
    failBackups: (host, days) => {
      const { fleet } = simulation;
      if (fleet === null) return false;
      if (days < 0) fleet.localBackups.works(host);
      else fleet.localBackups.fail(host, days);
      return true;
    },
    readers: cluster.readers,
    poison: (on) => cluster.poison(on ? new PoisonOp((host) => void simulation.assertionsDue.add(host)) : null),
    ...releaseSurface(simulation),
  };
}

/** What faults may do to a Kimberlite cluster, in words that know no cluster. */
export function faultSurface(simulation: Simulation): FaultSurface {
  const { cluster, plan } = simulation;
  return {
    own: hooksOf(simulation),
    world: cluster.world,
    replicaHosts: cluster.replicaHosts,
    clientHosts: cluster.clientHosts,
    ...(cluster.standbyHosts.length === 0 ? {} : { standbyHosts: cluster.standbyHosts }),
    quorum: Math.floor(firstVoterCount(plan.cluster) / 2) + 1,
    primaryHost: () => cluster.primaryHost(),
    firstInLine: () => firstInLine(cluster),
    ...(simulation.maintenance === null ? {} : { maintenance: simulation.maintenance }),
    zones: zonesOf(simulation),
    corruptMemory: (host) => {
      const replica = cluster.nodes[host]?.vsr.replica;
      if (replica === undefined || (cluster.world.machines[host] as Machine).process === null) return false;
      // A flipped bit in the commit number: more is said to be committed than the log holds (catalogue, scn5).
      replica.commit = replica.op + 4_096;
      simulation.injectedViolations.add(host);
      simulation.assertionsDue.add(host);
      simulation.sample(host);
      return true;
    },
    activity: (host) => activityOf(cluster, host),
    crashClient: (host) => {
      const machine = cluster.world.machines[host] as Machine;
      machine.stop('crash');
      machine.scheduleStart(500_000);
    },
    load: clientLoad(cluster),
    isHealthy: (host) => {
      const seen = cluster.observation(host);
      // Until the superblock says that it has recovered, a restart takes the vote again.
      const isStored = cluster.nodes[host]?.vsr.replica.superblock.current?.mustRecover !== true;
      return seen !== null && seen.status === 'normal' && !seen.mustRecover && seen.settled && isStored;
    },
  };
}
