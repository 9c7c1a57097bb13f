/** A failure that another build does not show in one run may still be there. */
import { basename, dirname, join } from 'node:path';
import { type BundleContent, bundleOf, bundlePath, writeBundle } from '../../campaign/bundles/bundle.ts';
import { readCorpus, usualCorpus } from '../../campaign/corpus.ts';
import { oneByOne } from '../../campaign/retest/measure.ts';
import { isRetested, type Retest, retest, retestText } from '../../campaign/retest/retest.ts';
import { soughtIn } from '../../campaign/retest/sought.ts';
import { planText } from '../../plan/read.ts';
import type { RunResult } from '../../plan/result.ts';
import { isUserError } from '../../plan/user-error.ts';
import type { Engine } from '../engine.ts';
import { EXIT } from '../exit-codes.ts';
import type { CommandOutput } from '../terminal/output.ts';

export interface Retested extends Retest {
  /** The bundle of the variation that has failed. */
  readonly bundle?: string | undefined;
}

interface Replayed {
  readonly file: string;
  readonly bundle: BundleContent;
  readonly result: RunResult;
  readonly runs: number | undefined;
}

/** A replay works without the corpus, and in a folder that cannot be written. */
function orWarn<Value>(out: CommandOutput, action: () => Value): Value | undefined {
  try {
    return action();
  } catch (error) {
    if (!isUserError(error)) throw error;
    out.stderr(`firedrill: warning: ${error.message}\n`);
    return undefined;
  }
}

/** For a bundle of another build. Returns undefined where its replay is the whole answer. */
export async function retestBundle(
  { file, bundle, result, runs }: Replayed,
  out: CommandOutput,
  engine: Engine,
): Promise<Retested | undefined> {
  const { plan, expected } = bundle;
  if (expected.verdict !== 'failed' || result.verdict === 'failed' || runs === 1 || !isRetested(plan)) return undefined;
  const kept = orWarn(out, () => readCorpus(usualCorpus(), true));
  const measured = kept?.find(({ entry }) => planText(entry.plan) === planText(plan))?.entry.measured;
  const runner = { ...oneByOne(await engine.runPlan()), runs, say: (text: string) => out.stderr(`replay: ${text}\n`) };
  const tested = await retest({ plan, sought: soughtIn(bundle), measured }, runner, result);
  if (tested.failure === undefined) return tested;
  const failed = tested.failure.result;
  const saved = orWarn(out, () => {
    const path = join(dirname(file), basename(bundlePath('', failed)));
    writeBundle(path, bundleOf(failed, engine.versions));
    return path;
  });
  return { ...tested, bundle: saved };
}

export function retestLines(tested: Retested): string[] {
  const lines = [`In this build: ${retestText(tested)}.`];
  if (tested.bundle !== undefined) lines.push(`That run is shown above, and saved as ${tested.bundle}`);
  if (tested.answer === 'passes' && tested.before === undefined)
    lines.push('`firedrill corpus add` measures that, if you run it on a build that has the bug.');
  return lines;
}

/** Undefined where passing runs cannot be compared with a measurement. */
export function retestExit({ answer, before }: Retest): number | undefined {
  if (answer === 'passes') return before === undefined ? undefined : EXIT.expected;
  return answer === 'fails' ? EXIT.unexpected : EXIT.inconclusive;
}
