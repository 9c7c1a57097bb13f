import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { bundleOf, writeBundle } from '../../../src/campaign/storage/bundles/bundle.ts';
import { systemOf } from '../../../src/cluster/registry/registry.ts';
import type { RunPlan } from '../../../src/plan/plan.ts';
import { explainRun } from '../../../src/report/explain/explain.ts';
import { runPlan } from '../../../src/scenarios/run.ts';
import { scratch } from '../../support/scratch.ts';

/** A RaftKV runbook as written: the removal goes to a node that does not lead, and node3 is stopped all the same. */
export const REMOVE_NODE: RunPlan = JSON.parse(
  readFileSync(new URL('../../fixtures/explain/remove-node.jsonl', import.meta.url), 'utf8'),
);

export async function explained(plan: RunPlan) {
  return explainRun(systemOf(plan.system), await runPlan(plan, { recording: true }));
}

export async function bundleFile(plan: RunPlan): Promise<string> {
  const path = join(scratch(), 'bundle.json');
  const { result } = await runPlan(plan, { recording: false });
  writeBundle(path, bundleOf(result, { firedrill: '0.1.0', node: process.version }));
  return path;
}
