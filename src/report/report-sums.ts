import { isUnreliable } from '../plan/run-record.ts';
import type { ReportGroup, ReportRun, ReportTiming, ReportTotals } from './model.ts';
import { RUN_ROWS_MAX, SAMPLES_MAX } from './model.ts';
import { VerdictCounts } from './verdict-counts.ts';

/** How bad the end of a run is: 0 is worst. */
export function rankOf({ verdict, reason, expected }: Pick<ReportRun, 'verdict' | 'reason' | 'expected'>): number {
  if (verdict === 'failed' && !expected) return 0;
  if (isUnreliable({ reason })) return 1;
  if (!expected && verdict !== 'inconclusive') return 2;
  if (verdict === 'inconclusive') return 3;
  return verdict === 'failed' ? 4 : 5;
}

const RANKS = 6;

interface Group extends Omit<ReportGroup, keyof ReportTotals> {
  rank: number;
  counts: VerdictCounts;
}

type Writable<T> = { -readonly [K in keyof T]: T[K] };

/**
 * Adds up the runs of a report in one pass, so that a campaign of a million runs fits: totals and groups count every
 * run, rows are kept for the worst ones only.
 */
export class ReportSums {
  private readonly titles: ReadonlyMap<string, string>;
  private readonly counts = new VerdictCounts();
  private readonly groupOf = new Map<string, Writable<Group>>();
  private readonly kept: ReportRun[][] = Array.from({ length: RANKS }, () => []);

  /** `titles`: of the scenarios, by id. */
  constructor(titles: ReadonlyMap<string, string>) {
    this.titles = titles;
  }

  /** `declared`: the property by which the run's variant is expected to fail, or ''. */
  add(run: ReportRun, declared: string): void {
    this.counts.add(run);
    const rank = rankOf(run);
    const rows = this.kept[rank]!;
    if (rows.length < RUN_ROWS_MAX) rows.push(run);
    this.addToGroup(run, declared, rank);
  }

  private addToGroup(run: ReportRun, declared: string, rank: number): void {
    const { scenario, variant, profile, seed, replay } = run;
    const key = `${scenario}\n${variant}\n${profile}`;
    let group = this.groupOf.get(key);
    if (group === undefined) {
      const title = this.titles.get(scenario) ?? '';
      const zero = { counts: new VerdictCounts(), wallMs: 0 };
      group = { scenario, title, variant, profile, ...zero, seedFrom: seed, seedTo: seed, declared, replay, rank };
      this.groupOf.set(key, group);
    }
    group.wallMs += run.wallMs;
    group.counts.add(run);
    // A derived run may have a seed of an earlier campaign.
    if (run.derived === undefined) {
      group.seedFrom = Math.min(group.seedFrom, seed);
      group.seedTo = Math.max(group.seedTo, seed);
    }
    if (rank >= group.rank) return;
    group.rank = rank;
    group.replay = replay;
  }

  totals(): ReportTotals {
    return this.counts.result();
  }

  /** In the order in which the groups were met. */
  groups(): ReportGroup[] {
    return [...this.groupOf.values()].map(({ rank: _, counts, ...group }) => {
      const { runs, passed, failed, inconclusive, unexpected } = counts;
      return { ...group, runs, passed, failed, inconclusive, unexpected };
    });
  }

  /** The worst runs, and how many have no row. */
  rows(): { readonly runs: readonly ReportRun[]; readonly leftOut: number } {
    const runs = this.kept.flat().slice(0, RUN_ROWS_MAX);
    return { runs, leftOut: this.counts.runs - runs.length };
  }
}

/** Durations of all runs against a target; negative ones are runs without. */
export function timingOf(durationsUs: readonly number[], targetUs: number): ReportTiming {
  const sorted = durationsUs.filter((each) => each >= 0).sort((one, other) => one - other);
  const at = (share: number): number => sorted[Math.max(0, Math.ceil(sorted.length * share) - 1)] ?? -1;
  const step = Math.max(1, sorted.length / SAMPLES_MAX);
  const samplesUs: number[] = [];
  for (let place = 0; place < sorted.length; place += step) samplesUs.push(sorted[Math.floor(place)]!);
  return {
    targetUs,
    samplesUs,
    count: sorted.length,
    overTarget: targetUs > 0 ? sorted.filter((each) => each > targetUs).length : 0,
    medianUs: at(0.5),
    p95Us: at(0.95),
    maxUs: at(1),
    without: durationsUs.length - sorted.length,
  };
}
