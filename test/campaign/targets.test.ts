import { expect, it } from 'vitest';
import { upgradedMemory } from '../../src/campaign/storage/database/older-rows.ts';
import { memoryIn } from '../../src/commands/fuzz/merged-memory.ts';
import { SORTS, Targets } from '../../src/faults/search/targets.ts';
import { handOn } from './searches.ts';

const runOf = (seed: number, cost: number) => ({ plan: () => ({ seed }), cost, depth: 0, passed: new Map([['a', 1]]) });

it('a target keeps the newest run that costs at most twice as much as the cheapest', () => {
  const target = new Targets().get('mark', 'a');
  const seeds = [100, 190, 210, 50, 120].map((cost, seed) => target.reach(1, runOf(seed, cost)).run!.plan().seed);
  expect(seeds).toEqual([0, 1, 1, 3, 3]);
});

it('a target goes when seven campaigns have not reached it', () => {
  let targets = new Targets();
  targets.get('crash point', 'a').reach(1, runOf(1, 1)).try();
  const counts = Array.from({ length: 8 }, () => {
    const last = targets;
    targets = new Targets();
    handOn(last, targets);
    // Planning a run for it does not keep it.
    targets.all('crash point')[0]?.try();
    return targets.all('crash point').length;
  });
  expect(counts).toEqual([1, 1, 1, 1, 1, 1, 1, 0]);
});

function recalled(stored: object) {
  const [memory, targets] = [memoryIn(upgradedMemory(JSON.stringify(stored))), new Targets()];
  for (const sort of SORTS) if (memory[sort]) targets.recall(sort, memory[sort]);
  return SORTS.flatMap((sort) => targets.all(sort).map(({ key, tries, run }) => [sort, key, tries, run?.plan().seed]));
}

const branch = {
  visits: [['seen:rare', 2]],
  stems: [{ plan: { seed: 5 }, depth: 1, marks: [['seen:rare', 3]] }],
};

it('the memories that earlier versions stored for each source become the table', () => {
  const crash = {
    tries: { 'a kill': 4, 'a kill full': 1 },
    ages: { 'a kill': 0, 'a error': 2 },
    stems: [{ plan: { seed: 9 }, points: ['a error'] }],
  };
  expect(recalled({ branch, crash, overlap: { 'work:overlap election process.crash leader': 1.5 } })).toEqual([
    ['crash point', 'a kill', 4, undefined],
    ['crash point', 'a error', 0, 9],
    ['circumstance', 'a kill full', 1, undefined],
    ['mark', 'seen:rare', 2, 5],
  ]);
  expect(recalled(branch)).toEqual([['mark', 'seen:rare', 2, 5]]);
  expect(recalled({})).toEqual([]);
});
