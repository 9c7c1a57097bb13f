import { expect, it } from 'vitest';
import { attemptText } from '../../../src/engine/histories/workloads/words.ts';

it.each([
  [[1, 2, 3, 4, 5, 6, 7, 8], '[1: v, 4 more, 6: v, 7: v, 8: v]'],
  [[5, 6, 7, 8, 2, 3, 9, 10], '[5: v, 2 more, 8: v, 2: v, 3: v, 2 more]'],
  [[5, 2, 3, 4, 5, 6, 7, 8], '[5: v, 2: v, 3: v, 4: v, 4 more]'],
])('a long answer with the offsets %j shows where they go back, or else its end', (offsets, shown) => {
  const output = offsets.map((offset) => ({ offset, value: 'v' }));
  const attempt = { input: { op: 'read', from: 0 }, output, node: 'n1', outcome: 'ok' };
  expect(attemptText(attempt)).toBe(`read from offset 0 on n1 returns ${shown}`);
});
