import { expect, test } from 'vitest';
import { NODE_WORKLOADS } from '../../../src/commands/assembly/bench/workloads.ts';
import { runSystem } from '../../../src/engine/run.ts';
import { systemOf } from '../../../src/engine/systems/known.ts';

test('the system that bench looks up by name can run the faults of programs', async () => {
  const workload = await NODE_WORKLOADS.find(({ name }) => name === 'node-shop').prepare();
  const plan = workload.plans().find(({ faults }) => faults.some(({ kind }) => kind === 'net.reset'));
  const { result } = runSystem(systemOf(plan.system), plan, { recording: false }).outcome();
  expect(result.findings).toEqual([]);
  expect(result.events).toBeGreaterThan(0);
});
