import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { withSignatureRead } from '../../../src/campaign/known-failures/failure-key.ts';
import type { StoredFailure } from '../../../src/campaign/reduce/retest/experiments.ts';
import { retest, retestText } from '../../../src/campaign/reduce/retest/retest.ts';
import { register } from '../../../src/engine/systems/known.ts';
import { SPARES_INVARIANTS } from '../../../src/plan/losses.ts';
import type { RunPlan } from '../../../src/plan/plan.ts';
import { planText } from '../../../src/plan/read.ts';
import { ENDS, type End, KNOWN, Script, STORED, useToy, WHY } from './scripted.ts';

beforeEach(useToy);
afterEach(() => {
  register();
  vi.restoreAllMocks();
});

/** The run behind an accepted failure ends as the run itself does, so that the stored failure cannot show. */
async function retested(width: number, endOf: (plan: RunPlan) => End, stored: StoredFailure = STORED, nearby = false) {
  const made: RunPlan[] = [];
  const passing = new Script('seed', 'passed', 'seed');
  const run = async (plan: RunPlan) => {
    const { facts, faultsFired } = await passing.run({ ...plan, settings: {} });
    const isBehind = plan.settings?.[SPARES_INVARIANTS] !== undefined;
    if (!isBehind) made.push(plan);
    const result = { ...(await passing.run(STORED.plan)), plan, facts, faultsFired };
    return { ...result, ...ENDS[isBehind ? 'accepted' : endOf(plan)] };
  };
  const tested = await retest(stored, {
    execute: (plans) => Promise.all(plans.map(run)),
    width,
    nearby,
    acceptedFailures: [withSignatureRead(KNOWN)],
  });
  return { ...tested, text: retestText(tested), made };
}

describe('a run that only several jobs make', () => {
  async function withExtra(end: End) {
    const single = await retested(1, () => 'passed');
    const several = await retested(8, () => 'passed');
    const extra = several.made.map(planText).find((text) => !single.made.map(planText).includes(text));
    expect([extra === undefined, several.runs]).toEqual([false, single.runs]);
    return { ...(await retested(8, (plan) => (planText(plan) === extra ? end : 'passed'))), single };
  }

  it.each<[End, string, string]>([
    ['failed as stored', 'fails', 'it still fails'],
    ['failed', 'unsure', 'which is not accepted'],
    ['failed', 'unsure', 'another failure may hide this one, so fix or accept that first'],
    ['undecided', 'unsure', WHY],
    ['out-of-budget', 'unsure', WHY],
    ['accepted with a doubt', 'unsure', WHY],
    ['crashed', 'unsure', '1 more ended otherwise'],
  ])('counts if its end is "%s"', async (end, answer, words) => {
    const tested = await withExtra(end);
    expect([tested.answer, tested.runs]).toEqual([answer, tested.single.runs + 1]);
    expect(tested.text).toContain(words);
  });

  it('counts as one that may have had the failure if an accepted failure has ended it', async () => {
    const { answer, text, runs, single } = await withExtra('accepted');
    expect([answer, runs > single.runs]).toEqual(['passes', true]);
    expect(text).toContain('may have hidden the stored one in 1 run');
  });

  it('is set aside if its faults have not come', async () => {
    const { text, single } = await withExtra('vacuous');
    expect(text).toBe(single.text);
  });

  it('counts if it has failed before the time ended its batch', async () => {
    const tested = await retested(8, ({ derived }) => {
      if (derived === 'variation-1') vi.spyOn(Date, 'now').mockReturnValue(Infinity);
      return derived === 'variation-2' ? 'failed as stored' : derived === undefined ? 'passed' : 'out-of-budget';
    });
    expect([tested.answer, tested.doubts]).toEqual(['fails', []]);
  });
});

describe('a run of the neighbourhood that an accepted failure has ended', () => {
  const isAtThird = ({ faults }: RunPlan): boolean => faults.length === 1 && faults[0]!.params['nth'] === 3;
  const isRepeated = ({ faults }: RunPlan): boolean => faults.length > 3;
  const hiding = (isThere: (plan: RunPlan) => boolean, isHidden: (count: number) => boolean) => {
    let count = 0;
    return (plan: RunPlan): End => (isThere(plan) && isHidden(count++) ? 'accepted' : 'passed');
  };
  const first = (count: number): boolean => count === 0;

  it.each([
    ['another pass', isAtThird],
    ['a changed plan', isRepeated],
  ])('is not replaced, at %s', async (_, isThere) => {
    const often = await retested(
      1,
      hiding(isThere, (count) => count % 3 !== 2),
      STORED,
      true,
    );
    expect([often.answer, often.text]).toEqual(['unsure', expect.stringContaining('too few runs passed at the')]);
    const once = await retested(1, hiding(isThere, first), STORED, true);
    expect([once.answer, once.hiddenNearby]).toEqual(['passes', 1]);
    expect(once.made.filter(isThere).length).toBeGreaterThanOrEqual(5);
  });

  it('prevents a pass where the rate of the failure is unknown', async () => {
    const { measured: _, ...unmeasured } = STORED;
    expect((await retested(1, () => 'passed', unmeasured)).answer).toBe('passes');
    expect((await retested(1, hiding(isAtThird, first), unmeasured)).answer).toBe('unsure');
  });
});
