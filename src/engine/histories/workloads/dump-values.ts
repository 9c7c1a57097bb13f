/** Finds the workload's values in a dump, whose names and layout are the user's, and says what the history knows of each. */
import { type Attempt, answersOf, itemsOf, type LogEntry, only, partitionOf, writtenValue } from './attempt.ts';

/** A value, which may be padded, or the owner of a lock. */
const VALUE = /(?<![A-Za-z\d])v\d+(?![\dA-Za-wyz])/g;
const OWNER = /(?<![A-Za-z\d])o\d+(?![\dA-Za-z])/g;

/** A name or a text of a dump. */
export interface Cell {
  /** The name of its item. */
  readonly name: string;
  readonly text: string;
  readonly isName: boolean;
  /** What looks like a value of the workload, in the order of the text. */
  readonly values: readonly string[];
}

export interface Stored {
  readonly write: Attempt;
  /** Its key, list or partition. */
  readonly part: string | number | undefined;
  /** The first answer which shows that it was stored. */
  proof?: Attempt;
  /** Its offset, or its place in its list. */
  position?: number;
}

export type Known = ReadonlyMap<string, Stored>;

const padded = (name: string): string => name.replace(/\d+/g, (digits) => digits.padStart(20, '0'));

/**
 * A dump may show a value in several views, such as a log and an index. Items whose names differ only in their numbers
 * count as one view. A column has its names or its texts, in the order of those numbers.
 */
export function columnsOf(dump: Attempt, isOfLock: boolean): Cell[][] {
  const items = (dump.output as [string, string][]).map(([name, text]) => ({ name, text, order: padded(name) }));
  const cellOf = (name: string, text: string, isName: boolean): Cell => ({
    name,
    text,
    isName,
    values: text.match(isOfLock ? OWNER : VALUE) ?? [],
  });
  items.sort((one, other) => (one.order < other.order ? -1 : 1));
  return [...Map.groupBy(items, ({ name }) => name.replace(/\d+/g, '#')).values()].flatMap((view) => [
    view.map(({ name, text }) => cellOf(name, text, false)),
    view.map(({ name }) => cellOf(name, name, true)),
  ]);
}

function writesIn(write: Attempt): [string, Stored][] {
  const { input } = write;
  if (input.op === 'transact')
    return input.steps.flatMap((step): [string, Stored][] =>
      step.op === 'append' ? [[step.value, { write, part: step.key }]] : [],
    );
  const value = input.op === 'acquire' ? input.owner : writtenValue(write);
  return value === undefined ? [] : [[value, { write, part: 'key' in input ? input.key : partitionOf(write) }]];
}

/** The values that an answer shows to be stored, with their positions where it has them. */
function shownBy(answer: Attempt): (readonly [value: string, position?: number])[] {
  const { input, output } = answer;
  if (input.op === 'read') return itemsOf<LogEntry>(answer).map(({ value, offset }) => [value, offset]);
  if (input.op === 'list') return (output as string[]).map((value) => [value]);
  if (input.op === 'get') return output === null ? [] : [[output as string]];
  if (input.op === 'append' && typeof output === 'number') return [[input.value, output]];
  const own = output === false ? [] : writesIn(answer).map(([value]) => [value] as const);
  // Below snapshot isolation, other appends may still come before those that a transaction has read of its own.
  if (input.op !== 'transact' || own.length > 0) return own;
  return (output as string[][]).flatMap((list) => list.map((value, at) => [value, at] as const));
}

export function knownIn(history: readonly Attempt[]): Known {
  const known = new Map(history.flatMap(writesIn));
  const telling = only(history, 'get', 'put', 'cas', 'append', 'read', 'add', 'list', 'acquire', 'transact');
  for (const answer of answersOf(telling)) {
    for (const [value, position] of shownBy(answer)) {
      const stored = known.get(value);
      if (stored === undefined) continue;
      stored.proof ??= answer;
      if (position !== undefined) stored.position ??= position;
    }
  }
  return known;
}
