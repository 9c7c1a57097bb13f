/** A failure that another build does not show in one run may still be there. */
import { UNKNOWN_COMMIT } from '../../campaign/commit.ts';
import { readCorpus, usualCorpus } from '../../campaign/known-failures/corpus.ts';
import { firedrill } from '../../campaign/project.ts';
import { isRetested, type Retest, retest, retestText } from '../../campaign/reduce/retest/retest.ts';
import { type Limits, oneByOne } from '../../campaign/reduce/retest/runner.ts';
import { soughtFinding, soughtIn } from '../../campaign/reduce/retest/sought.ts';
import { isVariationOf } from '../../campaign/reduce/retest/variations.ts';
import { type BundleContent, bundleOf, writeBundle } from '../../campaign/storage/bundles/bundle.ts';
import { targetWords } from '../../campaign/target-words.ts';
import type { Engine } from '../../commands/runner/engine.ts';
import { EXIT } from '../../plan/exit-codes.ts';
import { planText } from '../../plan/read.ts';
import type { RunResult } from '../../plan/result.ts';
import type { CommandOutput } from '../terminal/output.ts';
import { newBundlePath, orWarn } from './keep.ts';

export interface Retested extends Retest {
  /** The bundle of the variation that has failed. */
  readonly bundle?: string | undefined;
  readonly advice?: readonly string[];
}

interface Replayed extends Limits {
  readonly file: string;
  readonly bundle: BundleContent;
  readonly result: RunResult;
}

function howToMeasure(file: string, { project }: BundleContent): string[] {
  const isKnown = project !== undefined && project.commit !== UNKNOWN_COMMIT;
  const origin = isKnown ? ` (commit ${project.commit}${project.dirty ? ', with uncommitted changes' : ''})` : '';
  return [
    'That does not show a fix, because the failure may be rare. To find out:',
    `  1. Put back the build that has the bug${origin}.`,
    `  2. ${firedrill()} corpus add ${targetWords(file)} --note "what went wrong"`,
    `  3. Return to this build, and run: ${firedrill()} replay ${targetWords(file)}`,
  ];
}

/** For a bundle of another build. Returns undefined where its replay is the whole answer. */
export async function retestBundle(
  { file, bundle, result, runs, forMs }: Replayed,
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
  const runner = {
    ...oneByOne(await engine.runPlan()),
    runs,
    forMs,
    say: (text: string) => out.stderr(`replay: ${text}\n`),
  };
  const tested = await retest({ plan, sought: soughtIn(bundle), measured }, runner, result);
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
