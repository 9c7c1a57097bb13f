/** `run` has made a run without faults first. If that has failed, later runs that pass do not make up for it. */
import { activeConfig } from '../../campaign/active-config.ts';
import { Accepted } from '../../campaign/known-failures/accepted.ts';
import { failuresOf } from '../../campaign/known-failures/failure-key.ts';
import type { PoolRun } from '../../campaign/workers/pool.ts';
import { addedSystemOf } from '../../engine/systems/known.ts';
import { isExpected } from '../../plan/expected.ts';
import type { Job } from '../../scenarios/selection/select.ts';

/** The failed runs without faults that count beside these. There are none if the command has a failure to show anyway. */
export async function failedFirstJobs(jobs: readonly Job[], runs: readonly PoolRun[]): Promise<Job[]> {
  const results = runs.map(({ result }) => result);
  if (results.some((result, at) => !isExpected(result, jobs[at]!.expectation))) return [];
  const passed = results.filter(({ verdict }) => verdict === 'passed').flatMap(({ plan }) => addedSystemOf(plan) ?? []);
  const failing = [...new Set(passed)].filter(({ firstRun }) => firstRun?.hasFailed);
  if (failing.length === 0) return [];
  const accepted = await Accepted.read(activeConfig()?.file);
  return failing.flatMap((system) => {
    const { failure, failedPlans } = system.firstRun!;
    if (failure !== undefined && accepted.coversAll(failuresOf(system, failure))) return [];
    return failedPlans.map((plan): Job => ({ plan, expectation: { kind: 'declared' } }));
  });
}
