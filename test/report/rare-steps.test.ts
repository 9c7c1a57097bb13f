import { expect, it } from 'vitest';
import { factOfSighting } from '../../src/plan/rare-steps.ts';
import { KnownFailures } from '../../src/replicated/search/known-failures.ts';
import { ExerciseSum } from '../../src/report/exercised.ts';

const run = (facts: object, more = {}) => ({ verdict: 'passed', reached: [], acknowledged: 1, facts, ...more });
const survey = (...groups: string[][]) =>
  run({
    rareSteps: groups.map((places) =>
      factOfSighting({ places, reactions: ['hold', 'shutdown'], passes: new Map([['round-1', 1]]) }),
    ),
  });
const aimed = (rows: string[][], more = {}) =>
  run({ stepFaults: rows.map(([outcome, reaction, place]) => ({ outcome, reaction, place, count: 1 })) }, more);
const sumOf = (runs: object[]) => runs.reduce((sum, each) => sum.add(each), new ExerciseSum()).result();

const RUNS = [
  survey(['install', 'restore', 'operator new'], ['vote']),
  survey(['install', 'restore']),
  aimed([
    ['met', 'hold', 'install'],
    ['met', 'hold', 'restore'],
    ['missed', 'shutdown', 'vote'],
  ]),
  aimed([['met', 'hold', 'vote']], { verdict: 'inconclusive' }),
];

it('the summary counts the steps that have met each fault in a checked run, and what the rest needs', () => {
  const { rareSteps, lines } = sumOf(RUNS);
  expect(lines).toContain(
    'Rare steps: 3; met a held file call: 1 of 3; met a shutdown: 0 of 3; 1 attempt missed its step; the rest needs about 8 more runs, or 2 times as long as this search',
  );
  expect(sumOf(RUNS.toReversed()).rareSteps).toEqual(rareSteps);
  expect(sumOf([survey(['vote'])]).rareSteps).not.toHaveProperty('runsLeft');
  expect(sumOf([run({})])).not.toHaveProperty('rareSteps');
});

it('a known failure is laid to the reaction of its own round', () => {
  const known = new KnownFailures([]);
  for (const place of ['install', 'vote']) {
    const rows = [
      ['met', 'shutdown', 'restore'],
      ['met', 'hold-error', place],
      ['open', 'hold-error', place],
    ];
    known.learn(aimed(rows, { verdict: 'failed', signature: 'a crash', cost: 1 }));
  }
  expect(known.avoided().map(({ words }) => words)).toEqual(['rounds with reaction=hold-error']);
});
