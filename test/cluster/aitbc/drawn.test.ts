import { expect, it } from 'vitest';
import { knownNames } from '../../../src/cli/scenarios/known-names.ts';
import { drawLiteralPlan, drawPlan } from '../../../src/cluster/aitbc/drawn/plans.ts';
import { AITBC } from '../../../src/cluster/aitbc/system.ts';
import type { RunPlan } from '../../../src/plan/plan.ts';
import { withoutResolve } from '../../../src/plan/without.ts';
import { toPlan } from '../../../src/scenarios/format/expand.ts';
import { SCENARIO_ROOT } from '../../../src/scenarios/format/files.ts';
import { loadScenarioFile } from '../../../src/scenarios/format/load.ts';
import { nameMistakes } from '../../../src/scenarios/format/plan-names.ts';
import { runPlan } from '../../../src/scenarios/run.ts';
import { Ground, Hunt } from '../../../src/selfcheck/hunt.ts';
import { MINUTE } from '../../../src/sim/time.ts';

const run = async (plan: RunPlan) => (await runPlan(plan, { recording: false })).result;
const execute = (plans: readonly RunPlan[]) => Promise.all(plans.map(run));

/** Where each hunt begins, to save time. After a change of the model it goes on to later seeds. */
const FIRST_SEEDS: Readonly<Record<string, number>> = {
  'aitbc-retry-without-key': 11,
  'aitbc-no-requeue': 2,
  'aitbc-result-sent-once': 8,
  'aitbc-late-result-overwrites': 2,
  'aitbc-receipt-per-delivery': 4,
  'aitbc-promotion-without-fencing': 6,
  'aitbc-standby-not-awaited': 60,
  'aitbc-fork-choice-by-arrival': 60,
  'aitbc-quorum-of-two': 8,
  'aitbc-follower-takes-over': 5,
  'aitbc-block-not-synced': 4,
  'aitbc-mempool-in-memory': 4,
  'aitbc-overdraft': 4,
  'aitbc-verified-by-probe': 8,
  'aitbc-restart-all-at-once': 9,
};
const drawn = new Ground(drawPlan, execute);

function rehearsed(id: string): Ground {
  const scenario = loadScenarioFile(`${SCENARIO_ROOT}/aitbc/${id}.yaml`, knownNames());
  return new Ground((seed) => toPlan(scenario, 'safe', seed), execute);
}

it.each([...AITBC.mutants])('$id fails $property in a plan that passes without it', async (mutant) => {
  const hunt = new Hunt(mutant, mutant.scenario === undefined ? drawn : rehearsed(mutant.scenario));
  expect(await hunt.killsFrom([FIRST_SEEDS[mutant.id] ?? 1], 200, 1)).not.toEqual([-1]);
});

it('an incident that is still open after 15 minutes misses the second level and the e-mail', async () => {
  const plan = rehearsed('storage-node-images').planOf(1);
  const { findings } = await run({
    ...withoutResolve(plan),
    mttrUs: 20 * MINUTE,
    workload: { ...plan.workload, operationsMax: 5 },
  });
  expect(findings.map(({ args }) => args['gate'])).toEqual(['level-2', 'e-mail']);
});

it('every property has a mutant', () => {
  expect(AITBC.mutants.map(({ property }) => property)).toEqual(expect.arrayContaining(Object.keys(AITBC.meanings)));
});

it.each([
  [19, 'lost-by-promotion'],
  [6, 'old-primary-returned'],
  [14, 'session-removed'],
  [8, 'passes-during-outage'],
])('seed %i fails at %s by the runbook, and passes by the corrected procedure', async (seed, site) => {
  expect((await run(drawLiteralPlan(seed))).findings[0]?.site).toBe(site);
  expect(await drawn.passing([seed])).toEqual([seed]);
});

it('recording a run does not change it, and its story has the commands', async () => {
  const plan = drawLiteralPlan(6);
  const { result, records } = await runPlan(plan, { recording: true });
  expect(result.traceHash).toBe((await run(plan)).traceHash);
  expect(AITBC.story?.(plan, records).join('\n')).toMatch(/pg_ctl promote.*new timeline.*process starts/s);
});

it('wrong settings and parameters of its own faults are told with their places', () => {
  const plan = drawPlan(1);
  const faults = plan.faults.slice(0, 1).map((fault) => ({ ...fault, kind: 'load.surge', params: { milliCpu: 0 } }));
  const mistakes = nameMistakes({ ...plan, faults, settings: { nodeProfile: 'raft', chainNodes: 6 } });
  expect(mistakes.map(({ path }) => path)).toEqual([
    'settings.nodeProfile',
    'settings.chainNodes',
    'faults[0].params.milliCpu',
  ]);
  expect(nameMistakes({ ...plan, faults, system: 'kimberlite', settings: {} })[0]?.problem).toBe(
    'fault load.surge is not known',
  );
});

it.each([15_227, 19_805])('coordinators leave a former primary that refuses their writes (seed %i)', async (seed) => {
  const plan = drawPlan(seed);
  expect((await run(plan)).verdict).toBe('passed');
  expect((await run({ ...plan, guardsOff: ['leave-standby'] })).property).toBe('INV-RECOVERS');
});
