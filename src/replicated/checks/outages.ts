/** Holds a cluster to its promised `outageMs` throughout a run, also during actions. */

import { isOk } from '../../engine/histories/workloads/attempt.ts';
import type { FaultKind } from '../../faults/kind.ts';
import type { FaultPlan } from '../../plan/plan.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { broken, itemAt } from '../../sim/invariant.ts';
import { MS, type Us } from '../../sim/time.ts';
import { ACTION, changesMembers } from '../../system/definition/hosts.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import type { Client } from '../clients/client.ts';
import type { WorkloadClients } from '../clients/clients.ts';
import type { Steps } from '../workloads/script.ts';
import type { Failure } from './check.ts';
import { type CheckedCluster, type ClusterCheck, downtimeOf, isUnattended, type Monitor } from './context.ts';
import { defaultsAfter, promised } from './promises.ts';
import { hasFaultInForce, isAbsence, LOOK_US, writesSince } from './steadiness.ts';
import { countPromise, hintOf } from './switches.ts';

const RETRY_MS = 50;
/** These partitions cut only links of their own targets. */
const OWN_SHAPES: readonly unknown[] = [undefined, 'symmetric', 'one-way', 'isolate-one', 'isolate-each'];

export const QUORUM_STALLS: Failure = {
  site: 'quorum-makes-no-progress',
  words: 'no write was acknowledged for {waitedUs}, although a quorum was healthy',
  switch: 'promises.outageMs',
  unserved: 'cluster',
};

export const OUTAGES: ClusterCheck = {
  meaning: 'Throughout a run, a healthy quorum acknowledges a write within the promised time.',
  failures: [QUORUM_STALLS],
  monitor(run, cluster) {
    const promisedMs = promised(run, 'outageMs');
    // An operator can stop nodes and cut links without any fault.
    if (promisedMs === undefined || !isUnattended(run.engine.plan)) return undefined;
    return cluster.clients && new Outages(run, cluster, cluster.clients, promisedMs);
  },
};

function sparesOthers(fault: FaultPlan, traits: FaultKind): boolean {
  const { kind, params } = fault;
  if (kind === 'net.partition') return OWN_SHAPES.includes(params['shape']) && params['clients'] !== 'reach-rest';
  return isAbsence(fault, traits) || traits.stops !== undefined || kind === 'process.terminate';
}

class Outages implements Monitor {
  private readonly run: ClusterRun;
  private readonly cluster: CheckedCluster;
  private readonly clients: WorkloadClients;
  private promisedUs: Us;
  private readonly probing = new Set<Client>();
  /** The voters that nothing has happened to since the cluster was last healthy, at `healthyUs`. */
  private well: readonly Machine[] = [];
  private healthyUs: Us = 0;
  private disturbedUs: Us = 0;
  /** What was committed at the first write after the last disturbance. */
  private committed: number | undefined;
  /** The last time at which no write could be expected. */
  private excusedUs: Us = 0;
  private hasBegun = false;

  constructor(run: ClusterRun, cluster: CheckedCluster, clients: WorkloadClients, promisedMs: number) {
    this.run = run;
    this.cluster = cluster;
    this.clients = clients;
    this.promisedUs = promisedMs * MS;
    run.engine.nemesis.fireListeners.push((fault, hosts) => this.onFault(fault, hosts));
  }

  /** The first acknowledgements may come before the cluster is ready, and the run passes on no mark until then. */
  onAcknowledgement(): void {
    if (this.hasBegun) return;
    this.hasBegun = true;
    // The settings of this run may give it longer timeouts than the run without faults had.
    const { engine, definition } = this.run;
    if (definition.promises?.outageMs === undefined && engine.nemesis.firstFiredUs < 0)
      this.promisedUs = Math.max(this.promisedUs, defaultsAfter(this.clients.writes[0]?.returnUs ?? 0).outageMs * MS);
    this.look();
  }

  onHealthy(): void {
    this.well = this.cluster.hasDamage ? [] : this.cluster.members.activeGroups.flat();
    this.healthyUs = this.nowUs;
  }

  private get nowUs(): Us {
    return this.run.engine.world.nowUs;
  }

  private get dueUs(): Us {
    return (
      Math.max(
        this.excusedUs,
        this.clients.writes.at(-1)?.returnUs ?? broken('an outage is timed before the first write'),
      ) + this.promisedUs
    );
  }

  private onFault(fault: FaultPlan, hosts: readonly number[]): void {
    const { nodes, members } = this.cluster;
    const kind = this.run.engine.nemesis.kindOf(fault);
    const hit = nodes.filter(({ id }) => hosts.includes(id));
    if (kind.ordinary === 'action') {
      const name = fault.kind.slice(ACTION.length);
      if (changesMembers(name) && !hit.every((node) => members.changesNothing(name, node))) this.lose(hit);
    } else if (kind.ordinary === undefined) {
      // The cluster may depend on a service that is none of its nodes.
      this.lose(sparesOthers(fault, kind) && hit.length === hosts.length ? hit : nodes);
      this.excusedUs = this.nowUs;
    }
  }

  /** The others get the promised time anew, because one of these may have led them. */
  private lose(nodes: readonly Machine[]): void {
    if (nodes.some((node) => this.well.includes(node))) this.excusedUs = this.nowUs;
    this.well = this.well.filter((node) => !nodes.includes(node));
    this.disturbedUs = this.nowUs;
    this.committed = undefined;
  }

  private look(): void {
    const { engine } = this.run;
    const { isWorking, pace } = this.clients;
    const servers = this.healthyServers();
    if (servers.length === 0 || pace.isIdle || !isWorking) this.excusedUs = this.nowUs;
    if (engine.nemesis.hasStopped && !isWorking) return;
    this.followNodes();
    if (this.excusedUs < this.nowUs) countPromise(engine, QUORUM_STALLS);
    if (this.isBroken(servers)) {
      this.report();
      return;
    }
    if (this.nowUs + LOOK_US >= this.dueUs) this.sendProbes();
    engine.appoint(this.nowUs + LOOK_US, () => this.look());
  }

  /** Wrong data is the graver finding, and an adapter that hangs has asked nobody. Older plans end without that look. */
  private report(): void {
    const { engine } = this.run;
    if (engine.plan.promises !== undefined) this.clients.check();
    if (engine.running) this.cluster.demands.checkAdapter?.(true, this.promisedUs);
    const args = { waitedUs: this.promisedUs, last: this.clients.lastError, ...hintOf(QUORUM_STALLS) };
    if (engine.running) engine.report('INV-RECOVERS', QUORUM_STALLS.site, args);
  }

  private followNodes(): void {
    const voters = this.cluster.members.activeGroups.flat();
    const stopped = voters.filter(
      (node) => downtimeOf(this.run, node) !== '' || node.startedUs > Math.max(this.healthyUs, this.disturbedUs),
    );
    if (hasFaultInForce(this.run.engine) || stopped.length > 0) this.lose(stopped);
    else if (voters.some((node) => !this.well.includes(node)) && this.haveRecovered(voters)) this.onHealthy();
  }

  /** A node that is back needs time to start, to connect and to catch up, which is not part of this promise. */
  private haveRecovered(voters: readonly Machine[]): boolean {
    const { engine, definition } = this.run;
    const { states } = this.cluster;
    const { writes, history } = this.clients;
    if ((writes.at(-1)?.callUs ?? 0) <= this.disturbedUs) return false;
    const committed = (this.committed ??= states?.committed ?? -1);
    const isLongAgo = this.nowUs - this.disturbedUs > definition.faultMsMax * MS;
    return voters.every(({ name }) => {
      const own = states?.current.get(name)?.commit_number;
      if (own !== undefined) return own >= committed;
      const served = history.findLast((each) => each.node === name && isOk(each));
      return engine.nemesis.firstFiredUs < 0 || isLongAgo || (served?.callUs ?? 0) > this.disturbedUs;
    });
  }

  /** The healthy nodes that clients ask. There are none unless each possible set of voters has a healthy majority. */
  private healthyServers(): Machine[] {
    const { activeGroups, electorates, serving } = this.cluster.members;
    const well = activeGroups.flat().filter((node) => this.well.includes(node) && node.startedUs <= this.healthyUs);
    const hasMajority = (group: Machine[]): boolean =>
      2 * group.filter((node) => well.includes(node)).length > group.length;
    return [...activeGroups, ...electorates].every(hasMajority) ? serving.filter((node) => well.includes(node)) : [];
  }

  /** A follower may reject any write. So each healthy node must have failed, or the clients must have tried for long. */
  private isBroken(servers: readonly Machine[]): boolean {
    const { history, active } = this.clients;
    const sent = writesSince(history, this.dueUs, servers);
    if (sent[0] === undefined) return false;
    const patienceUs = this.clients.workload.timeoutMs * MS;
    if (this.nowUs - sent[0].callUs >= Math.min(patienceUs, this.promisedUs)) return true;
    const failed = sent.filter((each) => !active.some(({ open }) => open === each));
    return servers.every(({ name }) => failed.some(({ node }) => node === name));
  }

  /** By themselves, the clients may spend a whole outage on reads or on the node that is away. */
  private sendProbes(): void {
    for (const [place, client] of this.clients.active.entries()) {
      if (!this.probing.has(client)) client.tasks.push(this.probe(client, place, this.dueUs));
      this.probing.add(client);
    }
  }

  /** Writes to one healthy node after another. The first client begins with the leader. */
  private *probe(client: Client, place: number, dueUs: Us): Steps {
    if (this.nowUs < dueUs) yield Math.ceil((dueUs - this.nowUs) / MS);
    const servers = this.healthyServers();
    const first = Math.max(
      0,
      servers.findIndex(({ id }) => id === this.cluster.states?.leader),
    );
    for (let turn = first + place; servers.length > 0 && this.dueUs === dueUs && this.clients.isWorking; turn++) {
      client.node = itemAt(servers, turn % servers.length);
      if (!isOk(yield* this.clients.script.write(client.draw))) yield RETRY_MS;
    }
    this.probing.delete(client);
  }
}
