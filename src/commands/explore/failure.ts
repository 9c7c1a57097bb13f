/** A failed run is saved, shrunk and put into words. This file is loaded at the first failure. */

import { type KeyedFailure, keyText } from '../../campaign/known-failures/failure-key.ts';
import { Runner } from '../../campaign/reduce/runner.ts';
import type { Attempt } from '../../campaign/reduce/shrink/search.ts';
import type { Shrunk } from '../../campaign/reduce/shrink/shrink.ts';
import { differenceInReruns } from '../../campaign/settle/differing-call.ts';
import { keepKnownRuns } from '../../campaign/storage/bundles/known-runs.ts';
import { cutOffAt, RECORDING_FACTOR } from '../../campaign/time-limit.ts';
import { awaitSteps, isCostly } from '../../campaign/workers/first-steps.ts';
import type { RunPlanFunction } from '../../campaign/workers/worker-protocol.ts';
import type { RunOutcome } from '../../engine/run.ts';
import type { System } from '../../engine/system.ts';
import { ignoreOutOfTime, OutOfTime } from '../../plan/out-of-time.ts';
import type { RunResult } from '../../plan/result.ts';
import { runName } from '../../plan/run-name.ts';
import { findingAtCheck } from '../../plan/same-failure.ts';
import { ignoreUserError } from '../../plan/user-error.ts';
import { countText } from '../../report/explain/words.ts';
import { explanationLines } from '../../report/explanation.ts';
import { recordingOf } from '../../report/recording/save.ts';
import { outputOf } from '../../system/explain/output.ts';
import { runOn } from '../../system/prepare/system.ts';
import { type FoundFailure, NotRepeatable } from '../../system/results.ts';
import { UnsupportedUses } from '../../system/run/unsupported-uses.ts';
import { investigate } from '../investigate/investigate.ts';
import { type Origin, SavedFailure } from './again.ts';
import { headline } from './seeds.ts';

const PROGRESS_MS = 5_000;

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
  const { origin, watcher, lastMs, shrinkRuns, shrinkMs } = options;
  const { seed, trial } = result.plan;
  const isShrunk = source.shrink !== false && hasRoom;
  const run: RunPlanFunction = (plan, how) => runOn(system, plan, how).then(({ subject: _, ...outcome }) => outcome);
  const runs = new Runner(run);
  const beganMs = performance.now();
  const untilMs = Math.min(lastMs, beganMs + (shrinkMs || Infinity));
  const first = isShrunk
    ? await cutOffAt(lastMs, run)(result.plan, { recording: isCostly(result), recordDecisions: true })
    : { result };
  if (isShrunk && shrinkMs > 0 && shrinkRuns > 0) awaitSteps(result, (text) => watcher.tell(text.trimEnd()));
  const isWatched = saved.bundle !== null && system.environment !== undefined;
  const recording = source.recorded && { recorded: source.recorded };
  const budget = {
    ...{ runs, untilMs, lastMs, signal: watcher.signal, recordingMs: performance.now() - beganMs },
    runsMax: isShrunk && shrinkMs > 0 ? shrinkRuns : 0,
    onRun: progressOf(result, saved, runs.within({ untilMs, signal: watcher.signal }).run, options),
  };
  const given = { system, first, recording, finding: failure.finding, isWatched };
  const isRepeated = first.result.traceHash === result.traceHash;
  const investigated = isRepeated ? await investigate(given, isShrunk ? 'coarse' : 'none', budget) : null;
  if (investigated === null) throw await notRepeatable(system, result, who);
  const { shown, search, result: smallest } = investigated;
  if (shown === undefined) throw new OutOfTime('the recorded run');
  const { traced, account, finding, explanation } = shown;
  const bytes = traced && account && recordingOf(traced, { account, output: outputOf(system, traced.recorded) });
  saved.write({ ...smallest, findings: [finding, ...smallest.findings] }, account, bytes);
  if (saved.bundle !== null) keepKnownRuns(saved.bundle, result.plan, runs.knownRuns);
  const [before, after] = [result.plan.faults.length, smallest.plan.faults.length];
  const lines = [
    trial === undefined ? `${who} fails: ${headline(finding)}` : finding.site,
    ...explanationLines(explanation),
    '',
    ...(after < before ? [`Shrunk from ${countText(before, 'fault')} to ${after}.`] : []),
    ...(hasRoom || source.shrink === false ? cutShort(search, saved, options) : [notShrunk(saved)]),
    ...(source.seed !== undefined && origin.config === undefined
      ? [`To get the whole trace in code: (await replay(system, ${seed})).story`]
      : []),
    ...(source.kept === undefined ? [] : [`This failure is kept in ${source.kept}.`]),
    ...new UnsupportedUses().addRun(smallest).warning(),
    ...saved.lines(source.seed, source.seeds),
  ];
  return lines.join('\n');
}

async function notRepeatable(system: System, { plan }: RunResult, who: string): Promise<NotRepeatable> {
  const problem = `${who} failed, and ended differently when it ran again`;
  if (system.environment === undefined)
    return new NotRepeatable(`${problem}: does a check or a process keep something between runs?`);
  return new NotRepeatable(
    [`${problem}.`, ...(await differenceInReruns(async (how) => runOn(system, plan, how)))].join('\n'),
  );
}

/** Says how far shrinking is. A process that is killed cannot save anything, so this also saves the best plan on the way. */
function progressOf(
  result: RunResult,
  saved: SavedFailure,
  run: RunPlanFunction,
  { watcher, shrinkMs }: FindingsOptions,
) {
  const beganMs = performance.now();
  let shownMs = beganMs;
  let savedFaults = result.plan.faults.length;
  return async ({ plan, counts, finding }: Attempt, runs: number): Promise<void> => {
    if (performance.now() - shownMs < PROGRESS_MS) return;
    const outcome =
      counts.faults < savedFaults ? await run(plan, { recording: false }).catch(ignoreUserError) : undefined;
    if (outcome && findingAtCheck(outcome.result, finding)) saved.write(outcome.result);
    savedFaults = counts.faults;
    shownMs = performance.now();
    const time = `${Math.round((shownMs - beganMs) / 1_000)} of at most ${Math.round(shrinkMs / 1_000)} s`;
    (watcher.status ?? watcher.progress)(
      `shrinking: ${countText(counts.faults, 'fault')} left after ${countText(runs, 'run')}, ${time}`,
    );
  };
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
