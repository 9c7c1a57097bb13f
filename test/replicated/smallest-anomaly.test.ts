import { expect, it } from 'vitest';
import { accepts, failuresOf } from '../../src/campaign/known-failures/failure-key.ts';
import type { Anomaly, Attempt, ListStep } from '../../src/engine/histories/workloads/attempt.ts';
import { cycleShorterThan } from '../../src/engine/histories/workloads/cycles.ts';
import { checkTransactions } from '../../src/engine/histories/workloads/transactions.ts';
import { wantFormerNames } from '../../src/plan/former-names/wanted.ts';
import { HistoryChecks } from '../../src/replicated/history/history-checks.ts';

// Some cases match the names that earlier releases have stored.
wantFormerNames();

type Row = [steps: ListStep[], output: unknown[]];

const append = (key: string, value: string): ListStep => ({ op: 'append', key, value });
const read = (key: string): ListStep => ({ op: 'read', key });
const filler = (key: string): Row[] => Array.from({ length: 8 }, (_, at) => [[append(key, `${key}${at}`)], [null]]);

/** The last transaction misses the append of the first. A path of dependencies has fewer edges than that of real time. */
const ROWS: Row[] = [
  [
    [append('x', '1'), read('y')],
    [null, []],
  ],
  ...filler('a'),
  [
    [append('y', '2'), append('z', '3')],
    [null, null],
  ],
  ...filler('b'),
  [[read('z')], [['3']]],
  [[read('x')], [[]]],
];
const history = ROWS.map(
  ([steps, output], at): Attempt => ({
    ...{ input: { op: 'transact', steps }, output, outcome: 'ok', client: 0 },
    ...{ callSeq: 2 * at, returnSeq: 2 * at + 1, callUs: 2 * at, returnUs: 2 * at + 1 },
  }),
);

it('a stale read is a cycle of two transactions', () => {
  expect(checkTransactions(history, 'strict-serializable')).toMatchObject({
    name: 'G-single-realtime',
    attempts: [history[0], history.at(-1)],
  });
  expect(checkTransactions(history, 'serializable')).toBeNull();
});

it('a write without an answer precedes nothing in real time', () => {
  const open = history.with(0, { ...history[0]!, outcome: 'unknown' });
  expect(checkTransactions(open, 'strict-serializable')).toBeNull();
});

it('the shortest cycle is found behind many longer ones', () => {
  const ring = (first: number, size: number) =>
    Array.from({ length: size }, (_, at) => ({ from: first + at, to: first + ((at + 1) % size) }));
  const edges = [...Array.from({ length: 20 }, (_, at) => ring(4 * at, 4)).flat(), ...ring(80, 3)];
  expect(cycleShorterThan(5, 83, edges)?.map(({ from }) => from)).toEqual([82, 80, 81]);
  expect(cycleShorterThan(3, 83, edges)).toBeNull();
});

it('an entry for the larger anomaly still covers the failure, with the circumstance that it had', () => {
  const findings: never[] = [];
  const checks = Object.assign(Object.create(HistoryChecks.prototype), {
    reported: new Set(),
    circumstances: {
      of: ({ attempts }: Anomaly) => ({ circumstance: `among ${attempts.length}` }),
      signs: { ofAnomaly: () => ({}) },
    },
    engine: {
      world: { trace: {} },
      report: (property: string, site: string, args: object) => findings.push({ property, site, args } as never),
    },
  });
  checks.report(checkTransactions(history, 'strict-serializable'), history);
  const run = { plan: { scenario: 's' } as never, property: 'INV-WORKLOAD', findings };
  const [failure] = failuresOf({ id: 'app', hosts: () => [] }, run);
  const covers = (name: string, circumstance: string): boolean =>
    accepts({ scenario: 's', signature: `INV-WORKLOAD @ ${name}`, circumstance }, failure!);
  expect(failure!.key).toMatchObject({ signature: 'INV-WORKLOAD @ G-single-realtime', circumstance: 'among 2' });
  expect([covers('G2-realtime', 'among 4'), covers('G2-realtime', 'among 2')]).toEqual([true, false]);
});
