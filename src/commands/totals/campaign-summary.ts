import { type SourceCount, SourceSum } from '../../campaign/search/source-sum.ts';
import { SPARED } from '../../campaign/settle/spared-runs.ts';
import type { CampaignStore } from '../../campaign/storage/database/campaign-store.ts';
import type { RunRow } from '../../campaign/storage/database/rows.ts';
import { derivedName } from '../../campaign/storage/run-row.ts';
import type { Notices } from '../../plan/facts/notices.ts';
import { type Acceptance, type Outcome, outcomeOf } from '../../plan/outcome.ts';
import type { ReportTotals } from '../../report/model.ts';
import { type CountedRun, RunTotals } from './totals.ts';

/** A median of a random run's size and the bounds that it should keep. */
interface SizeMedian {
  readonly name: 'events' | 'acknowledged' | 'faults that took effect';
  readonly median: number;
  readonly min: number;
  /** Infinity is not JSON: -1 for no upper bound. */
  readonly max: number;
  readonly within: boolean;
}

/** A run that has to be looked at by itself. Its `detail` is JSON, as stored. */
export type OddRun = Pick<
  RunRow & CountedRun,
  'index' | 'seed' | 'derived' | 'scenario' | 'variant' | 'reason' | 'detail'
>;

/** What the stored runs of a campaign say together. Equal for equal campaigns: no wall time. */
export interface CampaignSummary extends Omit<ReportTotals, 'byReason'> {
  /** The runs that the search has derived from other runs. */
  readonly derived: number;
  /** What each source has cost and found, the most costly first. */
  readonly sources: readonly SourceCount[];
  /** Derived runs that were vacuous, which count for no bar. Absent if there are none. */
  readonly missedAim?: number;
  /** Failures whose second run was interrupted. Absent if there are none. */
  readonly unrepeated?: number;
  /** The passed runs that seeds gave. Derived runs are no independent samples. */
  readonly passedSeeds: number;
  /** Failed runs all of whose failures are accepted. */
  readonly accepted: number;
  /** Runs that ended not as expected, inconclusive and accepted ones excepted. */
  readonly unexpected: number;
  readonly byReason: Readonly<Record<string, number>>;
  /** Each run is counted under exactly one of them. */
  readonly outcomes: Partial<Record<Outcome, number>>;
  readonly sizes: readonly SizeMedian[];
  /** Marks with the number of runs that reached them, by name. */
  readonly marks: readonly (readonly [mark: string, runs: number])[];
  /** What firedrill has added to the commands of JVMs, in sentences. It is absent if that is nothing. */
  readonly jvms?: readonly string[];
  /** The notices of all runs. It is absent if there are none. */
  readonly notices?: Notices;
  /** For each signature the first stored run that failed by it without having declared so; by index. */
  readonly firstUnexpected: readonly (readonly [signature: string, index: number])[];
  /** Of `crashed` and `hung` runs, and of runs whose repetition differed: the first ones. */
  readonly lost: readonly OddRun[];
  readonly nondeterministic: readonly OddRun[];
}

/** The stored runs as they count now. An accepted failure counts as expected. */
export function* countedRuns(
  store: CampaignStore,
  id: number,
  accepts: (row: RunRow) => Acceptance,
): Generator<RunRow & CountedRun> {
  const hasRaces = store.racesOf(id).length > 0;
  for (const row of store.allRuns(id)) {
    const { isAccepted, isIdentified, known, why = '' } = accepts(row);
    const isRaceFinding = hasRaces && row.index < 0 && row.source !== SPARED;
    const { pending, leftOpen } = JSON.parse(((isAccepted || row.verdict === 'inconclusive') && row.detail) || '{}');
    const run = { ...row, derived: derivedName(row), isRaceFinding };
    // The failure was accepted after this run had been stored.
    if (leftOpen !== undefined)
      yield {
        ...run,
        verdict: 'inconclusive',
        reason: leftOpen.reason,
        signature: '',
        isAccepted: false,
        why: leftOpen.pending,
      };
    else
      yield {
        ...run,
        expected: row.expected || isAccepted,
        isAccepted,
        isIdentified,
        known,
        why: isAccepted ? why : pending,
      };
  }
}

/** The totals of a campaign, with what only its rows can say: their sources, their sizes and the runs to look at. */
export class CampaignTotals extends RunTotals<RunRow & CountedRun> {
  private readonly sources = new SourceSum();
  private readonly sizes: readonly [number[], number[], number[]] = [[], [], []];

  override add(row: RunRow & CountedRun): void {
    super.add(row);
    this.sources.add({ ...row, isAccepted: row.expected && row.verdict === 'failed' });
    if (outcomeOf(row) === 'lost') return;
    this.sizes[0].push(row.events);
    this.sizes[1].push(row.acknowledged);
    this.sizes[2].push(row.faultsFired);
  }

  summary(store: CampaignStore, id: number): CampaignSummary {
    const counts = this.counts.result();
    const [events, acknowledged, faults] = this.sizes;
    const unrepeated = store.unrepeated(id).length;
    const notices = this.notices.result().facts;
    const { outcomes } = this;
    const firsts = Map.groupBy(outcomes.unexpected, ({ first }) => first.signature);
    const missedAim = outcomes.count('missed-aim');
    return {
      ...counts,
      unexpected: outcomes.count('failed'),
      byReason: Object.fromEntries(counts.byReason),
      derived: this.derived,
      passedSeeds: this.seeds.passed,
      accepted: this.accepted,
      firstUnexpected: [...firsts].map(([signature, [alike]]) => [signature, alike!.first.index]),
      ...(unrepeated > 0 && { unrepeated }),
      ...(missedAim > 0 && { missedAim }),
      sources: this.sources.result(),
      outcomes: outcomes.result(),
      sizes: [
        sizeOf('events', events, 10_000, 40_000),
        sizeOf('acknowledged', acknowledged, 100, -1),
        sizeOf('faults that took effect', faults, 1, -1),
      ],
      marks: this.marksIn('runs'),
      ...(this.jvms.size > 0 && { jvms: [...this.jvms].sort() }),
      ...(notices && { notices }),
      lost: outcomes.lost.map(oddRun),
      nondeterministic: outcomes.nondeterministic.map(oddRun),
    };
  }
}

function oddRun({ index, seed, derived, scenario, variant, reason, detail }: RunRow & CountedRun): OddRun {
  return { index, seed, derived, scenario, variant, reason, detail };
}

/** The lower of the two middle values where their number is even. */
function sizeOf(name: SizeMedian['name'], values: number[], min: number, max: number): SizeMedian {
  const ascending = values.sort((one, other) => one - other);
  const median = ascending[Math.floor((ascending.length - 1) / 2)] ?? 0;
  return { name, median, min, max, within: median >= min && (max < 0 || median <= max) };
}
