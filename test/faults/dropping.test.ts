import { expect, it } from 'vitest';
import { type Dropping, withOnly, withoutFaultsNamed } from '../../src/faults/dropping.ts';
import { isInDoubt, shownBy } from '../../src/plan/same-failure.ts';
import { SECOND } from '../../src/sim/time.ts';
import { failedResult, samplePlan, sampleResult } from '../support/sample-plan.ts';

const after = (mark: string, nth = 1) => ({ kind: 'on', mark, nth, host: -1, delayUs: SECOND / 2 });
const fault = (label: string, trigger: object) => ({ label, kind: 'cut', trigger, durationUs: 2 * SECOND, params: {} });
const at = (seconds: number) => ({ kind: 'at', atUs: seconds * SECOND });
const planWith = (trigger: object) => samplePlan({ faults: [fault('a', at(1)), fault('b', trigger)] });

it.each([
  ['ended:a', at(3.5)],
  ['struck:a', at(1.5)],
  ['fault:cut', at(1.5)],
  ['elected', after('elected')],
])('a fault that waits for %s still comes when it did', (mark, trigger) => {
  expect(withoutFaultsNamed(planWith(after(mark)), ['a']).faults).toEqual([fault('b', trigger)]);
});

it('a recorded time goes before the planned one, and a cut closes the gap', () => {
  const plan = planWith(after('ended:a'));
  const triggerWith = (how: Dropping) => withOnly(plan, plan.faults.slice(1), how).faults[0]!.trigger;
  expect(triggerWith({ recorded: new Map([['b', { atUs: 2 * SECOND, forUs: 1, hosts: [0] }]]) })).toEqual(at(2));
  expect(triggerWith({ closesGaps: true })).toEqual(at(1));
});

it('a changed run in doubt does not show that the failure is gone', () => {
  const finding = { ...failedResult(['P']).findings[0]!, atUs: 0 };
  const ends = [
    sampleResult({}),
    sampleResult({ verdict: 'inconclusive', reason: 'vacuous' }),
    failedResult(['Q']),
    sampleResult({ verdict: 'inconclusive', reason: 'undecided' }),
    failedResult(['Q'], { leftOpen: { reason: 'undecided', pending: '' } }),
  ];
  expect(ends.map(isInDoubt)).toEqual([false, false, false, true, true]);
  expect(ends.map((each) => shownBy(each, finding))).toEqual(['gone', 'gone', 'gone', 'unclear', 'unclear']);
});
