import { expect, it } from 'vitest';
import { keepOneSleeper } from '../../src/campaign/reduce/shrink/sleepers.ts';
import { following } from '../../src/faults/script.ts';

const roundOf = (label: string) => [
  ...[1, 2].map((at) => ({ label: label + at, kind: 'thread.sleep', trigger: following(label), params: { nth: 4 } })),
  { label, kind: 'cluster.round', trigger: { kind: 'at', atUs: 0 }, params: { traffic: 'usual' } },
];

it('the last round that began is tried with each sleeper alone, at first without the usual load', async () => {
  const plan = { faults: ['a', 'b', 'c'].flatMap(roundOf) };
  const tried: string[] = [];
  await keepOneSleeper({
    best: { plan, result: { faultsFired: ['a', 'a1', 'a2', 'b', 'b1', 'b2'] } },
    async improve({ faults }) {
      tried.push(
        `${faults.map(({ label }) => label)} at ${faults[0].params.nth} ${faults[1].params.traffic ?? 'plain'}`,
      );
      return tried.at(-1) === 'b1,b at 4 usual';
    },
  });
  expect(tried).toEqual(['b1,b at 1 plain', 'b2,b at 1 plain', 'b1,b at 4 usual']);
});
