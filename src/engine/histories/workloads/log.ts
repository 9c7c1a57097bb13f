/** Checks one partition of a log. A reader may lag behind, but what it sees must be a part of the one log, without holes. */
import {
  type Anomaly,
  type Attempt,
  anomaly,
  answersOf,
  compactionOf,
  firstFrom,
  type InputOf,
  isOk,
  itemsOf,
  type LogEntry,
  only,
  unwritten,
} from './attempt.ts';
import { FreePositions, Progress, type Span } from './positions.ts';

/** An entry, and the first operation that showed it. */
interface Sighting extends LogEntry {
  readonly by: Attempt;
}

type Read = Attempt<InputOf<'read' | 'poll'>>;
type Appends = ReadonlyMap<string, Attempt<InputOf<'append'>>>;

/** The offsets for which a read has returned every entry. */
interface ReadSpan extends Span {
  readonly read: Read;
}

function entriesOf(attempt: Attempt): readonly LogEntry[] {
  const { input, output } = attempt;
  if (input.op === 'read' || input.op === 'poll') return itemsOf(attempt);
  return input.op === 'append' && typeof output === 'number' ? [{ offset: output, value: input.value }] : [];
}

export function checkLog(history: readonly Attempt[]): Anomaly | null {
  const appends: Appends = new Map(only(history, 'append').map((each) => [each.input.value, each]));
  const byOffset = new Map<number, Sighting>();
  const byValue = new Map<string, Sighting>();
  const answers = answersOf(history);
  for (const by of answers) {
    for (const { offset, value } of entriesOf(by)) {
      const [there, same] = [byOffset.get(offset), byValue.get(value)];
      if (there?.value === value) continue;
      const sighting = { offset, value, by };
      const found = unwritten(value, appends.get(value), by) ?? conflict(sighting, there, same);
      if (found !== null) return { ...found, ...(there && displacement(answers, there, by, same)) };
      byOffset.set(offset, sighting);
      byValue.set(value, sighting);
    }
  }
  const log = [...byOffset.values()].sort((one, other) => one.offset - other.offset);
  const keptFromAt = keptFromOf(history);
  const spans: ReadSpan[] = [];
  for (const read of only(history, 'read', 'poll').filter(isOk)) {
    const keptFrom = keptFromAt(read);
    const found = disorder(read) ?? hole(read, keptFrom, log, appends);
    if (found !== null) return found;
    spans.push({ read, first: keptFrom, last: entriesOf(read).at(-1)?.offset ?? (compactionOf(read) ?? 0) - 1 });
  }
  return reordered(log, appends) ?? lostUnseen(answers, byValue, spans, appends);
}

/** Gives the first offset that a read has asked for, and that no trim can have taken. */
export function keptFromOf(history: readonly Attempt[]): (read: Read) => number {
  const trims = only(history, 'trim').filter(({ outcome }) => outcome !== 'not-done');
  return (read) =>
    trims.reduce(
      (most, { callSeq, input }) => (callSeq <= read.returnSeq ? Math.max(most, input.before) : most),
      read.input.from,
    );
}

/** An entry that was acknowledged or read before another was sent must come before it. */
function reordered(log: readonly Sighting[], appends: Appends): Anomaly | null {
  const appendOf = ({ value }: Sighting): Attempt => appends.get(value)!;
  let lastSent: Sighting | undefined;
  for (const entry of log) {
    const append = appendOf(entry);
    const sentSeq = lastSent === undefined ? -1 : appendOf(lastSent).callSeq;
    if (lastSent !== undefined && Math.min(append.returnSeq, entry.by.returnSeq) < sentSeq) {
      const how = append.returnSeq < sentSeq ? 'acknowledged' : 'read';
      const text = `${entry.value} was ${how} before ${lastSent.value} was sent, but comes after it in the log`;
      return anomaly('reordered', text, append, appendOf(lastSent), entry.by, lastSent.by);
    }
    if (append.callSeq > sentSeq) lastSent = entry;
  }
  return null;
}

/**
 * An entry that was acknowledged without an offset, and never read, needs an offset that no read has covered.
 * Each gets the lowest that is left. It is lost if a later append or a final read rules even that one out.
 */
function lostUnseen(
  answers: readonly Attempt[],
  byValue: ReadonlyMap<string, Sighting>,
  spans: readonly ReadSpan[],
  appends: Appends,
): Anomaly | null {
  const entries = [...byValue.values()];
  const free = new FreePositions([...spans, ...entries.map(({ offset }) => ({ first: offset, last: offset }))]);
  const taken = new Map<number, string>();
  const ofAll = new Progress(-1);
  const ofUnseen = new Progress(-1);
  for (const answer of answers) {
    const { input } = answer;
    if (input.op !== 'append') ofAll.note(entriesOf(answer).at(-1)?.offset ?? -1, answer);
    else if (byValue.has(input.value)) ofAll.note(byValue.get(input.value)!.offset, answer);
    else {
      let offset = free.firstAfter(ofAll.atCallOf(answer).position);
      while (taken.has(offset)) offset = free.firstAfter(offset);
      taken.set(offset, input.value);
      ofAll.note(offset, answer);
      ofUnseen.note(offset, answer);
    }
  }
  if (taken.size === 0) return null;
  const limits = [
    ...entries.map(({ offset, value, by }) => ({ offset, later: appends.get(value)!, by })),
    ...spans.filter(({ read }) => read.isFinal).map(({ read, first }) => ({ offset: first, later: read, by: read })),
  ];
  for (const { offset, later, by } of limits) {
    const unseen = ofUnseen.atCallOf(later);
    if (unseen.position < offset) continue;
    const text = `the acknowledged entry ${taken.get(unseen.position)} is not in the log`;
    return anomaly('lost', text, unseen.by, later, by);
  }
  return null;
}

function conflict({ offset, value, by }: Sighting, there?: Sighting, same?: Sighting): Anomaly | null {
  if (there?.by.input.op === 'append')
    return anomaly(
      'lost',
      `${there.value} was acknowledged at offset ${offset}, but later ${value} is at that offset`,
      there.by,
      by,
    );
  if (there !== undefined)
    return anomaly('diverged', `offset ${offset} holds both ${there.value} and ${value}`, there.by, by);
  if (same === undefined) return null;
  const text = `${value} was sent once, and is at offsets ${same.offset} and ${offset}`;
  return { ...anomaly('duplicated', text, same.by, by), duplicate: { value, hasOnlyMoved: false } };
}

/**
 * A node that has applied an entry twice has all later ones at higher offsets, which looks like the loss of `there`.
 * Only the words change, because users have stored the name of the anomaly in their accepted failures.
 */
function displacement(
  answers: readonly Attempt[],
  there: Sighting,
  by: Attempt,
  same?: Sighting,
): Pick<Anomaly, 'text' | 'duplicate'> | undefined {
  const { node } = by;
  // After a loss, the offset goes to a newer entry.
  if (same === undefined || same.offset > there.offset) return undefined;
  const values = new Map<number, string>();
  for (const read of only(answers, 'read', 'poll').filter((each) => each.node === node))
    for (const { offset, value } of entriesOf(read)) if (!values.has(offset)) values.set(offset, value);
  const offsets = Map.groupBy(
    [...values.keys()].sort((one, other) => one - other),
    (offset) => values.get(offset)!,
  );
  const moved = offsets.get(there.value)?.[0] ?? -1;
  const [value, [first, second] = []] = [...offsets].find(([, all]) => all.length > 1 && all[1]! <= there.offset) ?? [];
  if (moved <= there.offset) return undefined;
  const text =
    value === undefined
      ? `${there.value} has moved from offset ${there.offset} to ${moved} on ${node}, as if duplicates had come before it`
      : `${value} is a duplicate: ${node} has it at offsets ${first} and ${second}, and has ${there.value} at ${moved} instead of ${there.offset}`;
  return { text, duplicate: { value: value ?? there.value, hasOnlyMoved: value === undefined } };
}

function disorder(read: Read): Anomaly | null {
  let least = read.input.from;
  for (const { offset } of entriesOf(read)) {
    if (offset < least)
      return anomaly('reordered', `a read returned offset ${offset} where at least ${least} had to come`, read);
    least = offset + 1;
  }
  return null;
}

/** An entry that the read skips, or that a final read does not reach. Entries before `keptFrom` may be missing. */
function hole(read: Read, keptFrom: number, log: readonly Sighting[], appends: Appends): Anomaly | null {
  const entries = entriesOf(read).filter(({ offset }) => offset >= keptFrom);
  const start = firstFrom(log, keptFrom, ({ offset }) => offset);
  const first = log[start];
  if (first !== undefined && first.offset < (compactionOf(read) ?? 0)) {
    const text = `${read.node} has dropped ${first.value} at offset ${first.offset}, which no client had trimmed`;
    return anomaly('trimmed too far', text, first.by, read);
  }
  const skipped = entries.findIndex(({ offset }, at) => log[start + at]!.offset !== offset);
  if (skipped < 0 && !read.isFinal) return null;
  const isDue = ({ by, value }: Sighting): boolean =>
    Math.min(by.returnSeq, appends.get(value)!.returnSeq) < read.callSeq;
  const missing = skipped < 0 ? log.slice(start + entries.length).find(isDue) : log[start + skipped];
  if (missing === undefined) return null;
  const append = appends.get(missing.value)!;
  const how = skipped < 0 ? `the log of ${read.node} ends before` : 'a read skips';
  const entry = `entry ${missing.value} at offset ${missing.offset}`;
  return append.returnSeq < read.callSeq
    ? anomaly('lost', `${how} the acknowledged ${entry}`, append, missing.by, read)
    : anomaly('diverged', `${how} the ${entry}, which another operation shows`, missing.by, read);
}
