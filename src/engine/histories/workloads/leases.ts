import {
  type Anomaly,
  type Attempt,
  anomaly,
  answersOf,
  type InputOf,
  isOk,
  itemsOf,
  only,
  unwritten,
  type WatchEvent,
} from './attempt.ts';
import { isCalm, msBetween, overdue } from './overdue.ts';

type Lease = Attempt<InputOf<'lease'>>;

/** Checks keys with a lease. Each lives for at least `leaseMs` from the request that granted or renewed it, and then ends for good. */
export function checkLeases(history: readonly Attempt[], leaseMs: number): Anomaly | null {
  const usesByKey = Map.groupBy(only(history, 'get', 'renew'), ({ input }) => input.key);
  const watchedEnds = watchedEndsIn(history);
  for (const [key, leases] of Map.groupBy(only(history, 'lease'), ({ input }) => input.key)) {
    const uses = usesByKey.get(key) ?? [];
    // An imported history may have tried a key several times.
    for (const lease of leases.length > 1 ? leases.filter(isOk) : leases) {
      const own = leases.length > 1 ? uses.filter(({ callSeq }) => callSeq > lease.returnSeq) : uses;
      const polls = leases.length > 1 ? [] : (watchedEnds.get(key) ?? []);
      const found = ungranted(lease, own) ?? wrongEnd(lease, own, polls, leaseMs) ?? missingEnd(lease, own, leaseMs);
      if (found !== null) return found;
    }
  }
  return null;
}

/** By key: the polls that have delivered its deletion. */
function watchedEndsIn(history: readonly Attempt[]): Map<string, Attempt[]> {
  const ends = new Map<string, Attempt[]>();
  for (const poll of only(history, 'poll'))
    for (const { key, value } of itemsOf<WatchEvent>(poll))
      if (value === null) ends.set(key, [...(ends.get(key) ?? []), poll]);
  return ends;
}

const findsKey = (use: Attempt): boolean => isOk(use) && use.output !== null && use.output !== false;

function ungranted(lease: Lease, uses: readonly Attempt[]): Anomaly | null {
  const { key, value } = lease.input;
  for (const use of uses.filter(findsKey)) {
    const seen = use.output === true ? value : (use.output as string);
    const found = unwritten(seen, seen === value ? lease : undefined, use);
    if (found !== null) return use.output === true ? { ...found, text: `${key} was renewed without a lease` } : found;
  }
  return null;
}

function lastRenewal(lease: Lease, uses: readonly Attempt[]): Attempt {
  return uses.findLast((use) => findsKey(use) && use.output === true && use.callSeq > lease.callSeq) ?? lease;
}

function ageText(read: Attempt, renewal: Attempt, leaseMs: number): string {
  const ageMs = Math.floor((read.returnUs! - renewal.callUs) / 1_000);
  return `${ageMs} ms after its lease of ${leaseMs} ms was ${renewal.input.op === 'lease' ? 'granted' : 'renewed'}`;
}

function wrongEnd(lease: Lease, uses: readonly Attempt[], polls: readonly Attempt[], leaseMs: number): Anomaly | null {
  const { key } = lease.input;
  const [start] = answersOf([lease, ...uses.filter(findsKey)]);
  if (start === undefined) return null;
  // Only a read or a watch shows the end. A server may refuse a renewal before it has removed the key.
  const reads = uses.filter(({ output, callSeq }) => output === null && callSeq > start.returnSeq);
  const [end] = answersOf([...reads, ...polls]);
  if (end === undefined) return null;
  const later = uses.find((use) => use.callSeq > end.returnSeq && findsKey(use));
  if (later !== undefined) {
    const text = `${key} was ${later.output === true ? 'renewed' : 'read'} after its lease had ended`;
    return anomaly('ended lease is back', text, lease, start, end, later);
  }
  const renewal = lastRenewal(lease, uses);
  if (end.returnUs! >= renewal.callUs + leaseMs * 1_000) return null;
  return anomaly('lease ends early', `${key} was gone ${ageText(end, renewal, leaseMs)}`, lease, start, renewal, end);
}

/** A server may count from as late as its answer. By the time of a final read, no request is still on its way. */
function missingEnd(lease: Lease, uses: readonly Attempt[], leaseMs: number): Anomaly | null {
  for (const read of uses.filter((use) => use.isFinal && use.input.op === 'get' && findsKey(use))) {
    const renewals = only(uses, 'renew').filter(
      (renew) => renew.callSeq <= read.returnSeq && (renew.outcome === 'unknown' || findsKey(renew)),
    );
    const mayLast = ({ callUs, returnUs }: Attempt): boolean => read.callUs <= (returnUs ?? callUs) + leaseMs * 1_000;
    if (mayLast(lease) || renewals.some(mayLast)) continue;
    const renewal = lastRenewal(lease, renewals);
    const text = `${lease.input.key} was still there ${ageText(read, renewal, leaseMs)}`;
    return anomaly('lease never ends', text, lease, renewal, read);
  }
  return null;
}

/** The answers about each key with a lease that was seen to be gone, in the order of their calls. */
function endedLeases(history: readonly Attempt[]): Attempt<InputOf<'lease' | 'get' | 'renew'>>[][] {
  const byKey = Map.groupBy(only(history, 'lease', 'get', 'renew'), ({ input }) => input.key);
  return [...byKey.values()].filter(
    (uses) => uses[0]!.input.op === 'lease' && only(uses, 'get').some((get) => isOk(get) && get.output === null),
  );
}

/** A key that outlasts its lease by far. If it never goes, the final reads report that instead. */
export function lateLease(history: readonly Attempt[], leaseMs = 0): Anomaly | null {
  for (const uses of endedLeases(history)) {
    const requests = only(uses, 'lease', 'renew');
    const grants = requests.filter((each) => isOk(each) && each.output !== false);
    const grantBefore = (read: Attempt): Attempt | undefined =>
      answersOf(grants.filter(({ callSeq }) => callSeq < read.returnSeq)).at(-1);
    for (const [grant, reads] of Map.groupBy(only(uses, 'get').filter(findsKey), grantBefore)) {
      const [first, last] = (grant && overdue(reads, grant.returnUs!, leaseMs)) ?? [];
      if (grant === undefined || last === undefined) continue;
      const text = `${uses[0]!.input.key} was still there ${msBetween(grant, last)} ms after its lease of ${leaseMs} ms had begun`;
      return anomaly('lease ends late', text, grant, first, last);
    }
  }
  return null;
}

/** The leases that have begun and ended in one calm. */
export function calmLeases(history: readonly Attempt[]): number {
  const endsInCalm = (uses: readonly Attempt[]): boolean =>
    isCalm(uses[0]!) &&
    only(uses, 'get').some((get) => get.output === null && get.calmSinceUs === uses[0]!.calmSinceUs);
  return endedLeases(history).filter(endsInCalm).length;
}
