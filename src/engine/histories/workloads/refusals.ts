/** The answer `false` says that a lease has ended, or that a lock is taken. These checks find it where that cannot be so. */
import { type Anomaly, type Attempt, anomaly, answersOf, isOk, only } from './attempt.ts';
import { isCalm, msBetween, overdue } from './overdue.ts';

const isRefused = (attempt: Attempt): boolean => isOk(attempt) && attempt.output === false;

/** The key with a lease, or the owner of a lock. */
const holderOf = ({ input }: Attempt): unknown => Reflect.get(input, 'key') ?? Reflect.get(input, 'owner');

/** A lease lasts for `leaseMs` from the request that has granted or renewed it, unless its owner releases it. */
export function refusedRenewal(history: readonly Attempt[], leaseMs = 0): Anomaly | null {
  for (const [holder, requests] of Map.groupBy(only(history, 'lease', 'acquire', 'renew', 'release'), holderOf)) {
    const [release] = only(requests, 'release');
    for (const renewal of only(requests, 'renew').filter(isRefused)) {
      if (release !== undefined && release.callSeq < renewal.returnSeq) continue;
      const grant = requests.findLast((each) => isOk(each) && !isRefused(each) && each.returnSeq < renewal.callSeq);
      if (grant === undefined || renewal.returnUs! >= grant.callUs + leaseMs * 1_000) continue;
      const ageMs = Math.floor((renewal.returnUs! - grant.callUs) / 1_000);
      const text = `the renewal of ${holder} was refused ${ageMs} ms after its lease of ${leaseMs} ms had begun`;
      return anomaly('renewal refused', text, grant, renewal);
    }
  }
  return null;
}

/**
 * A lease may end late, so only a release frees the lock for certain. An owner that has walked away has lost it when a
 * later request gets it. A request that overlaps another may lose to it. One without an answer may take the lock once,
 * and has done so before the next calm.
 */
export function refusedLock(history: readonly Attempt[]): Anomaly | null {
  const releases = Map.groupBy(only(history, 'release').filter(isOk), holderOf);
  const acquires = only(history, 'acquire');
  /** The answer after which the owners that have released the lock cannot have it. */
  let freedBy: Attempt | undefined;
  /** The answers which show that someone has the lock, and may never release it. */
  let held: Attempt[] = [];
  let unanswered: Attempt[] = [];
  for (const [at, acquire] of acquires.entries()) {
    if (acquire.outcome === 'unknown') {
      unanswered.push(acquire);
      continue;
    }
    const isAlone =
      (freedBy?.returnSeq ?? -1) < acquire.callSeq && (acquires[at + 1]?.callSeq ?? Infinity) > acquire.returnSeq;
    if (isAlone && held.length === 0 && isRefused(acquire)) {
      const text = `${acquire.input.owner} was refused the lock while nobody held it`;
      if (unanswered.shift() === undefined) return anomaly('lock refused', text, freedBy, acquire);
      held.push(acquire);
    }
    const isGranted = isOk(acquire) && !isRefused(acquire);
    const release = releases.get(holderOf(acquire))?.find(({ callSeq }) => callSeq > acquire.returnSeq);
    if (isGranted) held = held.filter(({ returnSeq }) => returnSeq > acquire.callSeq);
    if (isGranted) unanswered = unanswered.filter(({ callUs }) => callUs >= (acquire.calmSinceUs ?? 0));
    if (isGranted && release === undefined) held.push(acquire);
    const end = (isGranted && release) || acquire;
    if (end.returnSeq > (freedBy?.returnSeq ?? -1)) freedBy = end;
  }
  return null;
}

/** The calm requests for a lock, by the last grant or renewal before them. */
function requestsAfterClaims(history: readonly Attempt[]): Map<Attempt, Attempt[]> {
  const claims = answersOf(only(history, 'acquire', 'renew')).filter((each) => !isRefused(each));
  const claimBefore = (request: Attempt): Attempt | undefined =>
    claims.findLast((each) => each !== request && each.callSeq < request.returnSeq);
  const groups = Map.groupBy(only(history, 'acquire').filter(isCalm), claimBefore);
  groups.delete(undefined);
  return groups as Map<Attempt, Attempt[]>;
}

/** Also after a release, because a request without an answer may have taken the lock, and its lease must end too. */
export function lateExpiry(history: readonly Attempt[], leaseMs: number): Anomaly | null {
  for (const [claim, requests] of requestsAfterClaims(history)) {
    const [first, last] = overdue(requests.filter(isRefused), claim.returnUs!, leaseMs) ?? [];
    if (last === undefined) continue;
    const text = `the lock was still refused ${msBetween(claim, last)} ms after the lease of ${holderOf(claim)} had begun, although leaseMs is ${leaseMs}`;
    return anomaly('lock expires late', text, claim, first, last);
  }
  return null;
}

/** The leases that have begun in a calm, and whose end has let another owner in during the same calm. */
export function calmExpiries(history: readonly Attempt[]): number {
  const releases = Map.groupBy(only(history, 'release'), holderOf);
  const ends = (claim: Attempt, each: Attempt): boolean =>
    !isRefused(each) &&
    each.calmSinceUs === claim.calmSinceUs &&
    !releases.get(holderOf(claim))?.some(({ callSeq }) => callSeq < each.returnSeq);
  return [...requestsAfterClaims(history)].filter(([claim, requests]) => requests.some((each) => ends(claim, each)))
    .length;
}
