import { expect, it } from 'vitest';
import { detailLines } from '../../src/report/explain/detail-lines.ts';

it('long details keep the place where they differ, and those that are alike come first', () => {
  const same = 'a'.repeat(500);
  const lines = detailLines([
    ['node', 'n1'],
    ['got', `${same} one ${same}`],
    ['want', `${same} two ${same}`],
  ]);
  expect(lines).toEqual([
    expect.stringMatching(/^got: \.{3}a+ one/),
    expect.stringMatching(/^want: \.{3}a+ two/),
    'node: n1',
  ]);
  expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(160);
});
