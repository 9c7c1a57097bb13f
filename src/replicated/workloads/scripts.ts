/** What the clients of each workload do. */

import { type Attempt, type InputOf, isOk, type ListStep } from '../../engine/histories/workloads/attempt.ts';
import type { WorkloadKind } from '../../engine/histories/workloads/check.ts';
import { latestMs } from '../../engine/histories/workloads/overdue.ts';
import { broken, itemAt } from '../../sim/invariant.ts';
import type { Stream } from '../../sim/random.ts';
import type { Us } from '../../sim/time.ts';
import { OwnScript } from '../own/script.ts';
import { modelOf } from '../own/workload.ts';
import { KeyValueScript } from './key-value.ts';
import { LogScript } from './log.ts';
import { queueScript } from './queue.ts';
import { highestIn, type Script, type Steps, type Uses } from './script.ts';

/** A key of workloads whose defaults have grown. It has the kind that holds in plans without a varied load, such as stored ones. */
export const WHEN_UNVARIED = Symbol('when unvaried');

/** A list is left alone after so many appends, so that reads stay short. */
const APPENDS_MAX = 16;
const RELEASES_MAX = 10;
/** An abandoned lock is asked for so often within the longest time that its lease may take, and then a quarter as often more. */
const REQUESTS_IN_LEASE = 16;
/** Stores limit the size of a transaction. */
const FINAL_STEPS_MAX = 100;

/** Gives out the names of values. Three digits make one easy to find in a trace. */
export function valuesAfter(highest = 0): () => string {
  let count = Math.max(100, highest);
  return () => `v${++count}`;
}

interface Given {
  readonly fresh?: () => string;
  readonly nowUs?: () => Us;
}

/** `shape` chooses what differs from seed to seed: the number of keys, and the mix of operations. */
export function scriptOf(workload: WorkloadKind, shape: Stream, uses: Uses, given: Given = {}): Script {
  const { fresh = valuesAfter(), nowUs = () => 0 } = given;
  switch (workload.kind) {
    case 'register':
    case 'key-value':
      return new KeyValueScript(workload, shape, fresh, uses);
    case 'log':
      return new LogScript(workload, shape, fresh, uses);
    case 'set':
      return set(fresh);
    case 'lock':
      return lock(workload.leaseMs, workload.renew === true, fresh);
    case 'transactions':
      return transactions(shape, fresh);
    case 'queue':
      return queueScript(workload.redeliveryMs, shape, fresh);
    case 'own':
      return new OwnScript(modelOf(workload) ?? broken('the workload has no model'), shape, fresh, nowUs);
  }
}

function set(fresh: () => string): Script {
  let turns = 0;
  function* write(): Steps<Attempt> {
    return yield { op: 'add', value: fresh() };
  }
  return {
    *turn(draw) {
      // Reads get rarer as the set grows, so that the history of a long run stays linear in size.
      yield draw.chance(10, 50 + turns++) ? { op: 'list' } : { op: 'add', value: fresh() };
    },
    write,
    trials: () => [write],
    *readAll() {
      return [yield { op: 'list' }];
    },
    readOf: () => ({ op: 'list' }),
    isProgress: ({ input }) => input.op === 'add',
  };
}

/** Other owners ask for an abandoned lock. Returns whether its owner must release it after all, because none has got it. */
function* awaitExpiry(leaseMs: number, ask: () => Steps<Attempt>): Steps<boolean> {
  for (let count = 0; count < 1.25 * REQUESTS_IN_LEASE; count++) {
    yield Math.ceil(latestMs(leaseMs) / REQUESTS_IN_LEASE);
    const next = yield* ask();
    if (isOk(next) && next.output !== false) return false;
  }
  return true;
}

function lock(leaseMs: number | undefined, renews: boolean, fresh: () => string): Script {
  let isContinued = false;
  let owners = 100;
  let wasGranted = false;
  /** Without a lease, a request that got no answer may have taken or kept the lock for good. */
  let mayBeStuck = false;
  /** `hold` returns whether to release the lock. */
  function* withLock(hold?: (owner: string) => Steps<boolean>): Steps<Attempt> {
    const owner = `o${++owners}`;
    const acquire = yield { op: 'acquire', owner };
    if (acquire.outcome === 'not-done' || acquire.output === false) return acquire;
    if (!isOk(acquire)) mayBeStuck = true;
    else if (hold !== undefined && !(yield* hold(owner))) return acquire;
    for (let tries = 0; tries < RELEASES_MAX; tries++) {
      if (isOk(yield { op: 'release', owner })) return acquire;
      yield 100;
    }
    mayBeStuck = true;
    return acquire;
  }
  return {
    ...(leaseMs !== undefined && { abandon: () => withLock(() => awaitExpiry(leaseMs, withLock)) }),
    *turn(draw) {
      yield* withLock(function* (owner) {
        do yield draw.int(1, draw.pick([10, 300, Math.min(2 * (leaseMs ?? 1_000), 5_000)]));
        while (renews && draw.chance(2, 3) && (yield { op: 'renew', owner }).output !== false);
        // Some owners walk away, so that only the end of the lease frees the lock.
        return !renews || draw.chance(3, 4);
      });
    },
    *write() {
      // The release of an owner that has never had the lock is a write that leaves the lock as it is.
      return isContinued ? yield { op: 'release', owner: `o-${fresh()}` } : yield* withLock();
    },
    continueAfter() {
      isContinued = true;
      return false;
    },
    trials: () => [
      () =>
        withLock(function* (owner) {
          if (renews) yield { op: 'renew', owner };
          return true;
        }),
    ],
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
  const step = (draw: Stream, mayRead = true): ListStep => {
    const at = draw.int(0, lists.length - 1);
    const list = itemAt(lists, at);
    if (mayRead && draw.chance(1, 2)) return { op: 'read', key: list.key };
    if (++list.appends === APPENDS_MAX) lists[at] = newList();
    return { op: 'append', key: list.key, value: fresh() };
  };
  function* write(draw: Stream): Steps<Attempt> {
    return yield { op: 'transact', steps: [step(draw, false)] };
  }
  function* writeSeveral(draw: Stream): Steps {
    const first = step(draw, false);
    yield { op: 'transact', steps: [first, { op: 'read', key: first.key }, step(draw, false)] };
  }
  return {
    *turn(draw) {
      yield { op: 'transact', steps: Array.from({ length: draw.int(1, stepsMax) }, () => step(draw)) };
    },
    write,
    trials: (draw) => [() => write(draw), () => writeSeveral(draw)],
    *readAll() {
      const reads: Attempt[] = [];
      for (let at = 0; at < keys.length && reads.every(isOk); at += FINAL_STEPS_MAX)
        reads.push(
          yield { op: 'transact', steps: keys.slice(at, at + FINAL_STEPS_MAX).map((key) => ({ op: 'read', key })) },
        );
      return reads;
    },
    readOf: ({ input }) => ({
      op: 'transact',
      steps: (input as InputOf<'transact'>).steps.map(({ key }) => ({ op: 'read', key })),
    }),
    continueAfter(inputs) {
      for (const highest = highestIn(inputs, 'k'); keys.length < highest;) newList();
      lists.splice(0, Infinity, newList());
      return false;
    },
    isProgress: ({ input }) => input.op === 'transact' && input.steps.some(({ op }) => op === 'append'),
  };
}
