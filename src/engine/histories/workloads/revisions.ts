/** Checks a store that numbers all its changes in one sequence, and the watches that deliver that sequence. */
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
  only,
  type WatchEvent,
} from './attempt.ts';
import { changeText, inputText } from './words.ts';

type Write = Attempt<InputOf<'put' | 'cas' | 'delete'>>;
type Poll = Attempt<InputOf<'poll'>>;

/** A change, and the first operation that showed its revision. */
interface Change extends WatchEvent {
  readonly by: Attempt;
}

const writesOf = (history: readonly Attempt[]): Write[] => only(history, 'put', 'cas', 'delete');
const hasRevision = ({ output }: Write): boolean => typeof output === 'number';

function changeOf(by: Write): Change {
  const { input, output } = by;
  const value = input.op === 'delete' ? null : input.op === 'put' ? input.value : input.to;
  return { revision: output as number, key: input.key, value, by };
}

export function checkRevisions(history: readonly Attempt[]): Anomaly | null {
  const writes = writesOf(history).filter(hasRevision);
  const twins = [...Map.groupBy(writes, ({ output }) => output).values()].find(({ length }) => length > 1);
  const [first, second] = twins ?? inversion(writes, ({ output }) => output as number) ?? [];
  if (first === undefined || second === undefined) return null;
  const text = `${inputText(second.input)} got revision ${second.output}, although ${inputText(first.input)} had got revision ${first.output}`;
  return anomaly(twins ? 'revision repeats' : 'revision falls', text, first, second);
}

/** Each poll must continue the one sequence of changes at its `from`, unless it reports a compaction. */
export function checkWatches(history: readonly Attempt[]): Anomaly | null {
  const polls = only(history, 'poll').filter(isOk);
  const changes = changesIn(writesOf(history), polls);
  if (!Array.isArray(changes)) return changes;
  const openings = new Map(only(history, 'watch').map((each) => [each.input.watcher, each]));
  const found = [repeat, gap].flatMap((check) =>
    polls.flatMap((poll) => check(poll, openings.get(poll.input.watcher), changes, polls) ?? []),
  );
  return found[0] ?? null;
}

/** All known changes in the order of their revisions, or else an event that contradicts the writes. */
function changesIn(writes: readonly Write[], polls: readonly Poll[]): Change[] | Anomaly {
  const known = new Map(writes.filter(hasRevision).map((write) => [write.output, changeOf(write)]));
  // Each write without an answer explains one more revision.
  const unanswered = Map.groupBy(
    writes.filter(({ outcome }) => outcome === 'unknown'),
    (write) => changeText(changeOf(write)),
  );
  for (const poll of polls) {
    for (const event of itemsOf<WatchEvent>(poll)) {
      const [there, what] = [known.get(event.revision), changeText(event)];
      if (there !== undefined && changeText(there) === what) continue;
      const delivery = `a watch on ${poll.node} delivered ${what} as revision ${event.revision}`;
      if (there !== undefined)
        return anomaly('watch diverges', `${delivery}, which is also that of ${changeText(there)}`, there.by, poll);
      const write = unanswered.get(what)?.shift();
      if (write === undefined || write.callSeq > poll.returnSeq)
        return anomaly('watch invents', `${delivery}, which no write explains`, poll);
      known.set(event.revision, { ...event, by: poll });
    }
  }
  return [...known.values()].sort((one, other) => one.revision - other.revision);
}

function repeat(poll: Poll, opening: Attempt | undefined): Anomaly | null {
  let least = poll.input.from;
  for (const { revision } of itemsOf<WatchEvent>(poll)) {
    if (revision < least)
      return anomaly(
        'watch goes back',
        `a watch on ${poll.node} delivered revision ${revision} where at least ${least} had to come`,
        opening,
        poll,
      );
    least = revision + 1;
  }
  return null;
}

function gap(
  poll: Poll,
  opening: Attempt<InputOf<'watch'>> | undefined,
  changes: readonly Change[],
  polls: readonly Poll[],
): Anomaly | null {
  const events = itemsOf<WatchEvent>(poll);
  const start = firstFrom(changes, poll.input.from, ({ revision }) => revision);
  const skipped = events.findIndex(({ revision }, at) => changes[start + at]?.revision !== revision);
  const missing = changes[start + (skipped < 0 ? events.length : skipped)];
  if (missing === undefined || (skipped < 0 && !poll.isFinal)) return null;
  const what = `revision ${missing.revision} (${changeText(missing)})`;
  if (skipped < 0)
    return anomaly('watch stalls', `a watch on ${poll.node} never delivered ${what}`, missing.by, opening, poll);
  // Deletes and the start of a watch take paths of their own through a server, so their findings have names of their own.
  const where = missing.revision === opening?.input.from ? ' at its start' : '';
  const report = polls.find((each) => compactionOf(each) === missing.revision);
  const text = `a watch on ${poll.node} skipped ${what}${report ? ', which was reported as the first that a compaction had kept' : where}`;
  return anomaly(
    `watch skips a ${missing.value === null ? 'delete' : 'put'}${where}`,
    text,
    missing.by,
    report,
    opening,
    poll,
  );
}
