import { allows } from '../../engine/histories/workloads/allowances.ts';
import {
  type Attempt,
  compactionOf,
  isOk,
  itemsOf,
  type LogEntry,
  only,
  partitionOf,
} from '../../engine/histories/workloads/attempt.ts';
import type { WorkloadKind } from '../../engine/histories/workloads/check.ts';
import { kindOf } from '../../engine/histories/workloads/kind-table.ts';
import { processNumberOf } from '../../programs/supervisor/server-starts.ts';
import type { Machine } from '../../sim/host/machine.ts';
import type { Stream } from '../../sim/random.ts';
import type { Us } from '../../sim/time.ts';
import type { World } from '../../sim/world.ts';
import type { Membership } from '../members/membership.ts';
import { ClientConnections } from './client-connections.ts';
import { partitionsOf, type Where } from './log.ts';
import { positionAfter, type Steps } from './script.ts';

const POLL_MS = 250;

interface Watcher {
  readonly where: Where;
  /** A roaming watcher often leaves, and resumes later on any node. The others stay with their node through all faults. */
  readonly isRoaming: boolean;
  node: Machine;
  /** The name of its open watch. */
  name: string | undefined;
  openedUs: Us;
  /** The process of its node at that time. */
  process?: number | undefined;
  from: number;
}

/** By partition: the position of the last change that a watch must deliver. */
export type Ends = ReadonlyMap<number | undefined, number>;

/** A watch that is open and behind has its last `poll`. It `isNew` if it has had no time to deliver, or to fail. */
type Progress = 'caught-up' | 'broken' | { readonly poll: Attempt; readonly isNew: boolean };

/** Where appends return no offsets, the reads show them. */
export function endsIn(history: readonly Attempt[]): Ends {
  const ends = new Map<number | undefined, number>();
  for (const attempt of only(history, 'put', 'cas', 'delete', 'append', 'read').filter(isOk)) {
    const position = typeof attempt.output === 'number' ? attempt.output : itemsOf<LogEntry>(attempt).at(-1)?.offset;
    const partition = partitionOf(attempt);
    if (position !== undefined) ends.set(partition, Math.max(position, ends.get(partition) ?? 0));
  }
  for (const { input, outcome } of only(history, 'trim'))
    if (outcome !== 'not-done' && input.before > (ends.get(input.partition) ?? 0)) ends.delete(input.partition);
  return ends;
}

/** The watches of a run. One client holds them all, because a poll does not wait. */
export class Watchers {
  private readonly client: { node: Machine; readonly machine: Machine; readonly draw: Stream };
  private readonly members: Membership;
  /** Absent if the workload allows any watch to fall silent in a fault. */
  private readonly connections: ClientConnections | undefined;
  private readonly partitions: readonly Where[];
  private readonly watchers: Watcher[] = [];
  /** Offsets begin at 0, and revisions at 1. */
  private readonly start: number;
  /** The watchers that read all history once more, and then end. */
  private readonly replays = new Set<Watcher>();
  private opened = 0;
  private turns = 0;

  constructor(
    world: World,
    workload: WorkloadKind,
    client: Watchers['client'],
    members: Membership,
    hasRoaming: boolean,
  ) {
    this.client = client;
    this.members = members;
    this.connections = allows(workload, 'watch stalls') ? undefined : new ClientConnections(world, client.machine);
    this.partitions = partitionsOf(workload);
    this.start = kindOf(workload).hasOffsets ? 0 : 1;
    for (const node of members.serving) this.add(node, client.draw.pick(this.partitions), false);
    if (hasRoaming) this.add(members.asked[0]!, client.draw.pick(this.partitions), true);
  }

  /** Slow watchers leave out `skips` turns between their polls, so that changes pile up for them. */
  *turn(skips: number): Steps {
    const { draw } = this.client;
    const polls = this.turns++ % (skips + 1) === 0;
    for (const watcher of this.watchers) {
      if (watcher.name === undefined) {
        const isAsked = watcher.isRoaming || this.members.asked.includes(watcher.node);
        if (isAsked && draw.chance(1, watcher.isRoaming ? 4 : 2)) yield* this.open(watcher);
        continue;
      }
      if (!polls) continue;
      yield* this.poll(watcher);
      if (!watcher.isRoaming || draw.chance(2, 3)) continue;
      yield* this.close(watcher);
      if (draw.chance(1, 4)) watcher.from = draw.int(this.start, watcher.from);
    }
    yield POLL_MS;
  }

  /** Later turns open them again. */
  *closeAll(): Steps {
    for (const watcher of this.watchers) yield* this.close(watcher);
  }

  /** After a restore, their positions may lie beyond the end. */
  *rewind(): Steps {
    yield* this.closeAll();
    for (const watcher of this.watchers) watcher.from = this.start;
  }

  /**
   * Makes `catchUp` also watch from the start, because a node may have lost changes that it has delivered before.
   * A run without the roaming watcher never goes back in history.
   */
  replayAll(): void {
    if (!this.watchers.some(({ isRoaming }) => isRoaming)) return;
    for (const { node, where, isRoaming, from } of this.watchers) {
      if (isRoaming || from === this.start) continue;
      this.replays.add({ where, isRoaming, node, name: undefined, openedUs: -1, from: this.start });
    }
  }

  /** Brings a watch of each partition on this node as far towards its end as the node delivers now. */
  *catchUp(node: Machine, ends: Ends, trustedFromUs: Us): Steps<Progress> {
    const own = this.watchers.filter(
      (watcher) => watcher.node === node && (!watcher.isRoaming || watcher.name !== undefined),
    );
    for (const where of this.partitions)
      if (!own.some((watcher) => watcher.where === where && !watcher.isRoaming)) own.push(this.add(node, where, false));
    const isBehind = ({ where, from }: Watcher): boolean => from <= (ends.get(where.partition) ?? -1);
    let worst: Progress = 'caught-up';
    const replays = [...this.replays].filter((watcher) => watcher.node === node);
    for (const watcher of [...own, ...replays]) {
      let poll = yield* this.drain(watcher, isBehind);
      if (!isBehind(watcher)) continue;
      if (watcher.openedUs < trustedFromUs && this.mayBeSilent(watcher)) yield* this.close(watcher);
      const hasBroken = watcher.openedUs >= trustedFromUs && poll !== undefined && !isOk(poll);
      const isNew = watcher.name === undefined;
      if (isNew && watcher.isRoaming) continue;
      if (isNew && !hasBroken) {
        yield* this.open(watcher);
        poll = yield* this.drain(watcher, isBehind);
      }
      if (!isBehind(watcher)) continue;
      if (poll === undefined || !isOk(poll)) worst = 'broken';
      else if (worst === 'caught-up') worst = { poll, isNew };
    }
    for (const watcher of replays.filter((each) => !isBehind(each))) {
      yield* this.close(watcher);
      this.replays.delete(watcher);
    }
    return worst;
  }

  /** A connection to a node that has lost power stays silent for ever, and a new process knows no old watch. */
  private mayBeSilent({ node, process }: Watcher): boolean {
    return this.connections === undefined || this.connections.mayBeDead || process !== processNumberOf(node);
  }

  private add(node: Machine, where: Where, isRoaming: boolean): Watcher {
    const watcher: Watcher = { where, isRoaming, node, name: undefined, openedUs: -1, from: this.start };
    this.watchers.push(watcher);
    return watcher;
  }

  /** Polls for as long as that brings the watcher closer to the end. Returns the last poll. */
  private *drain(watcher: Watcher, isBehind: (watcher: Watcher) => boolean): Steps<Attempt | undefined> {
    while (watcher.name !== undefined) {
      const { from } = watcher;
      const poll = yield* this.poll(watcher);
      if (watcher.from === from || !isBehind(watcher)) return poll;
    }
    return undefined;
  }

  private *open(watcher: Watcher): Steps {
    this.client.node = watcher.node;
    watcher.name = `w${++this.opened}`;
    const opening = yield { op: 'watch', watcher: watcher.name, from: watcher.from, ...watcher.where };
    watcher.openedUs = opening.callUs;
    watcher.process = opening.process;
    if (!isOk(opening)) yield* this.close(watcher);
  }

  private *poll(watcher: Watcher): Steps<Attempt> {
    this.client.node = watcher.node;
    const poll = yield { op: 'poll', watcher: watcher.name!, from: watcher.from, ...watcher.where };
    watcher.from = positionAfter(poll, watcher.from);
    if (!isOk(poll) || compactionOf(poll) !== undefined) yield* this.close(watcher);
    return poll;
  }

  private *close(watcher: Watcher): Steps {
    if (watcher.name === undefined) return;
    this.client.node = watcher.node;
    yield { op: 'unwatch', watcher: watcher.name };
    watcher.name = undefined;
    if (watcher.isRoaming) watcher.node = this.client.draw.pick(this.members.asked);
  }
}
