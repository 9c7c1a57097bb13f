/** How many runs each cluster of a config has had, and each value of its other `settings`. */

import { CLUSTERS } from '../plan/chosen-values.ts';
import { countText, listText } from '../plan/count-text.ts';
import { countsAsTried, type JudgedFacts } from '../plan/tried.ts';

export interface ValueCount {
  /** It is `(cluster)` for a cluster, whose value then reads like `voters=5`. */
  readonly setting: string;
  readonly value: string;
  readonly runs: number;
  /** With a failure that is not accepted. */
  readonly failed: number;
  /** The runs that got to their last checks, or failed before. A value without one has not been tested. */
  readonly tested: number;
}

export class ValueSum {
  /** In the order of the config. */
  private readonly counts = new Map<string, ValueCount>();

  add(run: JudgedFacts): void {
    const { listedValues = [], chosenValues = [] } = run.facts ?? {};
    for (const { setting, values } of listedValues) for (const value of values) this.countOf(setting, value);
    const hasFailed = run.verdict === 'failed' && !run.isAccepted;
    const isTested = run.verdict === 'passed' || countsAsTried(run);
    for (const { setting, value } of chosenValues) {
      const { runs, failed, tested } = this.countOf(setting, value);
      const counts = { runs: runs + 1, failed: failed + Number(hasFailed), tested: tested + Number(isTested) };
      this.counts.set(`${setting} ${value}`, { setting, value, ...counts });
    }
  }

  result(): { readonly settingValues?: readonly ValueCount[] } {
    return this.counts.size === 0 ? {} : { settingValues: [...this.counts.values()] };
  }

  private countOf(setting: string, value: string): ValueCount {
    return this.counts.getOrInsert(`${setting} ${value}`, { setting, value, runs: 0, failed: 0, tested: 0 });
  }
}

const isCluster = ({ setting }: ValueCount): boolean => setting === CLUSTERS;
const nameOf = (count: ValueCount): string => (isCluster(count) ? count.value : `${count.setting}=${count.value}`);

function runsText({ runs, failed, tested }: ValueCount): string {
  if (runs === 0) return 'no run';
  const notes = [
    ...(failed > 0 ? [`${failed} failed`] : []),
    ...(tested < runs ? [`${runs - tested} without the last checks`] : []),
  ];
  return countText(runs, 'run') + (notes.length > 0 ? ` (${notes.join(', ')})` : '');
}

export const clusterItems = (counts: readonly ValueCount[] = []): string[] =>
  counts.filter(isCluster).map((count) => `${count.value}: ${runsText(count)}`);

/** An item for each setting, as in "batch=64 in 31 runs, 2 in 29 runs". */
export function settingItems(counts: readonly ValueCount[] = []): string[] {
  const others = counts.filter((count) => !isCluster(count));
  return [...Map.groupBy(others, ({ setting }) => setting)].map(
    ([setting, values]) => `${setting}=${values.map((count) => `${count.value} in ${runsText(count)}`).join(', ')}`,
  );
}

export const wasTested = (cluster: string, counts: readonly ValueCount[] = []): boolean =>
  counts.some((count) => isCluster(count) && count.value === cluster && count.tested > 0);

export function untestedItems(counts: readonly ValueCount[] = []): string[] {
  const names = counts.filter(({ tested }) => tested === 0).map(nameOf);
  return names.length === 0 ? [] : [`${listText(names)}, with which no run got to its last checks`];
}
