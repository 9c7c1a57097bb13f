import { describe, expect, it } from 'vitest';
import { MUTANTS } from '../../../src/cluster/kimberlite/mutants/table.ts';
import { MUTANT_FIRED } from '../../../src/engine/marks.ts';
import type { RunPlan } from '../../../src/plan/plan.ts';
import { toPlan } from '../../../src/scenarios/format/expand.ts';
import type { Scenario } from '../../../src/scenarios/format/schema.ts';
import { runPlan } from '../../../src/scenarios/run.ts';
import { kimberliteScenarios } from '../../support/kimberlite-scenarios.ts';
import { killingPlans } from '../../support/pinned-plans.ts';
import { everyNth } from '../../support/sweep.ts';

const KILLS = killingPlans();
/** Many mutants die in the same plan. */
const passed = new Set<string>();

/** The safe variant of a rehearsal. */
function rehearsalPlan(id: string, seed: number): RunPlan {
  const scenario = kimberliteScenarios().find((each) => each.id === id);
  return toPlan(scenario as Scenario, 'safe', seed);
}

describe.each(everyNth(3, MUTANTS))('$id', (mutant) => {
  it(`is found by ${mutant.property}, and the same plan passes without it`, async () => {
    const { id, scenario } = mutant;
    const remedy =
      scenario === undefined ? `run \`node scripts/generate/kills.mjs ${id}\`` : `see the rehearsal ${scenario}`;
    const plan = scenario === undefined ? KILLS.find((each) => each.mutant === id) : rehearsalPlan(scenario, 1);
    if (plan === undefined) throw new Error(`no plan kills ${id}: ${remedy}`);
    const planted = await runPlan({ ...plan, mutant: id }, { recording: false, stopAt: { property: mutant.property } });
    const failed = planted.result.findings.map((finding) => finding.property);
    expect(
      planted.result.reached.map(([mark]) => mark),
      remedy,
    ).toContain(MUTANT_FIRED);
    expect(failed, remedy).toContain(mutant.property);
    const key = JSON.stringify({ ...plan, mutant: null });
    if (passed.has(key)) return;
    const honest = await runPlan({ ...plan, mutant: null }, { recording: false });
    expect(honest.result.verdict, honest.result.pending).toBe('passed');
    passed.add(key);
  });
});

it('every mutant that drawn plans hunt has its plan, and no other does', () => {
  const drawn = MUTANTS.filter(({ scenario }) => scenario === undefined);
  expect(KILLS.map(({ mutant }) => mutant).sort()).toEqual(drawn.map(({ id }) => id).sort());
});
