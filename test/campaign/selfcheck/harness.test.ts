import { describe, expect, it } from 'vitest';
import { MUTANTS } from '../../../src/cluster/kimberlite/mutants/table.ts';
import { spread } from '../../../src/commands/selfcheck/mutants.ts';
import { casesToKill, HARNESS_MUTANTS } from './harness/table.ts';

/** Cases in which the honest part must be silent. */
const CASES = 12;
/** Cases within which the planted part is caught: nearly all in the first one. */
const CASES_MAX = 100;

describe.each([...HARNESS_MUTANTS])('$id', (mutant) => {
  it(`is seen by ${mutant.property}, which is silent about the honest ${mutant.part}`, () => {
    for (let seed = 1; seed <= CASES; seed++) expect(mutant.honest(seed), `seed ${seed}`).toBeNull();
    expect(casesToKill(mutant, 1, CASES_MAX)).toBeGreaterThan(0);
  });
});

it('no two planted bugs share an id', () => {
  const ids = [...HARNESS_MUTANTS, ...MUTANTS].map(({ id }) => id);
  expect(new Set(ids).size).toBe(ids.length);
});

it('a mutant survives if its check has too few cases', () => {
  const casesOf = (id: string) => casesToKill(HARNESS_MUTANTS.find((each) => each.id === id)!, 1, 1);
  expect(['partition-leaks', 'ignores-reads'].map(casesOf)).toEqual([1, -1]);
});

it('median, 95th percentile and maximum are members of the sample', () => {
  const sample = Array.from({ length: 20 }, (_, index) => 20 - index);
  expect(spread(sample, true)).toEqual([10, 19, 20]);
  expect(spread([7], true)).toEqual([7, 7, 7]);
  expect(spread([], false)).toEqual([-1, -1, -1]);
});
