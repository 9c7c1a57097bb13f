import { type Attempt, type Delivery, isOk } from '../../engine/histories/workloads/attempt.ts';
import type { Stream } from '../../sim/random.ts';
import type { Script, Steps } from './script.ts';

/** A drain leaves so many new messages, so that the next member and the last restart have something to lose. */
const LEFT_BEHIND = 2;
/** An aimed operation comes within about a round trip of the moment at which its message is due again. */
const MARGIN_MS = 20;

function* acknowledge(receive: Attempt): Steps<Attempt> {
  const { value, receipt } = receive.output as Delivery;
  return yield { op: 'acknowledge', message: value, receipt };
}

export function queueScript(redeliveryMs: number, shape: Stream, fresh: () => string): Script {
  // Some runs build up a backlog, and in others the consumers wait.
  const receivesInSix = shape.int(2, 4);
  let leftBehind = LEFT_BEHIND;
  function* write(): Steps<Attempt> {
    return yield { op: 'enqueue', value: fresh() };
  }
  function* consume(draw: Stream): Steps {
    const receive = yield { op: 'receive' };
    // Some consumers walk away, and some answer about when the message is due again.
    if (!isOk(receive) || receive.output === null || draw.chance(1, 8)) return;
    if (draw.chance(1, 16)) yield draw.int(0, Math.min(2 * redeliveryMs, 2_000));
    yield* acknowledge(receive);
  }
  /** The consumer either answers at the last moment, or has walked away and asks again. */
  function* meetRedelivery(receive: Attempt, draw: Stream, timeoutMs: number): Steps {
    yield Math.max(0, timeoutMs + draw.int(-MARGIN_MS, MARGIN_MS));
    if (draw.chance(1, 2)) yield* acknowledge(receive);
    yield* consume(draw);
  }
  return {
    timeoutsMs: [redeliveryMs],
    *beginTimeout(draw, timeoutMs) {
      yield* write();
      const receive = yield { op: 'receive' };
      return isOk(receive) && receive.output !== null ? meetRedelivery(receive, draw, timeoutMs) : undefined;
    },
    *abandon() {
      yield* write();
      return yield { op: 'receive' };
    },
    *turn(draw) {
      yield* draw.chance(receivesInSix, 6) ? consume(draw) : write();
    },
    write,
    trials: () => [write],
    /** A message that is not due again yet is missing at first. The last checks repeat this until their time is over. */
    *readAll() {
      let receive = yield { op: 'receive' };
      for (; isOk(receive) && receive.output !== null; receive = yield { op: 'receive' }) {
        const answer = yield* acknowledge(receive);
        if (!isOk(answer)) return [answer];
      }
      for (let count = 0; isOk(receive) && count < leftBehind; count++) yield* write();
      return [receive];
    },
    readOf: () => ({ op: 'receive' }),
    continueAfter() {
      leftBehind = 0;
      return false;
    },
    isProgress: ({ input }) => input.op === 'enqueue',
  };
}
