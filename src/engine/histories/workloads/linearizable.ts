import { type RegisterInput, type RegisterOutput, registerModel } from '../models/register.ts';
import { shortestIllegalPrefix } from '../search/illegal-prefix.ts';
import { checkLinearizability } from '../search/linearizability.ts';
import type { Operation, SequentialModel } from '../sequential-model.ts';
import { type Attempt, anomaly, type InputOf, isOk, type Judgement, only, unwritten } from './attempt.ts';
import { inputText } from './words.ts';

/** A few seconds of search; a count, so that the verdict is the same everywhere (R21). */
export const STEPS_MAX = 5_000_000;

/** Indices into a history that is not linearizable. */
interface Contradiction {
  /** The first operation to return that no order explains. */
  readonly blocked: number;
  /** The last change in a legal order of the operations before it. */
  readonly change: number | undefined;
  /** If that change had not returned in time, an operation that had already seen it. */
  readonly witness: number | undefined;
}

export function contradictionIn<State, Input, Output>(
  model: SequentialModel<State, Input, Output>,
  history: readonly Operation<Input, Output>[],
  stepsMax = STEPS_MAX,
): Contradiction | null | 'too-large' {
  const result = checkLinearizability(model, history, { stepsMax });
  if (result.verdict !== 'illegal') return result.verdict === 'unknown' ? 'too-large' : null;
  const { order, blocked } = shortestIllegalPrefix(model, history, result, { stepsMax });
  const isBefore = (index: number): boolean => history[index]!.returnSeq < history[blocked]!.callSeq;
  const settled = order.some(isBefore) ? order.slice(0, order.findLastIndex(isBefore) + 1) : order;
  const change = settled.findLast(
    (index) => index !== blocked && model.observes?.(history[index]!.input, history[index]!.output) !== true,
  );
  return { blocked, change, witness: change === undefined || isBefore(change) ? undefined : settled.at(-1) };
}

type Access = Attempt<InputOf<'get' | 'put' | 'cas' | 'delete'>>;

function onRegister(access: Access): Operation<RegisterInput, RegisterOutput> {
  const { input, output, callSeq, returnSeq } = access;
  const operation = (asked: RegisterInput, answer: RegisterOutput) => ({
    input: { ...asked, key: input.key },
    output: isOk(access) ? answer : undefined,
    callSeq,
    returnSeq,
  });
  if (input.op === 'get') return operation({ kind: 'read' }, { kind: 'value', value: output as string | null });
  if (input.op === 'put') return operation({ kind: 'write', value: input.value }, { kind: 'written' });
  if (input.op === 'delete' && isOk(access) && output === false)
    return operation({ kind: 'read' }, { kind: 'value', value: null });
  if (input.op === 'delete') return operation({ kind: 'write', value: null }, { kind: 'written' });
  return operation({ kind: 'cas', from: input.from, to: input.to }, { kind: 'compared', swapped: Boolean(output) });
}

/** The first operation to return that shows that `write` has taken effect. */
function firstToShow(write: Access, accesses: readonly Access[]): Access {
  const value = write.input.op === 'cas' ? write.input.to : (write.input as InputOf<'put'>).value;
  return accesses
    .filter(({ input, output }) => output === value || (input.op === 'cas' && Boolean(output) && input.from === value))
    .reduce((first, each) => (each.returnSeq < first.returnSeq ? each : first), write);
}

/** The last write to that key which was acknowledged before `access` was sent. */
function lastAcknowledged(access: Access, accesses: readonly Access[]): Access | undefined {
  return accesses
    .filter((each) => each.input.key === access.input.key && each.returnSeq < access.callSeq)
    .filter((each) => each.input.op !== 'get' && isOk(each) && each.output !== false)
    .sort((one, other) => one.callSeq - other.callSeq)
    .at(-1);
}

/** Checks that each key is a linearizable register. */
export function checkKeyValue(history: readonly Attempt[], stepsMax = STEPS_MAX): Judgement {
  const leased = new Set(only(history, 'lease').map(({ input }) => input.key));
  const gets = only(history, 'get').filter((get) => isOk(get) && !leased.has(get.input.key));
  const writes = new Map<unknown, Access>();
  for (const put of only(history, 'put')) writes.set(put.input.value, put);
  for (const cas of only(history, 'cas')) writes.set(cas.input.to, cas);
  for (const get of gets) {
    const found = get.output === null ? null : unwritten(get.output as string, writes.get(get.output), get);
    if (found !== null) return found;
  }
  const accesses = [...gets, ...writes.values(), ...only(history, 'delete')].filter(
    ({ outcome }) => outcome !== 'not-done',
  );
  const found = contradictionIn(registerModel(), accesses.map(onRegister), stepsMax);
  if (found === null || found === 'too-large') return found;
  const blocked = accesses[found.blocked]!;
  const { op } = blocked.input;
  const observer = accesses[found.witness ?? -1];
  // A refused cas does not say which value it met, so it cannot show that a write with an unknown outcome took effect.
  const [change, witness] =
    observer?.input.op === 'cas' && observer.output === false
      ? [lastAcknowledged(blocked, accesses)]
      : [accesses[found.change ?? -1], observer];
  const source = writes.get(blocked.input.op === 'cas' ? blocked.input.from : blocked.output);
  const answer = `${inputText(blocked.input)} returned ${blocked.output}`;
  // A write that has not returned could have taken effect later, unless somebody has seen it.
  const proof = source && (source.returnSeq < (change ?? blocked).callSeq ? source : firstToShow(source, accesses));
  const isOverwritten = change !== undefined && (proof === undefined || proof.returnSeq < change.callSeq);
  const isRefusedCas = blocked.input.op === 'cas' && blocked.output === false;
  if (isOverwritten && !isRefusedCas && (witness ?? change).returnSeq < blocked.callSeq) {
    const text = `${answer}, although ${inputText(change.input)} had been ${witness ? 'seen' : 'acknowledged'} before`;
    const name = change.input.op === 'delete' ? 'deleted key is back' : 'not linearizable';
    const found = { ...anomaly(name, text, source, proof, change, witness, blocked), op };
    return op === 'get' ? { ...found, answer: blocked.output === null ? 'missing' : 'stale' } : found;
  }
  const overlapping = accesses.filter(
    (each) =>
      each.input.key === blocked.input.key &&
      each.returnSeq < blocked.returnSeq &&
      each.returnSeq > (change ?? blocked).callSeq,
  );
  const text = `${answer}, which no order of the operations on that key explains`;
  const shown = [source, proof, change, observer, ...overlapping.slice(-3), blocked];
  return { ...anomaly('not linearizable', text, ...shown), op };
}
