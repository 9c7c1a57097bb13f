/** Generates small histories. A correct store answers the operations, and then a few things go wrong. */
import type { Attempt, WorkloadInput } from '../../../../src/engine/histories/workloads/attempt.ts';
import type { Stream } from '../../../../src/sim/random.ts';
import { type Specification, TICK_US } from './search.ts';

/** Generates the operation number `at`. If that writes a value, it is `v${at}`. */
export type Inputs = (draw: Stream, at: number) => WorkloadInput;

const READS = ['get', 'read', 'poll', 'committed', 'list', 'dump'];
const SPACING_TICKS = 3;

function isRead(input: WorkloadInput): boolean {
  return input.op === 'transact' ? input.steps.every(({ op }) => op === 'read') : READS.includes(input.op);
}

/** Another answer of the same form. */
function altered(draw: Stream, output: unknown): unknown {
  if (typeof output === 'number') return Math.max(1, output + draw.pick([-2, -1, 1, 2]));
  if (typeof output === 'string') return `${output[0]}${draw.int(0, 4)}`;
  if (typeof output !== 'object' || output === null) return output;
  if (!Array.isArray(output)) {
    const [name, value] = draw.pick(Object.entries(output));
    return { ...output, [name]: altered(draw, value) };
  }
  if (output.length === 0) return output;
  const at = draw.int(0, output.length - 1);
  const changed = output.with(at, altered(draw, output[at]));
  // The answer of a transaction keeps one item for each step.
  if (output[at] === null || Array.isArray(output[at])) return changed;
  return draw.pick([changed, output.toSpliced(at, 1), output.toSpliced(at, 0, output[at]), output.toReversed()]);
}

/** An operation around the tick `point`. Sequence numbers are distinct, also within a tick. */
function attemptAt(draw: Stream, input: WorkloadInput, client: number, point: number): Attempt {
  const call = Math.max(0, point - draw.pick([0, 1, 1, 4, 8]));
  const end = point + draw.pick([1, 1, 1, 4, 8]);
  return {
    client,
    node: 'n1',
    input,
    outcome: 'ok',
    output: null,
    callSeq: 100 * call + 10 * draw.int(0, 9) + client,
    returnSeq: 100 * end + 10 * draw.int(0, 9) + client,
    callUs: call * TICK_US,
    returnUs: end * TICK_US,
    isFinal: isRead(input) && draw.chance(1, 2),
  };
}

export function smallHistory<State>(
  draw: Stream,
  store: Specification<State>,
  inputs: Inputs,
  sizeMax: number,
): Attempt[] {
  const size = draw.int(3, sizeMax);
  const states = [store.start];
  const history: Attempt[] = [];
  for (let at = 0; at < size; at++) {
    const mistake = draw.chance(2, size)
      ? draw.pick(['old', 'old', 'moved', 'altered', 'altered', 'twice', 'denied'])
      : '';
    const point = SPACING_TICKS * (mistake === 'moved' ? draw.int(0, size) : at);
    const attempt = attemptAt(draw, inputs(draw, at), at, point);
    const step = (state: State, each: Attempt) => {
      const outcomes = store.outcomes(state, each, point * TICK_US);
      return draw.chance(1, 2) ? outcomes[0]! : draw.pick(outcomes);
    };
    if (mistake === 'twice' && at > 0) states.push(step(states.at(-1)!, draw.pick(history)).state);
    const { state, output } = step(mistake === 'old' ? draw.pick(states) : states.at(-1)!, attempt);
    const isUnanswered = draw.chance(1, isRead(attempt.input) ? 20 : 3);
    const isForgotten = (isUnanswered || mistake === 'old' || mistake === 'denied') && draw.chance(1, 3);
    if (!isForgotten) states.push(state);
    if (mistake === 'denied') history.push({ ...attempt, outcome: 'not-done' });
    else if (isUnanswered) history.push({ ...attempt, outcome: 'unknown', returnSeq: Infinity, returnUs: null });
    else history.push({ ...attempt, output: mistake === 'altered' ? altered(draw, output) : output });
  }
  return history.sort((one, other) => one.callSeq - other.callSeq);
}
