/**
 * Where can an answer come from? A _source_ of a completed operation is one that overwrites the state with something
 * that can lead to its answer, is called before that answer, and is not certainly overwritten again before its call.
 * Once the search has spent all its sources an operation is _starved_: it must do with the present state.
 */

import { NEVER_RETURNED, type Operation, type SequentialModel } from '../sequential-model.ts';

/** With more possible sources than this an operation counts as never starved: looking at all would be quadratic. */
const CANDIDATES_MAX = 2_048;
const PLENTY = 1 << 30;

export class Sources<State, Input, Output> {
  /** By operation: those whose source it is. Undefined for one that does not overwrite. */
  readonly fed: (number[] | undefined)[];
  /** The first operation to return whose answer nothing at all can have caused. */
  readonly impossible: number | undefined;
  private readonly left: Int32Array;

  constructor(model: SequentialModel<State, Input, Output>, operations: readonly Operation<Input, Output>[]) {
    this.left = new Int32Array(operations.length).fill(PLENTY);
    const written = operations.map(({ input, output }) => model.overwrites?.(input, output));
    this.fed = written.map((state) => (state === undefined ? undefined : []));
    const { hopeless, overwrites } = model;
    if (hopeless === undefined || overwrites === undefined) return;
    const at = (op: number) => operations[op]!;
    const byCall = operations.map((_, op) => op).sort((a, b) => at(a).callSeq - at(b).callSeq || a - b);
    const writers = byCall.filter((op) => written[op] !== undefined);
    let open: number[] = [];
    let called = 0;
    /** The latest call of a writer that has returned: what returned before it is overwritten. */
    let coverSeq = Number.NEGATIVE_INFINITY;
    for (const op of byCall) {
      const { input, output, callSeq, returnSeq } = at(op);
      if (returnSeq === NEVER_RETURNED || output === undefined || model.blind?.(input) === true) continue;
      for (; called < writers.length && at(writers[called]!).callSeq <= callSeq; called += 1) {
        open.push(writers[called]!);
      }
      for (const each of open) if (at(each).returnSeq < callSeq) coverSeq = Math.max(coverSeq, at(each).callSeq);
      open = open.filter((each) => at(each).returnSeq >= coverSeq);
      if (open.length > CANDIDATES_MAX) return;
      let end = called;
      while (end < writers.length && end - called <= CANDIDATES_MAX && at(writers[end]!).callSeq <= returnSeq) end += 1;
      if (end - called > CANDIDATES_MAX) continue;
      const sources = [...open, ...writers.slice(called, end)].filter(
        (each) => each !== op && !hopeless(written[each] as State, input, output),
      );
      for (const source of sources) this.fed[source]!.push(op);
      this.left[op] = sources.length;
      if (sources.length > 0 || (!Number.isFinite(coverSeq) && !hopeless(model.init(), input, output))) continue;
      if (this.impossible === undefined || returnSeq < at(this.impossible).returnSeq) this.impossible = op;
    }
  }

  isStarved(op: number): boolean {
    return this.left[op] === 0;
  }

  /** `source` is placed (-1) or taken back (1). */
  count(source: number, change: 1 | -1): void {
    const fed = this.fed[source];
    if (fed !== undefined) for (const op of fed) this.left[op]! += change;
  }
}
