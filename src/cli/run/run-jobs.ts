import { defaultJobs } from '../../campaign/workers/default-jobs.ts';
import { areStepsAwaited } from '../../campaign/workers/first-steps.ts';
import { type Pool, type PoolRun, runPool } from '../../campaign/workers/pool.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import { ExplainRequests } from '../../commands/runner/explain-requests.ts';
import type { InterruptedFailures } from '../../commands/runner/interrupted-failures.ts';
import { isBuiltIn } from '../../engine/systems/known.ts';
import { isExpected } from '../../plan/expected.ts';
import { ignoreUserError } from '../../plan/user-error.ts';
import { runWords } from '../../report/failure.ts';
import { isMainIncident, mainIncidentsText } from '../../report/main-incidents.ts';
import { painter } from '../../report/paint.ts';
import type { Job } from '../../scenarios/selection/select.ts';
import { type CommandOutput, columnsOf } from '../terminal/output.ts';
import { type Progress, progressOn } from '../terminal/progress.ts';

interface Workers {
  readonly jobs: number | null;
}

export async function runJobs(
  jobs: readonly Job[],
  label: string,
  options: Workers,
  engine: Engine,
  progress: Progress,
  failures?: InterruptedFailures,
): Promise<PoolRun[]> {
  let done = 0;
  progress.show({ label, total: jobs.length, done, latest: '' });
  const heard = ({ result }: PoolRun, index: number, pool: Pool): void => {
    const { plan, verdict } = result;
    const expected = isExpected(result, jobs[index]!.expectation);
    // A scenario on a model is over before anybody waits for it.
    if (verdict === 'failed' && !expected) failures?.add(result, isBuiltIn(plan.system));
    const latest = `${runWords(plan)} ${expected && verdict !== 'passed' ? 'done' : verdict}`;
    progress.show({ label, total: jobs.length, done: ++done, latest, atOnce: pool.jobs });
    if (jobs.length - done <= pool.jobs || !areStepsAwaited(result)) return;
    // The steps of a failure do not wait for the runs that have not begun. The worker sends them before its answer.
    const explain = new ExplainRequests(engine.versions).within(result, 0);
    void pool.runOne(plan, { explain }, true).catch(ignoreUserError);
  };
  const plans = jobs.map(({ plan }) => plan);
  return runPool(
    plans,
    { jobs: options.jobs ?? defaultJobs(), worker: engine.worker, watchdogMs: engine.watchdogMs },
    heard,
  );
}

/** All scenarios take minutes, so the main ones of the replicated log run first, and are printed at once. */
export function splitOpening(jobs: readonly Job[], scenarios: readonly string[]): { opening?: Job[]; others?: Job[] } {
  return Object.groupBy(jobs, ({ plan, expectation }) =>
    expectation.kind === 'declared' && isMainIncident(plan, scenarios) ? 'opening' : 'others',
  );
}

export async function runOpening(
  jobs: readonly Job[],
  options: Workers,
  engine: Engine,
  out: CommandOutput,
  failures: InterruptedFailures,
): Promise<PoolRun[]> {
  if (jobs.length === 0) return [];
  const progress = progressOn(out, false);
  const unnamed: Progress = { ...progress, show: (state) => progress.show({ ...state, latest: '' }) };
  const runs = await runJobs(jobs, 'running', options, engine, unnamed, failures).finally(() => progress.end());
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
