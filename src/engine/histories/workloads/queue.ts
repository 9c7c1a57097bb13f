/**
 * Checks a queue that delivers each message until it is acknowledged. A receive may always return nothing, unless it is
 * final. One without an answer may have taken any one message.
 */
import { type Anomaly, type Attempt, anomaly, answersOf, type Delivery, isOk, only, unwritten } from './attempt.ts';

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
  return anomaly('lost', text, first.enqueue, first.deliveries.at(-1), drain);
}

export function resurrectedMessage(history: readonly Attempt[]): Anomaly | null {
  return firstOf(livesIn(history), ({ value, deliveries, acknowledgements }) => {
    const [acknowledgement] = answersOf(acknowledgements);
    const again = deliveries.find(({ callSeq }) => callSeq > (acknowledgement?.returnSeq ?? Infinity));
    const text = `${value} was delivered again after its acknowledgement had been confirmed`;
    return again && anomaly('resurrected message', text, acknowledgement, again);
  });
}

/** Two deliveries of one message that cannot have been `redeliveryMs` apart. */
export function duplicatedMessage(history: readonly Attempt[], redeliveryMs: number): Anomaly | null {
  return firstOf(livesIn(history), ({ value, deliveries }) => {
    for (const [at, later] of deliveries.entries()) {
      const spanUs = (earlier: Attempt): number =>
        Math.max(later.returnUs! - earlier.callUs, earlier.returnUs! - later.callUs);
      const earlier = deliveries.slice(0, at).findLast((each) => spanUs(each) < redeliveryMs * 1_000);
      if (earlier === undefined) continue;
      const text = `${value} was delivered twice within ${Math.ceil(spanUs(earlier) / 1_000)} ms, although redeliveryMs is ${redeliveryMs}`;
      return anomaly('duplicated', text, earlier, later);
    }
    return null;
  });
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
