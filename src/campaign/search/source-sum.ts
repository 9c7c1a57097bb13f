/** What the sources of a campaign's runs have cost and found. */
import { targetsOf } from '../../faults/search/targets.ts';
import type { JudgedFacts } from '../../plan/tried.ts';
import type { RunRow } from '../storage/database/rows.ts';
import { sourceOf } from '../storage/run-row.ts';
import { costOf } from './cost.ts';

export interface SourceCount {
  readonly source: string;
  /** It is empty for runs that repeat an earlier one, and for those that an earlier version has stored. */
  readonly strategy: string;
  runs: number;
  cost: number;
  /** The targets that its runs were the first of the campaign to get to. */
  newTargets: number;
  failures: number;
}

export class SourceSum {
  private readonly counts = new Map<string, SourceCount>();
  private readonly seen = new Set<string>();

  /** Takes the runs in their order. */
  add(row: RunRow & JudgedFacts): void {
    const [source, strategy] = [sourceOf(row), row.strategy ?? ''];
    const key = `${source} ${strategy}`;
    const count = this.counts.get(key) ?? { source, strategy, runs: 0, cost: 0, newTargets: 0, failures: 0 };
    this.counts.set(key, count);
    const before = this.seen.size;
    for (const target of targetsOf(row)) this.seen.add(target);
    count.runs++;
    count.cost += costOf(row);
    count.newTargets += this.seen.size - before;
    count.failures += Number(row.verdict === 'failed');
  }

  result(): SourceCount[] {
    return [...this.counts.values()].sort((one, other) => other.cost - one.cost);
  }
}
