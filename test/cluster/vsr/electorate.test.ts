import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { quorumValue } from '../../../src/cluster/vsr/electorate.ts';

it('what a quorum has reached stands at its place among the sorted values', async () => {
  const values = fc.array(fc.nat({ max: 5 }), { minLength: 1, maxLength: 7 });
  await fc.assert(
    fc.property(values, fc.integer({ min: 1, max: 8 }), (reached, quorum) => {
      const electorate = { voters: [...reached.keys()], mask: (1 << reached.length) - 1 };
      const found = quorumValue(
        [electorate],
        (host) => reached[host]!,
        () => quorum,
      );
      expect(found).toBe(reached.toSorted((left, right) => right - left)[quorum - 1] ?? 0);
    }),
    { seed: 12, numRuns: 500 },
  );
});
