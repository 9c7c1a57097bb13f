import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { toPlan } from '../../src/scenarios/format/expand.ts';
import { loadScenarioFile } from '../../src/scenarios/format/load.ts';
import { runPlan } from '../../src/scenarios/run.ts';
import { knownNames } from '../../src/scenarios/selection/known-names.ts';

it('a replaced majority that loses power goes on by itself, before any alert fires', async () => {
  const scenario = loadScenarioFile(fileURLToPath(new URL('replaced-then-dark.yaml', import.meta.url)), knownNames());
  const { result } = await runPlan(toPlan(scenario, 'safe', 1), { recording: false });
  expect(result).toMatchObject({ verdict: 'passed', alerts: [] });
});
