/** A failure that another build does not show in one run may still be there. */
import { UNKNOWN_COMMIT } from '../../campaign/commit.ts';
import { readCorpus, usualCorpus } from '../../campaign/known-failures/corpus.ts';
import { signatureOf } from '../../campaign/known-failures/signature.ts';
import { firedrill } from '../../campaign/project.ts';
import { type Progress, progressLines } from '../../campaign/reduce/retest/progress.ts';
import { isRetested, type Retest, retest, retestText } from '../../campaign/reduce/retest/retest.ts';
import type { RetestLimits } from '../../campaign/reduce/retest/setting.ts';
import { soughtFinding, soughtIn } from '../../campaign/reduce/retest/sought.ts';
import { isVariationOf } from '../../campaign/reduce/retest/variations.ts';
import { type BundleContent, bundleOf, writeBundle } from '../../campaign/storage/bundles/bundle.ts';
import { targetWords } from '../../campaign/target-words.ts';
import { defaultJobs } from '../../campaign/workers/default-jobs.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import { withWorkers } from '../../commands/runner/retest-workers.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import { planText } from '../../plan/read.ts';
import type { RunResult } from '../../plan/result.ts';
import { plainText } from '../../report/plain-text.ts';
import { type FoundSoFar, reportingOnInterrupt } from '../interrupted-report.ts';
import type { CommandOutput } from '../terminal/output.ts';
import { newBundlePath, orWarn } from './keep.ts';
import { machineFiles } from './one-run.ts';

export interface Retested extends Retest {
  /** The bundle of the variation that has failed. */
  readonly bundle?: string | undefined;
  readonly advice?: readonly string[];
}

interface Replayed extends RetestLimits {
  readonly file: string;
  readonly bundle: BundleContent;
  readonly result: RunResult;
  /** The real time of that run. */
  readonly ownMs: number;
  readonly jobs?: number | undefined;
}

function howToMeasure(file: string, { project }: BundleContent): string[] {
  const add = `${firedrill()} corpus add ${targetWords(file)} --note "what went wrong"`;
  if (machineFiles().hasOtherPrograms && machineFiles().fromPack.length > 0)
    return [
      "That does not show a fix, because the failure may be rare. To find out, measure it on the programs of the bundle's pack:",
      `  1. ${add}`,
      `  2. ${firedrill()} replay ${targetWords(file)}`,
    ];
  const isKnown = project !== undefined && project.commit !== UNKNOWN_COMMIT;
  const origin = isKnown ? ` (commit ${project.commit}${project.dirty ? ', with uncommitted changes' : ''})` : '';
  return [
    'That does not show a fix, because the failure may be rare. To find out:',
    `  1. Put back the build that has the bug${origin}.`,
    `  2. ${add}`,
    `  3. Return to this build, and run: ${firedrill()} replay ${targetWords(file)}`,
  ];
}

/** Says at once what one run has shown that differs from the bundle's. The runs that follow may take minutes. */
export function tellFirstRun(bundle: BundleContent, result: RunResult, out: CommandOutput): void {
  if (bundle.expected.verdict !== 'failed' || !isRetested(bundle.plan)) return;
  const endings = {
    passed: 'has passed, which does not show a fix yet',
    failed: `${soughtFinding(result, soughtIn(bundle)) ? 'still fails' : 'fails in another way'}: ${signatureOf(result)}`,
    inconclusive: `has no verdict: ${result.pending || result.reason}`,
  };
  out.stderr(`replay: the first run here differs from the saved one, and ${plainText(endings[result.verdict])}\n`);
}

/** For a bundle of another build. Returns undefined where its replay is the whole answer. */
export async function retestBundle(
  { file, bundle, result, ownMs, runs, forMs, resume, jobs }: Replayed,
  out: CommandOutput,
  engine: Engine,
): Promise<Retested | undefined> {
  const { plan, expected } = bundle;
  if (expected.verdict !== 'failed' || soughtFinding(result, soughtIn(bundle)) || runs === 1 || !isRetested(plan))
    return undefined;
  const kept = orWarn(out, () => readCorpus(usualCorpus(), true));
  const measured = kept?.find(
    ({ entry }) =>
      entry.measured && (planText(entry.plan) === planText(plan) || isVariationOf(plan, entry.measured.plan)),
  )?.entry.measured;
  const width = jobs ?? defaultJobs();
  const setting = { width, runs, forMs, resume, say: (text: string) => out.stderr(`replay: ${text}\n`) };
  if (!measured) setting.say('further runs may find the failure again, but a fix is proved only after `corpus add`');
  let progress: Progress | undefined;
  const watched = { ownMs, onProgress: (now: Progress) => (progress = now) };
  const soFar = (): FoundSoFar => ({ lines: progressLines(progress), isUnexpected: false });
  // A run in this process would let no signal through before its end.
  const tested = await withWorkers(setting, engine, (runner) =>
    reportingOnInterrupt(out, soFar, () =>
      retest({ plan, sought: soughtIn(bundle), measured }, { ...runner, ...watched }, result),
    ),
  );
  if (tested.failure === undefined) return measured ? tested : { ...tested, advice: howToMeasure(file, bundle) };
  const failed = tested.failure.result;
  const saved = orWarn(out, () => {
    const path = newBundlePath(file, failed);
    writeBundle(path, bundleOf(failed, engine.versions));
    return path;
  });
  return { ...tested, bundle: saved };
}

export function retestLines(tested: Retested): string[] {
  const lines = [`In this build: ${retestText(tested)}.`];
  if (tested.bundle !== undefined) lines.push(`That run is shown above, and saved as ${tested.bundle}`);
  return [...lines, ...(tested.advice ?? [])];
}

/** Undefined where passing runs cannot be compared with a measurement, and where the run that is shown has failed. */
export function retestExit({ answer, before }: Retest, shown: RunResult): number | undefined {
  if (answer !== 'fails' && shown.verdict === 'failed') return undefined;
  if (answer === 'passes') return before === undefined ? undefined : EXIT.expected;
  return answer === 'fails' ? EXIT.unexpected : EXIT.inconclusive;
}
