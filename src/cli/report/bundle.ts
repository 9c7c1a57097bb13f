import { changedSince, isOtherBuild } from '../../campaign/bundles/built-by.ts';
import { type BundleContent, readBundle } from '../../campaign/bundles/bundle.ts';
import { differences, fingerprint } from '../../campaign/bundles/divergence.ts';
import { isExpected } from '../../plan/expected.ts';
import { runName } from '../../plan/run-name.ts';
import { maskedData } from '../../plan/secrets/masking.ts';
import { UserError } from '../../plan/user-error.ts';
import type { ReportModel, ReportRun } from '../../report/model.ts';
import type { MutantFate } from '../../report/mutant-table.ts';
import { type TracedRun, traceRun } from '../../report/recording/trace-of-run.ts';
import { targetWords } from '../terminal/shell-word.ts';
import { ReportAssembly } from './assemble.ts';
import type { ReportContext } from './context.ts';
import { checkedDetail } from './detail.ts';
import { listingsOf } from './for-maintainers.ts';
import { runOfResult } from './run.ts';

/** Reads a bundle and makes its run again, with its whole trace. */
export async function tracedBundle(
  path: string,
  { engine }: ReportContext,
): Promise<{ readonly bundle: BundleContent; readonly traced: TracedRun }> {
  const bundle = readBundle(path);
  return { bundle, traced: await traceRun(bundle.plan, await engine.runPlan()) };
}

/** A report of one run: what failed, with everything around it. */
export async function bundleModel(
  path: string,
  context: ReportContext,
  mutants: readonly MutantFate[],
): Promise<ReportModel> {
  const { bundle, traced } = await tracedBundle(path, context);
  const parted = differences(bundle.expected, fingerprint(traced.result));
  const run = runOfBundle(path, traced);
  const assembly = new ReportAssembly(context);
  assembly.add(run);
  const { scenario, variant, seed, derived } = bundle.plan;
  const parts = {
    kind: 'bundle',
    title: `${scenario} ${variant} ${runName({ seed, derived })}`,
    source: path,
    mutants,
    shown: run.signature === '' ? await checkedDetail(traced, run, context) : null,
    problems: [
      ...parted.map((each) => `NOT REPRODUCED (bundle and this replay): ${each}`),
      ...(parted.length > 0 && isOtherBuild(bundle, context.engine.versions)
        ? [changedSince(bundle, context.engine.versions)]
        : []),
    ],
  } as const;
  const listings = maskedData(listingsOf(traced));
  return { ...(await assembly.model(parts, () => checkedDetail(traced, run, context))), ...(listings && { listings }) };
}

function runOfBundle(path: string, { result }: TracedRun): ReportRun {
  const again = `npx firedrill replay ${targetWords(path)}`;
  return runOfResult(result, { expected: isExpected(result), wallMs: 0, bundle: path, again });
}

/** Throws the `UserError` of formats that draw one run. */
export function onlyBundles(what: string, format: string): never {
  throw new UserError(
    `--format ${format} draws a single run, and ${what} is not a bundle`,
    'name a bundle; firedrill run --bundle writes one for every failure',
  );
}
