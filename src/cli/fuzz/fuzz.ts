import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { performance } from 'node:perf_hooks';
import { Accepted } from '../../campaign/accepted.ts';
import { waiverOfRow } from '../../campaign/accepted-runs.ts';
import { activeConfig } from '../../campaign/active-config.ts';
import { ownCommit } from '../../campaign/commit.ts';
import { type CampaignEnd, Coordinator } from '../../campaign/coordinator.ts';
import { type KeptEntry, readCorpus } from '../../campaign/corpus.ts';
import { defaultJobs } from '../../campaign/default-jobs.ts';
import type { CampaignEngine } from '../../campaign/engine.ts';
import { LoggedErrorSum } from '../../campaign/logged-errors.ts';
import { campaignName } from '../../campaign/resume.ts';
import { rowOf } from '../../campaign/run-row.ts';
import { CampaignStore, FIRST_INDEX } from '../../campaign/store/campaign-store.ts';
import type { RunRow } from '../../campaign/store/rows.ts';
import { summarise } from '../../campaign/summary.ts';
import { cutOffAt, searchEndsMs } from '../../campaign/time-limit.ts';
import { Triage } from '../../campaign/triage.ts';
import { systemDrawnAs } from '../../cluster/registry/drawn.ts';
import { systemOf } from '../../cluster/registry/registry.ts';
import type { System } from '../../engine/system.ts';
import { FuzzBundles } from '../../fuzz/bundles.ts';
import { campaignOf, type OpenCampaign } from '../../fuzz/campaign.ts';
import { engineOf } from '../../fuzz/engine.ts';
import { oddRuns, reportedSignatures } from '../../fuzz/failures.ts';
import { FuzzMeter } from '../../fuzz/meter.ts';
import { FuzzNews } from '../../fuzz/news.ts';
import type { FuzzOptions } from '../../fuzz/options.ts';
import { searchFirst } from '../../fuzz/races.ts';
import { type FuzzReport, fuzzReport } from '../../fuzz/report.ts';
import { beginSearch } from '../../fuzz/search.ts';
import { CRASH_POINTS } from '../../plan/crash-points.ts';
import { makeFolder } from '../../plan/input/write-file.ts';
import { ignoreOutOfTime, OutOfTime } from '../../plan/out-of-time.ts';
import type { RunResult } from '../../plan/result.ts';
import { masked } from '../../plan/secrets/masking.ts';
import { isUserError, UserError } from '../../plan/user-error.ts';
import { ExerciseSum } from '../../report/exercised.ts';
import { errorLines, noWorkText } from '../../report/first-run.ts';
import { painter } from '../../report/paint.ts';
import type { Engine } from '../../results/engine.ts';
import { withLoggedErrors } from '../../results/logged-errors.ts';
import { untestedText } from '../../results/time-limit.ts';
import { RACES_SHARE, reportLines } from '../../system/explain/race-summary.ts';
import type { RaceSearch } from '../../system/results.ts';
import { UnsupportedUses } from '../../system/run/unsupported-uses.ts';
import { type Interrupt, interruptOfProcess } from '../interrupt.ts';
import { type CommandOutput, columnsOf } from '../terminal/output.ts';
import { CoverageFolder, coverageText } from './code-coverage.ts';
import { keepReport } from './keep.ts';
import { type FuzzProgress, fuzzProgressOn } from './progress.ts';
import { fuzzText, strategyText } from './text.ts';

/** Runs a campaign to its end, its time or Ctrl-C, reports what it shows, and returns the exit code. */
export async function fuzz(
  options: FuzzOptions,
  out: CommandOutput,
  engine: Engine,
  interrupt: Interrupt = interruptOfProcess(),
): Promise<number> {
  // Read first: an entry that is broken is told before anything runs.
  const kept = readCorpus(options.corpus ?? 'corpus', options.corpus === null);
  const accepted = await Accepted.read(activeConfig()?.file);
  // A command that is mistaken, or that has no Redis, leaves no campaign behind: a later --resume would take it.
  const begin = await campaignOf(options, engine);
  const workers = await engineOf(options, jobsOf(options), engine, out);
  let counting: CoverageFolder | undefined;
  let store: CampaignStore | null = null;
  try {
    store = openStore(options);
    const campaign = begin(store);
    if (options.coverage === true) counting = new CoverageFolder(systemOf(campaign.record.spec.system));
    return await fuzzInto(store, campaign, workers, { options, out, engine, interrupt, kept, counting, accepted });
  } finally {
    interrupt.release();
    // Before the store: no result may come after it is closed.
    await workers.close();
    store?.close();
    counting?.close();
  }
}

interface FuzzContext {
  readonly options: FuzzOptions;
  readonly out: CommandOutput;
  readonly engine: Engine;
  readonly interrupt: Interrupt;
  readonly kept: readonly KeptEntry[];
  readonly counting: CoverageFolder | undefined;
  readonly accepted: Accepted;
}

async function fuzzInto(
  store: CampaignStore,
  campaign: OpenCampaign,
  workers: CampaignEngine,
  { options, out, engine, interrupt, kept, counting, accepted }: FuzzContext,
): Promise<number> {
  announce(campaign, options, out);
  for (const line of errorLines(systemOf(campaign.record.spec.system).firstRun?.errors)) out.stderr(`${line}\n`);
  // Systems share the engine's signatures, and none explains another's failure.
  const own = kept.filter(({ entry }) => entry.plan.system === campaign.record.spec.system);
  const triage = new Triage(store, campaign.record.id, own, accepted);
  const report = await runAndReport(campaign, workers, options, out, engine, { store, triage, interrupt, accepted });
  const codeCoverage = counting?.write(join(options.reports, 'lcov.info'));
  if (codeCoverage?.binaries) store.setBinaries(campaign.record.id, codeCoverage.binaries);
  if (options.json) out.stdout(`${JSON.stringify({ ...report, codeCoverage }, null, 2)}\n`);
  else out.stdout(fuzzText(report, painter(out.colour), columnsOf(out), options.rare), 'painted');
  if (codeCoverage !== undefined && !options.json) out.stdout(coverageText(codeCoverage));
  for (const line of new UnsupportedUses().addMarked(report.summary.marks).warning()) out.stderr(`${line}\n`);
  if (options.keep !== null) {
    const paths = keepReport(report, options.reports, options.keep, commandText(), ownCommit());
    out.stderr(`kept: ${paths.join(', ')}\n`);
  }
  return report.exitCode;
}

function whyNoRun({ isAbandoned, isCutOff }: CampaignEnd): string {
  if (isAbandoned) return 'nothing was tested: no worker came before the time was over';
  return isCutOff ? untestedText(new OutOfTime('the first runs')) : '';
}

const drawnSystemOf = ({ record }: OpenCampaign): System | undefined => systemDrawnAs(record.spec.scenarios[0] ?? '');

const jobsOf = ({ jobs }: FuzzOptions): number => jobs ?? defaultJobs();

/** Opening makes a database where there is none, and there a campaign to resume cannot be. */
function openStore({ db, reports, resume }: FuzzOptions): CampaignStore {
  if (resume && !existsSync(db)) {
    throw new UserError(
      `there is no database ${db}, so there is no campaign to resume`,
      'name the database of the campaign with --db FILE, or leave out --resume to begin one',
    );
  }
  if (db.startsWith(`${reports}/`)) makeOwnFolder(db);
  return CampaignStore.open(db);
}

/** The folder of the reports may be new. Where it cannot be made, opening the database says why. */
function makeOwnFolder(db: string): void {
  try {
    makeFolder(dirname(db));
  } catch {
    // Told by the store.
  }
}

/** What runs, before anything does: a random range must be known even if the process is killed. */
function announce({ record }: OpenCampaign, { json, resume }: FuzzOptions, out: CommandOutput): void {
  const { seedFrom, seedTo, scenarios, strategy } = record.spec;
  const seeds = seedTo < 0 ? `seeds from ${seedFrom}` : `seeds ${seedFrom}..${seedTo}`;
  const text = `campaign ${record.id}${resume ? ' resumed' : ''}: ${seeds} of ${[...new Set(scenarios)].join(', ')} (${strategyText(strategy)})\n`;
  if (json) out.stderr(text);
  else out.stdout(text);
}

async function runAndReport(
  campaign: OpenCampaign,
  workers: CampaignEngine,
  options: FuzzOptions,
  out: CommandOutput,
  engine: Engine,
  { store, triage, interrupt, accepted }: Pick<Session, 'store' | 'interrupt' | 'accepted'> & { triage: Triage },
): Promise<FuzzReport> {
  const { record, order } = campaign;
  const seen = store.signatures(record.id).map(({ signature }) => signature);
  const bundles = new FuzzBundles(options.reports, engine.versions, seen);
  const startedMs = performance.now();
  const endsMs = searchEndsMs(options.forMs ?? Infinity, engine.beganMs);
  const total = options.forMs === null && record.spec.strategy !== CRASH_POINTS ? order.total : -1;
  const meter = new FuzzMeter(store, record.id, triage, total, startedMs, endsMs);
  try {
    const shared = { out, store, bundles, endsMs, accepted };
    const news = new FuzzNews({ ...shared, versions: engine.versions }, record.id, order.total / jobsOf(options));
    const setting = { ...shared, options, interrupt, meter, news, logged: new LoggedErrorSum() };
    const races = await runRaces(campaign, setting);
    if (races !== undefined) store.setRaces(record.id, reportLines(races));
    const end = await run(campaign, workers, setting);
    const session = meter.session(performance.now());
    const interrupted = interrupt.signal.aborted || end.isAbandoned === true;
    store.setState(record.id, interrupted ? 'interrupted' : 'finished');
    const { summary, exercised } = sumsOf(campaign, end, setting);
    const left = interrupted || end.isCutOff ? null : workers;
    const again = { bundles, engine: left, campaign: campaignName(record), own: engine, endsMs };
    return fuzzReport({
      record,
      db: options.db,
      state: interrupted ? 'interrupted' : 'finished',
      engine: workers.name,
      jobs: jobsOf(options),
      summary,
      features: store.featureCount(record.id),
      signatures: news.withHeadlines(
        await reportedSignatures(store, record.id, triage, summary, again, session.wallMs),
      ),
      lost: oddRuns(store, record.id, summary.lost, bundles),
      nondeterministic: oddRuns(store, record.id, summary.nondeterministic, bundles),
      session,
      owed: end.owed,
      exercised: withLoggedErrors(exercised, setting.logged, options.reports, engine.versions),
      excusedBundles: bundles.excused,
      ...(races && { races }),
      firstRunErrors: systemOf(record.spec.system).firstRun?.errors ?? [],
      nothingTested: noWorkText(drawnSystemOf(campaign)?.firstRun) || (summary.runs === 0 ? whyNoRun(end) : ''),
      accepted: {
        counts: accepted.counts(record.spec.scenarios),
        lines: accepted.lines(record.spec.scenarios, !interrupted && summary.runs > 0 && options.only === undefined),
      },
      scenarios: (await engine.source()).list(),
      problems: bundles.problem === null ? [] : [bundles.problem],
    });
  } catch (error) {
    // What ended it is told by the caller; the campaign can be resumed when that is mended.
    markInterrupted(store, record.id, error);
    throw error;
  }
}

function sumsOf({ record }: OpenCampaign, end: CampaignEnd, { store, accepted, logged }: Session) {
  const exercised = new ExerciseSum();
  const isAccepted = (row: RunRow): boolean => waiverOfRow(accepted, row) !== undefined;
  const count = (row: RunRow): unknown => exercised.add(logged.add(row));
  const summary = summarise(store, record.id, end.storedTo, isAccepted, count);
  return { summary, exercised: exercised.result() };
}

interface Session {
  readonly options: FuzzOptions;
  readonly out: CommandOutput;
  readonly store: CampaignStore;
  readonly interrupt: Interrupt;
  readonly bundles: FuzzBundles;
  readonly meter: FuzzMeter;
  readonly logged: LoggedErrorSum;
  readonly endsMs: number;
  readonly accepted: Accepted;
  readonly news: FuzzNews;
}

/** A failed run without faults and each race are stored as runs before those of the seeds. A campaign whose seeds have begun is past this. */
async function runRaces(campaign: OpenCampaign, session: Session): Promise<RaceSearch | undefined> {
  const { options, out, store, interrupt, bundles, endsMs } = session;
  const { id } = campaign.record;
  const system = drawnSystemOf(campaign);
  if (system === undefined || store.storedIndexes(id).size > 0) return undefined;
  const untilMs = options.only === 'races' ? endsMs : endsMs - (options.forMs ?? 0) * (1 - RACES_SHARE);
  const isOver = (): boolean => interrupt.signal.aborted || performance.now() >= untilMs;
  let index = FIRST_INDEX;
  const keep = (result: RunResult, strategy: string): void => {
    const found = { result, wallMs: 0 };
    const row = rowOf({ ...result.plan, index: index++ }, strategy, found, null);
    store.putRuns(id, [row]);
    bundles.heard(row, found);
    if (row.verdict === 'failed') session.news.tell(result);
  };
  for (const plan of system.firstRun?.isFutile === false ? system.firstRun.failedPlans : []) {
    const { runPlan } = await import('../../scenarios/run.ts');
    const again = await cutOffAt(endsMs, runPlan)(plan, { recording: false }).catch(ignoreOutOfTime);
    const result = again?.result ?? system.firstRun?.failure ?? (await runPlan(plan, { recording: false })).result;
    keep(result, 'without-faults');
  }
  if (options.only === 'seeds') return undefined;
  return searchFirst(system, out, isOver, (result) => keep(result, 'races'), untilMs);
}

/** Throughput points in the database; progress is shown more often. */
const POINT_MS = 2_000;

async function run(campaign: OpenCampaign, engine: CampaignEngine, session: Session): Promise<CampaignEnd> {
  const { record } = campaign;
  const { options, out, store, interrupt, bundles, meter, endsMs, accepted } = session;
  const { strategy, unrestricted, profile } = record.spec;
  const plans = { strategy, unrestricted, ...(profile !== 'intended' && { profile }) };
  const system = drawnSystemOf(campaign);
  const { search, remember } = beginSearch(campaign, store, (line) => out.stderr(`firedrill: ${line}\n`));
  const progress = await fuzzProgressOn(out, options.json);
  const timers = [
    setInterval(() => show(progress, session), progress.everyMs),
    setInterval(() => quietly(() => meter.point(performance.now())), POINT_MS),
  ];
  try {
    const coordinator = new Coordinator({
      store,
      id: record.id,
      name: campaignName(record),
      search,
      engine,
      plans,
      // The first seed begins even if the preparation has used up the time.
      isOver: () =>
        (performance.now() >= endsMs && search.count > 0) ||
        options.only === 'races' ||
        system?.firstRun?.isFutile === true,
      endsMs,
      news: session.news,
      signal: interrupt.signal,
      accepted,
      onRun: (row, found) => {
        meter.add(row, search.count - search.seeds);
        bundles.heard(row, found);
        session.logged.offer(found.result);
      },
    });
    const end = await coordinator.run();
    remember();
    meter.point(performance.now());
    return end;
  } finally {
    for (const timer of timers) clearInterval(timer);
    progress.end();
  }
}

function show(progress: FuzzProgress, { meter, news }: Session): void {
  quietly(() => progress.show({ ...meter.state(performance.now()), printedSignatures: news.printedSignatures }));
}

/** A store that refuses ends the campaign through its results; a timer that threw would end the process. */
function quietly(work: () => void): void {
  try {
    work();
  } catch (error) {
    if (!(error instanceof UserError)) throw error;
  }
}

function markInterrupted(store: CampaignStore, id: number, error: unknown): void {
  const text = isUserError(error) ? error.message : `an error of firedrill itself: ${error}`;
  quietly(() => store.setState(id, 'interrupted', masked(text)));
}

function commandText(): string {
  return `npx firedrill ${process.argv.slice(2).join(' ')}`;
}
