// @module-tag rare

import { describe, expect, it } from 'vitest';
import { isExpected } from '../../src/plan/expected.ts';
import type { RunPlan, Variant } from '../../src/plan/plan.ts';
import type { RunResult } from '../../src/plan/result.ts';
import { planWithout } from '../../src/plan/without.ts';
import { toPlan } from '../../src/scenarios/format/expand.ts';
import type { Scenario } from '../../src/scenarios/format/schema.ts';
import { runPlan } from '../../src/scenarios/run.ts';
import { kimberliteScenarios } from '../support/kimberlite-scenarios.ts';

const SEED = 3;

/**
 * One incident each of a process, a disk and the network. `npm run test:all` runs all in the same three ways, with `firedrill run`,
 * `run --without faults` and `run --without resolve`.
 */
const HERE = new Set(['scn1-a-systemd', 'scn1-b-verify-corrupt', 'scn2-a-partition']);

async function run(plan: RunPlan): Promise<RunResult> {
  return (await runPlan(plan, { recording: false })).result;
}

function story(result: RunResult): string {
  const findings = result.findings.map(
    (finding) => `${finding.property}/${finding.site} ${JSON.stringify(finding.args)}`,
  );
  return `${result.verdict} ${result.reason} ${findings.join('; ')} ${result.pending}`;
}

function variants(scenario: Scenario): Variant[] {
  return (['safe', 'literal'] as const).filter((variant) => scenario.variants[variant] !== undefined);
}

const scenarios = kimberliteScenarios().filter(({ id }) => HERE.has(id));

it('all three are there', () => {
  expect(scenarios).toHaveLength(HERE.size);
});

it('a scenario can demand that one of its faults takes effect', async () => {
  const plan = toPlan(scenarios[0]!, 'safe', SEED);
  const { pending } = await run({ ...plan, mustReach: [`struck:${plan.faults[0]!.label}`, 'standby-promoted'] });
  expect(pending).toBe('required events that did not take place: standby promoted');
});

describe.each(scenarios)('$id', (scenario) => {
  it.each(variants(scenario))('ends as its file declares: %s', async (variant) => {
    const result = await run(toPlan(scenario, variant, SEED));
    expect(isExpected(result), story(result)).toBe(true);
    expect(result.acknowledged, 'a rehearsal under load').toBeGreaterThan(20);
  });

  it.each(variants(scenario))('proves nothing without its faults, and no alert fires (R17): %s', async (variant) => {
    const result = await run(planWithout(toPlan(scenario, variant, SEED), 'faults'));
    expect(isExpected(result, { kind: 'without-faults' }), story(result)).toBe(true);
  });

  it('fails without its repair, unless it heals alone (R17)', async () => {
    const result = await run(planWithout(toPlan(scenario, 'safe', SEED), 'resolve'));
    const healsAlone = scenario.heals_alone !== undefined;
    expect(isExpected(result, { kind: 'without-resolve', healsAlone }), story(result)).toBe(true);
  });
});
