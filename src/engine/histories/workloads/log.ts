/** Checks one partition of a log. A reader may lag behind, but what it sees must be a part of the one log, without holes. */
import {
  type Anomaly,
  type Attempt,
  anomaly,
  compactionOf,
  firstFrom,
  type InputOf,
  inversion,
  isOk,
  itemsOf,
  type LogEntry,
  only,
  unwritten,
} from './attempt.ts';

/** An entry, and the first operation that showed it. */
interface Sighting extends LogEntry {
  readonly by: Attempt;
}

type Read = Attempt<InputOf<'read' | 'poll'>>;
type Appends = ReadonlyMap<string, Attempt<InputOf<'append'>>>;

function entriesOf(attempt: Attempt): readonly LogEntry[] {
  const { input, output } = attempt;
  if (input.op === 'read' || input.op === 'poll') return itemsOf(attempt);
  return input.op === 'append' && typeof output === 'number' ? [{ offset: output, value: input.value }] : [];
}

export function checkLog(history: readonly Attempt[]): Anomaly | null {
  const appends: Appends = new Map(only(history, 'append').map((each) => [each.input.value, each]));
  const byOffset = new Map<number, Sighting>();
  const byValue = new Map<string, Sighting>();
  for (const by of history.filter(isOk).sort((one, other) => one.returnSeq - other.returnSeq)) {
    for (const { offset, value } of entriesOf(by)) {
      const [there, same] = [byOffset.get(offset), byValue.get(value)];
      if (there?.value === value) continue;
      const sighting = { offset, value, by };
      const found = unwritten(value, appends.get(value), by) ?? conflict(sighting, there, same);
      if (found !== null) return found;
      byOffset.set(offset, sighting);
      byValue.set(value, sighting);
    }
  }
  const log = [...byOffset.values()].sort((one, other) => one.offset - other.offset);
  const trims = only(history, 'trim').filter(({ outcome }) => outcome !== 'not-done');
  // An entry whose offset nobody has seen may have been trimmed.
  const trimmedSeq = trims.at(-1)?.callSeq ?? -1;
  const unseen = [...appends.values()].find(
    (each) => isOk(each) && !byValue.has(each.input.value) && each.callSeq > trimmedSeq,
  );
  for (const read of only(history, 'read', 'poll').filter(isOk)) {
    const keptFrom = trims.reduce(
      (most, { callSeq, input }) => (callSeq < read.returnSeq ? Math.max(most, input.before) : most),
      read.input.from,
    );
    const found = disorder(read) ?? hole(read, keptFrom, log, appends);
    if (found !== null) return found;
    if (read.isFinal && unseen !== undefined && unseen.returnSeq < read.callSeq)
      return anomaly('lost', `the acknowledged entry ${unseen.input.value} is not in the log`, unseen, read);
  }
  const placed = log.map(({ value }) => appends.get(value)!);
  const pair = inversion(placed, ({ input }) => byValue.get(input.value)!.offset);
  if (pair === null) return null;
  const [first, second] = [byValue.get(pair[0].input.value)!, byValue.get(pair[1].input.value)!];
  const text = `${first.value} was acknowledged before ${second.value} was sent, but comes after it in the log`;
  return anomaly('reordered', text, ...pair, first.by, second.by);
}

function conflict({ offset, value, by }: Sighting, there?: Sighting, same?: Sighting): Anomaly | null {
  if (there?.by.input.op === 'append')
    return anomaly(
      'lost',
      `${there.value} was acknowledged at offset ${offset}, where ${value} is later`,
      there.by,
      by,
    );
  if (there !== undefined)
    return anomaly('diverged', `offset ${offset} holds both ${there.value} and ${value}`, there.by, by);
  if (same === undefined) return null;
  return anomaly('duplicated', `${value} was sent once, and is at offsets ${same.offset} and ${offset}`, same.by, by);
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
