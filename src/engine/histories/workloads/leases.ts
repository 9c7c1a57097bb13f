import { type Anomaly, type Attempt, anomaly, type InputOf, isOk, only, unwritten } from './attempt.ts';

/** Checks keys with a lease. Each lives for at least `leaseMs` from the request that granted or renewed it, and then ends for good. */
export function checkLeases(history: readonly Attempt[], leaseMs: number): Anomaly | null {
  const usesByKey = Map.groupBy(only(history, 'get', 'renew').filter(isOk), ({ input }) => input.key);
  for (const lease of only(history, 'lease').filter(isOk)) {
    const uses = (usesByKey.get(lease.input.key) ?? []).filter(({ callSeq }) => callSeq > lease.returnSeq);
    const found = checkLease(lease, uses, leaseMs);
    if (found !== null) return found;
  }
  return null;
}

function checkLease(lease: Attempt<InputOf<'lease'>>, uses: readonly Attempt[], leaseMs: number): Anomaly | null {
  const { key, value } = lease.input;
  const foreign = uses.find(({ output }) => typeof output === 'string' && output !== value);
  if (foreign !== undefined) return unwritten(foreign.output as string, undefined, foreign);
  const renewal = uses.findLast(({ output }) => output === true) ?? lease;
  const agoMs = (use: Attempt): number => Math.floor((use.returnUs! - renewal.callUs) / 1_000);
  const since = `ms after its lease of ${leaseMs} ms was ${renewal === lease ? 'granted' : 'renewed'}`;
  // Only a read shows the end. A server may refuse a renewal before it has removed the key.
  const [end] = uses.filter(({ output }) => output === null).sort((one, other) => one.returnSeq - other.returnSeq);
  if (end === undefined) {
    const last = uses.find(({ isFinal }) => isFinal);
    return last
      ? anomaly('lease never ends', `${key} was still there ${agoMs(last)} ${since}`, lease, renewal, last)
      : null;
  }
  const later = uses.find(({ callSeq, output }) => callSeq > end.returnSeq && Boolean(output));
  if (later !== undefined) {
    const text = `${key} was ${later.output === true ? 'renewed' : 'read'} after its lease had ended`;
    return anomaly('ended lease is back', text, lease, end, later);
  }
  return agoMs(end) < leaseMs
    ? anomaly('lease ends early', `${key} was gone ${agoMs(end)} ${since}`, lease, renewal, end)
    : null;
}
