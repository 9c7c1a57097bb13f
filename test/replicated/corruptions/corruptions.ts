/** The ways in which a history is corrupted. Each returns the new history, or nothing if it does not apply to that operation. */
import type { Stream } from '../../../src/sim/random.ts';
import type { Json } from '../stores.ts';
import { isRead, type Op, same } from './search.ts';

type Corruption = (op: Op, history: readonly Op[], draw: Stream) => readonly Op[] | undefined;

const EMPTY: Json = { get: null, receive: null, committed: null, read: [], list: [], poll: [], dump: [] };
const WRITES = ['put', 'append', 'add', 'enqueue', 'lease'];
const FURTHER_VALUE = 'v9999';

const plainInput = ({ input }: Op): Json => input.input ?? input;
const isFinalDump = (op: Op | undefined): boolean => op?.input.op === 'dump' && op.isFinal === true;
const replaced = (history: readonly Op[], op: Op, ...others: Op[]): Op[] =>
  history.flatMap((each) => (each === op ? others : each)).toSorted((one, other) => one.callSeq - other.callSeq);

/** Half of the time, a dump is changed on all nodes alike. Comparing the nodes would find nothing then. */
function withOutput(change: (op: Op, history: readonly Op[], draw: Stream) => unknown): Corruption {
  return (op, history, draw) => {
    const output = change(op, history, draw);
    if (output === undefined || same(output, op.output)) return undefined;
    if (!isFinalDump(op) || draw.chance(1, 2)) return replaced(history, op, { ...op, output });
    return history.map((each) => (isFinalDump(each) && same(each.output, op.output) ? { ...each, output } : each));
  };
}

function questionOf(op: Op): string {
  const { op: name, key, from, steps } = plainInput(op);
  const position = name === 'read' || name === 'poll' ? from : undefined;
  return JSON.stringify([name, key, position, steps?.map((step: Json) => step.op + step.key)]);
}

const borrowed = (direction: number): Corruption =>
  withOutput((op, history, draw) => {
    const others = history.filter(
      (each) =>
        each.outcome === 'ok' &&
        direction * (each.callSeq - op.callSeq) > 0 &&
        questionOf(each) === questionOf(op) &&
        !same(each.output, op.output),
    );
    return (direction < 0 ? others.toReversed() : others)[draw.int(0, 2)]?.output;
  });

/** The list is the answer itself, a list that a transaction has read, or the entries in the text of a dump. */
const inList = (change: (list: Json[], at: number) => Json[]): Corruption =>
  withOutput(({ input, output }, _, draw) => {
    const changed = (list: Json) =>
      Array.isArray(list) && list.length > 1 ? change(list, draw.int(0, list.length - 2)) : list;
    if (input.op === 'dump' && output[0]?.[0] === 'log') return [['log', changed(output[0][1].split(' ')).join(' ')]];
    if (input.op !== 'transact') return input.op === 'dump' ? [...new Map(changed(output))] : changed(output);
    const at = output.findIndex((each: Json) => each?.length > 1);
    return at < 0 ? undefined : output.with(at, changed(output[at]));
  });

/** An acknowledged operation that the store has never seen. */
function further(op: Op, history: readonly Op[], input: Json, output: unknown): Op[] {
  return replaced(history, op, op, {
    ...op,
    client: 9,
    callSeq: op.callSeq + 0.5,
    returnSeq: op.returnSeq + 0.5,
    input,
    output,
  });
}

export const CORRUPTIONS: Readonly<Record<string, Corruption>> = {
  'an older answer': borrowed(-1),
  'a later answer': borrowed(1),
  'an empty answer': withOutput((op) => EMPTY[plainInput(op).op]),
  'an item is dropped': inList((list, at) => list.toSpliced(at, 1)),
  'the last item is dropped': inList((list) => list.slice(0, -1)),
  'an item is doubled': inList((list, at) => list.toSpliced(at, 0, list[at])),
  'two items are swapped': inList((list, at) => list.toSpliced(at, 2, list[at + 1], list[at])),
  'a number is off by one': withOutput(({ output }) => (typeof output === 'number' ? output + 1 : undefined)),
  'a compaction goes too far': withOutput(({ input, output }) =>
    output?.[0]?.offset === input.from && input.from !== undefined ? { compacted: input.from + 1 } : undefined,
  ),
  'yes and no are swapped': withOutput((op) => {
    const { op: name } = plainInput(op);
    const isRevision = name === 'cas' && typeof op.output === 'number';
    return isRevision || ['acquire', 'renew'].includes(name) || (name === 'cas' && op.input.op === 'write')
      ? !op.output
      : undefined;
  }),
  'a done operation says not done': (op, history) =>
    op.isFinal || isRead(op) ? undefined : replaced(history, op, { ...op, outcome: 'not-done', output: null }),
  'a further write is lost'(op, history) {
    const { input } = op;
    if (!WRITES.includes(plainInput(op).op)) return undefined;
    const written = { ...input, value: FURTHER_VALUE, ...(input.op === 'lease' && { key: 'lease99' }) };
    return further(
      op,
      history,
      input.input ? { ...written, input: { ...input.input, value: FURTHER_VALUE } } : written,
      op.output,
    );
  },
  'a further trim does nothing': (op, history) =>
    op.input.op === 'append' && !op.isFinal
      ? further(op, history, { ...op.input, op: 'trim', before: op.output }, null)
      : undefined,
};

/**
 * In a history that passes ten times as fast, the store's timers are a tenth as long. The reverse would thin the requests out
 * too, so checkers.test.ts and optional.test.ts have stores whose timers are too long.
 */
export function withShorterTimers(history: readonly Op[]): Op[] {
  return history.map((op) => ({ ...op, callUs: op.callUs / 10, returnUs: op.returnUs && op.returnUs / 10 }));
}
