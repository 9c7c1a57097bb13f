import { expect, it } from 'vitest';
import { withNeededFiles } from '../../../src/commands/investigate/causes/needed-files.ts';
import { type Causes, SPARES } from '../../../src/plan/losses.ts';
import type { FaultPlan, RunPlan } from '../../../src/plan/plan.ts';
import type { Finding, RunResult } from '../../../src/plan/result.ts';
import { samplePlan } from '../../support/sample-plan.ts';

const causes: Causes = { files: { LOG: ['the loss of a write to LOG'] }, hits: ['a crash at the rename of tmp'] };
const finding: Finding = { property: 'INV-WORKLOAD', site: 'lost', atUs: 0, args: { causes: JSON.stringify(causes) } };
const FAULTS = ['power', 'kill'];
const plan = samplePlan({ faults: FAULTS.map((label) => ({ label }) as FaultPlan) });

it.each([
  ['meets all faults', FAULTS, 'kill', 'LOG'],
  ['escapes a fault that the failure does not need', ['power'], 'power', 'LOG'],
  ['escapes a fault that the failure needs', ['power'], 'kill', ''],
  ['meets no fault', [], 'power', ''],
])('a file is blamed only if the run that spares it has had the incident: it %s', async (_, fired, needed, files) => {
  const resultOf = ({ settings, faults }: RunPlan): Partial<RunResult> => {
    if (settings?.[SPARES] === undefined)
      return faults.some(({ label }) => label === needed) ? { verdict: 'failed', findings: [finding] } : {};
    return { faultsFired: fired, ...(fired.length === 0 && { verdict: 'inconclusive', reason: 'vacuous' }) };
  };
  const run = async (each: RunPlan) => ({
    result: { verdict: 'passed', reason: '', findings: [], reached: [], ...resultOf(each) } as RunResult,
  });
  const tested = await withNeededFiles({ plan, faultsFired: FAULTS }, finding, run);
  expect(tested.args).toMatchObject({ files, needs: files === '' ? causes.hits[0] : causes.files['LOG']![0] });
});
