import { activeConfig } from '../../campaign/active-config.ts';
import { completeSystem } from '../../campaign/config.ts';
import { failureSignature } from '../../campaign/known-failures/signature.ts';
import { Runner } from '../../campaign/reduce/runner.ts';
import { changedSince, isOtherBuild } from '../../campaign/storage/bundles/built-by.ts';
import { type BundleContent, readBundle, readIntact, writeRecording } from '../../campaign/storage/bundles/bundle.ts';
import { differences, fingerprint } from '../../campaign/storage/bundles/divergence.ts';
import { commandFor } from '../../campaign/target-words.ts';
import { awaitSteps } from '../../campaign/workers/first-steps.ts';
import { announceWait } from '../../campaign/workers/run-progress.ts';
import { systemOf } from '../../cluster/registry/registry.ts';
import type { System } from '../../engine/system.ts';
import { isExpected } from '../../plan/expected.ts';
import type { RunResult } from '../../plan/result.ts';
import { runTitle } from '../../plan/run-name.ts';
import { UserError, unlessUserError } from '../../plan/user-error.ts';
import { listingsOf } from '../../replicated/explain/listings/account.ts';
import { isAccount, isWholeAccount } from '../../report/account.ts';
import { propertyMeaning } from '../../report/findings.ts';
import type { ReportDetail, ReportModel, ReportRun } from '../../report/model.ts';
import type { MutantFate } from '../../report/mutant-table.ts';
import { excerptsOf } from '../../report/recording/around-steps.ts';
import { savedOdds } from '../../report/recording/saved-odds.ts';
import { type TracedRun, traceRun } from '../../report/recording/trace-of-run.ts';
import { checkedDetail } from '../runner/detail.ts';
import { explainTraced } from '../runner/explained.ts';
import { rerunEndMs } from '../runner/explaining-time.ts';
import { ReportAssembly } from './assemble.ts';
import type { ReportContext } from './context.ts';
import { withProject } from './context.ts';
import { reportRun, runOfResult } from './run.ts';

interface Replayed {
  readonly bundle: BundleContent;
  readonly traced: TracedRun;
  /** Sentences that say how this run differs from the stored one. There are none if it is the same. */
  readonly parted: readonly string[];
}

/** Reads a bundle and makes its run again, with its whole trace. */
async function replayed(path: string, { engine }: ReportContext): Promise<Replayed> {
  const bundle = readBundle(path);
  await completeSystem(bundle.plan.system);
  const traced = await traceRun(bundle.plan, await engine.runPlan());
  const changes = differences(bundle.expected, fingerprint(traced.result));
  const why = isOtherBuild(bundle, engine.versions) ? [changedSince(bundle, engine.versions)] : [];
  const parted = changes.length === 0 ? [] : [`NOT REPRODUCED (bundle and this replay): ${changes.join('; ')}`, ...why];
  return { bundle, traced, parted };
}

/** For the formats that have nothing but the trace. Another run must not be drawn under the bundle's name. */
export async function traceOfBundle(path: string, context: ReportContext): Promise<TracedRun> {
  const { traced, parted } = await replayed(path, context);
  if (parted.length === 0) return traced;
  throw new UserError(
    `the trace of ${path} cannot be made again: ${parted.join('; ')}`,
    `use the build that wrote it, or show what it has stored: ${commandFor('report', path)} --format markdown`,
  );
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
  const { detail, recording } = await explainTraced(traced, runner, engine, rerun ? rerunEndMs() : 0, odds);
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
  const { bundle, traced, parted } = await replayed(path, context);
  if (parted.length > 0) {
    const wasExpected = isExpected({ ...traced.result, ...bundle.expected, findings: [] } as RunResult);
    return storedModel(path, bundle, context, { mutants, problems: [...parted, ONLY_STORED], wasExpected });
  }
  awaitSteps(traced.result, (text) => announceWait(`the report follows\n${text.trimEnd()}`));
  const run = runOfBundle(path, traced);
  const assembly = new ReportAssembly(context);
  assembly.add(run);
  const parts = {
    kind: 'bundle',
    title: runTitle(bundle.plan),
    source: path,
    mutants,
    shown: run.signature === '' ? await checkedDetail(traced, run, context.engine) : null,
  } as const;
  const detailOf = async (): Promise<ReportDetail> =>
    traced.watched !== undefined
      ? { run, ...(await recordedDetail(path, bundle, traced, context, rerun)) }
      : checkedDetail(traced, run, context.engine);
  const model = withExcerpts(await assembly.model(parts, detailOf), systemOf(bundle.plan));
  const explanation = model.signatures[0]?.detail?.explanation;
  const listings = listingsOf(systemOf(bundle.plan), traced.recorded, explanation);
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

const ONLY_STORED = 'This report shows the run as the bundle has stored it, and has no trace.';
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
  if (!isAccount(bundle.account) || (!isAlone && savedOdds(path, bundle.expected.hash) !== undefined)) return undefined;
  if (!isAlone && showsTrace && !isWholeAccount(bundle.account)) return undefined;
  const replay = commandFor('replay', path, withProject(present, bundle.project).firedrill);
  const lack = `The bundle has no recording beside it, so this report has no trace. This command adds one: ${replay} --record`;
  const problems = isAlone ? [NOT_RUN] : showsTrace ? [lack] : [];
  return storedModel(path, bundle, present, { mutants, problems, wasExpected: bundle.account.isExpected });
}

/** A bundle that was never explained has only its verdict and its property. */
async function storedModel(
  path: string,
  { plan, expected, account: given, project, firedrill: writer, node }: BundleContent,
  present: ReportContext,
  { wasExpected, ...parts }: Pick<ReportModel, 'mutants' | 'problems'> & { readonly wasExpected: boolean },
): Promise<ReportModel> {
  const context = withProject(present, project);
  const account = isAccount(given) ? given : undefined;
  const run = reportRun(plan, {
    ...expected,
    expected: account?.isExpected ?? wasExpected,
    reason: '',
    signature: account?.signature ?? (expected.property && failureSignature(expected.property, '')),
    explanation: account?.explanation.headline ?? (expected.property && propertyMeaning(expected.property)),
    traceHash: expected.hash,
    virtualUs: account?.virtualUs ?? 0,
    wallMs: 0,
    alertToRecoveryUs: -1,
    bundle: path,
    replay: commandFor('replay', path, context.firedrill),
  });
  const assembly = new ReportAssembly(context, cannotRun(path) ? `Subject: the programs of ${plan.system}` : undefined);
  assembly.add(run);
  const detail = account ? { ...NO_TRACE, run, explanation: account.explanation } : null;
  const model = await assembly.model(
    { kind: 'bundle', title: runTitle(plan), source: path, ...parts },
    async () => detail,
  );
  return {
    ...model,
    made: { ...model.made, firedrill: writer, node },
    ...(account?.listings && { listings: account.listings }),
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
