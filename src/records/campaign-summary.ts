import { type SourceCount, SourceSum } from '../campaign/search/source-sum.ts';
import { type CampaignStore, FIRST_INDEX } from '../campaign/storage/database/campaign-store.ts';
import type { RunRow } from '../campaign/storage/database/rows.ts';
import { derivedName, NONDETERMINISM } from '../campaign/storage/run-row.ts';
import { isLost } from '../plan/result.ts';
import { hasMissedAim, type MarkedRun } from '../plan/tried.ts';
import { isWorkMark } from '../plan/work-marks.ts';

/** Shares of inconclusive runs above which a campaign proves too little (R19). A reason without a bar allows none. */
const BARS: readonly { readonly reason: string; readonly share: number }[] = [
  { reason: 'vacuous', share: 0.005 },
  { reason: 'excused', share: 0.025 },
  { reason: 'out-of-budget', share: 0 },
];

/** Beyond the fault budget an excuse is what was asked for. */
const BARS_UNRESTRICTED = BARS.filter(({ reason }) => reason !== 'excused');

/** A median of a drawn run's size and the bounds that issue 3 sets for it. */
interface SizeMedian {
  readonly name: 'events' | 'acknowledged' | 'faults that took effect';
  readonly median: number;
  readonly min: number;
  /** Infinity is not JSON: -1 for no upper bound. */
  readonly max: number;
  readonly within: boolean;
}

interface InconclusiveBar {
  readonly reason: string;
  readonly runs: number;
  readonly share: number;
  readonly barShare: number;
  readonly within: boolean;
}

/** A run that has to be looked at by itself. */
export interface OddRun {
  readonly index: number;
  readonly seed: number;
  readonly derived?: string | undefined;
  readonly scenario: string;
  readonly variant: string;
  readonly reason: string;
  /** JSON, as stored. */
  readonly detail: string;
}

/** What the stored runs of a campaign say together. Equal for equal campaigns: no wall time. */
export interface CampaignSummary {
  readonly runs: number;
  /** Those of them that the search has derived from other runs. */
  readonly derived: number;
  /** What each source has cost and found, the most costly first. */
  readonly sources: readonly SourceCount[];
  /** Both are always 0, because every stored run counts. They stay for programs that read the JSON. */
  readonly leftOut: number;
  readonly failedLeftOut: number;
  /** Derived runs that were vacuous, which count for no bar. Absent if there are none. */
  readonly missedAim?: number;
  /** A sentence that says why the first vacuous seed proved nothing. */
  readonly firstVacuous?: string;
  /** Failures whose second run was interrupted. Absent if there are none. */
  readonly unrepeated?: number;
  readonly passed: number;
  /** The passed runs that seeds gave. Derived runs are no independent samples. */
  readonly passedSeeds: number;
  readonly failed: number;
  readonly inconclusive: number;
  /** Failed runs all of whose failures are accepted. */
  readonly accepted: number;
  /** Runs that ended not as expected, inconclusive and accepted ones excepted. */
  readonly unexpected: number;
  readonly byReason: Readonly<Record<string, number>>;
  readonly bars: readonly InconclusiveBar[];
  readonly sizes: readonly SizeMedian[];
  readonly events: number;
  readonly virtualUs: number;
  /** Marks with the number of runs that reached them, by name. */
  readonly marks: readonly (readonly [mark: string, runs: number])[];
  /** For each signature the first stored run that failed by it without having declared so; by index. */
  readonly firstUnexpected: readonly (readonly [signature: string, index: number])[];
  /** Of `crashed` and `hung` runs, and of runs whose repetition differed: the first ones. */
  readonly lost: readonly OddRun[];
  readonly nondeterministic: readonly OddRun[];
}

const CHUNK = 1_024;
const ODD_MAX = 20;

/** Reads a campaign's runs from the store, of which none stands at `storedTo` or above, and adds them up. */
export function summarise(
  store: CampaignStore,
  id: number,
  storedTo: number,
  isAccepted: (row: RunRow) => boolean,
  onRun: (row: RunRow & MarkedRun) => void,
): CampaignSummary {
  const unrestricted = store.campaign(id)?.spec.unrestricted === true;
  const sum = new Sum(unrestricted ? BARS_UNRESTRICTED : BARS);
  let accepted = 0;
  const firstUnexpected = new Map<string, number>();
  for (let from = FIRST_INDEX; from < storedTo; from += CHUNK) {
    for (const stored of store.runs(id, from, from + CHUNK - 1)) {
      const row = isAccepted(stored) ? { ...stored, expected: true } : stored;
      if (row !== stored) accepted++;
      if (isUnexpected(row) && !firstUnexpected.has(row.signature)) firstUnexpected.set(row.signature, row.index);
      onRun({ ...row, isAccepted: row !== stored });
      sum.add(row);
    }
  }
  const unrepeated = store.unrepeated(id).length;
  return {
    leftOut: 0,
    failedLeftOut: 0,
    accepted,
    firstUnexpected: [...firstUnexpected],
    ...(unrepeated > 0 && { unrepeated }),
    ...sum.result(),
  };
}

function isUnexpected({ expected, verdict }: RunRow): boolean {
  return !expected && verdict !== 'inconclusive';
}

class Sum {
  private readonly bars: typeof BARS;
  private readonly byVerdict = new Map<string, number>();
  private readonly byReason = new Map<string, number>();
  private readonly marks = new Map<string, number>();
  private readonly sizes: readonly [number[], number[], number[]] = [[], [], []];
  private readonly lost: OddRun[] = [];
  private readonly nondeterministic: OddRun[] = [];
  private readonly sources = new SourceSum();
  private runs = 0;
  private derived = 0;
  private missedAim = 0;
  private firstVacuous = '';
  private passedSeeds = 0;
  private unexpected = 0;
  private events = 0;
  private virtualUs = 0;

  constructor(bars: typeof BARS) {
    this.bars = bars;
  }

  add(row: RunRow): void {
    this.runs++;
    this.sources.add({ ...row, isAccepted: row.expected && row.verdict === 'failed' });
    if (derivedName(row) !== undefined) this.derived++;
    else if (row.verdict === 'passed') this.passedSeeds++;
    if (hasMissedAim({ ...row, derived: derivedName(row) })) this.missedAim++;
    else if (row.reason === 'vacuous') this.firstVacuous ||= vacuousText(row);
    count(this.byVerdict, row.verdict);
    if (row.reason !== '') count(this.byReason, row.reason);
    for (const [mark] of row.reached) if (!isWorkMark(mark)) count(this.marks, mark);
    if (isUnexpected(row)) this.unexpected++;
    this.events += row.events;
    this.virtualUs += row.virtualUs;
    if (isLost(row)) return void keep(this.lost, row);
    if (row.reason === NONDETERMINISM) keep(this.nondeterministic, row);
    this.sizes[0].push(row.events);
    this.sizes[1].push(row.acknowledged);
    this.sizes[2].push(row.faultsFired);
  }

  result(): Omit<CampaignSummary, 'leftOut' | 'failedLeftOut' | 'accepted' | 'firstUnexpected'> {
    const [events, acknowledged, faults] = this.sizes;
    return {
      runs: this.runs,
      derived: this.derived,
      ...(this.firstVacuous !== '' && { firstVacuous: this.firstVacuous }),
      ...(this.missedAim > 0 && { missedAim: this.missedAim }),
      sources: this.sources.result(),
      passed: this.byVerdict.get('passed') ?? 0,
      passedSeeds: this.passedSeeds,
      failed: this.byVerdict.get('failed') ?? 0,
      inconclusive: this.byVerdict.get('inconclusive') ?? 0,
      unexpected: this.unexpected,
      byReason: Object.fromEntries(sorted(this.byReason)),
      bars: this.bars.map(({ reason, share }) => this.bar(reason, share)),
      sizes: [
        sizeOf('events', events, 10_000, 40_000),
        sizeOf('acknowledged', acknowledged, 100, -1),
        sizeOf('faults that took effect', faults, 1, -1),
      ],
      events: this.events,
      virtualUs: this.virtualUs,
      marks: sorted(this.marks),
      lost: this.lost,
      nondeterministic: this.nondeterministic,
    };
  }

  private bar(reason: string, barShare: number): InconclusiveBar {
    const runs = (this.byReason.get(reason) ?? 0) - (reason === 'vacuous' ? this.missedAim : 0);
    const counted = this.runs - this.missedAim;
    return {
      reason,
      runs,
      share: counted === 0 ? 0 : runs / counted,
      barShare,
      within: runs <= barShare * counted,
    };
  }
}

function vacuousText({ seed, detail }: RunRow): string {
  const { pending } = JSON.parse(detail || '{}');
  return `seed ${seed} is vacuous, because what it should test did not happen${pending ? ` (${pending})` : ''}`;
}

function count(counts: Map<string, number>, name: string): void {
  counts.set(name, (counts.get(name) ?? 0) + 1);
}

function keep(list: OddRun[], row: RunRow): void {
  const { index, seed, scenario, variant, reason, detail } = row;
  if (list.length < ODD_MAX) list.push({ index, seed, derived: derivedName(row), scenario, variant, reason, detail });
}

function sorted(counts: ReadonlyMap<string, number>): [string, number][] {
  return [...counts].sort(([one], [other]) => (one < other ? -1 : one > other ? 1 : 0));
}

/** The lower of the two middle values where their number is even. */
function sizeOf(name: SizeMedian['name'], values: number[], min: number, max: number): SizeMedian {
  const ascending = values.sort((one, other) => one - other);
  const median = ascending[Math.floor((ascending.length - 1) / 2)] ?? 0;
  return { name, median, min, max, within: median >= min && (max < 0 || median <= max) };
}
