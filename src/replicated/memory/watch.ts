/**
 * Reads the nodes' roles, terms, votes and log positions from their memory. A status request shows a node only now and
 * then, and is itself work for that node. Memory can be read at each message and whenever the node comes to rest, so it
 * also shows the brief states on which elections turn. The binary's debug information says where the variables are.
 *
 * The difficulty is that a thread may be between the two halves of an update, such as a new term and the role that goes
 * with it. So a reading is trusted in degrees:
 *   - Faults and views get the latest reading, because they only aim and show.
 *   - At a message, single counters are checked, which must not go back.
 *   - Variables are compared with each other only when they have settled. That is when they have stayed the same while
 *     all threads waited of their own accord, for longer than an update may take. A wait for the disk, a pause and an
 *     injected sleep do not count.
 *
 * These rules always hold:
 *   - Reading adds no event to the run and holds no thread, so it does not change what the nodes do.
 *   - A node may forget a term or a vote that nobody has heard of. Its loss in a restart fails the run only if the
 *     state of another node shows that it was sent.
 *   - A state that cannot be read is not passed over in silence. Wrong variables are the user's error, and a run in
 *     which the state of a node has never settled says so.
 *
 * Read locator.ts for the process and the object, node-reader.ts for the checks of one node, rest.ts for settling, and
 * ballots.ts for terms and votes across restarts. variable-reader.ts and formulas.ts turn bytes into a state, and
 * presets.ts names the variables of known libraries.
 */

import type { Engine } from '../../engine/engine.ts';
import { factsIn } from '../../plan/facts/fact-log.ts';
import type { FaultPlan } from '../../plan/plan.ts';
import { plantedIn } from '../../plan/planted.ts';
import { UserError } from '../../plan/user-error.ts';
import type { Lack } from '../../programs/linux/symbols/variables.ts';
import type { Machine } from '../../sim/host/machine.ts';
import type { StateInMemory } from '../../system/definition/cluster.ts';
import type { Definition } from '../../system/definition/definition.ts';
import type { ProgramFaults } from '../../system/faults/program-faults.ts';
import type { Cluster } from '../run/cluster.ts';
import { SleepingNodes } from '../states/sleeping-nodes.ts';
import { Ballots } from './ballots.ts';
import { pathsIn } from './formulas.ts';
import { Locator } from './locator.ts';
import { VoteReader } from './no-vote.ts';
import { NodeReader, type Reading } from './node-reader.ts';
import { PRESETS } from './presets.ts';
import { waitsFreely } from './rest.ts';

export class MemoryWatch {
  private readonly engine: Engine;
  private readonly cluster: Cluster;
  private readonly nodes: ReadonlyMap<number, Machine>;
  private readonly locator: Locator;
  private readonly sleeping: SleepingNodes;
  private readonly shared: Reading;
  private readonly readers = new Map<number, NodeReader>();
  private readonly damaged = new Set<number>();
  /** Their processes may have failed to store a ballot. */
  private readonly afterDiskError = new WeakSet<NodeReader>();
  /** By host that has had a state: whether it has ever settled. */
  private readonly hasSettled = new Map<number, boolean>();
  private lives = 0;
  private areClaimsDue = false;

  constructor(engine: Engine, cluster: Cluster, { finalRestart }: Definition<unknown>, source: StateInMemory) {
    const { memory } = source;
    const { members } = cluster;
    const states = cluster.states!;
    const variables = typeof memory === 'string' ? PRESETS[memory] : memory;
    const query = {
      paths: pathsIn(variables),
      of: variables.of,
      until: variables.until,
      mayLackUntil: variables !== memory,
    };
    // An operator may restore a backup. A canary is there to test the checks of the data.
    const allMayForget = finalRestart === false || members.hasOperator || plantedIn(engine.plan) !== '';
    const mayForget = (node: Machine): boolean =>
      allMayForget || this.damaged.has(node.id) || members.mayBeRenewed(node);
    this.engine = engine;
    this.cluster = cluster;
    this.sleeping = new SleepingNodes(engine);
    this.nodes = new Map(members.quorumGroup.map((node) => [node.id, node]));
    this.locator = new Locator(query, (host, lack) => this.reject(host, lack));
    const doubt = (property: string): void => factsIn(engine.world).note('lossesInDoubt', { property });
    const ballots = new Ballots(states.invariants, mayForget, doubt);
    this.shared = { variables, source, states, ballots, votes: new VoteReader(variables.noVote) };
  }

  /** To be called before any program starts. */
  start(faults: ProgramFaults): void {
    const { world, nemesis } = this.engine;
    const { afterEvent } = world;
    for (const node of this.nodes.values())
      this.shared.states.lose(node, 'no Linux program on it has used the network');
    faults.code.onOwnCode = (host, ...code) => {
      if (this.nodes.has(host)) this.noteLack(host, this.locator.onCode(host, ...code));
    };
    faults.onMessage = (host, peer, isSent) => {
      if (!this.nodes.has(host) || peer === host || peer < 0) return;
      if (this.locator.on(host) === undefined)
        this.noteLack(host, this.locator.search(host, faults.code.runningOn(host)!, this.nodes.has(peer)));
      this.onMessage(host, isSent && this.nodes.has(peer));
    };
    world.afterEvent = (host) => {
      if (this.nodes.has(host)) this.afterEvent(host);
      afterEvent?.(host);
    };
    nemesis.fireListeners.push((fault, hosts) => this.onFault(fault, hosts));
    factsIn(world).flags.add('isUnsettled');
  }

  private noteLack(host: number, lack: Lack | undefined): void {
    if (lack !== undefined && this.locator.on(host) === undefined)
      this.shared.states.lose(this.nodes.get(host)!, `${lack.problem}; ${lack.remedy}`);
  }

  private onFault(fault: FaultPlan, hosts: readonly number[]): void {
    const { excuses } = this.engine.nemesis.kindOf(fault);
    for (const host of hosts.length > 0 ? hosts : this.nodes.keys()) {
      const reader = this.readers.get(host);
      // The time of a pause is no rest.
      reader?.endRest();
      if (reader !== undefined && excuses.includes('disk-error')) this.afterDiskError.add(reader);
      if (excuses.includes('damage')) this.damaged.add(host);
    }
  }

  private onMessage(host: number, isSentToPeer: boolean): void {
    const reader = this.readerOn(host);
    if (reader === undefined) return;
    this.settle(host, reader);
    reader.onMessage(this.sleeps(host));
    if (isSentToPeer) reader.onSendToPeer(this.engine.world.nowUs, !this.afterDiskError.has(reader));
  }

  private afterEvent(host: number): void {
    const reader = this.readerOn(host);
    if (reader === undefined) return;
    this.settle(host, reader);
    if (this.rests(host, reader)) reader.beginRest(this.engine.world.nowUs);
    else reader.endRest();
    this.settle(host, reader);
    reader.publish();
    // The user's properties may compare any variables of any nodes.
    if (!this.areClaimsDue) return;
    for (const [id, each] of this.readers) if (!each.isSettled && this.locator.on(id)) return;
    this.areClaimsDue = false;
    this.cluster.claims.check(host);
  }

  private settle(host: number, reader: NodeReader): void {
    if (!reader.settle(this.engine.world.nowUs)) return;
    if (reader.mistake !== undefined) this.reject(host, reader.mistake);
    if (!this.hasSettled.get(host)) this.noteSettling(host, true);
    this.areClaimsDue = true;
  }

  private noteSettling(host: number, hasSettled: boolean): void {
    const { flags } = factsIn(this.engine.world);
    this.hasSettled.set(host, hasSettled);
    if ([...this.hasSettled.values()].every(Boolean)) flags.delete('isUnsettled');
    else flags.add('isUnsettled');
  }

  private rests(host: number, { location }: NodeReader): boolean {
    const { paused, disk } = this.nodes.get(host)!;
    const { requests, aioContexts } = location.process;
    const awaitsDisk = requests.size + aioContexts.size > 0 && disk.queue.isBusy(this.engine.world.nowUs);
    return !paused && waitsFreely(location.process) && !awaitsDisk && !this.sleeps(host);
  }

  /** A goroutine that a fault has put to sleep looks like one that waits of its own accord. */
  private sleeps(host: number): boolean {
    return this.sleeping.hasSleptSince(host, this.engine.world.nowUs);
  }

  private hasFailingDisk(host: number): boolean {
    for (const { fault, hosts } of this.engine.nemesis.inForce)
      if (this.engine.nemesis.kindOf(fault).excuses.includes('disk-error') && hosts.includes(host)) return true;
    return false;
  }

  private readerOn(host: number): NodeReader | undefined {
    const location = this.locator.on(host);
    const known = this.readers.get(host);
    if (known?.location === location) return known;
    const node = this.nodes.get(host)!;
    this.readers.delete(host);
    this.shared.states.lose(node, 'it has stopped');
    if (location === undefined) return undefined;
    const reader = new NodeReader(this.shared, node, location, ++this.lives);
    if (this.hasFailingDisk(host)) this.afterDiskError.add(reader);
    this.readers.set(host, reader);
    if (!this.hasSettled.has(host)) this.noteSettling(host, false);
    return reader;
  }

  private reject(host: number, { problem, remedy }: Lack): void {
    this.cluster.evidence.abandon(new UserError(`state.memory of ${this.nodes.get(host)!.name}: ${problem}`, remedy));
  }
}
