/** What the clients of each workload do. */
import {
  type Attempt,
  isOk,
  type ListStep,
  type LogEntry,
  type WorkloadInput,
} from '../engine/histories/workloads/attempt.ts';
import { operationsOf, type WorkloadKind } from '../engine/histories/workloads/check.ts';
import type { Stream } from '../sim/random.ts';

/** Yields an operation and gets its outcome, or yields a pause in milliseconds. */
export type Steps<Result = void> = Generator<WorkloadInput | number, Result, Attempt>;

export interface Script {
  /** One client's next operation, with those that belong to it. */
  turn(draw: Stream): Steps;
  /** Reads all data. Returns the last read, which is the first to fail if one does. */
  readAll?(): Steps<Attempt>;
  /** Whether an acknowledged operation shows that the system accepts writes. */
  isProgress(attempt: Attempt): boolean;
}

/** A list is left alone after so many appends, so that reads stay short. */
const APPENDS_MAX = 16;
const RELEASES_MAX = 10;

/** `shape` chooses what differs from seed to seed: the number of keys, and the mix of operations. */
export function scriptOf(workload: WorkloadKind, shape: Stream): Script {
  // Three digits make a value easy to find in a trace.
  let count = 100;
  const fresh = (): string => `v${++count}`;
  switch (workload.kind) {
    case 'register':
    case 'key-value':
      return keyValue(workload, shape, fresh);
    case 'log':
      return log(shape, fresh);
    case 'set':
      return set(fresh);
    case 'lock':
      return lock(workload.leaseMs);
    case 'transactions':
      return transactions(shape, fresh);
  }
}

function keyValue(workload: WorkloadKind, shape: Stream, fresh: () => string): Script {
  const keys = Array.from(
    { length: workload.kind === 'register' ? 1 : shape.pick([2, 3, 8]) },
    (_, at) => `k${at + 1}`,
  );
  const mix = operationsOf(workload).flatMap((op) => Array<string>(shape.int(1, 3)).fill(op));
  const recent = new Map<string, readonly string[]>();
  let lastWritten = keys[0]!;
  let isInDoubt = false;
  return {
    *turn(draw) {
      // After a failure the newest write is the likeliest to be lost, and another put would hide that.
      const looksBack = isInDoubt && draw.chance(3, 4);
      const [op, key] = looksBack ? ['get', lastWritten] : [draw.pick(mix), draw.pick(keys)];
      if (op === 'get') {
        const isAnswered = isOk(yield { op, key });
        if (looksBack || !isAnswered) isInDoubt = !isAnswered;
        return;
      }
      const [value, known] = [fresh(), recent.get(key) ?? []];
      const from = op === 'cas' ? known.at(draw.chance(3, 4) ? -1 : 0) : undefined;
      const write = yield from === undefined ? { op: 'put', key, value } : { op: 'cas', key, from, to: value };
      if (!isOk(write)) isInDoubt = true;
      else if (write.output !== false) {
        recent.set(key, [...known.slice(-1), value]);
        lastWritten = key;
      }
    },
    *readAll() {
      for (let at = 0; ; at++) {
        const read = yield { op: 'get', key: keys[at]! };
        if (!isOk(read) || at === keys.length - 1) return read;
      }
    },
    isProgress: ({ input, output }) => input.op === 'put' || output === true,
  };
}

function log(shape: Stream, fresh: () => string): Script {
  const readsInSix = shape.int(1, 3);
  const lastOffset = (read: Attempt): number => (isOk(read) ? ((read.output as LogEntry[]).at(-1)?.offset ?? -1) : -1);
  let end = 0;
  return {
    *turn(draw) {
      if (draw.chance(readsInSix, 6)) {
        const read = yield { op: 'read', from: Math.max(0, end - draw.pick([0, 2, 10])) };
        end = Math.max(end, lastOffset(read));
      } else {
        const { output } = yield { op: 'append', value: fresh() };
        if (typeof output === 'number') end = output;
      }
    },
    *readAll() {
      for (let from = 0; ; ) {
        const read = yield { op: 'read', from };
        if (lastOffset(read) < from) return read;
        from = lastOffset(read) + 1;
      }
    },
    isProgress: ({ input }) => input.op === 'append',
  };
}

function set(fresh: () => string): Script {
  let turns = 0;
  return {
    *turn(draw) {
      // Reads get rarer as the set grows, so that the history of a long run stays linear in size.
      yield draw.chance(10, 50 + turns++) ? { op: 'list' } : { op: 'add', value: fresh() };
    },
    *readAll() {
      return yield { op: 'list' };
    },
    isProgress: ({ input }) => input.op === 'add',
  };
}

function lock(leaseMs: number | undefined): Script {
  let owners = 100;
  let wasGranted = false;
  /** Without a lease, a request that got no answer may have taken or kept the lock for good. */
  let mayBeStuck = false;
  return {
    *turn(draw) {
      const owner = `o${++owners}`;
      const { outcome, output } = yield { op: 'acquire', owner };
      if (outcome === 'not-done' || output === false) return;
      if (outcome === 'ok') yield draw.int(1, draw.pick([10, 300, Math.min(2 * (leaseMs ?? 1_000), 5_000)]));
      else mayBeStuck = true;
      for (let tries = 0; tries < RELEASES_MAX; tries++) {
        if (isOk(yield { op: 'release', owner })) return;
        yield 100;
      }
      mayBeStuck = true;
    },
    isProgress({ input, output }) {
      if (input.op !== 'acquire') return false;
      wasGranted ||= output !== false;
      return output !== false || (leaseMs === undefined && wasGranted && mayBeStuck);
    },
  };
}

function transactions(shape: Stream, fresh: () => string): Script {
  const keys: string[] = [];
  const newList = () => ({ key: `k${keys.push(`k${keys.length + 1}`)}`, appends: 0 });
  const lists = Array.from({ length: shape.int(2, 5) }, newList);
  const stepsMax = shape.int(3, 5);
  const step = (draw: Stream): ListStep => {
    const at = draw.int(0, lists.length - 1);
    const list = lists[at]!;
    if (draw.chance(1, 2)) return { op: 'read', key: list.key };
    if (++list.appends === APPENDS_MAX) lists[at] = newList();
    return { op: 'append', key: list.key, value: fresh() };
  };
  return {
    *turn(draw) {
      yield { op: 'transact', steps: Array.from({ length: draw.int(1, stepsMax) }, () => step(draw)) };
    },
    *readAll() {
      return yield { op: 'transact', steps: keys.map((key) => ({ op: 'read', key })) };
    },
    isProgress: ({ input }) => input.op === 'transact' && input.steps.some(({ op }) => op === 'append'),
  };
}
