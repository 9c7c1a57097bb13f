import { expect, it } from 'vitest';
import { healthyPlan } from '../../../src/cluster/kimberlite/random/swarm.ts';
import { traceRun } from '../../../src/report/recording/trace-of-run.ts';
import { runPlan } from '../../../src/scenarios/run.ts';

it('a recording changes no hash, and shows each server down from the instant at which it lost power', async () => {
  const plan = healthyPlan({ clientCount: 1, thinkUs: 200_000, faultPhaseUs: 4_000_000 });
  const { result, trace, applied } = await traceRun(plan, runPlan);
  expect(result.traceHash).toBe((await runPlan(plan, { recording: false })).result.traceHash);
  const lost = trace.records.filter(({ detail }) => detail === 'power lost').map(({ host, atUs }) => [host, atUs]);
  expect(lost).toHaveLength(3);
  expect(trace.states.filter(({ status }) => status === 'down').map(({ host, atUs }) => [host, atUs])).toEqual(lost);
  expect(Math.max(...trace.states.map(({ commit }) => commit))).toBe(result.committed);
  expect(applied.logs([0, 1, 2], -1, result.virtualUs).lastOp).toBe(result.committed);
});
