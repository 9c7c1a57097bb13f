import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { differencesOf, learnColumns, outcomeOf } from '../../../src/web/races/compare.ts';
import { callsAsChanges, changesBetween } from '../../../src/web/races/effects.ts';
import { isSerious } from '../../../src/web/races/grades.ts';
import { Interruption } from '../../../src/web/races/interruption.ts';
import { SystemProfile } from '../../../src/web/races/profile.ts';
import { Race } from '../../../src/web/races/race.ts';
import { linesOf } from '../../../src/web/races/reads.ts';
import { resultText } from '../../../src/web/races/words.ts';

/** By table, its rows. */
type Data = Record<string, Record<string, unknown>[]>;

const NOW_MS = Date.UTC(2026, 0, 1);

function contentsOf(data: Data) {
  const rowOf = (cells) => ({ id: `id=${cells.id}`, text: JSON.stringify(cells), cells: () => cells });
  return new Map(
    Object.entries(data).map(([name, rows]) => [name, { name, rows: rows.map(rowOf), unique: [], references: {} }]),
  );
}

function effectsOf(from: Data, to: Data) {
  const before = contentsOf(from);
  return {
    changes: changesBetween(before, contentsOf({ ...from, ...to })),
    before,
    fromMs: NOW_MS,
    untilMs: NOW_MS + 1_000,
    given: new Set<string>(),
  };
}

function profileOf(facts: object = {}) {
  const generated = ['orders.id', 'lines.id', 'lines.order'];
  return SystemProfile.from({
    ...new SystemProfile().stored,
    generated,
    read: ['stock.*', 'orders.*', 'lines.*'],
    ...facts,
  });
}

const responseOf = (status: number, body: unknown = {}) => ({ status, headers: [], body: JSON.stringify(body) });
const actOf = (who: number, more = {}) => ({
  who,
  place: { shape: 'UPDATE', earlier: who },
  statement: { access: () => ({ reads: [], writes: ['stock'] }), ...more },
});

function runOf(before: Data, { data, statuses = [200, 200], shows = undefined, later = [], death = '' }) {
  return {
    effects: effectsOf(before, data),
    statuses,
    responses: statuses.map((status) => responseOf(status)),
    death,
    reading: shows && { lines: linesOf('0 1', 'GET /stock', responseOf(200, shows)), tables: new Set(['stock']) },
    later: later.map((each) => effectsOf(before, each)),
  };
}

/** A request that leaves `once`, and `twice` when it is sent again, with a runner that answers from this data. */
function given({ before = stock(5), once = stock(4), twice = { data: stock(3) }, facts = {}, route = 'POST /orders' }) {
  const profile = profileOf(facts);
  const parts = [once, twice.data].map((data) => ({ acts: [], effects: effectsOf(before, data) }));
  const runner = {
    profile,
    driver: { note() {} },
    outcome: (effects, hides = () => false) => outcomeOf(effects, profile, hides),
    serial: () => ({ ...runOf(before, twice), parts }),
  };
  const sending = {
    step: { route, url: '', isWrite: true },
    request: { url: 'http://api/', headers: [], body: Buffer.alloc(0) },
  };
  return {
    atOnce(trial, statement = {}) {
      const acts = [actOf(0, statement), actOf(1)];
      return new Race(runner, {}, [sending, sending], false).judge({ ...runOf(before, trial), acts, held: acts[0] }, 0);
    },
    interrupted(trial, ...retried: Data[]) {
      const run = {
        ...runOf(before, trial),
        acts: [],
        hit: actOf(0),
        retried: retried.map((each) => effectsOf(before, each)),
      };
      return new Interruption(runner, {}, sending, false).judge(run, { action: 'reset-before' });
    },
  };
}

const stock = (count: number, more = {}): Data => ({ stock: [{ id: 1, count, ...more }] });
const outcome = (data: Data, profile = profileOf()) => outcomeOf(effectsOf({}, data), profile, () => false);

/** Orders with the counts of their lines, and enough ids for all of those rows. */
const carts = fc.array(fc.array(fc.integer({ min: 1, max: 3 }), { maxLength: 3 }), { minLength: 1, maxLength: 4 });
const ids = fc.uniqueArray(fc.oneof(fc.uuid(), fc.integer({ min: 1e6, max: 1e8 })), { minLength: 16, maxLength: 16 });

function ordersOf(all: number[][], names: unknown[]): Data {
  return {
    orders: all.map((counts, at) => ({ id: names[4 * at], size: counts.length })),
    lines: all.flatMap((counts, at) =>
      counts.map((count, line) => ({ id: names[4 * at + line + 1], order: names[4 * at], count })),
    ),
  };
}

const check = (property) => fc.assert(property, { seed: 1, numRuns: 60 });

describe('the comparison of outcomes', () => {
  it('does not change when ids are renamed and rows are reordered', async () => {
    await check(
      fc.property(
        carts,
        ids,
        ids,
        (all, one, other) => outcome(ordersOf(all, one)).digest === outcome(ordersOf(all.toReversed(), other)).digest,
      ),
    );
  });

  it('tells rows that are linked to the wrong ones', async () => {
    const [names] = await fc.sample(ids, { seed: 1, numRuns: 1 });
    const [one, other] = [outcome(ordersOf([[1], [2, 3]], names)), outcome(ordersOf([[2], [1, 3]], names))];
    expect(differencesOf(one, other)).toEqual([]);
    expect(one.digest).not.toBe(other.digest);
  });

  it('learns from two equal runs which columns are generated, and which differ in another way', () => {
    const profile = new SystemProfile();
    const run = (id, tookMs) => effectsOf({}, { jobs: [{ id, tookMs, name: 'a' }] });
    learnColumns(profile, run(2_000_001, 7), run(2_000_002, 9));
    expect(profile.stored).toMatchObject({ generated: ['jobs.id'], arbitrary: ['jobs.tookMs'] });
  });

  it('counts a time only as set or unset', () => {
    const digestOf = (at) => outcome(stock(1, { at })).digest;
    expect(digestOf(NOW_MS)).toBe(digestOf(NOW_MS + 500));
    expect(digestOf(NOW_MS)).not.toBe(digestOf(null));
  });

  it('counts calls with one idempotency key once', () => {
    const countOf = (headers) =>
      callsAsChanges(
        Array(2).fill({ method: 'POST', url: 'https://bank.example/pay', path: '/pay', body: '', headers }),
      ).length;
    expect([countOf({}), countOf({ 'idempotency-key': 'a' })]).toEqual([2, 1]);
  });
});

describe('the grade of two requests at once', () => {
  const statuses = fc.array(fc.constantFrom(200, 201, 401, 409, 500), { minLength: 2, maxLength: 2 });

  it('is none for a serial order, whatever its ids are', async () => {
    await check(
      fc.property(carts, ids, ids, statuses, (all, one, other, answers) => {
        const { atOnce } = given({ twice: { data: ordersOf(all, one), statuses: answers } });
        return [answers, answers.toReversed()].every(
          (each) => atOnce({ data: ordersOf(all, other), statuses: each }) === null,
        );
      }),
    );
  });

  it('is serious when a row is missing, whatever the ids are', async () => {
    await check(
      fc.property(
        carts,
        ids,
        ids,
        (all, one, other) =>
          given({ twice: { data: ordersOf(all, one) } }).atOnce({ data: ordersOf(all.slice(1), other) })?.grade ===
          'data',
      ),
    );
  });

  const refusing = (status: number) => ({ twice: { data: stock(4), statuses: [200, status] } });
  const showing = { twice: { data: stock(3), shows: { name: 'mug' } } };

  it.each([
    ['a lost update', {}, { data: stock(4) }, 'data'],
    ['a refusal that leaves nothing', {}, { data: stock(4), statuses: [200, 409] }, undefined],
    ['a refusal that leaves something', {}, { data: stock(2), statuses: [200, 409] }, 'data'],
    ['a failure with correct data', {}, { data: stock(4), statuses: [200, 500] }, 'error'],
    ['an uncaught error', {}, { data: stock(3), death: 'Error' }, 'dies'],
    [
      'a confirmation that no order gives',
      { twice: { data: stock(5), statuses: [409, 409] } },
      { data: stock(5) },
      'lost',
    ],
    ['two deletions that both succeed', refusing(404), { data: stock(4) }, 'answers'],
    ['a token that works twice', refusing(401), { data: stock(4) }, 'reused'],
    ['two logouts', { ...refusing(401), route: 'POST /logout' }, { data: stock(4) }, 'answers'],
    ['a log', { facts: { logs: ['stock'] } }, { data: stock(4) }, 'unseen'],
    ['a column that nothing reads', { facts: { read: [] } }, { data: stock(4) }, 'unseen'],
    [
      'a log that a read shows',
      { ...showing, facts: { logs: ['stock'] } },
      { data: stock(4), shows: { name: 'cup' } },
      'data',
    ],
    ['a column that the reads do not return', showing, { data: stock(4), shows: { name: 'mug' } }, 'unseen'],
    [
      'such a column in a condition',
      { ...showing, facts: { filters: ['stock.count'] } },
      { data: stock(4), shows: { name: 'mug' } },
      'data',
    ],
    [
      'a password, which no read returns',
      showing,
      { data: stock(3, { password: 'a' }), shows: { name: 'mug' } },
      'data',
    ],
    ['a sort order', {}, { data: stock(3, { sort_order: 2 }) }, 'unseen'],
    [
      'a key that expires',
      { facts: { read: ['stock.*', 'cache.*'] } },
      { data: { ...stock(3), cache: [{ id: 1, expires: true }] } },
      'unseen',
    ],
    ['data that changes by itself', { facts: { restless: ['stock'] } }, { data: stock(4) }, undefined],
    ['data that a timer repairs', {}, { data: stock(4), later: [stock(4), stock(3)] }, 'delayed'],
    ['data that no timer repairs', {}, { data: stock(4), later: [stock(4), stock(4)] }, 'data'],
  ])('fits %s', (_, system, trial, grade) => {
    expect(given(system).atOnce(trial)?.grade).toBe(grade);
  });

  it('is serious for a deadlock only if that reaches the client', () => {
    const gradeOf = (trial) => given({}).atOnce(trial, { isDeadlocked: true })?.grade;
    expect([gradeOf({ data: stock(4), statuses: [500, 200] }), gradeOf({ data: stock(3) })]).toEqual([
      'deadlock',
      undefined,
    ]);
  });
});

describe('the grade of an interrupted request', () => {
  it.each([
    ['not done, and done by the retry', [500, 200], [5, 4], undefined],
    ['done, and done again by the retry', [500, 200], [4, 3], undefined],
    ['confirmed but not done', [200], [5], 'lost'],
    ['half done until the retry', [500, 200], [9, 4], 'mended'],
    ['half done after the retry', [500, 200], [9, 8], 'half'],
  ])('fits one that is %s', (_, statuses, counts, grade) => {
    const [data, ...retried] = counts.map((count) => stock(count));
    expect(given({}).interrupted({ data, statuses }, ...retried)?.grade).toBe(grade);
  });

  it.each([
    ['the only copy of a deleted value', { cents: 420 }, [], 'half'],
    ['a value that another table still has', { cents: 420 }, [{ id: 3, order: 7, cents: 420 }], 'unseen'],
    ['only the id of the deleted row', { order: 7 }, [], 'unseen'],
  ])('fits a missing row of a log that has %s', (_, cells, payments, grade) => {
    const once = { orders: [], refunds: [{ id: 1, ...cells }] };
    const { interrupted } = given({
      before: { orders: [{ id: 7, cents: 420 }], payments },
      once,
      twice: { data: once },
      facts: { logs: ['refunds'] },
    });
    expect(interrupted({ data: { orders: [] }, statuses: [500, 404] }, { orders: [] })?.grade).toBe(grade);
  });
});

it('fails a run for harm, and only notes the rest', () => {
  expect(['data', 'lost', 'half', 'dies', 'reused', 'deadlock', 'starved', 'leak', 'expired'].every(isSerious)).toBe(
    true,
  );
  expect(['unseen', 'mended', 'delayed', 'error', 'answers', undefined].some(isSerious)).toBe(false);
});

describe('the headline', () => {
  it('says that two rows have one number', () => {
    const numbered = (...numbers) => ({ data: { orders: numbers.map((number, at) => ({ id: 2e6 + at, number })) } });
    expect(resultText(given({ twice: numbered(1, 2) }).atOnce(numbered(1, 1)))).toBe(
      '2 rows in orders with the same number (1)',
    );
  });

  it('has no random id', async () => {
    await check(
      fc.property(fc.uuid(), (id) => {
        const verdict = given({ before: stock(5, { id }), twice: { data: stock(3, { id }) } }).atOnce({
          data: stock(4, { id }),
        });
        expect(resultText(verdict)).toBe('stock.count = 4 instead of 3');
      }),
    );
  });
});
