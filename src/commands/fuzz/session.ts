import { performance } from 'node:perf_hooks';
import { Triage } from '../../campaign/known-failures/triage.ts';
import { type CampaignEnd, Coordinator } from '../../campaign/search/coordinator.ts';
import type { Search } from '../../campaign/search/search.ts';
import { widerWindow } from '../../campaign/search/window.ts';
import { type CampaignStore, FIRST_INDEX } from '../../campaign/storage/database/campaign-store.ts';
import type { RunRow } from '../../campaign/storage/database/rows.ts';
import { campaignName } from '../../campaign/storage/resume.ts';
import { rowOf } from '../../campaign/storage/run-row.ts';
import { searchEndsMs } from '../../campaign/time-limit.ts';
import type { CampaignEngine } from '../../campaign/workers/engine.ts';
import { workersOf } from '../../campaign/workers/engine.ts';
import { systemOfRandomId } from '../../cluster/registry/random-id.ts';
import type { FilesRead, System } from '../../engine/system.ts';
import { isBuiltIn } from '../../engine/systems/known.ts';
import { CRASH_POINTS } from '../../plan/crash-points.ts';
import { OutOfTime } from '../../plan/out-of-time.ts';
import type { RunResult } from '../../plan/result.ts';
import { masked } from '../../plan/secrets/masking.ts';
import { isUserError, unlessUserError } from '../../plan/user-error.ts';
import { hasSearched, RACES_SHARE, reportLines } from '../../system/explain/race-summary.ts';
import type { RaceSearch } from '../../system/results.ts';
import { searchFirst } from '../runner/races.ts';
import { untestedText } from '../runner/time-limit.ts';
import { startWorkers } from '../runner/workers.ts';
import { CampaignTotals } from '../totals/campaign-summary.ts';
import { FuzzBundles } from './bundles.ts';
import type { OpenCampaign } from './campaign.ts';
import { type Concluded, conclude, type FuzzContext } from './conclusion.ts';
import { FailedFirstRuns } from './first-runs.ts';
import { type HandOver, handOver } from './hand-over.ts';
import { FuzzMeter, type FuzzProgress } from './meter.ts';
import { FuzzNews } from './news.ts';
import type { Ending } from './report.ts';
import { beginSearch } from './search.ts';
import { addProjectFiles } from './shard-reading.ts';

interface SessionContext extends FuzzContext {
  readonly jobs: number;
  readonly signal: AbortSignal;
  beginProgress(): FuzzProgress;
  /** For a shard: gets the files that its runs read. */
  readonly filesRead?: FilesRead | undefined;
}

interface Session extends SessionContext {
  readonly bundles: FuzzBundles;
  readonly meter: FuzzMeter;
  /** They get the stored runs at the end. Until then they only keep the results for the bundles of logged errors. */
  readonly totals: CampaignTotals;
  readonly endsMs: number;
  readonly news: FuzzNews;
  readonly firstRuns: FailedFirstRuns;
}

export async function runSession(
  campaign: OpenCampaign,
  workers: CampaignEngine,
  context: SessionContext,
): Promise<Concluded> {
  const { record } = campaign;
  const session = sessionOf(campaign, context);
  const { store, engine, signal, jobs, bundles, meter, endsMs } = session;
  try {
    const races = await runRaces(campaign, session);
    if (races !== undefined) store.setRaces(record.id, reportLines(races), hasSearched(races));
    const start = Math.round(performance.now() - (engine.beganMs ?? performance.now()));
    const end = await run(campaign, workers, session);
    const interrupted = signal.aborted || end.isAbandoned === true;
    const failedFast = !interrupted && !end.complete && hasFailedFast(session);
    const ending: Ending = {
      state: interrupted || failedFast ? 'interrupted' : 'finished',
      failedFast,
      engine: workers.name,
      jobs,
      session: {
        ...meter.session(performance.now()),
        spentMs: { start, ...end.spentMs, explaining: Math.round(session.news.requests.usedMs) },
      },
      owed: end.owed,
      unjudged: end.unjudged,
      unfinished: end.unfinished,
      mayHang: end.mayHang,
      excusedBundles: bundles.excused,
      ...(races && { races }),
      nothingTested: whyNoRun(end),
    };
    const left = interrupted || end.isCutOff ? null : workers;
    const untilMs = hasFailedFast(session) ? 0 : session.news.handOverEndsMs;
    const shrink = (rows: readonly RunRow[]): Promise<void> =>
      shrinkLocally(rows, workers, { ...session, id: record.id, untilMs });
    const again = {
      bundles,
      engine: left,
      campaign: campaignName(record),
      own: engine,
      endsMs,
      untilMs,
      signal,
      ...(!hasFailedFast(session) && { shrink }),
      traces: session.firstRuns.traces,
    };
    return await conclude(record, context, ending, again, session.totals);
  } catch (error) {
    // What ended it is told by the caller; the campaign can be resumed when that is mended.
    markInterrupted(store, record.id, error);
    throw error;
  }
}

/** The workers of a queue only run plans. */
async function shrinkLocally(
  rows: readonly RunRow[],
  given: CampaignEngine,
  session: Session & Pick<HandOver, 'id' | 'untilMs'>,
): Promise<void> {
  const { engine, jobs, out, news, options } = session;
  const workers = options.engine === 'local' ? given : await startWorkers(null, jobs, engine, out);
  try {
    await handOver(rows, {
      ...session,
      workers,
      versions: engine.versions,
      requestFor: (row, ms) => news.shrinkRequest(row, ms),
    });
  } finally {
    if (workers !== given) await workers.close();
  }
}

function sessionOf({ record, order, runsMax }: OpenCampaign, context: SessionContext): Session {
  const { options, store, engine } = context;
  const { versions, beganMs = performance.now() } = engine;
  const { failFast } = options;
  const seen = store.signatures(record.id).map(({ signature }) => signature);
  const bundles = new FuzzBundles(options.reports, versions, seen);
  const endsMs = searchEndsMs(options.forMs ?? Infinity, engine.beganMs);
  const seeds = options.forMs === null && record.spec.strategy !== CRASH_POINTS ? order.total : -1;
  const triage = new Triage(store, record.id, context.kept, context.accepted);
  const meter = new FuzzMeter(store, record.id, triage, { seeds, runsMax, endsMs }, performance.now());
  const news = new FuzzNews({ ...context, triage, bundles, beganMs, endsMs, versions, failFast }, record.id);
  return { ...context, bundles, endsMs, meter, news, totals: new CampaignTotals(), firstRuns: new FailedFirstRuns() };
}

const hasFailedFast = ({ options, news }: Session): boolean =>
  options.failFast === true && news.printedSignatures.length > 0;

/** Seeds of a range run ahead of the window, and a model's search widens its window within seconds. */
function windowAdvice(
  { record: { spec } }: OpenCampaign,
  { learns, window }: Search,
  workers: number,
): string | undefined {
  const wider = widerWindow(window, workers);
  const runsAhead = spec.seedTo >= 0 && spec.runs === undefined;
  if (wider === undefined || !learns || runsAhead || isBuiltIn(spec.system)) return undefined;
  const remedy = window < (spec.window ?? 0) ? 'more --runs' : `--window ${wider}`;
  return `only ${window} of ${workers} workers will be busy at first; begin a campaign with ${remedy} to use more`;
}

function whyNoRun({ isAbandoned, isCutOff }: CampaignEnd): string {
  if (isAbandoned) return 'nothing was tested: no worker came before the time was over';
  return isCutOff ? untestedText(new OutOfTime('the first runs')) : '';
}

const searchedSystemOf = ({ record }: OpenCampaign): System | undefined =>
  systemOfRandomId(record.spec.scenarios[0] ?? '');

/** A failed run without faults and each race are stored as runs before those of the seeds. A campaign whose seeds have begun is past this. */
async function runRaces(campaign: OpenCampaign, session: Session): Promise<RaceSearch | undefined> {
  const { options, out, store, signal, bundles, endsMs } = session;
  const { id } = campaign.record;
  const system = searchedSystemOf(campaign);
  if (system === undefined || store.storedIndexes(id).size > 0) return undefined;
  // All shards would find the same.
  if (campaign.order.shard.index > 0) return undefined;
  const untilMs = options.only === 'races' ? endsMs : endsMs - (options.forMs ?? 0) * (1 - RACES_SHARE);
  const isOver = (): boolean => signal.aborted || hasFailedFast(session) || performance.now() >= untilMs;
  let index = FIRST_INDEX;
  const keep = (result: RunResult, strategy: string): void => {
    const found = { result, wallMs: 0 };
    const row = rowOf({ ...result.plan, index: index++ }, strategy, found, null);
    store.putRuns(id, [row]);
    bundles.heard(row, found);
    if (row.verdict === 'failed') session.news.tell(result);
  };
  for await (const result of session.firstRuns.repeat(system, session.accepted, endsMs)) keep(result, 'without-faults');
  if (options.only === 'seeds') return undefined;
  return searchFirst(system, out, isOver, (result) => keep(result, 'races'), untilMs);
}

/** Throughput points in the database; progress is shown more often. */
const POINT_MS = 2_000;

async function run(
  campaign: OpenCampaign,
  engine: CampaignEngine,
  session: Session,
): Promise<CampaignEnd & Pick<Coordinator, 'spentMs'>> {
  const { record } = campaign;
  const { options, out, store, signal, bundles, meter, endsMs, accepted } = session;
  const { strategy, unrestricted, profile } = record.spec;
  const plans = { strategy, unrestricted, ...(profile !== 'intended' && { profile }) };
  const system = searchedSystemOf(campaign);
  const { search, remember } = beginSearch(campaign, store, (line) => out.stderr(`firedrill: ${line}\n`));
  const advice = windowAdvice(campaign, search, workersOf(engine));
  if (advice !== undefined) out.stderr(`firedrill: ${advice}\n`);
  const progress = session.beginProgress();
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
        (performance.now() >= session.news.searchEndsMs && search.count > 0) ||
        hasFailedFast(session) ||
        options.only === 'races' ||
        system?.firstRun?.isFutile === true,
      isAnswered: () => options.failFast === true && session.news.hasExplained,
      endsMs,
      news: session.news,
      signal,
      accepted,
      filesOf: session.filesRead && system?.own && '',
      onRun: (row, found) => {
        if (session.filesRead) addProjectFiles(session.filesRead, found.files);
        meter.add(row, search.count - search.seeds);
        bundles.heard(row, found);
        session.totals.logged.offer(found.result);
      },
    });
    const end = await coordinator.run();
    remember();
    meter.point(performance.now());
    return { ...end, spentMs: coordinator.spentMs };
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
  unlessUserError(work, undefined);
}

function markInterrupted(store: CampaignStore, id: number, error: unknown): void {
  const text = isUserError(error) ? error.message : `an error of firedrill itself: ${error}`;
  quietly(() => store.setState(id, 'interrupted', masked(text)));
}
