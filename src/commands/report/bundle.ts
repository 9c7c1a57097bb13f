import { activeConfig } from '../../campaign/active-config.ts';
import { completeSystem } from '../../campaign/config.ts';
import { Runner } from '../../campaign/reduce/runner.ts';
import { changedSince, isOtherBuild } from '../../campaign/storage/bundles/built-by.ts';
import { type BundleContent, readBundle, readIntact, writeRecording } from '../../campaign/storage/bundles/bundle.ts';
import { differences, fingerprint } from '../../campaign/storage/bundles/divergence.ts';
import { commandFor } from '../../campaign/target-words.ts';
import { systemOf } from '../../cluster/registry/registry.ts';
import type { System } from '../../engine/system.ts';
import { isExpected } from '../../plan/expected.ts';
import { runTitle } from '../../plan/run-name.ts';
import { maskedOutputs } from '../../plan/secrets/quotes.ts';
import { UserError, unlessUserError } from '../../plan/user-error.ts';
import { isAccount } from '../../report/account.ts';
import type { ReportDetail, ReportModel, ReportRun } from '../../report/model.ts';
import type { MutantFate } from '../../report/mutant-table.ts';
import { excerptsOf } from '../../report/recording/around-steps.ts';
import { savedOdds } from '../../report/recording/saved-odds.ts';
import { type TracedRun, traceRun } from '../../report/recording/trace-of-run.ts';
import { listingsOf } from '../../system/explain/account.ts';
import { checkedDetail } from '../runner/detail.ts';
import { explainTraced } from '../runner/explained.ts';
import { ReportAssembly } from './assemble.ts';
import type { ReportContext } from './context.ts';
import { withProject } from './context.ts';
import { reportRun, runOfResult } from './run.ts';

/** Reads a bundle and makes its run again, with its whole trace. */
export async function tracedBundle(
  path: string,
  { engine }: ReportContext,
): Promise<{ readonly bundle: BundleContent; readonly traced: TracedRun }> {
  const bundle = readBundle(path);
  await completeSystem(bundle.plan.system);
  return { bundle, traced: await traceRun(bundle.plan, await engine.runPlan()) };
}

/** Explains a failure of Linux programs, and saves that as the bundle's recording. Only `rerun` allows further runs. */
async function recordedDetail(
  path: string,
  bundle: BundleContent,
  traced: TracedRun,
  { engine }: ReportContext,
  rerun: boolean,
): Promise<Omit<ReportDetail, 'run'>> {
  const runner = new Runner(await engine.runPlan());
  const odds = savedOdds(path, bundle.expected.hash);
  const { detail, recording } = await explainTraced(traced, runner, engine, rerun ? Infinity : 0, odds);
  // A report can also be made of a folder that cannot be written.
  unlessUserError(() => writeRecording(path, bundle, recording), undefined);
  return detail;
}

/** Only the report of one bundle, which a person asks for, has the source around its steps. Nothing stores it. */
function withExcerpts(model: ReportModel, { narrator }: System): ReportModel {
  const signatures = model.signatures.map(({ detail, ...signature }) => ({
    ...signature,
    detail: detail && { ...detail, excerpts: excerptsOf(narrator, detail.explanation?.steps ?? []) },
  }));
  return { ...model, signatures };
}

/** A report of one run: what failed, with everything around it. */
export async function bundleModel(
  path: string,
  context: ReportContext,
  mutants: readonly MutantFate[],
  rerun: boolean,
): Promise<ReportModel> {
  const { bundle, traced } = await tracedBundle(path, context);
  const parted = differences(bundle.expected, fingerprint(traced.result));
  const run = runOfBundle(path, traced);
  const assembly = new ReportAssembly(context);
  assembly.add(run);
  const parts = {
    kind: 'bundle',
    title: runTitle(bundle.plan),
    source: path,
    mutants,
    shown: run.signature === '' ? await checkedDetail(traced, run, context.engine) : null,
    problems: [
      ...parted.map((each) => `NOT REPRODUCED (bundle and this replay): ${each}`),
      ...(parted.length > 0 && isOtherBuild(bundle, context.engine.versions)
        ? [changedSince(bundle, context.engine.versions)]
        : []),
    ],
  } as const;
  const detailOf = async (): Promise<ReportDetail> =>
    traced.watched !== undefined && parted.length === 0
      ? { run, ...(await recordedDetail(path, bundle, traced, context, rerun)) }
      : checkedDetail(traced, run, context.engine);
  const model = withExcerpts(await assembly.model(parts, detailOf), systemOf(bundle.plan.system));
  const explanation = model.signatures[0]?.detail?.explanation;
  const listings = maskedOutputs(listingsOf(systemOf(bundle.plan.system), traced.recorded, explanation));
  return { ...model, ...(listings && { listings }) };
}

/** Markdown, JUnit and annotations show none of these parts. */
const NO_TRACE: Omit<ReportDetail, 'run'> = {
  findings: [],
  trace: { hosts: [], records: [], messages: [], spans: [], states: [], virtualUs: 0, events: 0 },
  recordsBefore: 0,
  recordsAfter: 0,
  chain: [],
  alerts: [],
  commands: [],
  logs: { hosts: [], rows: [], firstDisagreement: -1, rowsLeftOut: 0 },
};

export const hasLinuxPrograms = (path: string): boolean => readIntact(path).content['environment'] !== undefined;

const cannotRun = (path: string): boolean => activeConfig()?.problem !== undefined && hasLinuxPrograms(path);

const NOT_RUN = 'The plan cannot run here, and the bundle has no recording beside it. So this report has no trace.';

/** The report of a bundle's own account, without a run. Undefined if it has none, or if `why` has added to it. */
export async function keptModel(
  path: string,
  present: ReportContext,
  mutants: readonly MutantFate[],
  showsTrace: boolean,
): Promise<ReportModel | undefined> {
  const isAlone = cannotRun(path);
  const bundle = isAlone ? (readIntact(path).content as unknown as BundleContent) : readBundle(path);
  const { plan, expected, account, project, firedrill: writer, node } = bundle;
  if (!isAccount(account) || (!isAlone && savedOdds(path, expected.hash) !== undefined)) return undefined;
  const context = withProject(present, project);
  const { explanation, signature, virtualUs, listings } = account;
  const run = reportRun(plan, {
    ...expected,
    expected: account.isExpected,
    reason: '',
    signature,
    explanation: explanation.headline,
    traceHash: expected.hash,
    virtualUs,
    wallMs: 0,
    alertToRecoveryUs: -1,
    bundle: path,
    replay: commandFor('replay', path, context.firedrill),
  });
  const assembly = new ReportAssembly(context, isAlone ? `Subject: the programs of ${plan.system}` : undefined);
  assembly.add(run);
  const title = runTitle(plan);
  const lack = `The bundle has no recording beside it, so this report has no trace. This command adds one: ${run.replay} --record`;
  const problems = isAlone ? [NOT_RUN] : showsTrace ? [lack] : [];
  const parts = { kind: 'bundle', title, source: path, mutants, problems } as const;
  const model = await assembly.model(parts, async () => ({ ...NO_TRACE, run, explanation }));
  return {
    ...model,
    made: { ...model.made, firedrill: writer, node },
    ...(listings && { listings: maskedOutputs(listings) }),
  };
}

function runOfBundle(path: string, { result }: TracedRun): ReportRun {
  const again = commandFor('replay', path);
  return runOfResult(result, { expected: isExpected(result), wallMs: 0, bundle: path, again });
}

/** Throws the `UserError` of formats that draw one run. */
export function onlyBundles(what: string, format: string): never {
  throw new UserError(
    `--format ${format} draws a single run, and ${what} is not a bundle`,
    'name a bundle; firedrill run --bundle writes one for every failure',
  );
}
