import { type Anomaly, type Attempt, anomaly, answersOf, type InputOf, isOk, only } from './attempt.ts';

/** The time for which one owner had the lock. */
interface Tenure {
  readonly acquire: Attempt<InputOf<'acquire'>>;
  /** The first answer which says that the owner has the lock. */
  readonly start: Attempt;
  /** The last request that got or renewed it. */
  readonly latest: Attempt;
  readonly releaseSeq: number;
  readonly expiryUs: number;
}

/**
 * Checks a lock. An owner certainly holds it from the answer until it first asks to release it. A lease is counted from
 * the request, because the owner cannot know when the server began to count. A successful renewal says that the owner has
 * held the lock all along.
 */
export function checkLock(history: readonly Attempt[], leaseMs = Infinity): Anomaly | null {
  const effective = only(history, 'acquire', 'renew', 'release').filter(
    (each) => each.outcome === 'unknown' || (isOk(each) && (each.input.op === 'release' || each.output !== false)),
  );
  const owners = [...Map.groupBy(effective, ({ input }) => input.owner).values()];
  const tenures = owners.flatMap((requests) => tenureOf(requests, leaseMs) ?? []);
  tenures.sort((one, other) => one.start.returnSeq - other.start.returnSeq);
  return twoHolders(tenures) ?? staleToken(tenures, leaseMs) ?? owners.map(wrongRenewal).find(Boolean) ?? null;
}

function tenureOf(requests: readonly Attempt[], leaseMs: number): Tenure | undefined {
  const [acquire] = only(requests, 'acquire');
  const claims = only(requests, 'acquire', 'renew').filter((each) => each === acquire || isOk(each));
  const [start] = answersOf(claims);
  if (acquire === undefined || start === undefined) return undefined;
  const latest = claims.at(-1)!;
  const release = only(requests, 'release').find(({ returnSeq }) => returnSeq >= latest.callSeq);
  return {
    acquire,
    start,
    latest,
    releaseSeq: release?.callSeq ?? Infinity,
    expiryUs: latest.callUs + leaseMs * 1_000,
  };
}

/** Whether `tenure` can have ended before the other one began. */
function mayPrecede(tenure: Tenure, { start }: Tenure): boolean {
  if (start.returnSeq < tenure.latest.callSeq) return false;
  return tenure.releaseSeq <= start.returnSeq || tenure.expiryUs <= start.returnUs!;
}

function twoHolders(tenures: readonly Tenure[]): Anomaly | null {
  let holders: Tenure[] = [];
  for (const next of tenures) {
    holders = holders.filter((each) => !mayPrecede(each, next));
    const holder = holders.find((each) => !mayPrecede(next, each));
    if (holder !== undefined) {
      const text = `${next.acquire.input.owner} got the lock while ${holder.acquire.input.owner} held it`;
      return anomaly('two holders', text, holder.start, holder.latest, next.start);
    }
    holders.push(next);
  }
  return null;
}

/** The owners must be able to follow each other in the order of their tokens. */
function staleToken(tenures: readonly Tenure[], leaseMs: number): Anomaly | null {
  const tokenOf = ({ acquire }: Tenure): number => acquire.output as number;
  const falling = tenures
    .filter(({ acquire }) => isOk(acquire) && typeof acquire.output === 'number')
    .sort((one, other) => tokenOf(other) - tokenOf(one));
  let earliest: Tenure | undefined;
  for (const [at, tenure] of falling.entries()) {
    const above = falling[at - 1];
    if (above !== undefined && tokenOf(above) === tokenOf(tenure)) return tokenAnomaly(above, tenure, leaseMs);
    if (earliest !== undefined && !mayPrecede(tenure, earliest)) return tokenAnomaly(earliest, tenure, leaseMs);
    if (earliest === undefined || tenure.start.returnSeq < earliest.start.returnSeq) earliest = tenure;
  }
  return null;
}

function tokenAnomaly({ acquire: first }: Tenure, { acquire: second }: Tenure, leaseMs: number): Anomaly {
  const late = [first, second].find(({ callUs, returnUs }) => returnUs! - callUs > leaseMs * 1_000);
  const hint = late ? `, and ${late.input.owner} had waited for the lock longer than its lease of ${leaseMs} ms` : '';
  const text = `the fencing token ${second.output} was given out after ${first.output}${hint}`;
  return anomaly('stale token', text, first, second);
}

/** A renewal that succeeds before its owner can have had the lock, or after it has released it. */
function wrongRenewal(requests: readonly Attempt[]): Anomaly | null {
  const [acquire] = only(requests, 'acquire');
  const [start] = answersOf(only(requests, 'acquire', 'renew'));
  for (const renewal of only(requests, 'renew').filter(isOk)) {
    const release = only(requests, 'release').find(
      ({ callSeq, returnSeq }) => callSeq > start!.returnSeq && returnSeq < renewal.callSeq,
    );
    if (release === undefined && acquire !== undefined && acquire.callSeq <= renewal.returnSeq) continue;
    const text = `${renewal.input.owner} renewed a lock that it ${release ? 'had released' : 'had not got'}`;
    return anomaly('renewed without the lock', text, acquire, release, renewal);
  }
  return null;
}
