import { wasAccepted } from '../../campaign/known-failures/accepted-runs.ts';
import type { Triage } from '../../campaign/known-failures/triage.ts';
import type { CampaignStore } from '../../campaign/storage/database/campaign-store.ts';
import type { RunRow, SignatureRow } from '../../campaign/storage/database/rows.ts';
import { type CrashPointCount, CrashPointSum } from '../../plan/crash-point-sum.ts';
import { VerdictCounts } from '../../report/verdict-counts.ts';

/** Where a campaign stands, for whoever watches it. */
export interface FuzzProgressState {
  readonly runs: number;
  /** -1: it ends with its time. */
  readonly total: number;
  readonly runsPerSecond: number;
  readonly eventsPerSecond: number;
  /** Virtual seconds in one second. */
  readonly virtualPerSecond: number;
  readonly features: number;
  /** Features at equal distances of time, the newest last. */
  readonly curve: readonly number[];
  readonly inconclusive: number;
  /** Those of this session. */
  readonly crashPoints?: CrashPointCount | undefined;
  readonly isResumed?: boolean;
  readonly printedSignatures?: readonly string[];
  readonly signatures: readonly (SignatureRow & { readonly isAccepted?: boolean })[];
  /** -1: not known yet. */
  readonly secondsLeft: number;
}

/** Where a campaign shows how far it is. */
export interface FuzzProgress {
  readonly everyMs: number;
  show(state: FuzzProgressState): void;
  /** Takes away what was drawn. */
  end(): void;
}

/** What ends a campaign. `seeds` is -1 if their number does not. Times are in ms of the clock that `now` reads. */
interface Limits {
  readonly seeds: number;
  readonly runsMax: number;
  readonly endsMs: number;
}

/** What this session of a campaign has done. */
export interface SessionFigures {
  readonly runs: number;
  /** Of the search alone. */
  readonly wallMs: number;
  /** With the start, and with the explanations after the search. Missing in a merge. */
  readonly commandMs?: number;
  readonly events: number;
  readonly virtualUs: number;
  /** Missing until the search has ended. */
  readonly spentMs?: SpentTime;
}

/** Real time, added up over the workers. A run that the end of the campaign has cut off counts too, except on a queue. */
interface SpentTime {
  /** Until the search has begun, which includes the run without faults. */
  readonly start: number;
  readonly search: number;
  /** Runs that repeat, record or explain an earlier run, or look behind its accepted failure. */
  readonly further: number;
  /** The part of `further` that went into shrinking, recording and explaining. */
  readonly explaining: number;
}

const CURVE_POINTS = 24;

/** Counts runs and compares them with the clock. Nothing that it measures is part of a result. */
export class FuzzMeter {
  private readonly store: CampaignStore;
  private readonly id: number;
  private readonly triage: Triage;
  private readonly limits: Limits;
  private readonly startedMs: number;
  /** What earlier sessions had done. */
  private readonly before: Readonly<Record<'atMs' | 'runs' | 'events' | 'inconclusive', number>>;
  private readonly crashPoints = new CrashPointSum();
  private derived = 0;
  private readonly counts = new VerdictCounts();
  private features: readonly number[];

  constructor(store: CampaignStore, id: number, triage: Triage, limits: Limits, nowMs: number) {
    this.store = store;
    this.id = id;
    this.triage = triage;
    this.limits = limits;
    this.startedMs = nowMs;
    const last = store.throughputOf(id).at(-1);
    const { runs, inconclusive } = store.totals(id);
    this.before = { atMs: last?.atMs ?? 0, runs, events: last?.events ?? 0, inconclusive };
    this.features = store.throughputOf(id).map((point) => point.features);
  }

  /** `derived` counts the runs that the search has added to the seeds so far. */
  add(row: RunRow, derived: number): void {
    this.crashPoints.add({ ...row, isAccepted: wasAccepted(row) });
    this.derived = derived;
    this.counts.add(row);
  }

  /** Notes where the campaign stands in the store, for its curve. */
  point(nowMs: number): void {
    const features = this.store.featureCount(this.id);
    this.features = [...this.features, features];
    const { atMs, runs, events } = this.before;
    this.store.throughput(this.id, {
      atMs: atMs + nowMs - this.startedMs,
      runs: runs + this.counts.runs,
      events: events + this.counts.events,
      features,
    });
  }

  session(nowMs: number): SessionFigures {
    const { runs, events, virtualUs } = this.counts;
    return { runs, wallMs: nowMs - this.startedMs, events, virtualUs };
  }

  state(nowMs: number): FuzzProgressState {
    const seconds = Math.max(1, nowMs - this.startedMs) / 1_000;
    const runs = this.before.runs + this.counts.runs;
    const { seeds, runsMax, endsMs } = this.limits;
    // After `--resume`, the stored runs include derived ones that `add` has not heard of yet.
    const total = seeds < 0 ? -1 : Math.max(runs, Math.min(runsMax, seeds + this.derived));
    const left = this.counts.runs === 0 ? -1 : ((total - runs) * seconds) / this.counts.runs;
    return {
      runs,
      total,
      runsPerSecond: this.counts.runs / seconds,
      eventsPerSecond: this.counts.events / seconds,
      virtualPerSecond: this.counts.virtualUs / 1_000_000 / seconds,
      features: this.features.at(-1) ?? 0,
      curve: thinned(this.features),
      inconclusive: this.before.inconclusive + this.counts.inconclusive,
      crashPoints: this.crashPoints.result(),
      isResumed: this.before.runs > 0,
      signatures: this.triage
        .signatures()
        .map((each) => ({ ...each, isAccepted: this.triage.isAccepted(each.signature) })),
      secondsLeft: total < 0 ? Math.max(0, (endsMs - nowMs) / 1_000) : left,
    };
  }
}

/** At most `CURVE_POINTS` of the values, the last one always. */
function thinned(values: readonly number[]): readonly number[] {
  if (values.length <= CURVE_POINTS) return values;
  return Array.from({ length: CURVE_POINTS }, (_, i) => {
    return values[Math.round((i * (values.length - 1)) / (CURVE_POINTS - 1))]!;
  });
}
