import type { PoolRun } from '../../campaign/workers/pool.ts';
import type { InterruptedFailures } from '../../commands/runner/interrupted-failures.ts';
import { isBuiltIn } from '../../engine/systems/known.ts';
import { isExpected } from '../../plan/expected.ts';
import { runWords } from '../../report/failure.ts';
import { isMainIncident, mainIncidentsText } from '../../report/main-incidents.ts';
import { painter } from '../../report/paint.ts';
import type { Job } from '../../scenarios/selection/select.ts';
import { type CommandOutput, columnsOf } from '../terminal/output.ts';
import { type Progress, progressOn } from '../terminal/progress.ts';
import type { RunWorkers } from './workers.ts';

/** Without `failures`, nothing is printed or explained. */
export function runJobs(
  jobs: readonly Job[],
  label: string,
  workers: RunWorkers,
  progress: Progress,
  failures?: InterruptedFailures,
): Promise<PoolRun[]> {
  const { pool } = workers;
  let done = 0;
  progress.show({ label, total: jobs.length, done, latest: '' });
  const heard = (run: PoolRun, index: number): void => {
    const { plan, verdict } = run.result;
    const expected = isExpected(run.result, jobs[index]!.expectation);
    if (failures !== undefined && verdict === 'failed' && !expected) {
      // A scenario on a model is over before anybody waits for it.
      failures.add(run.result, isBuiltIn(plan.system));
      workers.addFailure(run);
    }
    const latest = `${runWords(plan)} ${expected && verdict !== 'passed' ? 'done' : verdict}`;
    progress.show({ label, total: jobs.length, done: ++done, latest, atOnce: pool.jobs });
  };
  const plans = jobs.map(({ plan }) => plan);
  return pool.run(plans, undefined, heard);
}

/** All scenarios take minutes, so the main ones of the replicated log run first, and are printed at once. */
export function splitOpening(jobs: readonly Job[], scenarios: readonly string[]): { opening?: Job[]; others?: Job[] } {
  return Object.groupBy(jobs, ({ plan, expectation }) =>
    expectation.kind === 'declared' && isMainIncident(plan, scenarios) ? 'opening' : 'others',
  );
}

export async function runOpening(
  jobs: readonly Job[],
  workers: RunWorkers,
  out: CommandOutput,
  failures: InterruptedFailures,
): Promise<PoolRun[]> {
  if (jobs.length === 0) return [];
  const progress = progressOn(out, false);
  const unnamed: Progress = { ...progress, show: (state) => progress.show({ ...state, latest: '' }) };
  const runs = await runJobs(jobs, 'running', workers, unnamed, failures).finally(() => progress.end());
  out.stdout(
    mainIncidentsText(
      runs.map(({ result }) => result),
      painter(out.colour),
      columnsOf(out),
    ),
    'painted',
  );
  return runs;
}
