/** How a campaign shrinks, on runs that a function stands in for. */

import { afterAll, expect, it } from 'vitest';
import { Runner } from '../../src/campaign/reduce/runner.ts';
import { dropKinds } from '../../src/campaign/reduce/shrink/big-cuts.ts';
import { shrinkFaults } from '../../src/campaign/reduce/shrink/faults-only.ts';
import { attemptIn, Search } from '../../src/campaign/reduce/shrink/search.ts';
import { register, systemOf } from '../../src/cluster/registry/registry.ts';
import { choice } from '../../src/faults/kind.ts';
import type { FaultPlan, RunPlan } from '../../src/plan/plan.ts';
import { ROUND } from '../../src/plan/rounds.ts';
import { failureAt } from '../../src/plan/same-failure.ts';
import { failedResult, samplePlan, sampleResult } from '../support/sample-plan.ts';

const LEVELS = { who: 'odd', how: 'odd', when: 'odd', load: 'odd' };
const params = Object.keys(LEVELS).map((name) => choice(name, ['plain', 'odd'], 'plain'));
register({ ...systemOf('kimberlite'), id: 'own', faults: [{ kind: ROUND, ordinary: 'load', params }] });
afterAll(() => register());

const ROUNDS = [1, 2, 3, 4, 5, 6].map((nth) => ({
  label: `r${nth}`,
  kind: ROUND,
  trigger:
    nth === 1 ? { kind: 'at', atUs: 7 } : { kind: 'on', mark: `ended:r${nth - 1}`, nth: 1, host: -1, delayUs: 0 },
  target: { kind: 'hosts', hosts: [0] },
  durationUs: 0,
  params: LEVELS,
}));

const labelsOf = (faults: readonly FaultPlan[]): string => faults.map(({ label }) => label).join(' ');

/** `fails` is the check after each round, and gets the rounds so far. */
async function shrunk(fails: (begun: FaultPlan[]) => boolean, rules = {}) {
  const outcomeOf = (plan: RunPlan) => {
    const count = plan.faults.findIndex((_, at) => fails(plan.faults.slice(0, at + 1))) + 1;
    const faultsFired = plan.faults.slice(0, count || undefined).map(({ label }) => label);
    const faultsInForce = plan.faults.slice(count - 1).map(({ label }) => label);
    return {
      faultsInForce,
      result: count > 0 ? failedResult(['P'], { plan, faultsFired }) : sampleResult({ plan, faultsFired }),
    };
  };
  const tried: string[] = [];
  const run = async (plan: RunPlan) => {
    tried.push(labelsOf(plan.faults));
    return outcomeOf(plan);
  };
  const first = outcomeOf(samplePlan({ system: 'own', variant: 'swarm', faults: ROUNDS }));
  const failure = failureAt(first.result.findings[0]);
  const budget = { runsMax: 11, ...rules };
  const runner = new Runner(run);
  const search = new Search(attemptIn(first, first.result.plan, failure), failure, runner, budget);
  await shrinkFaults(search);
  return { tried, search, runner, plan: search.best.plan };
}

const inFourth = (begun: FaultPlan[]): boolean => begun.at(-1).label === 'r4' && begun.at(-1).params.how === 'odd';

it('tries the last fault first, and finds the level that it needs within ten runs', async () => {
  const { tried, plan } = await shrunk(inFourth);
  expect(tried[0]).toBe('r4');
  expect(plan.faults).toMatchObject([
    { trigger: { kind: 'at', atUs: 7 }, params: { who: 'plain', how: 'odd', when: 'plain', load: 'plain' } },
  ]);
});

it('keeps an earlier fault that is needed, and spends no run on those that never began', async () => {
  const { tried, plan } = await shrunk((begun) => /r1.*r4/.test(labelsOf(begun)), { runsMax: 40 });
  expect(labelsOf(plan.faults)).toBe('r1 r4');
  expect(tried.filter((each) => /r5|r6|r1 r2 r3 r4/.test(each))).toEqual([]);
});

it('takes no candidate that the caller rejects', async () => {
  expect((await shrunk(inFourth, { keeps: () => false })).plan.faults).toEqual(ROUNDS);
});

it('leaves its runs to the explanation, even when the time is over', async () => {
  const { runner, plan } = await shrunk(inFourth);
  const { run } = runner.within({ untilMs: 0 });
  expect((await run({ ...plan, faults: [] }, { recording: false })).result.verdict).toBe('passed');
  await expect(run({ ...plan, seed: 2, faults: [] }, { recording: false })).rejects.toThrow('no time');
});

it('simplifies faults one at a time if the failure does not survive all changes together', async () => {
  const { search, plan } = await shrunk((begun) => begun[0].label === 'r1' && inFourth(begun), { runsMax: 99 });
  const changed = plan.faults.map((fault) => ({ ...fault, params: { how: 'plain' } }));
  expect(await search.simplifyFaults(changed)).toBe(true);
  expect(search.best.plan.faults).toEqual([changed[0], plan.faults[1]]);
});

it('whole kinds of faults are left out, the most frequent first, until few faults are left', async () => {
  const faults = ['a1', 'b1', 'c1', 'b2', 'c2', 'b3', 'd1', 'c3', 'c4', 'e1'].map((label) => ({
    ...ROUNDS[0],
    label,
    kind: label[0],
  }));
  const outcomeOf = (plan: RunPlan) => {
    const said = { plan, faultsFired: plan.faults.map(({ label }) => label) };
    return { result: said.faultsFired.includes('a1') ? failedResult(['P'], said) : sampleResult(said) };
  };
  const tried: string[] = [];
  const runner = new Runner(async (plan) => {
    tried.push(labelsOf(plan.faults));
    return outcomeOf(plan);
  });
  const first = outcomeOf(samplePlan({ system: 'own', variant: 'swarm', faults }));
  const failure = failureAt(first.result.findings[0]);
  await dropKinds(new Search(attemptIn(first, first.result.plan, failure), failure, runner, {}));
  expect(tried).toEqual(['a1 b1 b2 b3 d1 e1', 'a1 d1 e1']);
});
