import { type Anomaly, type Attempt, anomaly, type InputOf, inversion, isOk, only } from './attempt.ts';

type Grant = Attempt<InputOf<'acquire'>>;

/**
 * Checks a lock. An owner certainly holds it from the answer until it first asks to release it. A lease is counted from
 * the request, because the owner cannot know when the server began to count. A successful renewal says that the owner has
 * held the lock all along.
 */
export function checkLock(history: readonly Attempt[], leaseMs = Infinity): Anomaly | null {
  const releasedSeq = new Map<string, number>();
  for (const { input, callSeq, outcome } of only(history, 'release').reverse())
    if (outcome !== 'not-done') releasedSeq.set(input.owner, callSeq);
  const renewed = only(history, 'renew').filter(({ output }) => output === true);
  const renewals = new Map(renewed.map((each) => [each.input.owner, each]));
  const holdsAt = ({ input: { owner }, callUs }: Grant, moment: Grant): boolean =>
    moment.returnSeq < (releasedSeq.get(owner) ?? Infinity) &&
    moment.returnUs! < (renewals.get(owner)?.callUs ?? callUs) + leaseMs * 1_000;
  const grants = only(history, 'acquire').filter((each) => isOk(each) && each.output !== false);
  let holder: Grant | undefined;
  for (const grant of grants.sort((one, other) => one.returnSeq - other.returnSeq)) {
    if (!holdsAt(grant, grant)) continue;
    if (holder !== undefined && holdsAt(holder, grant))
      return anomaly(
        'two holders',
        `${grant.input.owner} got the lock while ${holder.input.owner} held it`,
        holder,
        renewals.get(holder.input.owner),
        grant,
      );
    holder = grant;
  }
  return staleToken(
    grants.filter(({ output }) => typeof output === 'number'),
    leaseMs,
  );
}

function staleToken(grants: readonly Grant[], leaseMs: number): Anomaly | null {
  const twins = [...Map.groupBy(grants, ({ output }) => output).values()].find(({ length }) => length > 1);
  const [first, second] = twins ?? inversion(grants, ({ output }) => output as number) ?? [];
  if (first === undefined || second === undefined) return null;
  const late = [first, second].find(({ callUs, returnUs }) => returnUs! - callUs > leaseMs * 1_000);
  const hint = late ? `, and ${late.input.owner} had waited for the lock longer than its lease of ${leaseMs} ms` : '';
  return anomaly(
    'stale token',
    `the fencing token ${second.output} was given out after ${first.output}${hint}`,
    first,
    second,
  );
}
