/** A failed run is saved, shrunk and put into words. This file is loaded at the first failure. */

import { setImmediate } from 'node:timers/promises';
import { type KeyedFailure, keyText } from '../../campaign/known-failures/waivers.ts';
import type { Attempt } from '../../campaign/reduce/shrink/search.ts';
import { type Shrunk, shrink } from '../../campaign/reduce/shrink/shrink.ts';
import { differenceInReruns } from '../../campaign/settle/differing-call.ts';
import { cutOffAt, RECORDING_FACTOR } from '../../campaign/time-limit.ts';
import type { RunOptions, RunOutcome } from '../../engine/run.ts';
import type { System } from '../../engine/system.ts';
import { ignoreOutOfTime } from '../../plan/out-of-time.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import { runName } from '../../plan/run-name.ts';
import { failureAt } from '../../plan/same-failure.ts';
import { ignoreUserError } from '../../plan/user-error.ts';
import { Variations } from '../../plan/variations.ts';
import type { Run } from '../../report/explain/changed-runs.ts';
import { explain } from '../../report/explain/explain.ts';
import { checkFaults } from '../../report/explain/needed-faults.ts';
import { withNeededFiles } from '../../report/explain/needed-files.ts';
import { notesOnExt4 } from '../../report/explain/on-ext4.ts';
import { probesOf } from '../../report/explain/probes.ts';
import { countText } from '../../report/explain/words.ts';
import { explanationLines } from '../../report/explanation.ts';
import { accountOf } from '../../system/explain/account.ts';
import { runOn } from '../../system/prepare/system.ts';
import { type FoundFailure, NotRepeatable } from '../../system/results.ts';
import { UnsupportedUses } from '../../system/run/unsupported-uses.ts';
import { type Origin, SavedFailure } from './again.ts';
import { RecordedRuns } from './recording.ts';
import { headline } from './seeds.ts';

const PROGRESS_MS = 5_000;
/** The rest of the time is for the runs that check the explanation. */
const SHRINK_SHARE = 0.7;

/** With time for fewer runs, shrinking would reach nothing. */
const RUNS_OF_SHRINKING_MIN = 3;
const NO_TIME = 'The time of --for was over before this failure could be repeated and explained.';

/** Where an exploration says what happens while it runs. */
export interface Watcher {
  /** A failure has been found, or is now explained. */
  tell(text: string): void;
  progress(text: string): void;
  /** How far the search or the shrinking is. Each such line replaces the one before it. */
  status?(text: string): void;
  /** Present where the user can interrupt. The search then lets signals in between two runs. */
  readonly signal?: AbortSignal;
}

export interface FindingsOptions {
  readonly origin: Origin;
  readonly watcher: Watcher;
  readonly shrinkRuns: number;
  readonly shrinkMs: number;
  /** No run goes on after this time of `performance.now()`. */
  readonly lastMs: number;
  /** The real time that a run takes, as far as it is known. */
  runMs(): number;
  /** In a debugger each further run would stop at the breakpoints again, so a failure is only named. */
  readonly isStepped: boolean;
}

/** Where a failed run comes from. */
export interface Source {
  /** The seed that gives this run again. Without one, only its bundle does. */
  readonly seed?: number;
  /** Of a derived run: the range of seeds whose search ends with it. */
  readonly seeds?: string;
  /** The file of the corpus that has its plan. */
  readonly kept?: string;
  readonly isFirstRun?: boolean;
  /** False for a plan that is minimal already. */
  readonly shrink?: boolean;
  /** The run with its trace, where it has been recorded already. */
  readonly recorded?: RunOutcome;
}

interface Failed {
  readonly result: RunResult;
  readonly failure: KeyedFailure;
  readonly source: Source;
  /** The bundles of earlier failures. */
  readonly taken: readonly (string | null)[];
}

export async function explainFailure(system: System, failed: Failed, given: FindingsOptions): Promise<FoundFailure> {
  const { result, failure, source, taken } = failed;
  const { origin, watcher, lastMs } = given;
  const { seed, derived } = result.plan;
  const unnamed = source.isFirstRun ? 'the run without faults' : 'a run';
  const who = (source.seed ?? source.kept ?? derived) === undefined ? unnamed : runName(result.plan);
  const found = {
    seed,
    ...(derived && { derived }),
    failure: failure.finding.site,
    signature: keyText(failure.key),
    runs: 1,
  };
  const when = (source.isFirstRun && system.firstRun?.when) || '';
  const first = `${who} fails${when}: ${headline(failure.finding)}`;
  if (given.isStepped) return { ...found, message: first, bundle: null };
  const saved = new SavedFailure(system, origin, failure.key, result, taken);
  const roomMs = 100 * Math.floor((lastMs - performance.now() - RECORDING_FACTOR * given.runMs()) / 100);
  const hasRoom = roomMs > RUNS_OF_SHRINKING_MIN * given.runMs();
  const options = { ...given, shrinkMs: hasRoom ? Math.min(given.shrinkMs, roomMs) : 0 };
  if (source.shrink !== false) watcher.tell(newsOf(first, saved, options));
  try {
    const message = await explained(system, failed, { who, saved, hasRoom }, options);
    return { ...found, message, bundle: saved.bundle };
  } catch (error) {
    ignoreOutOfTime(error);
    const lines = [first, NO_TIME, ...saved.lines(source.seed, source.seeds)];
    return { ...found, message: lines.join('\n'), bundle: saved.bundle };
  }
}

function newsOf(first: string, saved: SavedFailure, { shrinkRuns, shrinkMs }: FindingsOptions): string {
  const next = shrinkRuns > 0 && shrinkMs > 0 ? 'It is being shrunk now.' : 'Its steps follow.';
  const replay = saved.command('replay');
  const place = saved.bundle === null ? '' : `Saved as ${saved.bundle}. `;
  return `${first}\n${place}${next}${replay === null ? '' : `\n  replay: ${replay}`}`;
}

/** Shrinks a saved failure, and returns its whole message. Rejects with `OutOfTime` if its recorded run is cut off. */
async function explained(
  system: System,
  failed: Failed,
  { who, saved, hasRoom }: { readonly who: string; readonly saved: SavedFailure; readonly hasRoom: boolean },
  options: FindingsOptions,
): Promise<string> {
  const { result, failure, source } = failed;
  const { origin, watcher, lastMs } = options;
  const { seed } = result.plan;
  const endsMs = Math.min(lastMs, performance.now() + (options.shrinkMs || Infinity));
  const shrunk = source.shrink === false || !hasRoom ? undefined : await shrunkOf(system, failed, saved, options);
  const { plan, finding } = shrunk?.minimal ?? { plan: result.plan, finding: failure.finding };
  const runs = new RecordedRuns(system, saved.bundle !== null);
  const recorded =
    shrunk === null ? null : (source.recorded ?? (await cutOffAt(lastMs, runs.run)(plan, { recording: true })));
  if (recorded === null || (shrunk === undefined && recorded.result.traceHash !== result.traceHash))
    throw await notRepeatable(system, result, who);
  saved.write(recorded.result);
  const run = runBefore(endsMs, runs.run, watcher);
  const isChecked =
    system.hasWorkload && shrunk && options.shrinkRuns > 0 && options.shrinkMs > 0 && shrunk.ended !== 'cancelled';
  const check = isChecked ? await checkFaults(system, recorded, finding, run, shrunk.ended === 'done') : undefined;
  const shown = check?.smaller ?? { recorded, finding };
  const smallest = shown.recorded.result;
  const tested = (await withNeededFiles(smallest, shown.finding, run).catch(ignoreUserError)) ?? shown.finding;
  const probes = check && (await probesOf(system, shown.recorded, shown.finding, run));
  const explanation = explain(system, shown.recorded, tested, undefined, check && { ...check, probes });
  const notes = await notesOnExt4(shown.recorded, shown.finding, run);
  const account = accountOf(system, shown.recorded, { ...explanation, notes: [...explanation.notes, ...notes] });
  saved.write({ ...smallest, findings: [tested, ...smallest.findings] }, account, runs.recordingOf(smallest, account));
  const [before, after] = [result.plan.faults.length, smallest.plan.faults.length];
  const lines = [
    plan.trial === undefined ? `${who} fails: ${headline(shown.finding)}` : finding.site,
    ...explanationLines(explanation),
    '',
    ...notes,
    ...(after < before ? [`Shrunk from ${countText(before, 'fault')} to ${after}.`] : []),
    ...(hasRoom || source.shrink === false ? cutShort(shrunk ?? undefined, saved, options) : [notShrunk(saved)]),
    ...(source.seed !== undefined && origin.config === undefined
      ? [`To get the whole trace in code: (await replay(system, ${seed})).story`]
      : []),
    ...(source.kept === undefined ? [] : [`This failure is kept in ${source.kept}.`]),
    ...new UnsupportedUses().addRun(recorded.result).warning(),
    ...saved.lines(source.seed, source.seeds),
  ];
  return lines.join('\n');
}

function runBefore(endsMs: number, runPlan: Run, { signal }: Watcher): Run {
  const run: Run = async (plan, how) => {
    if (signal !== undefined) await setImmediate();
    return runPlan(plan, how);
  };
  return new Variations(run).until(() => signal?.aborted === true || performance.now() >= endsMs);
}

async function notRepeatable(system: System, { plan }: RunResult, who: string): Promise<NotRepeatable> {
  const problem = `${who} failed, and ended differently when it ran again`;
  if (system.environment === undefined)
    return new NotRepeatable(`${problem}: does a check or a process keep something between runs?`);
  return new NotRepeatable(
    [`${problem}.`, ...(await differenceInReruns(async (how) => runOn(system, plan, how)))].join('\n'),
  );
}

/** Null when the run ends differently the second time. */
async function shrunkOf(
  system: System,
  { result, failure }: Failed,
  saved: SavedFailure,
  { watcher, shrinkRuns, shrinkMs, lastMs }: FindingsOptions,
): Promise<Shrunk | null> {
  const beganMs = performance.now();
  let shownMs = beganMs;
  let savedFaults = result.plan.faults.length;
  const onRun = async ({ plan, counts }: Attempt, runs: number): Promise<void> => {
    if (performance.now() - shownMs < PROGRESS_MS) return;
    // A process that is killed cannot save anything, so a long search saves its best plan on the way.
    if (counts.faults < savedFaults) {
      const run = runBefore(beganMs + shrinkMs * SHRINK_SHARE, (each, how) => runOn(system, each, how), watcher);
      await run(plan, { recording: false }).then((outcome) => saved.write(outcome.result), ignoreUserError);
    }
    savedFaults = counts.faults;
    shownMs = performance.now();
    const time = `${Math.round((shownMs - beganMs) / 1_000)} of at most ${Math.round(shrinkMs / 1_000)} s`;
    (watcher.status ?? watcher.progress)(
      `shrinking: ${countText(counts.faults, 'fault')} left after ${countText(runs, 'run')}, ${time}`,
    );
  };
  const run = (plan: RunPlan, how: RunOptions) => runOn(system, plan, how);
  const whole = await cutOffAt(lastMs, run)(result.plan, { recording: false, recordDecisions: true });
  return shrink(result.plan, run, {
    whole,
    runsMax: shrinkRuns,
    // The first run counts, and so does the one that records the result.
    wallMs: shrinkMs * SHRINK_SHARE - 2 * (performance.now() - beganMs),
    nowMs: () => performance.now(),
    cancelled: () => watcher.signal?.aborted === true,
    // In a test no timer gets a turn, because the runner's timeout would take the place of the explanation.
    breathe: async () => (watcher.signal === undefined ? undefined : setImmediate()),
    onPass() {},
    onRun,
    isQuick: true,
    hasSlowRuns: system.environment !== undefined,
    known: { failure: failureAt(failure.finding), traceHash: result.traceHash },
  });
}

function notShrunk(saved: SavedFailure): string {
  const command = saved.command('shrink');
  return `There was no time left to shrink this run.${command === null ? '' : ` To do that: ${command}`}`;
}

function cutShort(shrunk: Shrunk | undefined, saved: SavedFailure, { shrinkMs }: FindingsOptions): string[] {
  if (shrunk?.ended !== 'time' && shrunk?.ended !== 'cancelled') return [];
  const why = shrunk.ended === 'time' ? `reached its limit of ${shrinkMs / 1_000} s` : 'was interrupted';
  const more = saved.command('shrink');
  return [`Shrinking ${why}, and this is its best result.${more === null ? '' : ` To go on: ${more}`}`];
}
