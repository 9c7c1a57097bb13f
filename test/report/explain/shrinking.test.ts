import { describe, expect, it } from 'vitest';
import { Runner } from '../../../src/campaign/reduce/runner.ts';
import { shrink } from '../../../src/campaign/reduce/shrink/shrink.ts';
import type { OperatorStep, RunPlan } from '../../../src/plan/plan.ts';
import { runPlan } from '../../../src/scenarios/run.ts';
import { REMOVE_NODE } from './kit.ts';

const [REMOVE] = REMOVE_NODE.operator!.steps as [OperatorStep];

async function shrunkWith(steps: readonly OperatorStep[]) {
  const plan: RunPlan = { ...REMOVE_NODE, operator: { ...REMOVE_NODE.operator!, steps } };
  const { minimal, neighbours } = (await shrink(plan, new Runner(runPlan), { runsMax: 40 }))!;
  return {
    ids: minimal.plan.operator?.steps.map(({ id }) => id),
    pending: minimal.finding.args['pending'],
    neighbours,
  };
}

describe('shrinking keeps the cause', () => {
  it('keeps the step that does the harm and the reason of the finding, and drops a harmless step', async () => {
    const { ids, pending, neighbours } = await shrunkWith([{ ...REMOVE, id: 'harmless', script: 'true' }, REMOVE]);
    expect({ ids, pending }).toEqual({ ids: ['remove'], pending: 'node3 is down' });
    const withoutFault = neighbours.find(({ change }) => change.kind === 'without-fault');
    expect(withoutFault).toMatchObject({ passes: false, inconclusive: expect.stringContaining('vacuous') });
  });

  it('keeps a repair that does not work, although the run fails alike without it', async () => {
    const steps = ['first', 'second'].map((id) => ({ ...REMOVE, id, script: 'true' }));
    expect((await shrunkWith(steps)).ids).toEqual(['first', 'second']);
  });
});
