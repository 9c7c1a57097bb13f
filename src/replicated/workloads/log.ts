import {
  type Attempt,
  isOk,
  itemsOf,
  type LogEntry,
  partitionOf,
  type WorkloadInput,
} from '../../engine/histories/workloads/attempt.ts';
import type { WorkloadKind } from '../../engine/histories/workloads/check.ts';
import type { Stream } from '../../sim/random.ts';
import { positionAfter, type Script, type Steps, type Trial, type Uses } from './script.ts';

/** What a request says about its partition. A workload without `partitions` says nothing. */
export type Where = { readonly partition?: number };

interface Partition {
  readonly where: Where;
  /** A recent offset. */
  end: number;
  /** The highest offset that a read has returned, or -1. */
  consumed: number;
  /** The last offset whose commit was acknowledged. */
  committed?: number;
  /** It gets no further commit, which would hide the loss of that one. */
  keepsCommit: boolean;
  /** By node: the highest offset that it has served. */
  readonly served: Map<string | undefined, number>;
  /** Where the latest reading of the whole partition has ended. After a trim, all must be read again. */
  readUntil: number;
  /** The least that a trim has asked for. To repeat that takes no further entry. */
  leastTrim?: number;
  /** The most that a trim has asked for. */
  keptFrom: number;
}

export function partitionsOf(workload: WorkloadKind): Where[] {
  if (!('partitions' in workload) || workload.partitions === undefined) return [{}];
  return Array.from({ length: workload.partitions }, (_, partition) => ({ partition }));
}

export class LogScript implements Script {
  private readonly fresh: () => string;
  private readonly partitions: readonly Partition[];
  private readonly readsInSix: number;
  private readonly commits: boolean;
  /** Whether one partition keeps its committed offset from the first fault on. */
  private readonly retiresCommits: boolean;
  private readonly canTrim: boolean;
  private readonly isLinearizable: boolean;
  private trims: boolean;
  private knowsOffsets = true;

  constructor(workload: WorkloadKind & { kind: 'log' }, shape: Stream, fresh: () => string, uses: Uses) {
    this.fresh = fresh;
    this.partitions = partitionsOf(workload).map((where) => ({
      where,
      end: 0,
      consumed: -1,
      keepsCommit: false,
      served: new Map(),
      readUntil: 0,
      keptFrom: 0,
    }));
    this.isLinearizable = workload.linearizable === true;
    this.readsInSix = shape.int(1, 3);
    this.commits = workload.commit === true;
    this.canTrim = workload.trim === true;
    // A trim would hide the loss of old entries, so half of the runs have none.
    this.trims = uses(workload.trim, 2);
    // With a single partition, some runs must still commit during the faults.
    this.retiresCommits = this.commits && (this.partitions.length > 1 || shape.chance(2, 3));
  }

  *turn(draw: Stream): Steps {
    if (!draw.chance(this.readsInSix, 6)) {
      yield* this.write(draw);
      return;
    }
    const partition = this.pick(draw);
    const { where } = partition;
    const last = yield* this.read(partition, Math.max(0, partition.end - draw.pick([0, 2, 10])));
    if (last === undefined) return;
    partition.end = Math.max(partition.end, last);
    partition.consumed = Math.max(partition.consumed, last);
    // The loss of offset 0 would not show, because many systems answer 0 before the first commit.
    const isKept = partition.keepsCommit && (partition.committed ?? 0) > 0;
    if (this.commits && draw.chance(1, 2) && !isKept) yield* commit(partition);
    if (this.commits && draw.chance(1, 4)) yield { op: 'committed', ...where };
    // Some trims leave nothing, after which the log must still know its next offset.
    if (this.trims && draw.chance(1, 5)) yield* trim(partition, draw.pick([last + 1, last, draw.int(0, last)]) || 1);
  }

  /** Returns the last offset. A read that ends too early may only be a short page, and the next one tells. */
  private *read({ where, served, end }: Partition, from: number): Steps<number | undefined> {
    const before = new Map(served);
    const read = yield { op: 'read', from, ...where };
    const last = itemsOf<LogEntry>(read).at(-1)?.offset;
    if (last === undefined) return undefined;
    served.set(read.node, Math.max(last, served.get(read.node) ?? 0));
    // If appends return no offsets, any page may end before an acknowledged entry.
    const due = this.knowsOffsets ? end : Infinity;
    if (last < (this.isLinearizable ? due : (before.get(read.node) ?? 0)))
      yield { op: 'read', from: last + 1, ...where };
    return last;
  }

  write(draw: Stream): Steps<Attempt> {
    return this.append(this.pick(draw));
  }

  trials(_: Stream, areLast: boolean): Trial[] {
    const { partitions } = this;
    // A further commit would hide the loss of the one that the last partition keeps.
    const free = this.retiresCommits && !areLast ? partitions.slice(0, -1) : partitions;
    const committing = free.filter(({ consumed }) => this.commits && consumed >= 0);
    const trimming = partitions.filter(({ leastTrim }) => leastTrim !== undefined);
    return [
      ...partitions.map((each) => () => this.append(each)),
      ...committing.map((each) => () => commit(each)),
      ...trimming.map((each) => () => trim(each, each.leastTrim!)),
    ];
  }

  private *append(partition: Partition): Steps<Attempt> {
    const append = yield { op: 'append', value: this.fresh(), ...partition.where };
    if (typeof append.output === 'number') partition.end = append.output;
    if (isOk(append)) this.knowsOffsets = typeof append.output === 'number';
    return append;
  }

  *remove(draw: Stream, isInScenario: boolean): Steps {
    const partition = this.pick(draw);
    const { where, end } = partition;
    if (!(isInScenario ? this.canTrim : this.trims)) return;
    const last = itemsOf<LogEntry>(yield { op: 'read', from: end, ...where }).at(-1);
    if (last !== undefined) yield* trim(partition, last.offset + 1);
  }

  *readAll(isBrief = false): Steps<Attempt[]> {
    const reads: Attempt[] = [];
    for (const partition of this.partitions) {
      const { where, committed } = partition;
      // A consumer resumes in the middle, which needs another part of a store than to read from either end.
      const from = Math.floor((partition.keptFrom + partition.end) / 2);
      const middle = isBrief && from > 0 ? yield { op: 'read', from, ...where } : undefined;
      if (middle !== undefined && !isOk(middle)) return [...reads, middle];
      const end = yield* readToEnd(where, isBrief ? partition.readUntil : 0);
      if (!isBrief && isOk(end) && end.input.op === 'read') partition.readUntil = end.input.from;
      reads.push(end);
      if (committed !== undefined && reads.every(isOk)) reads.push(yield { op: 'committed', ...where });
      if (!reads.every(isOk)) break;
    }
    return reads;
  }

  readOf(write: Attempt): WorkloadInput {
    const { where } = this.partitions[partitionOf(write) ?? 0]!;
    return { ...where, op: 'read', from: typeof write.output === 'number' ? write.output : 0 };
  }

  continueAfter(inputs: readonly WorkloadInput[]): boolean {
    for (const input of inputs)
      if (input.op === 'commit') this.partitions[input.partition ?? 0]!.committed = input.offset;
    return false;
  }

  keepOldData(extent: 'some' | 'all'): void {
    if (this.retiresCommits) this.partitions.at(-1)!.keepsCommit = true;
    if (extent === 'some') return;
    for (const partition of this.partitions) partition.keepsCommit = true;
    this.trims = false;
  }

  isProgress({ input }: Attempt): boolean {
    return input.op === 'append';
  }

  private pick(draw: Stream): Partition {
    return this.partitions.length === 1 ? this.partitions[0]! : draw.pick(this.partitions);
  }
}

function* commit(partition: Partition): Steps {
  const { where, consumed } = partition;
  if (isOk(yield { op: 'commit', offset: consumed, ...where })) partition.committed = consumed;
}

function* trim(partition: Partition, before: number): Steps {
  partition.leastTrim = Math.min(before, partition.leastTrim ?? before);
  partition.keptFrom = Math.max(before, partition.keptFrom);
  partition.readUntil = 0;
  yield { op: 'trim', before, ...partition.where };
}

function* readToEnd(where: Where, first: number): Steps<Attempt> {
  for (let from = first; ;) {
    const read = yield { op: 'read', from, ...where };
    if (positionAfter(read, from) === from) return read;
    from = positionAfter(read, from);
  }
}
