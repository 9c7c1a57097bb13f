import { expect, it } from 'vitest';
import { attemptText, conflictOf } from '../../../src/engine/histories/workloads/words.ts';

it.each([
  [[1, 2, 3, 4, 5, 6, 7, 8], '[1: v, 4 more, 6: v, 7: v, 8: v]'],
  [[5, 6, 7, 8, 2, 3, 9, 10], '[5: v, 2 more, 8: v, 2: v, 3: v, 2 more]'],
  [[5, 2, 3, 4, 5, 6, 7, 8], '[5: v, 2: v, 3: v, 4: v, 4 more]'],
])('a long answer with the offsets %j shows where they go back, or else its end', (offsets, shown) => {
  const output = offsets.map((offset) => ({ offset, value: 'v' }));
  const attempt = { input: { op: 'read', from: 0 }, output, node: 'n1', outcome: 'ok' };
  expect(attemptText(attempt)).toBe(`read from offset 0 on n1 returns ${shown}`);
});

const VALUES = Array.from({ length: 12 }, (_, at) => `v${100 + at}`);
const reading = (values: string[]) => {
  const steps = [
    { op: 'read', key: 'k1' },
    { op: 'append', key: 'k2', value: 'v200' },
    { op: 'read', key: 'k3' },
  ];
  return { node: 'n1', input: { op: 'transact', steps }, output: [['v1'], null, values], outcome: 'ok' } as never;
};

it.each([
  ['k3 holds a value twice', [VALUES.with(6, 'v103')], '[v100, 2 more, v103, 2 more, v103, 4 more, v111]'],
  ['two reads of k3 differ', [VALUES.with(4, 'v300'), VALUES], '[v100, 3 more, v300, 6 more, v111]'],
  ['k3 holds v205 too early', [VALUES.with(5, 'v205')], '[v100, 4 more, v205, 5 more, v111]'],
])('the first operation of "%s" shows the values in conflict', (anomaly, lists, shown) => {
  const attempts = lists.map(reading);
  expect(attemptText(attempts[0]!, conflictOf(anomaly, attempts))).toBe(
    `transaction (2 more; read k3 = ${shown}) on n1 commits`,
  );
});
