import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import type { RunPlan } from '../../src/plan/plan.ts';
import type { RunResult } from '../../src/plan/result.ts';
import { toPlan } from '../../src/scenarios/format/expand.ts';
import { loadScenarioFile } from '../../src/scenarios/format/load.ts';
import { runPlan } from '../../src/scenarios/run.ts';
import { knownNames } from '../../src/scenarios/selection/known-names.ts';

const FILE = fileURLToPath(new URL('stalled-primary.yaml', import.meta.url));
const PLAN = toPlan(loadScenarioFile(FILE, knownNames()), 'safe', 1);

async function run(changes: Partial<RunPlan>): Promise<RunResult> {
  return (await runPlan({ ...PLAN, ...changes }, { recording: false, recordOnly: false })).result;
}

it('a primary whose disk hangs gives up its view, once', async () => {
  const { verdict, reached } = await run({});
  expect(verdict).toBe('passed');
  expect(reached).toContainEqual(['stalled-primary-abdicated', 1]);
});

it('one that stays fails the rehearsal', async () => {
  const { findings } = await run({ mutant: 'stalled-primary-stays' });
  expect(findings).toMatchObject([{ property: 'INV-AVAILABLE', site: 'no-answer' }]);
});

it('where every disk hangs nobody would do better: it stays, and nothing is owed', async () => {
  const target = { kind: 'role', role: 'all-replicas', index: 0 } as const;
  const { findings, reached } = await run({ faults: PLAN.faults.map((fault) => ({ ...fault, target })) });
  expect(findings.map(({ property }) => property)).not.toContain('INV-AVAILABLE');
  expect(reached.map(([mark]) => mark)).toContain('fault:disk.stall');
  expect(reached.map(([mark]) => mark)).not.toContain('stalled-primary-abdicated');
});
