import type { Contents } from '../../programs/servers/data.ts';
import { type Difference, type Entry, leavesOf, type ObservedState, textAt } from './compare.ts';

const KEY = /(^|[_.])id$|Id$/;
const EMPTY = ['null', '0', '""'];

const textOf = (value: unknown): string => JSON.stringify(value).replaceAll('"', '');

/** The values that are gone from a row. Flags and the smallest numbers equal other values by chance. */
function removedFrom(entry: Entry): string[] {
  return leavesOf(entry.was)
    .filter(([path]) => !KEY.test(path) && (entry.sign === 'deleted' || EMPTY.includes(textAt(entry, path) ?? '')))
    .map(([, value]) => textOf(value))
    .filter((text) => !/^(null|true|false|0|1|)$/.test(text));
}

/** Whether a row of another table still has the value, beside an id of the row that has lost it. */
function remains(value: string, entry: Entry, got: ObservedState, before: Contents): boolean {
  const ids = leavesOf(entry.was).flatMap(([path, each]) => (/^_?id$/.test(path) ? textOf(each) : []));
  const isGone = (table: string, id: string): boolean =>
    got.entries.some((each) => each.table === table && each.id === id);
  return [...before].some(
    ([table, { rows }]) =>
      table !== entry.table &&
      rows.some((row) => {
        const values = leavesOf(row.cells()).flatMap(([path, each]) => (/^_?id$/.test(path) ? [] : textOf(each)));
        return values.includes(value) && ids.every((id) => values.includes(id)) && !isGone(table, row.id);
      }),
  );
}

/**
 * The tables that lack a row which would have been the only record of a deleted value, such as the refund of a deleted
 * order. That is lost data even if the service never reads the table.
 */
export function lackingOnlyCopy(got: ObservedState, differences: readonly Difference[], before: Contents): string[] {
  const has = ({ cells }: Entry, value: string): boolean =>
    cells.some(({ text }) => text.replace(/"|^"?-/g, '') === value);
  const isOnlyCopy = (missing: Entry): boolean =>
    got.entries.some(
      (entry) =>
        !entry.expires &&
        removedFrom(entry).some(
          (value) =>
            has(missing, value) && !got.entries.some((each) => has(each, value)) && !remains(value, entry, got, before),
        ),
    );
  return differences.flatMap((each) =>
    each.got === undefined && each.allowed!.of === 'row' && each.allowed!.sign === 'new' && isOnlyCopy(each.allowed!)
      ? each.table
      : [],
  );
}
