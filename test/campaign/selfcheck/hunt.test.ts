import { expect, it } from 'vitest';
import { Ground, Hunt } from '../../../src/commands/selfcheck/hunt.ts';
import { MUTANT_FIRED } from '../../../src/engine/marks.ts';
import type { RunPlan } from '../../../src/plan/plan.ts';
import type { RunResult } from '../../../src/plan/result.ts';

const BUG = { id: 'bug', what: '', source: '', property: 'INV-X' };

/** Seeds 3, 12 and 25 fail with the bug; 12 fails without it, too. */
function ground(ran: RunPlan[]): Ground {
  const resultOf = (plan: RunPlan): RunResult => {
    ran.push(plan);
    const fails = (plan.mutant === null ? [12] : [3, 12, 25]).includes(plan.seed);
    const findings = fails ? [{ property: 'INV-X', site: '', atUs: 1, args: {} }] : [];
    const result: Partial<RunResult> = { findings, reached: [[MUTANT_FIRED, 1]], virtualUs: 10 };
    return { ...result, verdict: fails ? 'failed' : 'passed' } as RunResult;
  };
  return new Ground(
    (seed) => ({ seed, mutant: null }) as RunPlan,
    async (plans) => plans.map(resultOf),
  );
}

it.each([1, 4, 50])('finds the first kill of each start in batches of %i', async (batch) => {
  const hunt = new Hunt(BUG, ground([]));
  expect(await hunt.killsFrom([1, 11, 21, 31], 15, batch)).toEqual([3, 25, 25, -1]);
  expect(await hunt.killsFrom([11], 14, batch)).toEqual([-1]);
  expect(hunt.spentUntil(1, 3)).toBe(21);
});

it('runs no seed twice, none after a kill, and an honest plan once for all mutants', async () => {
  const ran: RunPlan[] = [];
  const shared = ground(ran);
  for (const id of ['bug', 'other']) await new Hunt({ ...BUG, id }, shared).killsFrom([1, 11, 21], 100, 1);
  expect(ran.filter(({ mutant }) => mutant === 'bug')).toHaveLength(3 + 15);
  expect(ran.filter(({ mutant }) => mutant === null)).toHaveLength(3);
});
