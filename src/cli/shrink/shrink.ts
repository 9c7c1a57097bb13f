import { resolve } from 'node:path';
import { performance } from 'node:perf_hooks';
import { firedrill } from '../../campaign/project.ts';
import type { Runner } from '../../campaign/reduce/runner.ts';
import { attemptIn } from '../../campaign/reduce/shrink/search.ts';
import type { Shrunk } from '../../campaign/reduce/shrink/shrink.ts';
import { shrunkPath } from '../../campaign/storage/bundle-form.ts';
import { changedSince, isOtherBuild } from '../../campaign/storage/bundles/built-by.ts';
import {
  type BundleContent,
  bundleOf,
  bundlePath,
  checkBundlePlace,
  readBundle,
  savePlan,
  writeBundle,
} from '../../campaign/storage/bundles/bundle.ts';
import { differences, fingerprint } from '../../campaign/storage/bundles/divergence.ts';
import { keepKnownRuns } from '../../campaign/storage/bundles/known-runs.ts';
import { targetWords } from '../../campaign/target-words.ts';
import { cutOffAt, RECORDING_FACTOR, searchEndsMs } from '../../campaign/time-limit.ts';
import { awaitSteps } from '../../campaign/workers/first-steps.ts';
import { announceWait } from '../../campaign/workers/run-progress.ts';
import { systemOf } from '../../cluster/registry/registry.ts';
import { investigate } from '../../commands/investigate/investigate.ts';
import type { Budget, Investigation, Shown } from '../../commands/investigate/investigation.ts';
import { jobsFor, withKnownRuns } from '../../commands/runner/beside-bundle.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import { recordingFor } from '../../commands/runner/explained.ts';
import { lastMsOf } from '../../commands/runner/time-limit.ts';
import { hostsText } from '../../faults/fault-line.ts';
import { countText } from '../../plan/count-text.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import { isExpected } from '../../plan/expected.ts';
import { isForOwnEyes, orCannotWrite, refuseOwnInput, writeUnmasked } from '../../plan/input/write-file.ts';
import { OutOfTime } from '../../plan/out-of-time.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { publishedPlan } from '../../plan/publishing/scenario-texts.ts';
import { planText } from '../../plan/read.ts';
import { runName } from '../../plan/run-name.ts';
import type { Depth } from '../../plan/shrinking.ts';
import { UserError } from '../../plan/user-error.ts';
import { type Account, faultsInAccount, isAccount } from '../../report/account.ts';
import { explain } from '../../report/explain/explain.ts';
import { isRecorded } from '../../report/recording/trace-of-run.ts';
import type { Story, StoryEvent } from '../../report/story.ts';
import { planScenarioText } from '../../scenarios/format/plan-scenario.ts';
import type { RunOutcome } from '../../scenarios/run.ts';
import { faultMoments, markMoments, processMoments } from '../../scenarios/running/moments.ts';
import type { BundleSearch } from '../bundle-search.ts';
import { interruptOfProcess } from '../interrupt.ts';
import { bundleOrNewest } from '../newest-bundle.ts';
import type { CommandOutput } from '../terminal/output.ts';
import { progressOn } from '../terminal/progress.ts';
import { shrunkText } from './text.ts';

export interface ShrinkCommandOptions extends BundleSearch {
  readonly depth: Depth;
  /** Where the bundle of the small plan goes; null: beside those of `run`. */
  readonly out: string | null;
  readonly reports: string;
  readonly saveScenario: string | null;
}

/** Marks that help to read a story; the others are left to `replay`. */
const TOLD_MARKS = /^(view-|recovery-|client-evicted|state-transfer|assertion-failed|mutant-fired)/;

/**
 * Makes the failing plan of a bundle small and tells its story. Returns 0 with a smaller plan (or the same one, when it
 * cannot be made smaller), 3 when a bundle of this build does not reproduce. Throws a `UserError` for a bundle of a run that did not
 * fail.
 */
export async function shrinkBundle(given: ShrinkCommandOptions, out: CommandOutput, engine: Engine): Promise<number> {
  const options = { ...given, bundle: bundleOrNewest(given.bundle, given.reports, out) };
  const bundle = readBundle(options.bundle);
  checkPlaces(options);
  if (bundle.expected.verdict !== 'failed') {
    throw new UserError(
      `${options.bundle}: its run ${bundle.expected.verdict === 'passed' ? 'passed' : 'was inconclusive'}, so there is nothing to shrink`,
      'name the bundle of a failed run; `firedrill run --bundle` writes one for every failure',
    );
  }
  const runPlan = await engine.runPlan();
  const lastMs = lastMsOf(options.forMs, engine);
  const beganMs = performance.now();
  const endsMs =
    options.forMs === undefined ? beganMs + options.seconds * 1_000 : searchEndsMs(options.forMs, engine.beganMs);
  const whole = await cutOffAt(
    lastMs,
    runPlan,
    'the run of the bundle',
  )(bundle.plan, { recording: bundle.environment !== undefined, recordDecisions: true });
  awaitSteps(whole.result, (text) => out.stderr(text));
  const parted = differences(bundle.expected, fingerprint(whole.result));
  if (parted.length > 0) {
    const changed = isOtherBuild(bundle, engine.versions);
    out.stderr(`firedrill shrink: the bundle does not reproduce (bundle and replay): ${parted.join('; ')}\n`);
    if (!changed) return EXIT.nondeterminism;
    const since = changedSince(bundle, engine.versions);
    if (whole.result.verdict !== 'failed') {
      const remedy = 'shrink it with the firedrill and the Node that wrote it';
      throw new UserError(`${options.bundle}: ${since}; its run does not fail any more`, remedy);
    }
    out.stderr(`  ${since}; it still fails, so the current failure is shrunk\n`);
  }
  // The run that records the result needs its time too, and a margin if it can be cut off.
  const recordingMs = (options.forMs === undefined ? 1 : RECORDING_FACTOR) * (performance.now() - beganMs);
  if (bundle.environment !== undefined)
    announceWait(
      `trying smaller plans for at most ${Math.max(0, Math.round((endsMs - performance.now()) / 1_000))} s, and then recording the smallest`,
    );
  const inquire = async (runs: Runner) =>
    [runs, await search(whole, bundle, options, { runs, untilMs: endsMs, lastMs, recordingMs }, out)] as const;
  const jobs = options.jobs ?? jobsFor(whole.result);
  const [runs, investigated] = await withKnownRuns(options.bundle, bundle.plan, engine, inquire, jobs);
  if (investigated === null) {
    out.stderr('firedrill shrink: the bundle does not reproduce: it failed once and not again\n');
    return EXIT.nondeterminism;
  }
  const { shown, result } = investigated;
  if (shown === undefined) throw keepUnrecorded(result.plan, options);
  const { recorded, traced, account } = shown;
  const shrunk = investigated.search ?? withoutSearch(whole, shown, investigated.runs);
  const recording = await recordingFor(traced, account, engine);
  const kept = keep(options, recorded, { account, recording }, shrunk, engine);
  keepKnownRuns(kept.bundle, result.plan, runs.knownRuns);
  report(options, bundle, shrunk, recorded, kept, out);
  return EXIT.expected;
}

/** For a cut that has gained nothing. */
function withoutSearch(whole: RunOutcome, { recorded, finding }: Shown, runs: number): Shrunk {
  const failure = { property: finding.property, site: finding.site };
  const minimal = attemptIn(recorded, recorded.result.plan, failure)!;
  const original = (attemptIn(whole, whole.result.plan, failure) ?? minimal).counts;
  return { failure, original, minimal, runs, ended: 'done', materialised: true, neighbours: [] };
}

/** Only a whole run gives a bundle, so the plan alone keeps what the search has reached. */
function keepUnrecorded(plan: RunPlan, { reports }: ShrinkCommandOptions): OutOfTime {
  const path = savePlan(reports, plan, planText(plan));
  return new OutOfTime(
    `the last run of the smallest plan, which this repeats: ${firedrill()} run --plan ${targetWords(path)}`,
  );
}

/** Before the search, which takes a minute: what is written must destroy nothing but what it replaces. */
function checkPlaces({ bundle, out, saveScenario }: ShrinkCommandOptions): void {
  refuseOwnInput(bundle, out, '--out');
  refuseOwnInput(bundle, saveScenario, '--save-scenario');
  if (out !== null && saveScenario !== null && resolve(out) === resolve(saveScenario)) {
    throw new UserError('--out and --save-scenario name the same file', 'give each one its own');
  }
  if (out !== null) checkBundlePlace(out);
}

async function search(
  whole: RunOutcome,
  { account }: BundleContent,
  options: ShrinkCommandOptions,
  budget: Budget,
  out: CommandOutput,
): Promise<Investigation | null> {
  const { plan } = whole.result;
  const progress = progressOn(out, options.json);
  const interrupt = interruptOfProcess();
  const enough = isAccount(account) ? account.explanation.tested?.faults : undefined;
  const named = faultsInAccount(account);
  const failed = { system: systemOf(plan), first: whole, enough, named, isWatched: isRecorded(plan) };
  try {
    return await investigate(failed, options.depth, {
      ...budget,
      runsMax: options.runsMax,
      signal: interrupt.signal,
      onPass: ({ pass, runs, counts: { faults, decisions, operations } }) => {
        const latest = `${pass}: ${countText(faults, 'fault')}, ${countText(decisions, 'decision')}, ${countText(operations, 'operation')}`;
        const extent = { total: options.runsMax, mayEndSooner: true, untilMs: budget.untilMs };
        progress.show({ label: 'shrinking, runs', ...extent, done: runs, latest });
      },
    });
  } finally {
    interrupt.release();
    progress.end();
  }
}

interface Kept {
  readonly bundle: string;
  readonly scenario: string | null;
  readonly account: Account | undefined;
}

function keep(
  options: ShrinkCommandOptions,
  { result }: RunOutcome,
  { account, recording }: { readonly account: Account | undefined; readonly recording: Uint8Array | undefined },
  shrunk: Shrunk,
  engine: Engine,
): Kept {
  const bundle = options.out ?? shrunkPath(bundlePath(options.reports, result));
  writeBundle(bundle, { ...bundleOf(result, engine.versions), account }, recording);
  const path = options.saveScenario;
  if (path === null) return { bundle, scenario: null, account };
  const { property, site } = shrunk.failure;
  const plan = isForOwnEyes(path, options.reports) ? result.plan : publishedPlan(result.plan);
  const text = planScenarioText(plan, `${property} at ${site}`, [
    `Made by firedrill shrink from a run of ${plan.scenario} ${plan.variant}, ${runName(plan)}; fails ${property} (${site}).`,
    `Run it: ${firedrill()} run ${targetWords(path)}`,
  ]);
  orCannotWrite(`the scenario ${path}`, 'name a file that can be written', () => writeUnmasked(path, text));
  return { bundle, scenario: path, account };
}

function report(
  options: ShrinkCommandOptions,
  bundle: BundleContent,
  shrunk: Shrunk,
  final: RunOutcome,
  { account, ...kept }: Kept,
  out: CommandOutput,
): void {
  // Only a user's system has an account, whose explanation further runs have tested.
  const story = { ...storyOf(shrunk, final), ...(account && { explanation: account.explanation }) };
  if (!shrunk.materialised) {
    out.stderr(
      'firedrill shrink: the run with its random decisions listed did not fail in the same way, so the rates were kept\n',
    );
  }
  if (options.json) {
    const { original, minimal, runs, ended, neighbours } = story;
    const { failure, materialised } = shrunk;
    const { scenario, variant, seed } = bundle.plan;
    const document = { bundle: options.bundle, scenario, variant, seed, failure, original, minimal, runs, ended };
    const rest = {
      materialised,
      finding: story.finding,
      explanation: story.explanation,
      events: story.events,
      neighbours,
      plan: story.plan,
    };
    const hash = final.result.traceHash;
    out.stdout(`${JSON.stringify({ ...document, ...rest, shrunk: { ...kept, hash } }, null, 2)}\n`);
    return;
  }
  out.stdout(
    shrunkText(story, { ...kept, traceHash: final.result.traceHash, isExpected: isExpected(final.result) }, out),
    'painted',
  );
}

/** Puts the parts of a story together, from the recorded run of the minimal plan. */
export function storyOf(shrunk: Shrunk, outcome: RunOutcome): Story {
  const { records, decisions = [], result } = outcome;
  const { minimal, original, runs, ended, neighbours } = shrunk;
  const { plan } = minimal;
  const events: StoryEvent[] = [
    ...faultMoments(plan, records).map(
      ({ label, atUs, phase, hosts }) =>
        ({ kind: 'fault', atUs, label, ends: phase === 'ends', where: hostsText(hosts) }) as const,
    ),
    ...decisions.map(({ decision, atUs }) => ({ kind: 'decision', atUs, decision }) as const),
    ...processMoments(records)
      .filter(({ atUs, host }) => atUs > 0 && host < plan.cluster.replicaCount)
      .map(({ atUs, host, text }) => ({ kind: 'process', atUs, host, text }) as const),
    ...markMoments(records)
      .filter(({ mark }) => TOLD_MARKS.test(mark))
      .map(({ mark, atUs, host }) => ({ kind: 'mark', atUs, host, mark }) as const),
    ...result.commands.map(
      ({ step, on, startedUs, code }) => ({ kind: 'step', atUs: startedUs, step, on, code }) as const,
    ),
  ];
  const { finding, counts } = minimal;
  const explanation = explain(systemOf(plan), outcome, finding);
  return { plan, finding, original, explanation, minimal: counts, runs, ended, events, neighbours };
}
