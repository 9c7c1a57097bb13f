/** The changes of a store with revisions, as far as the answers of writes and the events of watches show them. */
import { type Anomaly, type Attempt, anomaly, type InputOf, isOk, itemsOf, only, type WatchEvent } from './attempt.ts';
import { changeText } from './words.ts';

export type Write = Attempt<InputOf<'put' | 'cas' | 'delete'>>;

export interface Change extends WatchEvent {
  readonly write: Write;
  /** The first operation that showed the revision. */
  readonly by: Attempt;
}

export interface Changes {
  /** In the order of their revisions. */
  readonly numbered: readonly Change[];
  /** The writes without an answer that no watch has delivered. */
  readonly unnumbered: readonly Write[];
}

export const writesOf = (history: readonly Attempt[]): Write[] => only(history, 'put', 'cas', 'delete');
export const hasRevision = (write: Attempt): boolean => isOk(write) && typeof write.output === 'number';

export const isOfLease = ({ key }: WatchEvent): boolean => /^lease\d+$/.test(key);
/** The events that writes with revisions must explain. watched-leases.ts checks the others. */
export const eventsOfWrites = (poll: Attempt): WatchEvent[] =>
  itemsOf<WatchEvent>(poll).filter((each) => !isOfLease(each));

export function writtenBy({ input }: Write): string | null {
  if (input.op === 'delete') return null;
  return input.op === 'put' ? input.value : input.to;
}

function changeOf(write: Write): Change {
  return { revision: write.output as number, key: write.input.key, value: writtenBy(write), write, by: write };
}

/** Returns an anomaly if an event contradicts the writes. */
export function changesIn(history: readonly Attempt[]): Changes | Anomaly {
  const writes = writesOf(history);
  const known = new Map(writes.filter(hasRevision).map((write) => [write.output, changeOf(write)]));
  const unanswered = writes.filter(({ outcome }) => outcome === 'unknown');
  const textOf = (write: Write): string => changeText(changeOf(write));
  const unused = Map.groupBy(unanswered, textOf);
  const deliveries = only(history, 'poll')
    .filter(isOk)
    .flatMap((poll) => eventsOfWrites(poll).map((event) => ({ event, poll })));
  // The deletes of a key look alike, so the one that was sent first gets the lowest revision.
  for (const { event, poll } of deliveries.sort((one, other) => one.event.revision - other.event.revision)) {
    const there = known.get(event.revision);
    if (there?.key === event.key && there.value === event.value) continue;
    const delivery = `a watch on ${poll.node} delivered ${changeText(event)} as revision ${event.revision}`;
    if (there !== undefined)
      return anomaly('watch diverges', `${delivery}, which is also that of ${changeText(there)}`, there.by, poll);
    const write = unused.get(changeText(event))?.shift();
    if (write === undefined || write.callSeq > poll.returnSeq)
      return anomaly('watch invents', `${delivery}, which no write explains`, poll);
    known.set(event.revision, { ...event, write, by: poll });
  }
  return {
    numbered: [...known.values()].sort((one, other) => one.revision - other.revision),
    // While one of the deletes of a key is left over, it could be any of them.
    unnumbered: unanswered.filter((write) => unused.get(textOf(write))!.length > 0),
  };
}
