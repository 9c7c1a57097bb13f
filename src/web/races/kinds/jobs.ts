/** A job that starts before the commit that it depends on. The runs for comparison make the job wait, which a serial run does not. */
import type { Stop } from '../../../programs/servers/data.ts';
import { type Act, Watch } from '../acts.ts';
import { type Attempt, distinctWrites, type JourneyFacts, movesBefore } from '../cases.ts';
import { type Footprint, meet } from '../conflicts.ts';
import { CURES } from '../cure.ts';
import { recordsFailure } from '../grades.ts';
import { type KnownStep, POLL_MS_MAX } from '../learn.ts';
import { ANSWER_MS, isOk, type Observed, type TrialOptions } from '../runner.ts';
import { HOLD_MS } from '../trials.ts';
import { resultText } from '../words.ts';
import { caseOf, type Method, type RaceKind, type TrialSetup } from './kind.ts';
import { LateCommit } from './late-commit.ts';
import { References } from './reference.ts';

const COMMITS_MAX = 3;

const touches = ({ statement }: Act, tables: readonly string[]): boolean =>
  meet([...statement.access().reads, ...statement.access().refersTo], tables);

function attemptsOf(journey: JourneyFacts, step: KnownStep): Attempt[] {
  const { prints, move, durationMs } = step;
  // Without other work after it or beside it, a commit has nobody to be late for.
  const hasCompany = (commit: Footprint, at: number): boolean =>
    prints.slice(at + 1).some(({ reads, refersTo }) => reads.length + refersTo.length > 0) ||
    prints
      .slice(0, at)
      .some(
        (each) =>
          (each.commits || each.reads.length + each.writes.length === 0 || each.isBeside) &&
          (each.transaction < 0 || each.transaction !== commit.transaction),
      );
  const isOfQueue = ({ writes }: Footprint): boolean => writes.some((table) => journey.profile.isRestless(table));
  return prints
    .filter(
      (print, at) =>
        print.commits && !print.isLate && print.embedded !== 'sync' && !isOfQueue(print) && hasCompany(print, at),
    )
    .slice(0, COMMITS_MAX)
    .map((commit) => {
      const queued = prints
        .slice(0, prints.indexOf(commit))
        .flatMap((each) => (each.commits && !isOfQueue(each) ? each.writes : []));
      const timer = journey.timers.find(
        ({ reads, periodMs, namespace }) => namespace === '' && periodMs <= POLL_MS_MAX && meet(reads, queued),
      );
      return {
        action: 'early-job',
        before: movesBefore(journey, step),
        requests: [move],
        at: commit.place,
        holdMs: Math.ceil(durationMs) + HOLD_MS,
        ...(timer && { poller: journey.profile.digestOf(timer.shape) }),
      };
    });
}

/** The statements whose writes the held one makes visible. */
function transactionOf(held: Act, acts: readonly Act[]): Act[] {
  const own = acts.slice(0, acts.indexOf(held)).filter(({ statement }) => statement.session === held.statement.session);
  return [...own.slice(own.findLastIndex(({ statement }) => statement.leavesIdle) + 1), held];
}

/** The statements of the job wait until the request has answered. One that the request itself awaits goes on after a while. */
function withJobLast(
  { runner, state, sent, attempt }: TrialSetup,
  job: readonly Act[],
  options: TrialOptions,
): Observed {
  const { driver } = runner;
  return runner.trial(state, options, ({ look, end }) => {
    const waiting: Stop[] = [];
    const watch = new Watch(driver, runner.profile, {
      stop(act, stop) {
        if (stop.when === 'before' && job.some(({ place }) => place.shape === act.place.shape)) waiting.push(stop);
        else stop.go();
      },
    });
    const call = runner.send(sent[0]!);
    const untilMs = driver.nowMs + ANSWER_MS;
    while (!driver.wait(attempt.holdMs, () => call.response !== undefined) && driver.nowMs < untilMs)
      waiting.pop()?.go();
    watch.end();
    for (const stop of waiting) stop.go();
    return end(sent, [runner.answerTo(call)], look(runner.waitMsOf(sent, options)));
  });
}

const run: Method['run'] = (setup) => {
  const { runner, state, sent, attempt, options } = setup;
  const trial = runner.trial(state, options, ({ look, end }) => {
    const commit = new LateCommit(setup);
    const call = commit.send();
    if (!commit.awaitPoll()) runner.driver.wait(attempt.holdMs);
    commit.release();
    const response = runner.answerTo(call);
    const effects = look(runner.waitMsOf(sent, options));
    const acts = commit.watch.end();
    return { ...end(sent, [response], effects), acts, held: commit.held };
  });
  const { held, acts } = trial;
  if (held === undefined) return undefined;
  const own = transactionOf(held, acts);
  const tables = own.flatMap(({ statement }) => statement.access().writes);
  // Nothing can have been handed to a job while the request has only read.
  const handOver = acts.findIndex(
    ({ who, statement }) => who < 0 || statement.access().writes.length > 0 || statement.access().reads.length === 0,
  );
  const job = acts
    .slice(handOver, acts.indexOf(held))
    .filter((act) => !own.includes(act) && !runner.profile.isBackground(act.statement.shape) && touches(act, tables));
  if (job.length === 0 || !(isOk(trial.statuses[0]) || trial.death !== '')) return null;
  const references = new References(setup, { 'commit first': (each) => withJobLast(setup, job, each) });
  if (!references.runs.every(({ statuses }) => isOk(statuses[0]))) return undefined;
  for (const act of job) act.who = -1;
  const { route } = sent[0]!.step;
  const table = tables.find((each) => touches(job[0]!, [each]));
  return references.judge(
    { ...trial, acts: acts.filter(({ place }) => place.earlier >= 0) },
    {
      excuse: recordsFailure,
      account: (verdict) => ({
        site: `${route} races on ${verdict.differences[0]!.table}`,
        harm: `when the background work of ${route} starts before its write to ${table} is committed, it leaves ${resultText(verdict)}`,
        label: 'job first',
        lanes: [`A: ${route}`],
        violation: 'a job that starts after the commit does not end like this',
        cure: CURES.startAfterCommit,
        shows: [job[0]!, held],
      }),
    },
  );
};

export const EARLY_JOBS: RaceKind = {
  title: 'jobs before a commit',
  cases: (journey) => distinctWrites(journey).flatMap((step) => caseOf([step], attemptsOf(journey, step))),
  method: { action: 'early-job', run },
};
