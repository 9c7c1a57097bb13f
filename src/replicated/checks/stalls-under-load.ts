/**
 * Watches a sustained load for two stalls: that of a cluster in which a node still reaches a majority, and that of a
 * healthy node. Correct systems may have both, so they are only listed, unless `promises` rule them out.
 * It looks back at the history whenever a fault begins or ends, and adds no event to the run.
 */

import { type Attempt, isOk, returnOf } from '../../engine/histories/workloads/attempt.ts';
import { kindOf } from '../../engine/histories/workloads/kind-table.ts';
import { partOf } from '../../faults/kind.ts';
import type { FaultPlan } from '../../plan/plan.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { MS, type Us } from '../../sim/time.ts';
import { onlyKeepsAway } from '../../system/faults/traits.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import type { WorkloadClients } from '../clients/clients.ts';
import { takeTurns } from '../clients/serving-pattern.ts';
import type { Membership } from '../members/membership.ts';
import { type ClusterCheck, downtimeOf } from './context.ts';
import { LISTED_OUTAGE_MS } from './steadiness.ts';
import { countPromise, hintOf, notice } from './switches.ts';

/** `listed` has the words for one that no promise rules out. */
const STALLS = {
  partialOutageMs: {
    site: 'connected-node-makes-no-progress',
    words: 'no write was acknowledged for {waitedUs}, although {on} still reached a majority',
    switch: 'promises.partialOutageMs',
    unserved: 'node',
    listed: 'a cluster in which a node still reached a majority, and that acknowledged no write',
  },
  nodeOutageMs: {
    site: 'healthy-node-does-not-serve',
    words: '{on} served no write for {waitedUs} under load, although no fault was in force',
    switch: 'promises.nodeOutageMs',
    unserved: 'node',
    listed: 'a healthy node that served no write under load',
  },
} as const;

/** The fault that sustains the load begins this check. */
export const STALLS_UNDER_LOAD: ClusterCheck = {
  meaning: 'Under a sustained load, a cluster serves while a node reaches a majority, and so does each healthy node.',
  failures: Object.values(STALLS),
};

export interface Watched {
  readonly members: Membership;
  readonly hasDamage: boolean;
  readonly stretches: { readonly healthyUs: Us } | undefined;
}

/** A time in which no fault has begun or ended. */
interface Period {
  readonly fromUs: Us;
  readonly isCalm: boolean;
  /** In a partial partition, the voters that reach a majority directly. */
  readonly connected: readonly Machine[];
}

export class StallsUnderLoad {
  private readonly run: ClusterRun;
  private readonly cluster: Watched;
  private readonly clients: WorkloadClients;
  /** Where the load begins in the history. */
  private readonly first: number;
  /** Undefined when the load is over. */
  private period: Period | undefined;
  private isSound: boolean;

  constructor(run: ClusterRun, cluster: Watched, clients: WorkloadClients) {
    const { nemesis, world, injected } = run.engine;
    this.run = run;
    this.cluster = cluster;
    this.clients = clients;
    this.first = clients.history.length;
    const healthyUs = cluster.stretches?.healthyUs ?? -1;
    const sinceHealthy = injected.filter(({ atUs, kind }) => atUs > healthyUs && partOf(kind) !== 'load');
    // After any other fault a node may have to start or to repair itself, and no promise limits that time.
    this.isSound = sinceHealthy.every((fault) => onlyKeepsAway(nemesis.kindOf(fault)));
    this.period = this.periodFrom(world.nowUs);
    nemesis.fireListeners.push((fault) => this.onChange(fault, true));
    nemesis.endListeners.push((fault) => nemesis.fired.includes(fault.label) && this.onChange(fault, false));
  }

  end(): void {
    this.judge();
    this.period = undefined;
  }

  private onChange(fault: FaultPlan, begins: boolean): void {
    const { nemesis, world } = this.run.engine;
    if (this.period === undefined || nemesis.kindOf(fault).ordinary === 'load') return;
    this.judge();
    this.isSound &&= onlyKeepsAway(nemesis.kindOf(fault)) === true;
    // The retransmissions of TCP may have backed off for as long as the fault has lasted.
    const fromUs = Math.max(this.period.fromUs, world.nowUs + (begins ? 0 : fault.durationUs));
    this.period = this.periodFrom(fromUs);
  }

  private periodFrom(fromUs: Us): Period {
    const { network } = this.run.engine.world;
    const { voters } = this.cluster.members;
    const reaches = (one: Machine, other: Machine): boolean =>
      !one.paused && !other.paused && !network.isCut(one.id, other.id) && !network.isCut(other.id, one.id);
    const peersOf = (node: Machine): Machine[] => voters.filter((other) => reaches(node, other));
    const connected = voters.filter((node) => 2 * peersOf(node).length > voters.length);
    const isPartial = connected.some((node) =>
      peersOf(node).some((one) => peersOf(node).some((other) => !reaches(one, other))),
    );
    const { machines } = this.run.engine.world;
    const servesAll = connected.every((node) => this.clients.workers.every(({ machine }) => reaches(node, machine)));
    const isCalm = machines.every((one) => machines.every((other) => reaches(one, other)));
    return { fromUs, isCalm, connected: isPartial && servesAll && !this.run.definition.groups ? connected : [] };
  }

  private judge(): void {
    const { run, clients, period } = this;
    const { members, hasDamage } = this.cluster;
    if (period === undefined || !this.isSound || hasDamage || members.electorates.length > 1) return;
    // An operator can stop nodes and cut links without any fault.
    if (members.hasOperator) return;
    const voters = members.activeGroups.flat();
    if (!kindOf(clients.workload).hasData || voters.some((node) => downtimeOf(run, node) !== '')) return;
    const all = clients.history.slice(this.first).filter((each) => clients.script.isProgress(each));
    const writes = all.filter((each) => each.callUs >= period.fromUs && !clients.isOpen(each));
    const servers = members.serving.filter((node) => voters.includes(node) && !members.isPassive(node));
    if (!period.isCalm) this.check('partialOutageMs', period.connected, writes);
    if (!period.isCalm || this.check('nodeOutageMs', servers, writes)) return;
    // Many followers reject every write. These have shown that they do not.
    if (!haveTakenTurns(all)) return;
    for (const node of servers) {
      const isOwn = (each: Attempt): boolean => each.node === node.name;
      if (all.filter(isOwn).some(isOk)) this.check('nodeOutageMs', [node], writes.filter(isOwn));
    }
  }

  /** Returns whether these nodes have stalled. */
  private check(promise: keyof typeof STALLS, nodes: readonly Machine[], writes: readonly Attempt[]): boolean {
    const { engine, definition } = this.run;
    const stall = STALLS[promise];
    const promisedMs = definition.promises?.[promise];
    const waitedUs = (promisedMs ?? LISTED_OUTAGE_MS) * MS;
    const spanUs = (writes.at(-1)?.callUs ?? 0) - (writes[0]?.callUs ?? 0);
    if (promisedMs !== undefined && spanUs >= waitedUs) for (const { name } of nodes) countPromise(engine, stall, name);
    if (!engine.running || nodes.length === 0 || !hasStalled(nodes, writes, waitedUs)) return false;
    const on = nodes.map(({ name }) => name).join(', ');
    if (promisedMs === undefined) notice(engine, `${stall.listed} for ${LISTED_OUTAGE_MS / 1_000} s`, promise);
    else engine.report('INV-RECOVERS', stall.site, { on, waitedUs, last: this.clients.lastError, ...hintOf(stall) });
    return true;
  }
}

/** Whether several nodes have served at the same time. */
function haveTakenTurns(writes: readonly Attempt[]): boolean {
  const failures = writes.flatMap((each, at) => (isOk(each) ? [] : at));
  return [-1, ...failures].some((after, at) => takeTurns(writes.slice(after + 1, failures[at])));
}

/** Whether a write has failed, none has succeeded for so long afterwards, and then each node has failed a further one. */
function hasStalled(nodes: readonly Machine[], writes: readonly Attempt[], forUs: Us): boolean {
  const timeOf = (write: Attempt): Us => (isOk(write) ? returnOf(write) : write.callUs);
  const failing = new Set<string | undefined>();
  let sinceUs: Us | undefined;
  for (const write of writes.toSorted((one, other) => timeOf(one) - timeOf(other))) {
    if (isOk(write)) {
      sinceUs = undefined;
      failing.clear();
      continue;
    }
    sinceUs ??= write.callUs;
    if (write.callUs - sinceUs >= forUs) failing.add(write.node);
    if (nodes.every(({ name }) => failing.has(name))) return true;
  }
  return false;
}
