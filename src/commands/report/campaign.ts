import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { activeConfig } from '../../campaign/active-config.ts';
import { completeSystem } from '../../campaign/config.ts';
import { Accepted } from '../../campaign/known-failures/accepted.ts';
import { owedRuns } from '../../campaign/known-failures/accepted-later.ts';
import { acceptanceNote, acceptanceOfRow, storedAcceptance } from '../../campaign/known-failures/accepted-runs.ts';
import { readCorpus, usualCorpus } from '../../campaign/known-failures/corpus.ts';
import { Symptoms, symptomOfRow } from '../../campaign/known-failures/symptoms.ts';
import { seenText, Triage } from '../../campaign/known-failures/triage.ts';
import { shrunkPath } from '../../campaign/storage/bundle-form.ts';
import { builtBy, isOtherBuild } from '../../campaign/storage/bundles/built-by.ts';
import { bundlePath, writeBundle } from '../../campaign/storage/bundles/bundle.ts';
import { hasRecording } from '../../campaign/storage/bundles/recording-file.ts';
import { CampaignStore } from '../../campaign/storage/database/campaign-store.ts';
import type { CampaignRecord, RunRow } from '../../campaign/storage/database/rows.ts';
import { derivedName } from '../../campaign/storage/run-row.ts';
import { DEFAULT_STRATEGY } from '../../campaign/strategy.ts';
import { commandFor } from '../../campaign/target-words.ts';
import { systemOfRandomId } from '../../cluster/registry/random-id.ts';
import type { FirstRun } from '../../engine/first-run.ts';
import { findSystem, isBuiltIn } from '../../engine/systems/known.ts';
import type { Acceptance } from '../../plan/outcome.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { Finding, InconclusiveReason } from '../../plan/result.ts';
import { maskedData } from '../../plan/secrets/masking.ts';
import { UserError, unlessUserError } from '../../plan/user-error.ts';
import { propertyMeaning, reasonMeaning } from '../../report/findings.ts';
import type { ReportDetail, ReportModel, ReportRun, ReportSignature, Shortfall } from '../../report/model.ts';
import type { MutantFate } from '../../report/mutant-table.ts';
import { recordingBeside } from '../../report/recording/load.ts';
import { isRecorded } from '../../report/recording/trace-of-run.ts';
import { withoutClientText } from '../../report/rows.ts';
import { checksEndMs, type Explained, type ExplainedNow, explainAgain } from '../runner/explained.ts';
import { rerunEndMs } from '../runner/explaining-time.ts';
import type { HandedOver } from '../runner/handed-over.ts';
import { CampaignTotals, countedRuns } from '../totals/campaign-summary.ts';
import { judgeCampaign } from '../verdict/campaign.ts';
import type { Reason } from '../verdict/rules.ts';
import { ReportAssembly } from './assemble.ts';
import { coverageOf, marksOf } from './campaign-coverage.ts';
import { againOf, type ReportContext, withProject } from './context.ts';
import { nightsOf } from './nights/nights.ts';
import { otherBuildOf } from './other-build.ts';
import { reportRun } from './run.ts';
import { trendOf } from './trend.ts';

const ACCEPTED_LATER = 'A failure was accepted after its run, so no run has checked whether it hides another.';

export interface CampaignReportOptions {
  readonly db: string;
  /** Null: the newest of the database. */
  readonly campaign: number | null;
  readonly mutants: readonly MutantFate[];
  /** Runs each failure that is shown, and checks its headline in full. Otherwise the report takes what is stored. */
  readonly rerun: boolean;
  /** The nights that began from then on are reported with it. */
  readonly sinceMs?: number | undefined;
}

/** Reads a campaign, and writes the bundles of the first failures of its worst signatures. */
export async function campaignModel(options: CampaignReportOptions, present: ReportContext): Promise<ReportModel> {
  const store = CampaignStore.read(options.db);
  try {
    return await modelOf(store, options, present);
  } finally {
    store.close();
  }
}

async function modelOf(
  store: CampaignStore,
  options: CampaignReportOptions,
  present: ReportContext,
): Promise<ReportModel> {
  const record = campaignOf(store, options);
  const accepted = isLoaded(record) ? await Accepted.read(activeConfig()?.file) : undefined;
  if (options.rerun) await completeSystem(record.spec.system);
  const context = contextOf(record, options.db, present);
  const assembly = new ReportAssembly(context, isLoaded(record) ? undefined : storedSubject(record));
  if (store.totals(record.id).runs === 0) assembly.concerns(record.spec.system, record.spec.profile);
  const { totals, work, indexOf, notes } = addRuns(assembly, store, record, context, accepted);
  const firstRun = record.spec.firstRun ?? firstRunOf(record, context);
  const gaps = owedRuns(store, record.id, accepted).length === 0 ? [] : [ACCEPTED_LATER];
  const noWork = firstRun?.noWork ? `nothing was tested: ${firstRun.noWork}` : '';
  const restsOn = { exercised: work, firstRunErrors: firstRun?.errors ?? [] };
  const judged = judgeCampaign(store, record.id, totals, { ...restsOn, noWork, gaps, accepted });
  const { reasons, exitCode, rows } = maskedData(judged);
  const shortfalls = shortfallsOf(reasons, record.state === 'finished' ? '' : store.errorOf(record.id));
  const problems: string[] = [];
  const texts = reasons.flatMap(({ rule, text }) => (rule === 'unexpected-failure' ? [] : text));
  const parts = {
    kind: 'campaign',
    title: `campaign ${record.id} of ${options.db}`,
    source: options.db,
    coverage: coverageOf(store, record.id),
    marks: marksOf(store, record, context),
    mutants: options.mutants,
    problems,
  } as const;
  const model = await assembly.model(parts, (run) =>
    detailOfRow(store, record, indexOf.get(run.id) ?? -1, run, context, problems, options.rerun),
  );
  const signatures = triaged(model.signatures, store, record, accepted, notes);
  const binaries = store.binariesOf(record.id);
  const races = store.racesOf(record.id);
  const nights = record.spec.shard === undefined && nightsOf(store, record, options.sinceMs);
  return {
    ...model,
    made: { ...model.made, ...(record.spec.project && { firedrill: record.spec.firedrill, node: record.spec.node }) },
    signatures,
    rows,
    shortfalls,
    ...restsOn,
    conclusion: { exitCode, reasons: texts, caveat: withoutClientText([findSystem(record.spec.system)]) },
    trend: trendOf(store, record.spec.system, record.id),
    ...(nights && { nights }),
    ...(races.length > 0 && { races }),
    ...(binaries.length > 0 && { binaries }),
  };
}

interface StoredRuns {
  readonly totals: CampaignTotals;
  readonly work: NonNullable<ReportModel['exercised']>;
  /** The indexes of the failed runs by their ids, and the notes of accepted failures by their signatures. */
  readonly indexOf: ReadonlyMap<string, number>;
  readonly notes: ReadonlyMap<string, string>;
}

function addRuns(
  assembly: ReportAssembly,
  store: CampaignStore,
  record: CampaignRecord,
  context: CampaignContext,
  accepted: Accepted | undefined,
): StoredRuns {
  const indexOf = new Map<string, number>();
  const notes = new Map<string, string>();
  const totals = new CampaignTotals();
  const symptoms = new Symptoms();
  // Only its system can match a failure with the present entries.
  const accepts = (row: RunRow): Acceptance => {
    const { entry, ...acceptance } = accepted
      ? acceptanceOfRow(accepted, row)
      : { entry: undefined, ...storedAcceptance(row) };
    if (acceptance.isAccepted)
      notes.set(row.signature, entry ? acceptanceNote(entry, 'accepted') : 'accepted when the campaign ran');
    return acceptance;
  };
  for (const row of countedRuns(store, record.id, accepts)) {
    const run = runOfRow(row, record, context);
    if (run.signature !== '') indexOf.set(run.id, row.index);
    totals.add(row);
    assembly.add(run, undefined, row.expected ? 0 : symptoms.numberOf(run.signature, symptomOfRow(row)));
  }
  const loggedErrors = totals.logged.report(dirname(store.path), () => {}).list;
  const work = { ...totals.exercised.result(), ...(loggedErrors.length > 0 && { loggedErrors }) };
  return { totals, work, indexOf, notes };
}

/** The artifact of a CI job is often read where its config or its programs are missing. */
const isLoaded = ({ spec }: CampaignRecord): boolean => findSystem(spec.system) !== undefined;

const storedSubject = ({ spec }: CampaignRecord): string =>
  `Subject: ${spec.system} on simulated hosts, as its campaign stored it. The config was not loaded, and nothing was run again.`;

interface CampaignContext extends ReportContext {
  /** Where a run's bundle is, or else where it is to be written. */
  bundleOf(run: Parameters<typeof bundlePath>[1], isShrunk?: boolean): string;
}

function contextOf(record: CampaignRecord, db: string, present: ReportContext): CampaignContext {
  return {
    ...withProject(present, record.spec.project),
    // A built-in scenario may have the name of one of the user's.
    ...(!isLoaded(record) && { entries: new Map(), pages: { ...present.pages, page: () => null } }),
    bundleOf(run, isShrunk) {
      const usual = [present.reports, dirname(db)].map((folder) => bundlePath(folder, run));
      const paths = isShrunk ? usual.map(shrunkPath) : usual;
      return paths.find(hasRecording) ?? paths.find(existsSync) ?? paths[0]!;
    },
  };
}

/** `notes` has the notes of accepted failures. The others say whether they are new. */
function triaged(
  rows: readonly ReportSignature[],
  store: CampaignStore,
  { id }: CampaignRecord,
  accepted: Accepted | undefined,
  notes: ReadonlyMap<string, string>,
): ReportSignature[] {
  // A folder called corpus may hold anything, which must not cost the report.
  const corpus = unlessUserError(() => readCorpus(usualCorpus(), true), []);
  const seen = new Map(
    new Triage(store, id, corpus, accepted).signatures().map(({ signature, triage }) => [signature, triage]),
  );
  return rows.map((row) => {
    const triage = seen.get(row.signature);
    if (row.unexpected && triage)
      return { ...row, known: triage.seen === 'earlier' || triage.seen === 'noted', note: seenText(triage) };
    return notes.has(row.signature) ? { ...row, known: true, note: notes.get(row.signature)! } : row;
  });
}

/** Earlier versions did not store the run without faults, so it is known only while the code is the one that the campaign ran. */
function firstRunOf({ spec }: CampaignRecord, { engine }: ReportContext): FirstRun | undefined {
  const isSame = builtBy(engine.versions, spec.system) === spec.firedrill;
  return isSame ? systemOfRandomId(spec.scenarios[0] ?? '')?.firstRun : undefined;
}

function shortfallsOf(reasons: readonly Reason[], error: string): Shortfall[] {
  return reasons.flatMap(({ rule, text }): Shortfall[] => {
    if (rule === 'incomplete') return [{ kind: error !== '' && text.endsWith(error) ? 'stopped' : 'partial', text }];
    return rule === 'no-work' || rule === 'no-verdict' ? [{ kind: 'untested', text }] : [];
  });
}

function campaignOf(store: CampaignStore, { db, campaign }: CampaignReportOptions): CampaignRecord {
  const all = store.campaigns();
  const found = campaign === null ? all.at(-1) : all.find(({ id }) => id === campaign);
  if (found !== undefined) return found;
  if (all.length === 0) throw new UserError(`${db} holds no campaign`, 'run firedrill fuzz first');
  throw new UserError(`${db} holds no campaign ${campaign}`, `it has ${all.map(({ id }) => id).join(', ')}`);
}

function runOfRow(row: RunRow, { spec }: CampaignRecord, context: CampaignContext): ReportRun {
  const { seed, scenario, variant, traceHash } = row;
  const system = context.entries.get(scenario)?.system ?? spec.system;
  const named = { system, scenario, variant, profile: spec.profile, seed } as RunPlan;
  const derived = derivedName(row);
  const plan: RunPlan | null = row.planJson === '' ? null : JSON.parse(row.planJson);
  const bundle = plan && context.bundleOf({ plan, traceHash });
  const there = bundle !== null && existsSync(bundle);
  const name = { ...named, ...(derived && { derived }), isBaseline: plan?.isBaseline === true };
  const run = reportRun(name, {
    ...row,
    explanation: explanationOf(row),
    alertToRecoveryUs: row.recoveryUs ?? -1,
    bundle: there ? bundle : null,
    replay: there
      ? commandFor('replay', bundle, context.firedrill)
      : spec.unrestricted
        ? ''
        : seedLine(row, named, context),
  });
  return { ...run, id: `${run.id}-${row.index}` };
}

/** Only plans of the default strategy and of scenario files follow from their seed; others need their bundle. */
function seedLine(
  { scenario, variant, origin }: RunRow,
  named: RunPlan,
  { entries, firedrill }: ReportContext,
): string {
  return (variant === 'swarm' || systemOfRandomId(scenario) !== undefined) && origin !== DEFAULT_STRATEGY
    ? ''
    : againOf(named, entries, firedrill);
}

function explanationOf({ verdict, property, reason, detail }: RunRow): string {
  if (verdict === 'passed') return '';
  if (verdict === 'failed') return propertyMeaning(property);
  const { pending = '' } = detail.startsWith('{') ? (JSON.parse(detail) as { pending?: string }) : {};
  const meaning =
    reason === 'nondeterminism'
      ? 'it ended differently when it was run again'
      : reasonMeaning(reason as InconclusiveReason);
  return pending === '' ? meaning : `${meaning} (${pending})`;
}

/** A user's system runs only for `rerun`. A built-in model also runs if nothing is stored, because that takes a moment. */
async function detailOfRow(
  store: CampaignStore,
  record: CampaignRecord,
  index: number,
  found: ReportRun,
  context: CampaignContext,
  problems: string[],
  rerun: boolean,
): Promise<ReportDetail | null> {
  const { id } = record;
  const [row] = store.runs(id, index, index);
  if (row === undefined || row.planJson === '' || row.verdict !== 'failed') return null;
  const handed = store.explained<HandedOver>(id, index);
  const plan = handed?.shrunk ? handed.bundle.plan : (JSON.parse(row.planJson) as RunPlan);
  const { events, virtualUs } = handed?.shrunk?.after ?? found;
  const run = { ...found, events, virtualUs, traceHash: handed?.shrunk ? handed.bundle.expected.hash : row.traceHash };
  const bundle = context.bundleOf({ plan, traceHash: run.traceHash }, handed?.shrunk !== undefined);
  const stored = recordedBeside(bundle) ?? (handed?.detail && { ...handed, detail: handed.detail });
  const mayRun = isLoaded(record) && (rerun || (stored === undefined && isBuiltIn(plan.system)));
  const runsAgain = mayRun && (stored === undefined || !isOtherBuild(stored.bundle, context.engine.versions));
  if (stored === undefined && !runsAgain) {
    problems.push(unexplainedText(run.traceHash, bundle, plan, store.path, context));
    return null;
  }
  const untilMs = rerun ? rerunEndMs() : checksEndMs(0);
  const explained: ExplainedNow | null = runsAgain ? await explainAgain(plan, run, context.engine, untilMs) : stored!;
  if (explained === null) {
    problems.push(
      `${run.id}: made again, the run differs from the stored one (${storedFinding(row)}); was it another build?`,
    );
    return null;
  }
  if (runsAgain || !existsSync(bundle)) writeBundle(bundle, explained.bundle, explained.recording);
  const otherBuild = explained.bundle.project && otherBuildOf(explained.bundle, context.engine.versions);
  return {
    ...explained.detail,
    ...(otherBuild && { otherBuild }),
    run: { ...run, bundle, replay: commandFor('replay', bundle, context.firedrill) },
  };
}

function unexplainedText(
  hash: string,
  bundle: string,
  plan: RunPlan,
  db: string,
  { firedrill }: ReportContext,
): string {
  const lack = `The campaign has not explained the failure ${hash.slice(0, 8)}`;
  const forAll = `${commandFor('report', db, firedrill)} --rerun`;
  if (findSystem(plan) === undefined) return `${lack}, and that needs the config and the programs: ${forAll}`;
  const command =
    isRecorded(plan) && existsSync(bundle) ? `${commandFor('replay', bundle, firedrill)} --record` : forAll;
  return `${lack}. This command adds its steps: ${command}`;
}

/** Later commands do not change the database, so what they have explained or checked is only in the recording. */
function recordedBeside(bundle: string): Explained | undefined {
  return unlessUserError(() => {
    const saved = recordingBeside(bundle);
    return saved && { detail: saved.report().detail, bundle: saved.bundle };
  }, undefined);
}

function storedFinding({ detail, property }: RunRow): string {
  const { findings = [] } = detail.startsWith('{') ? (JSON.parse(detail) as { findings?: readonly Finding[] }) : {};
  return `stored: ${property} at ${findings[0]?.site ?? 'an unknown site'}`;
}
