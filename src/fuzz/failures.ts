import { hasRecording } from '../campaign/bundles/recording-file.ts';
import type { CampaignEngine } from '../campaign/engine.ts';
import { firedrill } from '../campaign/project.ts';
import { derivedName } from '../campaign/run-row.ts';
import type { CampaignStore } from '../campaign/store/campaign-store.ts';
import type { RunRow } from '../campaign/store/rows.ts';
import type { CampaignSummary, OddRun } from '../campaign/summary.ts';
import { targetWords } from '../campaign/target-words.ts';
import { GRACE_MS } from '../campaign/time-limit.ts';
import type { Triage } from '../campaign/triage.ts';
import { ignoreOutOfTime } from '../plan/out-of-time.ts';
import type { RunPlan } from '../plan/plan.ts';
import { ignoreUserError } from '../plan/user-error.ts';
import { headlineWithNode } from '../report/headline.ts';
import { DETAILS_MAX } from '../report/model.ts';
import { isRecorded } from '../report/recording/trace-of-run.ts';
import type { Engine } from '../results/engine.ts';
import { checksEndMs, type Explained, type ExplainedNow, explainAgain } from '../results/explained.ts';
import { violationText } from '../results/found-failure.ts';
import { engineUntil } from '../results/time-limit.ts';
import type { FuzzBundles } from './bundles.ts';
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
}

/** Signatures that get a bundle of their first failure; more than this many are one bug seen in many ways. */
const BUNDLES_MAX = 40;

/** The failures of a campaign by signature, each with a bundle of the first one that nobody had declared. */
export async function reportedSignatures(
  store: CampaignStore,
  id: number,
  triage: Triage,
  { firstUnexpected }: Pick<CampaignSummary, 'firstUnexpected'>,
  again: Again,
  searchedMs: number,
): Promise<ReportedSignature[]> {
  const undeclared = new Map(
    firstUnexpected.map(([signature, index]) => [signature, triage.firstNew(signature) ?? index]),
  );
  const explanations = await explainFirst(store, id, undeclared, again, checksEndMs(searchedMs));
  const reported: ReportedSignature[] = [];
  for (const row of triage.signatures()) {
    const index = undeclared.get(row.signature);
    const [first] = index === undefined ? [] : store.runs(id, index, index);
    const wanted = first?.verdict === 'failed' && reported.length < BUNDLES_MAX;
    const explained = explanations.get(row.signature);
    if (wanted && explained) again.bundles.keep(explained.bundle, explained.recording);
    const bundle = wanted ? await again.bundles.of(first, again.engine, again.campaign) : null;
    const line = (verb: string): string | null =>
      bundle === null ? null : `${firedrill()} ${verb} ${targetWords(bundle)}`;
    const lacksRecording = bundle !== null && isRecorded(JSON.parse(first!.planJson)) && !hasRecording(bundle);
    const earliest = store.runs(id, row.firstIndex, row.firstIndex)[0]!;
    const firstRun = earliest.index < 0 ? earliest.origin : derivedName(earliest);
    reported.push({
      ...row,
      ...(firstRun && { firstRun }),
      headline: explained ? headlineWithNode(explained.detail) : violationOf(first),
      unexpected: first !== undefined,
      bundle,
      replay: line('replay'),
      shrink: line('shrink'),
      ...(lacksRecording && { record: `${line('replay')} --record` }),
    });
  }
  return reported;
}

/** A failure that there was no time to explain is named by its violation. */
function violationOf(row: RunRow | undefined): string | undefined {
  if (row?.verdict !== 'failed') return undefined;
  return violationText({ ...JSON.parse(row.detail), plan: JSON.parse(row.planJson), property: row.property });
}

/** Explains the runs that a report shows in full, and stores that. Most have been explained by their second run. A campaign that
 * is interrupted or out of time makes no further run. */
async function explainFirst(
  store: CampaignStore,
  id: number,
  undeclared: ReadonlyMap<string, number>,
  again: Again,
  untilMs: number,
): Promise<Map<string, ExplainedNow>> {
  const worstFirst = store
    .signatures(id)
    .sort((one, other) => Number(undeclared.has(other.signature)) - Number(undeclared.has(one.signature)));
  const all = new Map<string, ExplainedNow>();
  for (const { signature, firstIndex } of worstFirst.slice(0, DETAILS_MAX)) {
    const index = undeclared.get(signature) ?? firstIndex;
    const { verdict, planJson, traceHash } = store.runs(id, index, index)[0]!;
    if (verdict !== 'failed') continue;
    const plan = JSON.parse(planJson) as RunPlan;
    const lastMs = (again.endsMs ?? Infinity) + GRACE_MS;
    const explained =
      store.explained<Explained>(id, index) ??
      (again.engine !== null &&
        (await explainAgain(
          plan,
          { traceHash, bundle: null },
          engineUntil(lastMs, again.own),
          Math.min(untilMs, lastMs - GRACE_MS / 2),
        )
          .catch(ignoreUserError)
          .catch(ignoreOutOfTime)));
    if (!explained) continue;
    store.setExplained(id, index, { detail: explained.detail, bundle: explained.bundle });
    all.set(signature, explained);
  }
  return all;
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
    return { ...odd, again: path === null ? null : `${firedrill()} run --plan ${targetWords(path)}${check}` };
  });
}
