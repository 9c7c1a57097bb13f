import type { Triage, TriagedSignature } from '../../campaign/known-failures/triage.ts';
import { Runner } from '../../campaign/reduce/runner.ts';
import { hasRecording } from '../../campaign/storage/bundles/recording-file.ts';
import type { CampaignStore } from '../../campaign/storage/database/campaign-store.ts';
import type { RunRow } from '../../campaign/storage/database/rows.ts';
import { derivedName } from '../../campaign/storage/run-row.ts';
import { commandFor } from '../../campaign/target-words.ts';
import { GRACE_MS, RECORDING_FACTOR } from '../../campaign/time-limit.ts';
import type { CampaignEngine } from '../../campaign/workers/engine.ts';
import { ignoreOutOfTime } from '../../plan/out-of-time.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { isShrinkable, SHRINKING_RUNS_MAX } from '../../plan/shrinking.ts';
import { ignoreUserError } from '../../plan/user-error.ts';
import { headlineOf } from '../../report/explanation.ts';
import { DETAILS_MAX } from '../../report/model.ts';
import { isRecorded, type TracedRun } from '../../report/recording/trace-of-run.ts';
import type { FurtherWork } from '../investigate/investigation.ts';
import type { Engine } from '../runner/engine.ts';
import { type ExplainedNow, explainAgain, explainTraced } from '../runner/explained.ts';
import { violationText } from '../runner/found-failure.ts';
import { type HandedOver, smallestRow } from '../runner/handed-over.ts';
import { engineUntil } from '../runner/time-limit.ts';
import type { CampaignSummary, OddRun } from '../totals/campaign-summary.ts';
import type { FuzzBundles } from './bundles.ts';
import { needsHandOver } from './hand-over.ts';
import type { ReportedOdd, ReportedSignature } from './report.ts';

/** What makes a run again for its bundle; without an engine only bundles that exist are named. */
export interface Again {
  readonly bundles: FuzzBundles;
  readonly engine: CampaignEngine | null;
  readonly campaign: string;
  /** Explains failures in this process. */
  readonly own: Engine;
  /** The end of the campaign's time, by `performance.now()`. */
  readonly endsMs?: number;
  /** The end of the share for shrinking, recording and explaining. */
  readonly untilMs?: number;
  readonly signal?: AbortSignal;
  /** The recorded runs without faults, by their hashes. */
  readonly traces?: ReadonlyMap<string, TracedRun>;
  shrink?(rows: readonly RunRow[]): Promise<void>;
}

/** Signatures that get a bundle of their first failure; more than this many are one bug seen in many ways. */
const BUNDLES_MAX = 40;

/** A line of the report. `first` is the run that it shows, unless all of its runs are declared or accepted. */
interface Listed {
  readonly row: TriagedSignature;
  readonly earliest: RunRow;
  readonly first: RunRow | undefined;
}

/** The failures of a campaign by signature, each with a bundle of the first one that nobody had declared. */
export async function reportedSignatures(
  store: CampaignStore,
  id: number,
  triage: Triage,
  { firstUnexpected }: Pick<CampaignSummary, 'firstUnexpected'>,
  again: Again,
): Promise<ReportedSignature[]> {
  const undeclared = new Map(
    firstUnexpected.map(([signature, index]) => [signature, triage.firstNew(signature) ?? index]),
  );
  const runAt = (index: number): RunRow => store.runs(id, index, index)[0]!;
  const listed = (row: TriagedSignature, index: number | undefined): Listed => ({
    row,
    earliest: runAt(row.firstIndex),
    first: index === undefined ? undefined : runAt(index),
  });
  const mains = triage.signatures().map((row) => listed(row, undeclared.get(row.signature)));
  const others = mains.flatMap(({ row, first }) => (first ? triage.otherSymptoms(row, first.index) : []));
  const all = [...mains, ...others.map((row) => listed(row, row.firstIndex))];
  const open = all.flatMap(({ first }) => (first?.verdict === 'failed' ? first : [])).slice(0, BUNDLES_MAX);
  const declared = all.flatMap(({ first, earliest }) => (!first && earliest.verdict === 'failed' ? earliest : []));
  const originals = new Map<RunRow | undefined, string | null>();
  for (const row of open) originals.set(row, await again.bundles.of(row, again.engine, again.campaign));
  const explain = async (row: RunRow, untilMs: number): Promise<void> => {
    const explained = store.explained(id, row.index) === undefined && (await explainHere(row, { ...again, untilMs }));
    if (explained) store.setExplained(id, row.index, { detail: explained.detail, bundle: explained.bundle });
    if (explained && open.includes(row)) again.bundles.keep(explained, explained.recording);
  };
  // Every search has the same run without faults, so one that is accepted is not recorded each time.
  const shown = [...open, ...declared.filter(({ origin }) => origin !== 'without-faults')].slice(0, DETAILS_MAX);
  const { untilMs = 0 } = again;
  // These are recorded in any case, so they go first and take their time from the share.
  for (const row of shown.filter((each) => !needsHandOver(each)))
    await explain(row, performance.now() + (untilMs - performance.now()) / shown.length);
  // Most have their steps from their second runs. The others get them before any failure is shrunk.
  for (const row of shown.filter(needsHandOver)) await explain(row, again.shrink ? 0 : untilMs);
  const known = all.flatMap(({ row, first }) => (first && row.triage.seen === 'earlier' ? first : []));
  for (const isKnown of [false, true]) {
    const rows = open.slice(0, DETAILS_MAX).filter((row) => known.includes(row) === isKnown);
    if (again.engine !== null && rows.length > 0) await again.shrink?.(rows);
  }
  const reported = all.map((each) => {
    const handed = store.explained<HandedOver>(id, (each.first ?? each.earliest).index);
    const original = originals.get(each.first) ?? null;
    const bundle = handed && originals.has(each.first) ? again.bundles.keep(handed) : null;
    return reportOf(each, handed, bundle ?? original, original);
  });
  return reported.slice(0, mains.length).map((main) => {
    const otherSymptoms = reported.slice(mains.length).filter(({ signature }) => signature === main.signature);
    return otherSymptoms.length === 0 ? main : { ...main, otherSymptoms };
  });
}

function reportOf(
  { row, earliest, first }: Listed,
  handed: HandedOver | undefined,
  bundle: string | null,
  original: string | null,
): ReportedSignature {
  const line = (verb: string): string | null => (bundle === null ? null : commandFor(verb, bundle));
  const lacksRecording = bundle !== null && isRecorded(JSON.parse(first!.planJson)) && !hasRecording(bundle);
  const firstRun = earliest.index < 0 ? earliest.origin : derivedName(earliest);
  const work = bundle === null ? [] : workLeft(first!, handed);
  const minutes = minutesFor(work, first ? smallestRow(first, handed).wallMs : 0);
  return {
    ...row,
    ...(firstRun && { firstRun }),
    headline: handed?.detail?.explanation ? headlineOf(handed.detail.explanation) : violationOf(first),
    unexpected: first !== undefined,
    bundle,
    replay: line('replay'),
    shrink: line('shrink'),
    ...(lacksRecording && { record: `${line('replay')} --record` }),
    ...(handed?.shrunk && bundle !== original && { shrunk: { ...handed.shrunk, original } }),
    ...(work.length > 0 && { putOff: { work, command: line('shrink')! + shrinkOptions(minutes), minutes } }),
  };
}

/** The tests of a failure's causes take about so many runs, of which some are recorded. */
const CHECKING_RUNS = 20;

/** `shrink` stops after a minute by default, in which a slow system makes too few runs. */
function minutesFor(work: readonly FurtherWork[], runMs: number): number {
  const runs = CHECKING_RUNS * RECORDING_FACTOR + (work.includes('shrinking') ? SHRINKING_RUNS_MAX : 0);
  return Math.max(1, Math.ceil((runs * runMs) / 60_000));
}

/** They make `shrink` do what the search has put off, and no more. */
export const shrinkOptions = (minutes: number): string => ` --depth faults --for ${minutes}m`;

function workLeft(row: RunRow, handed: HandedOver | undefined): readonly FurtherWork[] {
  if (handed === undefined && row.origin === 'without-faults') return ['recording', 'checks'];
  if (handed?.putOff !== undefined || !needsHandOver(row)) return handed?.putOff ?? [];
  const work: FurtherWork[] = handed === undefined ? ['recording', 'checks'] : ['checks'];
  return isShrinkable(JSON.parse(row.planJson)) ? ['shrinking', ...work] : work;
}

/** A failure that there was no time to explain is named by its violation. */
function violationOf(row: RunRow | undefined): string | undefined {
  if (row?.verdict !== 'failed') return undefined;
  return violationText({ ...JSON.parse(row.detail), plan: JSON.parse(row.planJson), property: row.property });
}

/** Explains a run that no worker has explained. A campaign that is interrupted or out of time makes no further run. */
async function explainHere(row: RunRow, again: Again): Promise<ExplainedNow | null | undefined> {
  const { engine, own, signal, endsMs = Infinity, untilMs = 0 } = again;
  const lastMs = endsMs + GRACE_MS;
  const traced = again.traces?.get(row.traceHash);
  if (traced !== undefined)
    return explainTraced(traced, new Runner(await own.runPlan()), own, signal?.aborted ? 0 : Math.min(untilMs, lastMs));
  const isTooLong = needsHandOver(row) && performance.now() + RECORDING_FACTOR * row.wallMs > lastMs;
  if (engine === null || signal?.aborted || isTooLong) return undefined;
  const plan = JSON.parse(row.planJson) as RunPlan;
  return explainAgain(plan, { traceHash: row.traceHash, bundle: null }, engineUntil(lastMs, own), untilMs)
    .catch(ignoreUserError)
    .catch(ignoreOutOfTime);
}

/** Lost and nondeterministic runs, each with its plan in a file and the line that runs it again. */
export function oddRuns(
  store: CampaignStore,
  id: number,
  runs: readonly OddRun[],
  bundles: FuzzBundles,
): ReportedOdd[] {
  return runs.map((odd) => {
    const [row] = store.runs(id, odd.index, odd.index);
    const path = row === undefined ? null : bundles.planOf(row);
    const check = odd.reason === 'crashed' || odd.reason === 'hung' ? '' : ' --check-determinism';
    return { ...odd, again: path === null ? null : `${commandFor('run --plan', path)}${check}` };
  });
}
