import { performance } from 'node:perf_hooks';
import { firedrill } from '../../campaign/project.ts';
import type { Runner } from '../../campaign/reduce/runner.ts';
import { changedSince, isOtherBuild } from '../../campaign/storage/bundles/built-by.ts';
import { readBundle, writeRecording } from '../../campaign/storage/bundles/bundle.ts';
import { differences, fingerprint } from '../../campaign/storage/bundles/divergence.ts';
import { targetWords } from '../../campaign/target-words.ts';
import { cutOffAt } from '../../campaign/time-limit.ts';
import { awaitSteps } from '../../campaign/workers/first-steps.ts';
import { systemOf } from '../../cluster/registry/registry.ts';
import { investigate } from '../../commands/investigate/investigate.ts';
import { findOdds } from '../../commands/investigate/why/jumps.ts';
import { findNoReturn } from '../../commands/investigate/why/no-return.ts';
import { shareOf } from '../../commands/investigate/why/odds.ts';
import { jobsFor, withKnownRuns } from '../../commands/runner/beside-bundle.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import { recordingFor } from '../../commands/runner/explained.ts';
import { lastMsOf } from '../../commands/runner/time-limit.ts';
import { countText } from '../../plan/count-text.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { Finding } from '../../plan/result.ts';
import { runTitle } from '../../plan/run-name.ts';
import { mainFinding } from '../../plan/same-failure.ts';
import { slowdown } from '../../plan/slowdown.ts';
import { systemReason, UserError } from '../../plan/user-error.ts';
import type { Recorded } from '../../report/explain/explain.ts';
import { showFirstSteps } from '../../report/explain/first-steps.ts';
import { explanationLines, type Odds, oddsText, secondsText } from '../../report/explanation.ts';
import { painter } from '../../report/paint.ts';
import { plainText } from '../../report/plain-text.ts';
import { runForRecording } from '../../report/recording/save.ts';
import { oddsPath, saveOdds } from '../../report/recording/saved-odds.ts';
import type { BundleSearch } from '../bundle-search.ts';
import { bundleOrNewest } from '../newest-bundle.ts';
import type { CommandOutput } from '../terminal/output.ts';
import { progressOn } from '../terminal/progress.ts';
import type { ProgressState } from '../terminal/progress-text.ts';

export interface WhyOptions extends BundleSearch {
  /** The limit while there is no result yet. */
  readonly secondsMax: number;
}

const BAR_WIDTH = 20;

/** Returns 0 with a clear result, 2 with an unclear one, and 3 when a bundle of this build does not reproduce. */
export async function why(given: WhyOptions, out: CommandOutput, engine: Engine): Promise<number> {
  const path = bundleOrNewest(given.bundle, 'reports', out);
  const bundle = readBundle(path);
  const system = systemOf(bundle.plan);
  const runPlan = cutOffAt(lastMsOf(given.forMs, engine), await engine.runPlan(), 'the run of the bundle');
  const { recorded, traced } = await runForRecording(bundle.plan, runPlan);
  const { result } = recorded;
  const parted = differences(bundle.expected, fingerprint(result));
  if (parted.length > 0) {
    out.stderr(`firedrill why: the bundle does not reproduce (bundle and replay): ${parted.join('; ')}\n`);
    if (!isOtherBuild(bundle, engine.versions)) return EXIT.nondeterminism;
    out.stderr(`  ${changedSince(bundle, engine.versions)}; this result is about the run as it goes now\n`);
  }
  const finding = mainFinding(system, result);
  if (finding === undefined || result.verdict !== 'failed') {
    const ended = result.verdict === 'passed' ? 'passes' : 'is inconclusive';
    throw new UserError(
      `${path}: its run ${ended}, so there is no failure to explain`,
      'name the bundle of a failed run',
    );
  }
  const secondsMax = given.secondsMax * (given.forMs === undefined ? slowdown() : 1);
  const { beganMs = performance.now() } = engine;
  const untilMs = beganMs + secondsMax * 1_000;
  awaitSteps(result, (text) => out.stderr(text));
  showFirstSteps(system, recorded, finding, untilMs);
  const inquire = async (runs: Runner) => {
    runs.keep(bundle.plan, result);
    const progress = progressOn(out, given.json);
    const beforeRun = (done: number): void => progress.show(stateOf(done, given.runsMax, untilMs));
    const runner = runs.within({ runsMax: given.runsMax, untilMs, beforeRun });
    const odds = await search(recorded, finding, runner, beganMs + given.seconds * 1_000).finally(() => progress.end());
    const saved = save(path, result.traceHash, odds, out);
    const failed = { system, first: recorded, recording: { recorded, traced }, finding, odds, isWatched: false };
    return { ...(await investigate(failed, 'none', { runs, untilMs }))!.shown!, odds, saved, runs: runner.runs };
  };
  const jobs = given.jobs ?? jobsFor(result);
  const { explanation, account, odds, saved, runs } = await withKnownRuns(path, bundle.plan, engine, inquire, jobs);
  if (saved !== null && parted.length === 0) {
    // The views read the recording, so the odds have to get into it.
    const recording = await recordingFor(traced, account, engine);
    writeRecording(path, bundle, recording);
  }
  const { scenario, variant, seed } = bundle.plan;
  if (given.json) {
    out.stdout(`${JSON.stringify({ bundle: path, scenario, variant, seed, runs, saved, explanation }, null, 2)}\n`);
  } else {
    const lines = [
      `${runTitle(bundle.plan)}: failed`,
      ...explanationLines(explanation, painter(out.colour)),
      '',
      ...curveLines(odds, runs, hasTurns(bundle.plan)).map(plainText),
      ...(saved === null
        ? []
        : [plainText(`To see it in the timeline: ${firedrill()} report ${targetWords(path)} --open`)]),
    ];
    out.stdout(`${lines.join('\n')}\n`, 'painted');
  }
  return odds.isClear ? EXIT.expected : EXIT.inconclusive;
}

/** An operator's steps go on after a turn, and need the faults of their incident. */
const hasTurns = (plan: RunPlan): boolean => systemOf(plan).hasWorkload === true && plan.operator === null;

function search(recorded: Recorded, finding: Finding, runner: Runner, enoughMs: number): Promise<Odds> {
  const { plan } = recorded.result;
  if (!hasTurns(plan)) return findOdds(systemOf(plan), recorded, finding, runner, enoughMs);
  const bootUs = recorded.records.find(({ event }) => event?.type === 'origin')?.atUs ?? 0;
  return findNoReturn(plan, finding, bootUs, runner);
}

/** A folder that cannot be written costs the other views their curve, and nothing else. */
function save(bundle: string, traceHash: string, odds: Odds, out: CommandOutput): string | null {
  try {
    saveOdds(bundle, traceHash, odds);
    return oddsPath(bundle);
  } catch (error) {
    out.stderr(`firedrill why: cannot save the result in ${oddsPath(bundle)}: ${systemReason(error)}\n`);
    return null;
  }
}

function curveLines({ points, jumps, untilUs }: Odds, runs: number, isBisected: boolean): string[] {
  const rows = points.map((point) => {
    const time = point.atUs < 0 ? 'the start' : `${(point.atUs / 1e6).toFixed(6)} s`;
    const bar = '#'.repeat(Math.round(shareOf(point) * BAR_WIDTH)).padEnd(BAR_WIDTH, '.');
    const jump = jumps.find(({ to }) => to.atUs === point.atUs);
    return `${time.padStart(15)}  ${bar}  ${oddsText(point)}${jump === undefined ? '' : `  <- ${jump.what}`}`;
  });
  const [left, right] = isBisected
    ? ['faults end at', 'still fails']
    : ['run kept up to', `same failure by ${secondsText(untilUs)}`];
  return [`${left.padStart(15)}  ${right} (${countText(runs, 'run')})`, ...rows];
}

function stateOf(done: number, total: number, untilMs: number): ProgressState {
  return { label: 'continuing the run', total, mayEndSooner: true, untilMs, done, latest: '' };
}
