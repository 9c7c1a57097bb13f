import { type Attempt, isOk, itemsOf, type LogEntry } from '../../engine/histories/workloads/attempt.ts';
import type { WorkloadKind } from '../../engine/histories/workloads/check.ts';
import type { Stream } from '../../sim/random.ts';
import { positionAfter, type Script, type Steps, type Uses } from './script.ts';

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
}

export function partitionsOf(workload: WorkloadKind): Where[] {
  if (workload.kind !== 'log' || workload.partitions === undefined) return [{}];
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
  private trims: boolean;

  constructor(workload: WorkloadKind & { kind: 'log' }, shape: Stream, fresh: () => string, uses: Uses) {
    this.fresh = fresh;
    this.partitions = partitionsOf(workload).map((where) => ({ where, end: 0, consumed: -1, keepsCommit: false }));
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
    const read = yield { op: 'read', from: Math.max(0, partition.end - draw.pick([0, 2, 10])), ...where };
    const last = itemsOf<LogEntry>(read).at(-1)?.offset;
    if (last === undefined) return;
    partition.end = Math.max(partition.end, last);
    partition.consumed = Math.max(partition.consumed, last);
    if (this.commits && draw.chance(1, 2)) yield* commit(partition);
    if (this.commits && draw.chance(1, 4)) yield { op: 'committed', ...where };
    // Some trims leave nothing, after which the log must still know its next offset.
    if (this.trims && draw.chance(1, 5))
      yield { op: 'trim', before: draw.pick([last + 1, last, draw.int(0, last)]) || 1, ...where };
  }

  *write(draw: Stream): Steps<Attempt> {
    const partition = this.pick(draw);
    const append = yield { op: 'append', value: this.fresh(), ...partition.where };
    if (typeof append.output === 'number') partition.end = append.output;
    return append;
  }

  *remove(draw: Stream, isInScenario: boolean): Steps {
    const { where, end } = this.pick(draw);
    if (!(isInScenario ? this.canTrim : this.trims)) return;
    const last = itemsOf<LogEntry>(yield { op: 'read', from: end, ...where }).at(-1);
    if (last !== undefined) yield { op: 'trim', before: last.offset + 1, ...where };
  }

  *readAll(): Steps<Attempt[]> {
    const reads: Attempt[] = [];
    for (const { where, committed } of this.partitions) {
      reads.push(yield* readToEnd(where));
      if (committed !== undefined && reads.every(isOk)) reads.push(yield { op: 'committed', ...where });
      if (!reads.every(isOk)) break;
    }
    return reads;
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
  const { where, consumed, keepsCommit, committed = 0 } = partition;
  // The loss of offset 0 would not show, because many systems answer 0 before the first commit.
  if (keepsCommit && committed > 0) return;
  if (isOk(yield { op: 'commit', offset: consumed, ...where })) partition.committed = consumed;
}

function* readToEnd(where: Where): Steps<Attempt> {
  for (let from = 0; ; ) {
    const read = yield { op: 'read', from, ...where };
    if (positionAfter(read, from) === from) return read;
    from = positionAfter(read, from);
  }
}
