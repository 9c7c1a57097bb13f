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
import { type Change, changesIn, eventsOfWrites, hasRevision, writesOf } from './changes.ts';
import { checkSequence } from './sequence.ts';
import { changeText, inputText } from './words.ts';

type Poll = Attempt<InputOf<'poll'>>;

export function checkRevisions(history: readonly Attempt[]): Anomaly | null {
  const writes = writesOf(history).filter(hasRevision);
  const twins = [...Map.groupBy(writes, ({ output }) => output).values()].find(({ length }) => length > 1);
  const [first, second] = twins ?? inversion(writes, ({ output }) => output as number) ?? [];
  if (first === undefined || second === undefined) return null;
  const text = `${inputText(second.input)} got revision ${second.output}, although ${inputText(first.input)} had got revision ${first.output}`;
  return anomaly(twins ? 'revision repeats' : 'revision falls', text, first, second);
}

/** Each poll must continue the one sequence of changes at its `from`, unless it reports a compaction. Reads must fit it too. */
export function checkChanges(history: readonly Attempt[]): Anomaly | null {
  const changes = changesIn(history);
  if (!('numbered' in changes)) return changes;
  const polls = only(history, 'poll').filter(isOk);
  const openings = new Map(only(history, 'watch').map((each) => [each.input.watcher, each]));
  const found = [repeat, gap].flatMap((check) =>
    polls.flatMap((poll) => check(poll, openings.get(poll.input.watcher), changes.numbered, polls) ?? []),
  );
  return found[0] ?? checkSequence(history, changes);
}

function repeat(poll: Poll, opening: Attempt | undefined): Anomaly | null {
  let least = poll.input.from;
  for (const { revision } of eventsOfWrites(poll)) {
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
  const events = eventsOfWrites(poll);
  const start = firstFrom(changes, poll.input.from, ({ revision }) => revision);
  const skipped = events.findIndex(({ revision }, at) => changes[start + at]?.revision !== revision);
  const missing = changes[start + (skipped < 0 ? events.length : skipped)];
  // The next poll begins after the last event, also if that is of a lease.
  const isPassed = (itemsOf<WatchEvent>(poll).at(-1)?.revision ?? 0) > (missing?.revision ?? 0);
  if (missing === undefined || (skipped < 0 && !isPassed)) return null;
  const what = `revision ${missing.revision} (${changeText(missing)})`;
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
