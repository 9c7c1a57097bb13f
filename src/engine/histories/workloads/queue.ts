/**
 * Checks a queue that delivers each message until it is acknowledged. A receive may return nothing for a while, unless it
 * is final. One without an answer may have taken any one message.
 */
import { allowEdit } from './allowances.ts';
import { type Anomaly, type Attempt, anomaly, answersOf, type Delivery, isOk, only, unwritten } from './attempt.ts';
import { isCalm, latestMs, msBetween, overdue } from './overdue.ts';

/** The share of `redeliveryMs` that must have passed. The rest is left for rounding, and for clocks that differ a little. */
const HIDDEN_SHARE = 0.9;

/** All that a history has about one message. */
interface Life {
  readonly value: string;
  readonly enqueue: Attempt | undefined;
  /** In the order of their answers. */
  readonly deliveries: Attempt[];
  /** Those that may have had an effect. */
  readonly acknowledgements: Attempt[];
}

function livesIn(history: readonly Attempt[]): Life[] {
  const lives = new Map<string, Life>();
  const lifeOf = (value: string, enqueue?: Attempt): Life => {
    if (!lives.has(value)) lives.set(value, { value, enqueue, deliveries: [], acknowledgements: [] });
    return lives.get(value)!;
  };
  for (const enqueue of only(history, 'enqueue')) lifeOf(enqueue.input.value, enqueue);
  for (const receive of answersOf(only(history, 'receive')))
    if (receive.output !== null) lifeOf((receive.output as Delivery).value).deliveries.push(receive);
  for (const each of only(history, 'acknowledge'))
    if (each.outcome !== 'not-done' && each.output !== false) lifeOf(each.input.message).acknowledgements.push(each);
  return [...lives.values()];
}

function firstOf(lives: readonly Life[], check: (life: Life) => Anomaly | null | undefined): Anomaly | null {
  for (const life of lives) {
    const found = check(life);
    if (found) return found;
  }
  return null;
}

export function checkQueue(history: readonly Attempt[]): Anomaly | null {
  const lives = livesIn(history);
  const drain = answersOf(only(history, 'receive')).findLast(({ isFinal, output }) => isFinal && output === null);
  const invented = firstOf(
    lives,
    ({ value, enqueue, deliveries: [first] }) => first && unwritten(value, enqueue, first),
  );
  return invented ?? (drain === undefined ? null : lost(lives, drain));
}

function lost(lives: readonly Life[], drain: Attempt): Anomaly | null {
  const proofOf = ({ enqueue, deliveries }: Life): Attempt | undefined =>
    [enqueue, ...deliveries].find((each) => each !== undefined && isOk(each) && each.returnSeq < drain.callSeq);
  const due = lives.filter(proofOf);
  const gone = due.filter(
    ({ acknowledgements, deliveries }) =>
      acknowledgements.length === 0 && deliveries.every(({ returnSeq }) => returnSeq < drain.callSeq),
  );
  const [first] = gone;
  if (first === undefined) return null;
  const text = `${drain.node} has no message left, although no client has acknowledged ${gone.length} of ${due.length}, first ${first.value}`;
  const found = anomaly('lost', text, first.enqueue, first.deliveries.at(-1), drain);
  if (gone.some(({ deliveries }) => deliveries.length === 0)) return found;
  return { ...found, edit: 'let the adapter give back each message that is not acknowledged within redeliveryMs' };
}

/** The delivery whose receipt an acknowledgement has. */
function deliveryOf({ client, input, callSeq }: Attempt, { deliveries }: Life): Attempt | undefined {
  const hasReceipt = ({ output }: Attempt): boolean =>
    JSON.stringify((output as Delivery).receipt) === JSON.stringify(Reflect.get(input, 'receipt'));
  return deliveries.findLast((each) => each.client === client && each.returnSeq < callSeq && hasReceipt(each));
}

/** Whether the message may have been due again, or have gone to another consumer, when this acknowledgement came. */
function isOutdated(acknowledgement: Attempt, life: Life, redeliveryMs: number): boolean {
  const { returnSeq, returnUs } = acknowledgement;
  const [own, { deliveries }] = [deliveryOf(acknowledgement, life), life];
  if (own === undefined) return false;
  const isReplaced = deliveries.some(
    (each) => each !== own && each.returnSeq > own.callSeq && each.callSeq < returnSeq,
  );
  return isReplaced || returnUs! - own.callUs >= HIDDEN_SHARE * redeliveryMs * 1_000;
}

/** Some queues confirm an acknowledgement with an outdated receipt, and ignore it. That has an allowance of its own. */
export function resurrectedMessage(
  history: readonly Attempt[],
  redeliveryMs: number,
  receipt: 'current' | 'outdated',
): Anomaly | null {
  return firstOf(livesIn(history), (life) => {
    const { value, deliveries, acknowledgements } = life;
    const acknowledgement = answersOf(acknowledgements).find(
      (each) => isOutdated(each, life, redeliveryMs) === (receipt === 'outdated'),
    );
    const again = deliveries.find(({ callSeq }) => callSeq > (acknowledgement?.returnSeq ?? Infinity));
    const text = `${value} was delivered again after its acknowledgement had been confirmed`;
    const found = again && anomaly('resurrected message', text, acknowledgement, again);
    return found && receipt === 'outdated' ? { ...found, edit: allowEdit('outdated receipt') } : found;
  });
}

/**
 * When a queue must keep a delivered message hidden. Most forget at a restart what they have delivered, and a clock that
 * jumps ends their timers. Some forget it at an election or a broken connection too.
 */
type Exclusion = 'always' | 'in an epoch' | 'in a calm';

const shareCalm = (one: Attempt, other: Attempt): boolean => isCalm(one) && one.calmSinceUs === other.calmSinceUs;
const shareEpoch = (one: Attempt, other: Attempt): boolean => one.epoch !== undefined && one.epoch === other.epoch;

/** The answer false says that a receipt is no longer valid. In a calm, only time or another acknowledgement ends one. */
export function refusedAcknowledgement(history: readonly Attempt[], redeliveryMs: number): Anomaly | null {
  const refusals = answersOf(only(history, 'acknowledge')).filter(({ output }) => output === false);
  const lives = new Map(livesIn(history).map((life) => [life.value, life]));
  for (const refusal of refusals) {
    const life = lives.get(Reflect.get(refusal.input, 'message'));
    const delivery = life && deliveryOf(refusal, life);
    if (!life || !delivery || !shareCalm(delivery, refusal) || isOutdated(refusal, life, redeliveryMs)) continue;
    if (life.acknowledgements.some(({ callSeq }) => callSeq < refusal.returnSeq)) continue;
    const text = `the acknowledgement of ${life.value} was refused ${msBetween(delivery, refusal)} ms after its delivery, although redeliveryMs is ${redeliveryMs}`;
    return anomaly('acknowledgement refused', text, delivery, refusal);
  }
  return null;
}

function editForDuplicate(earlier: Attempt, later: Attempt, exclusion: Exclusion): string {
  if (shareCalm(earlier, later)) return 'set exclusive: false in the workload';
  return exclusion === 'always' ? 'remove exclusive from the workload' : allowEdit('duplicated under faults');
}

/** Two deliveries of one message that cannot have been `redeliveryMs` apart. */
export function duplicatedMessage(
  history: readonly Attempt[],
  redeliveryMs: number,
  exclusion: Exclusion,
): Anomaly | null {
  const leastUs = (exclusion === 'always' ? 1 : HIDDEN_SHARE) * redeliveryMs * 1_000;
  const counts = { always: () => true, 'in an epoch': shareEpoch, 'in a calm': shareCalm }[exclusion];
  return firstOf(livesIn(history), ({ value, deliveries }) => {
    for (const [at, later] of deliveries.entries()) {
      const spanUs = (earlier: Attempt): number =>
        Math.max(later.returnUs! - earlier.callUs, earlier.returnUs! - later.callUs);
      const earlier = deliveries.slice(0, at).findLast((each) => counts(each, later) && spanUs(each) < leastUs);
      if (earlier === undefined) continue;
      const text = `${value} was delivered twice within ${Math.ceil(spanUs(earlier) / 1_000)} ms, although redeliveryMs is ${redeliveryMs}`;
      return { ...anomaly('duplicated', text, earlier, later), edit: editForDuplicate(earlier, later, exclusion) };
    }
    return null;
  });
}

/** A message that was due stays away from receives that get nothing. If it never comes, it is lost instead. */
export function lateDelivery(history: readonly Attempt[], redeliveryMs: number): Anomaly | null {
  const empty = only(history, 'receive').filter((each) => isOk(each) && each.output === null && isCalm(each));
  const lives = livesIn(history);
  // A queue that keeps its order may hold all messages back behind one that a consumer has.
  const isBlocked = (receive: Attempt): boolean =>
    lives.some(
      ({ deliveries, acknowledgements }) =>
        acknowledgements.every(({ returnSeq }) => returnSeq > receive.callSeq) &&
        deliveries.some(
          (each) => each.callSeq < receive.returnSeq && msBetween(each, receive) < latestMs(redeliveryMs),
        ),
    );
  return firstOf(lives, ({ value, enqueue, deliveries }) => {
    for (const [at, delivery] of deliveries.entries()) {
      const since = at === 0 ? enqueue : deliveries[at - 1];
      if (since === undefined || !isOk(since) || msBetween(since, delivery) < latestMs(redeliveryMs)) continue;
      const untilSeq = Math.min(...deliveries.slice(at).map(({ callSeq }) => callSeq));
      const between = empty.filter(({ callSeq, returnSeq }) => callSeq > since.returnSeq && returnSeq < untilSeq);
      const waits = at === 0 ? between.filter((each) => !isBlocked(each)) : between;
      const [first, last] = overdue(waits, since.returnUs!, redeliveryMs) ?? [];
      if (last === undefined) continue;
      const how = at === 0 ? 'enqueued' : 'delivered and not acknowledged';
      const text = `a receive got nothing ${msBetween(since, last)} ms after ${value} was ${how}, although redeliveryMs is ${redeliveryMs}`;
      return anomaly('late delivery', text, since, first, last, delivery);
    }
    return null;
  });
}

export const calmDeliveries = (history: readonly Attempt[]): number =>
  livesIn(history).flatMap(({ deliveries }) => deliveries.filter(isCalm)).length;

/** The deliveries whose timer has run from its start to its end in one calm. */
export function calmRedeliveries(history: readonly Attempt[]): number {
  const follows = (each: Attempt, at: number, all: readonly Attempt[]): boolean =>
    isCalm(each) && all[at - 1]?.calmSinceUs === each.calmSinceUs;
  return livesIn(history).flatMap(({ deliveries }) => deliveries.filter(follows)).length;
}

/** A message must have had its first delivery before one that was sent after its enqueue had been answered. */
export function reorderedMessage(history: readonly Attempt[]): Anomaly | null {
  const lives = livesIn(history).filter(({ enqueue }) => enqueue !== undefined);
  const stored = lives.filter(({ enqueue }) => isOk(enqueue!));
  stored.sort((one, other) => other.enqueue!.returnSeq - one.enqueue!.returnSeq);
  const delivered = lives.filter(({ deliveries }) => deliveries.length > 0);
  const seenSeq = (life: Life | undefined): number => life?.deliveries[0]?.returnSeq ?? Infinity;
  const skipped: [earlier: Life, later: Life][] = [];
  /** Of the messages that were sent after the present one, the first to be delivered. */
  let later: Life | undefined;
  for (const life of stored) {
    while ((delivered.at(-1)?.enqueue?.callSeq ?? -1) > life.enqueue!.returnSeq) {
      const next = delivered.pop();
      if (seenSeq(next) < seenSeq(later)) later = next;
    }
    const untilSeq = seenSeq(later);
    if (later !== undefined && life.deliveries.every(({ callSeq }) => callSeq > untilSeq)) skipped.push([life, later]);
  }
  // Each skipped message needs a receive of its own that has had no answer.
  const unanswered = only(history, 'receive').filter(({ outcome }) => outcome === 'unknown');
  skipped.sort(([, one], [, other]) => seenSeq(one) - seenSeq(other));
  const [earlier, next] = skipped.find(([, each], at) => (unanswered[at]?.callSeq ?? Infinity) > seenSeq(each)) ?? [];
  if (earlier === undefined || next === undefined) return null;
  const text = `${next.value} was delivered before ${earlier.value}, which had been enqueued before it`;
  return anomaly('reordered', text, earlier.enqueue, next.enqueue, next.deliveries[0]);
}
