/** Turns effects into outcomes, which are equal when the effects differ only in generated values and times. */
import { hash } from 'node:crypto';
import { type Contents, EXPIRES, type Table } from '../../programs/servers/data.ts';
import type { Change, Effects } from './effects.ts';
import { jsonOf, NESTING_MAX } from './journeys/journey.ts';
import type { SystemProfile } from './profile.ts';

const YEAR_MS = 365 * 86_400_000;
/** Fresh keys begin here (`SavedData.restore`), so a smaller number may equal another value by chance. */
const DISTINCT_MIN = 1_000_000;
const DISTINCT_LENGTH_MIN = 8;

interface Cell {
  readonly path: string;
  readonly text: string;
  /** A generated value that also stands in another column, which links the two rows. */
  link?: string | undefined;
  /** The request has sent this value. */
  readonly isGiven?: boolean;
}

/** A change as it is compared and shown. */
export interface Entry extends Pick<Change, 'of' | 'table' | 'sign' | 'id'> {
  readonly cells: readonly Cell[];
  readonly expires: boolean;
  /** The row as it was before. */
  readonly was: Change['was'];
}

export interface ObservedState {
  readonly entries: readonly Entry[];
  readonly digest: string;
}

/** Whether a cell, or without `path` a whole entry, is left out. */
export type Hides = (entry: Omit<Entry, 'cells'>, path?: string) => boolean;

const GENERATED = '<generated>';

/** The leaves of a value by their paths, so that JSON is treated like columns. */
export function leavesOf(value: unknown, path = '', depth = 0): [path: string, value: unknown][] {
  const inner = typeof value === 'string' && /^[[{]/.test(value) ? (jsonOf(value) ?? value) : value;
  if (inner === null || typeof inner !== 'object') return [[path, inner]];
  // What is nested deeper than any journey may be would overflow the stack.
  if (depth > NESTING_MAX) return [[path, '...']];
  return Object.entries(inner).flatMap(([name, each]) => {
    // The name of a field may itself be generated.
    const part = path !== '' && /\d{7}|^(?=.*\d)[\w-]{16,}$/.test(name) ? '*' : name;
    return leavesOf(each, path === '' ? part : `${path}.${part}`, depth + 1);
  });
}

/** All elements of an array share a column. */
export const columnOf = (table: string, path: string): string => `${table}.${path.replace(/\.\d+(?=\.|$)/g, '.*')}`;

export function changedCells({ now, was, sign }: Change): { path: string; value: unknown; old: unknown }[] {
  if (sign === 'deleted') return [];
  const old = new Map(leavesOf(was));
  const leaves = leavesOf(now);
  const gone = [...old.keys()].filter((path) => !leaves.some(([each]) => each === path));
  return [...leaves, ...gone.map((path) => [path, null] as const)]
    .map(([path, value]) => ({ path, value: value ?? null, old: old.get(path) ?? null }))
    .filter(({ value, old }) => value !== old);
}

/** The value as a time, if it is written as one, or is a number of seconds or milliseconds near the present. */
export function timeOf(value: unknown, nowMs: number): number | undefined {
  const text = String(value);
  if (/^\d{4}-\d\d-\d\d[T ]\d\d:\S*$/.test(text))
    return Date.parse(/(Z|[+-]\d\d:?\d\d)$/.test(text) ? text : `${text}Z`);
  return [Number(text), Number(text) * 1_000].find((ms) => Math.abs(ms - nowMs) < YEAR_MS);
}

export function isDistinct(value: unknown): boolean {
  const text = String(value);
  return /^-?\d+(\.\d+)?$/.test(text) ? Math.abs(Number(text)) >= DISTINCT_MIN : text.length >= DISTINCT_LENGTH_MIN;
}

const valuesOfTable = new WeakMap<Table, ReadonlySet<string>>();

export function isStored(contents: Contents, value: unknown): boolean {
  for (const table of contents.values()) {
    if (!valuesOfTable.has(table))
      valuesOfTable.set(
        table,
        new Set(table.rows.flatMap((row) => leavesOf(row.cells()).map(([, each]) => String(each)))),
      );
    if (valuesOfTable.get(table)!.has(String(value))) return true;
  }
  return false;
}

function columnsOf({ changes }: Effects): Map<string, { value: unknown }[]> {
  const cells = changes.flatMap((change) =>
    changedCells(change).map(({ path, value }) => ({ column: columnOf(change.table, path), value })),
  );
  return Map.groupBy(cells, ({ column }) => column);
}

/** The columns that get the same values in all of these runs. Times are left out, because a schedule can make them equal. */
export function agreedColumns(runs: readonly Effects[]): string[] {
  const [first, ...others] = runs.map(columnsOf);
  const textOf = (cells: readonly { value: unknown }[] = []): string =>
    cells
      .map(({ value }) => String(value))
      .sort()
      .join();
  return [...first!]
    .filter(([, cells]) => cells.every(({ value }) => timeOf(value, runs[0]!.fromMs) === undefined))
    .flatMap(([column, cells]) => (others.every((each) => textOf(each.get(column)) === textOf(cells)) ? column : []));
}

/** Two runs of the same requests in the same order show which columns are generated. `one` must have had fresh keys. */
export function learnColumns(profile: SystemProfile, one: Effects, twin: Effects): void {
  const others = columnsOf(twin);
  for (const [column, cells] of columnsOf(one)) {
    const other = others.get(column) ?? [];
    if (other.length !== cells.length) continue;
    const own = without(cells, other, ({ value }) => String(value));
    if (own.length === 0) continue;
    const areNew = own.every(
      ({ value }) => isDistinct(value) && (timeOf(value, one.fromMs) !== undefined || !isStored(one.before, value)),
    );
    (areNew ? profile.generated : profile.arbitrary).add(column);
  }
}

/** The members of `one` that `other` lacks, as multisets. */
export function without<Item>(one: readonly Item[], other: readonly Item[], keyOf: (item: Item) => string): Item[] {
  const left = Map.groupBy(other, (item) => keyOf(item));
  return one.filter((item) => left.get(keyOf(item))?.pop() === undefined);
}

export function lineOf({ table, sign, id, cells }: Entry, names?: ReadonlyMap<string, string>): string {
  return `${sign} ${table} ${id} ${cells.map(({ path, text, link }) => `${path}=${names?.get(link ?? '') ?? text}`).join(' ')}`;
}

/** Equal for entries that are the same apart from their order and their links. */
export const linesText = (entries: readonly Entry[]): string =>
  entries
    .map((entry) => lineOf(entry))
    .sort()
    .join('\n');

function entryOf(change: Change, effects: Effects, profile: SystemProfile, hides: Hides): Entry[] {
  const { of, table, sign, id, was } = change;
  const head = { of, table, sign, id, was, expires: (sign === 'deleted' ? was : change.now)[EXPIRES] === true };
  if (profile.isRestless(table) || hides(head)) return [];
  const cells = changedCells(change).flatMap(({ path, value, old }): Cell[] => {
    const column = columnOf(table, path);
    if (profile.restless.has(column) || hides(head, path)) return [];
    if (value === null) return [{ path, text: 'null' }];
    // A column may hold the client's value in one row, and a generated one in the next.
    if (effects.given.has(value as string)) return [{ path, text: JSON.stringify(value), isGiven: true }];
    const [isGenerated, isArbitrary] = [profile.generated.has(column), profile.arbitrary.has(column)];
    const time = timeOf(value, effects.fromMs);
    const isClock = time !== undefined && (isGenerated || (time >= effects.fromMs - 1_000 && time <= effects.untilMs));
    // A timestamp that moves on says nothing. One that is set for the first time does.
    if (isClock || isArbitrary) return old === null ? [{ path, text: isClock ? '<time>' : '<any>' }] : [];
    if (isGenerated && isDistinct(value) && !isStored(effects.before, value))
      return [{ path, text: GENERATED, link: String(value) }];
    return [{ path, text: JSON.stringify(value) }];
  });
  cells.sort(
    (one, other) =>
      Number(one.path > other.path) - Number(one.path < other.path) ||
      Number(one.text > other.text) - Number(one.text < other.text),
  );
  return sign === 'changed' && cells.length === 0 ? [] : [{ ...head, cells }];
}

/** The digest also tells which rows are linked, because each generated value is named after the places where it stands. */
export function outcomeOf(effects: Effects, profile: SystemProfile, hides: Hides): ObservedState {
  const entries = effects.changes.flatMap((change) => entryOf(change, effects, profile, hides));
  const linking = entries.flatMap((entry) =>
    entry.cells.flatMap((cell) => (cell.link === undefined ? [] : [{ entry, cell }])),
  );
  const groups = [...Map.groupBy(linking, ({ cell }) => cell.link!)].filter(([, places]) => {
    const isLink = new Set(places.map(({ entry, cell }) => columnOf(entry.table, cell.path))).size > 1;
    if (!isLink) for (const { cell } of places) cell.link = undefined;
    return isLink;
  });
  let names = new Map<string, string>();
  for (let round = 0; round < 3 && groups.length > 0; round++) {
    const nameOf = (places: typeof linking): string =>
      hash(
        'sha1',
        places
          .map(({ entry, cell }) => `${cell.path} ${lineOf(entry, names)}`)
          .sort()
          .join(),
      );
    names = new Map(groups.map(([value, places]) => [value, nameOf(places)]));
  }
  return {
    entries,
    digest: hash(
      'sha1',
      entries
        .map((entry) => lineOf(entry, names))
        .sort()
        .join('\n'),
    ),
  };
}

/** One way in which an outcome differs from an allowed one. With both entries, they are the same row with other cells. */
export interface Difference {
  readonly got: Entry | undefined;
  readonly allowed: Entry | undefined;
  readonly table: string;
  /** The cells that differ, where both are given. */
  readonly paths: readonly string[];
}

export const textAt = (entry: Entry | undefined, path: string): string | undefined =>
  entry?.cells.find((cell) => cell.path === path)?.text;

export function differencesOf(got: ObservedState, allowed: ObservedState): Difference[] {
  const missing = without(allowed.entries, got.entries, lineOf);
  const pathsOf = (one: Entry | undefined, other: Entry | undefined): string[] =>
    [...new Set([one, other].flatMap((each) => each?.cells.map(({ path }) => path) ?? []))].filter(
      (path) => textAt(one, path) !== textAt(other, path),
    );
  const surplus = without(got.entries, allowed.entries, lineOf).map((entry): Difference => {
    const [partner] = missing
      .filter(({ table, sign, id }) => table === entry.table && sign === entry.sign && id === entry.id)
      .sort((one, other) => pathsOf(entry, one).length - pathsOf(entry, other).length);
    if (partner !== undefined) missing.splice(missing.indexOf(partner), 1);
    const paths = partner !== undefined || entry.sign === 'changed' ? pathsOf(entry, partner) : [];
    return { got: entry, allowed: partner, table: entry.table, paths };
  });
  const lacking = missing.map((entry) => ({
    got: undefined,
    allowed: entry,
    table: entry.table,
    paths: entry.sign === 'changed' ? pathsOf(entry, undefined) : [],
  }));
  return [...surplus, ...lacking];
}

export function nearest<Allowed extends { readonly outcome: ObservedState }>(
  got: ObservedState,
  all: readonly Allowed[],
): Allowed {
  const distance = ({ outcome }: Allowed): number =>
    differencesOf(got, outcome).reduce((sum, { paths }) => sum + (paths.length === 0 ? 2 : 1 + paths.length / 100), 0);
  return all.toSorted((one, other) => distance(one) - distance(other))[0]!;
}
