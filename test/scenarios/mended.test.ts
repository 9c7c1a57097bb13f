import { expect, it } from 'vitest';
import { toPlan } from '../../src/scenarios/format/expand.ts';
import type { Scenario } from '../../src/scenarios/format/schema.ts';
import { runPlan } from '../../src/scenarios/run.ts';
import { kimberliteScenarios } from '../support/kimberlite-scenarios.ts';

it('what an operator mends disturbs: requests that were slow then are no stalled pipeline (seed 103)', async () => {
  const scenario = kimberliteScenarios().find(({ id }) => id === 'ir-p1-not-improving');
  const { result } = await runPlan(toPlan(scenario as Scenario, 'safe', 103), { recording: false });
  expect(result.findings).toEqual([]);
  expect(result.verdict).toBe('passed');
});
