import { expect, it } from 'vitest';
import { runFurtherSeeds } from '../../src/commands/gate/further-seeds.ts';

it.each([
  ['none', 0, 0.75, [], []],
  ['two', 2, 0.75, [], [4, 5]],
  ['two, and then a further one', 2, 0.75, [5], [4, 5, 6]],
  ['more than the policy allows', 3, 0.5, [], []],
  ['all', 4, 1, [], []],
])('of four seeds, an accepted failure cuts short %s', async (_, cutShort, acceptedMax, later: number[], expected) => {
  const ran: number[] = [];
  const further = await runFurtherSeeds({ seeds: 4, cutShort, acceptedMax }, async (places) => {
    ran.push(...places);
    return places.filter((place) => later.includes(place)).length;
  });
  expect([ran, further]).toEqual([expected, expected.length]);
});

it('a gate makes at most three further runs for each seed', async () => {
  expect(await runFurtherSeeds({ seeds: 4, cutShort: 1, acceptedMax: 1 }, async ({ length }) => length)).toBe(12);
});
