/**
 * Checks that watches deliver the start and the end of each key with a lease, once and in order. No answer has the revisions of those
 * changes, so the writes before and after them bound those.
 */
import { type Anomaly, type Attempt, anomaly, answersOf, isOk, itemsOf, only, type WatchEvent } from './attempt.ts';
import { hasRevision, isOfLease, writesOf } from './changes.ts';
import { changeText } from './words.ts';

export const LEASE_NOT_WATCHED = 'watch skips a lease';

export const leaseEventsIn = (history: readonly Attempt[]): WatchEvent[] =>
  only(history, 'poll')
    .flatMap((poll) => itemsOf<WatchEvent>(poll))
    .filter(isOfLease);

/** An adapter may watch only the other keys, so nothing is demanded until some watch has delivered one of these. */
export function skippedLease(history: readonly Attempt[]): Anomaly | null {
  if (leaseEventsIn(history).length === 0) return null;
  const writes = writesOf(history).filter(hasRevision);
  const revisionsOf = (some: readonly Attempt[]): number[] => some.map(({ output }) => output as number);
  const watches = [...Map.groupBy(only(history, 'poll').filter(isOk), ({ input }) => input.watcher).values()];
  for (const lease of only(history, 'lease').filter(isOk)) {
    const { key } = lease.input;
    const before =
      revisionsOf(writes.filter(({ returnSeq }) => returnSeq < lease.callSeq)).sort((a, b) => b - a)[0] ?? 0;
    const end = answersOf(only(history, 'get')).find(
      ({ input, output, callSeq }) => input.key === key && output === null && callSeq > lease.returnSeq,
    );
    for (const proof of end === undefined ? [lease] : [lease, end]) {
      const [after] = revisionsOf(writes.filter(({ callSeq }) => callSeq > proof.returnSeq)).sort((a, b) => a - b);
      if (after === undefined) continue;
      for (const polls of watches) {
        const own = leaseEventsIn(polls).filter((event) => event.key === key);
        const isFromBefore = polls[0]!.input.from <= before + 1 || own.length > 0;
        const passing = polls.find((poll) => itemsOf<WatchEvent>(poll).some(({ revision }) => revision >= after));
        const isDelivered = proof === lease ? own.length > 0 : own.some(({ value }) => value === null);
        if (passing === undefined || !isFromBefore || isDelivered) continue;
        const text = `a watch on ${passing.node} skipped the ${proof === lease ? 'start' : 'end'} of ${key}`;
        return anomaly(LEASE_NOT_WATCHED, text, lease, proof, passing);
      }
    }
  }
  return null;
}

/** Several leases may end in one revision, and a renewal may write its key again. */
export function wrongLeaseEvent(history: readonly Attempt[]): Anomaly | null {
  const leases = Map.groupBy(only(history, 'lease'), ({ input }) => input.key);
  const revisions = new Map<string, number>();
  const latest = new Map<string, WatchEvent>();
  for (const poll of only(history, 'poll')) {
    const { watcher, from } = poll.input;
    for (const event of itemsOf<WatchEvent>(poll)) {
      const [least, before] = [revisions.get(watcher) ?? from, latest.get(`${watcher} ${event.key}`)];
      revisions.set(watcher, event.revision);
      latest.set(`${watcher} ${event.key}`, event);
      const text = `a watch on ${poll.node} delivered ${changeText(event)} as revision ${event.revision}`;
      if (event.revision < least) return anomaly('watch goes back', `${text}, after revision ${least}`, poll);
      if (!isOfLease(event)) continue;
      const lease = leases.get(event.key)?.find(({ input }) => event.value === null || input.value === event.value);
      if (lease === undefined || lease.outcome === 'not-done')
        return anomaly('watch invents', `${text}, which no lease explains`, poll);
      if (before?.revision === event.revision || before?.value === null)
        return anomaly('watch goes back', `${text}, after ${changeText(before)}`, lease, poll);
    }
  }
  return null;
}
