/** Adds up from how many members the runs have read their data back. */
import { countText } from '../plan/count-text.ts';
import { EXCUSES, type ExcusedItem, type ReadBack, readBackText } from '../plan/read-back.ts';

export interface ReadBackTotals {
  /** The most frequent first. */
  readonly counts: readonly { readonly proved: number; readonly members: number; readonly runs: number }[];
  readonly excused: readonly (ExcusedItem & { readonly runs: number })[];
}

class Tally<Item extends object> {
  private readonly rows = new Map<string, Item & { runs: number }>();

  add(item: Item): void {
    const key = JSON.stringify(item);
    this.rows.set(key, { ...item, runs: (this.rows.get(key)?.runs ?? 0) + 1 });
  }

  /** The order does not depend on that of the runs. */
  list(): (Item & { runs: number })[] {
    const rows = [...this.rows.keys()].sort().map((key) => this.rows.get(key)!);
    return rows.sort((one, other) => other.runs - one.runs);
  }
}

export class ReadBackSum {
  private readonly counts = new Tally<Omit<ReadBack, 'excused'>>();
  private readonly excused = new Tally<ExcusedItem>();

  add(readBack: ReadBack | undefined): void {
    if (readBack === undefined) return;
    const { excused, ...count } = readBack;
    this.counts.add(count);
    for (const item of excused) this.excused.add(item);
  }

  result(): { readBack?: ReadBackTotals } {
    const counts = this.counts.list();
    return counts.length === 0 ? {} : { readBack: { counts, excused: this.excused.list() } };
  }
}

const LACKS = { data: 'not read back', watch: 'no watch', dump: 'no proof by a dump' };

export function readBackLines({ readBack }: { readonly readBack?: ReadBackTotals }): string[] {
  if (readBack === undefined) return [];
  const counts = readBack.counts.map((each) => `${readBackText(each)} in ${countText(each.runs, 'run')}`);
  const byReason = Map.groupBy(
    readBack.excused,
    ({ item, excuse }) => `${LACKS[item]}, because the node ${EXCUSES[excuse]}`,
  );
  const reasons = [...byReason].map(
    ([reason, items]) =>
      `  ${reason}: ${items.map(({ node, runs }) => `${node} in ${countText(runs, 'run')}`).join(', ')}`,
  );
  return [`Members: ${counts.join('; ')}`, ...reasons];
}
