/** One table of targets for the next night, from those of all shards. */
import type { MemoryRow } from '../../campaign/storage/database/rows.ts';
import type { Memory } from '../../faults/search/targets.ts';

export const memoryIn = (json: string): Memory => JSON.parse(json).targets ?? {};

type Table = NonNullable<Memory[string]>;

const EMPTY: Table = { targets: [], runs: [] };

/** Takes the shards by their numbers. */
export function mergedMemory(rows: readonly MemoryRow[]): MemoryRow {
  const shards = rows.map(({ atStart, atEnd }) => ({ start: memoryIn(atStart), end: memoryIn(atEnd) }));
  const tables = [...new Set(shards.flatMap(({ end }) => Object.keys(end)))].map((sort) => [
    sort,
    mergedTable(shards.map(({ start, end }) => ({ start: start[sort] ?? EMPTY, end: end[sort] ?? EMPTY }))),
  ]);
  return { ...rows[0]!, atEnd: JSON.stringify({ targets: Object.fromEntries(tables) }) };
}

/** The tries of earlier nights count once, and those of this night add up. A target is as young as any shard has found it. */
function mergedTable(shards: readonly { readonly start: Table; readonly end: Table }[]): Table {
  const sums = new Map<string, { earlier: number; added: number; age: number }>();
  for (const { start, end } of shards) {
    const before = new Map(start.targets.map(([key, tries]) => [key, tries]));
    for (const [key, tries, age] of end.targets) {
      const earlier = before.get(key) ?? 0;
      const sum = sums.get(key) ?? { earlier, added: 0, age };
      sums.set(key, {
        earlier: Math.max(sum.earlier, earlier),
        added: sum.added + tries - earlier,
        age: Math.min(sum.age, age),
      });
    }
  }
  // Each target keeps one plan that gets to it, from a shard that has reached it last.
  const withoutPlan = new Set(sums.keys());
  const runs = shards.flatMap(({ end }) => {
    const fresh = new Set(end.targets.filter(([key, , age]) => age === sums.get(key)!.age).map(([key]) => key));
    return end.runs.map((run) => ({
      ...run,
      passed: run.passed.filter(([key]) => fresh.has(key) && withoutPlan.delete(key)),
    }));
  });
  const targets = [...sums].map(([key, { earlier, added, age }]) => [key, earlier + added, age] as const);
  return {
    targets: targets.sort((one, other) => one[1] - other[1]),
    runs: runs.filter(({ passed }) => passed.length > 0),
  };
}
