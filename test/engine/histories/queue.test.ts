/** Compares the checker of queues with a search through all orders and all moments of a small history. */
import { expect, it } from 'vitest';
import { NEVER_RETURNED } from '../../../src/engine/histories/sequential-model.ts';
import { checkWorkload } from '../../../src/engine/histories/workloads/check.ts';
import { stream } from '../../../src/sim/random.ts';
import { sweep } from '../../support/sweep.ts';

const REDELIVERY_MS = 6;
const END_MS = 60;

/** The states in which a queue can be after an operation at a moment. It has a row for each message, in the order of the enqueues. */
function after(rows, { input, output, outcome, isFinal }, atMs, { exclusive, ordered }) {
  const changed = (row, change) => rows.map((each) => (each === row ? { ...row, ...change } : each));
  if (input.op === 'enqueue') return [[...rows, { value: input.value }]];
  if (input.op === 'acknowledge')
    return [
      output === false
        ? rows
        : changed(
            rows.find(({ value }) => value === input.message),
            { isGone: true },
          ),
    ];
  if (output === null) return !isFinal || rows.every(({ isGone }) => isGone) ? [rows] : [];
  const next = rows.find(({ sentMs }) => sentMs === undefined);
  return rows
    .filter(({ value, isGone }) => !isGone && (outcome === 'unknown' || value === output.value))
    .filter((row) =>
      row.sentMs === undefined ? !ordered || row === next : !exclusive || atMs >= row.sentMs + REDELIVERY_MS,
    )
    .map((row) => changed(row, { sentMs: atMs }));
}

function isPossible(history, promises): boolean {
  const failed = new Set();
  function search(open, rows, fromMs): boolean {
    if (open.every(({ outcome }) => outcome !== 'ok')) return true;
    const key = JSON.stringify([open.map(({ callSeq }) => callSeq), rows, fromMs]);
    if (failed.has(key)) return false;
    const untilMs = Math.min(END_MS, ...open.map(({ returnSeq }) => returnSeq));
    for (const each of open) {
      const rest = open.filter((other) => other !== each);
      const firstMs = Math.max(fromMs, each.callSeq);
      // Only the time between deliveries makes a later moment better than the first.
      for (let atMs = firstMs; atMs <= (promises.exclusive ? untilMs : Math.min(untilMs, firstMs)); atMs++)
        if (after(rows, each, atMs, promises).some((next) => search(rest, next, atMs))) return true;
    }
    failed.add(key);
    return false;
  }
  return search(
    history.filter(({ outcome }) => outcome !== 'not-done'),
    [],
    0,
  );
}

/** Up to three clients overlap. As in a run, they acknowledge only what they have received. A millisecond has one event. */
function randomHistory(seed: number) {
  const draw = stream(seed, 'queue');
  const [history, open, values, received] = [[], [], [], []];
  let nowMs = 0;
  const call = (input) => {
    const unknown = { outcome: 'unknown', returnSeq: NEVER_RETURNED, returnUs: null };
    history.push({ client: 0, node: 'n1', input, callSeq: ++nowMs, callUs: nowMs * 1e3, ...unknown });
    return history.at(-1);
  };
  const answer = (attempt, outcome, output) =>
    Object.assign(attempt, { outcome, output, returnSeq: ++nowMs, returnUs: nowMs * 1e3 });
  for (let left = draw.int(3, 8); left > 0 || open.length > 0;) {
    if (left > 0 && (open.length === 0 || (open.length < 3 && draw.chance(1, 3)))) {
      left--;
      if (values.length === 0 || (values.length < 3 && draw.chance(1, 2)))
        open.push(call({ op: 'enqueue', value: `v${values.push(`v${values.length + 1}`)}` }));
      else if (received.length > 0 && draw.chance(1, 2))
        open.push(call({ op: 'acknowledge', message: draw.pick(received) }));
      else open.push(call({ op: 'receive' }));
      continue;
    }
    const [attempt] = open.splice(draw.int(0, open.length - 1), 1);
    if (draw.chance(1, 6)) continue;
    if (draw.chance(1, 16)) answer(attempt, 'not-done', null);
    else if (attempt.input.op !== 'receive') answer(attempt, 'ok', attempt.input.op === 'enqueue' || draw.chance(7, 8));
    else if (draw.chance(1, 8)) answer(attempt, 'ok', null);
    else answer(attempt, 'ok', { value: received[received.push(draw.chance(1, 40) ? 'v9' : draw.pick(values)) - 1] });
  }
  if (draw.chance(1, 4)) answer(call({ op: 'receive' }), 'ok', null).isFinal = true;
  return history;
}

const findingOf = (history, promises) =>
  checkWorkload({ kind: 'queue', redeliveryMs: REDELIVERY_MS, ...promises }, history)?.name;

it.each([
  [{}, []],
  [{ ordered: true }, ['reordered']],
])('with %j it rejects exactly the histories that no queue can give', (promises, further) => {
  const seen = new Set();
  for (let seed = 1; seed <= sweep(3_000, 100_000); seed++) {
    const history = randomHistory(seed);
    const found = findingOf(history, promises);
    seen.add(found);
    expect(found === undefined, `seed ${seed}: ${found}`).toBe(isPossible(history, promises));
  }
  expect(seen).toEqual(new Set([undefined, 'invented', 'rejected write', 'lost', 'resurrected message', ...further]));
});

// It compares deliveries in pairs, and so misses some that are too close only because of a third operation.
it.each([{ exclusive: true }, { exclusive: true, ordered: true }])(
  'with %j it rejects no possible history, and nearly all others',
  (promises) => {
    const counts = { duplicated: 0, missed: 0 };
    for (let seed = 1; seed <= sweep(600, 20_000); seed++) {
      const history = randomHistory(seed);
      const [found, possible] = [findingOf(history, promises), isPossible(history, promises)];
      expect(possible && found, `seed ${seed}`).toBeFalsy();
      if (found === 'duplicated') counts.duplicated++;
      if (found === undefined && !possible) counts.missed++;
    }
    expect(counts.missed).toBeLessThan(counts.duplicated / 3);
  },
);
