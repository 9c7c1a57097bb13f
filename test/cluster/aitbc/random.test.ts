import { expect, it } from 'vitest';
import { drawLiteralPlan, drawPlan } from '../../../src/cluster/aitbc/random/plans.ts';
import { AITBC } from '../../../src/cluster/aitbc/system.ts';
import { Ground, Hunt } from '../../../src/commands/selfcheck/hunt.ts';
import type { RunPlan } from '../../../src/plan/plan.ts';
import { withoutResolve } from '../../../src/plan/without.ts';
import { explainRun } from '../../../src/report/explain/explain.ts';
import { recordRun } from '../../../src/report/recording/record.ts';
import { replicaLines } from '../../../src/report/tui/panes/replicas.ts';
import { toPlan } from '../../../src/scenarios/format/expand.ts';
import { SCENARIO_ROOT } from '../../../src/scenarios/format/files.ts';
import { loadScenarioFile } from '../../../src/scenarios/format/load.ts';
import { nameMistakes } from '../../../src/scenarios/format/plan-names.ts';
import { runPlan } from '../../../src/scenarios/run.ts';
import { knownNames } from '../../../src/scenarios/selection/known-names.ts';
import { MINUTE } from '../../../src/sim/time.ts';
import { plainText } from '../../report/tui/kit.ts';

const run = async (plan: RunPlan) => (await runPlan(plan, { recording: false })).result;
const execute = (plans: readonly RunPlan[]) => Promise.all(plans.map(run));

/** Where each hunt begins, to save time. After a change of the model it goes on to later seeds. */
const FIRST_SEEDS: Readonly<Record<string, number>> = {
  'aitbc-retry-without-key': 8,
  'aitbc-claim-without-lock': 22,
  'aitbc-result-sent-once': 2,
  'aitbc-receipt-per-delivery': 26,
  'aitbc-promotion-without-fencing': 13,
  'aitbc-avoidable-loss-approved': 51,
  'aitbc-standby-not-awaited': 13,
  'aitbc-fork-choice-by-arrival': 73,
  'aitbc-quorum-of-two': 21,
  'aitbc-follower-takes-over': 5,
  'aitbc-mempool-in-memory': 3,
  'aitbc-overdraft': 4,
  'aitbc-sessions-evicted': 8,
  'aitbc-restart-all-at-once': 10,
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
  [51, 'lost-by-promotion'],
  [31, 'old-primary-returned'],
  [25, 'session-removed'],
  [1, 'passes-during-outage'],
])('seed %i fails at %s by the runbook, and passes by the corrected procedure', async (seed, site) => {
  expect((await run(drawLiteralPlan(seed))).findings[0]?.site).toBe(site);
  expect(await drawn.passing([seed])).toEqual([seed]);
});

it('recording a run does not change it, and its story has the commands', async () => {
  const plan = drawLiteralPlan(31);
  const { result, records } = await runPlan(plan, { recording: true });
  expect(result.traceHash).toBe((await run(plan)).traceHash);
  const steps = explainRun(AITBC, { result, records })?.steps.map(({ text }) => text);
  expect(steps?.join('\n')).toMatch(/pg_ctl promote.*new timeline/s);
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

it('drawn plans reach every mark that is asked of them, and none that is not listed', async () => {
  const results = await execute([1, 2, 4, 8, 22, 30, 58, 119, 144].map((seed) => drawPlan(seed)));
  const reached = results.flatMap((result) => result.reached.map(([mark]) => mark));
  const asked = AITBC.marks?.filter(({ onlyElsewhere }) => onlyElsewhere === '').map(({ mark }) => mark);
  expect(new Set(reached.filter((mark) => mark !== 'ack' && !mark.includes(':')))).toEqual(new Set(asked));
});

it('a verification that passes during an outage fails the run, although a process restarts meanwhile', async () => {
  const plan = rehearsed('redis-down-systemd').planOf(1);
  const script = 'ssh reporting-0 systemctl restart reporting';
  const steps =
    plan.operator?.steps
      .filter(({ id }) => id === 'tell' || id === 'verify-redis')
      .map((step) => ({ ...step, script })) ?? [];
  const { findings } = await run({ ...plan, operator: plan.operator && { ...plan.operator, steps } });
  expect(findings.map(({ site }) => site)).toContain('passes-during-outage');
});

it('the terminal view has a row for a spare host only if a pod comes to run there', async () => {
  const recording = await recordRun(drawPlan(10), runPlan, { expectedHash: null });
  const table = plainText(replicaLines(recording, recording.stateAt(0), -1, 120));
  expect(table).toMatch(/ redis-0 .* coordinator-2 /s);
  expect(table).not.toMatch(/ (redis-1|node-0|coordinator-5) /);
});
