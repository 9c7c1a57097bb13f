/** Searches for an order of a recorded history that a specification accepts. It takes only types from the checkers. */
import type { Attempt } from '../../../src/engine/histories/workloads/attempt.ts';
import type { Json } from '../stores.ts';

/** An attempt whose input and output may be read without a look at its kind. */
export type Op = Omit<Attempt, 'input' | 'output'> & { readonly input: Json; readonly output: Json };

/** Says whether the behaviour with this name is allowed. */
export type May = (name: string) => boolean;

/** What one correct copy of a store may do. States are JSON, and are never changed in place. */
export interface Specification<State = Json> {
  readonly initial: State;
  /** Operations of different parts have nothing to do with each other. */
  partOf?(op: Op): string;
  /** The states that can follow if `op` takes effect now. If it has an answer, only those that fit it. */
  step(state: State, op: Op, may: May, history: readonly Op[]): State[];
}

const READS = ['get', 'read', 'list', 'query', 'poll', 'committed', 'dump'];
const WITHOUT_DATA = ['watch', 'unwatch'];
const STEPS_MAX = 300_000;

export const isRead = ({ input }: Op): boolean => READS.includes(input.op);
export const same = (one: unknown, other: unknown): boolean =>
  JSON.stringify(one ?? null) === JSON.stringify(other ?? null);
export const answers = (op: Op, output: unknown): boolean => op.outcome !== 'ok' || same(op.output, output);

/** An operation without an answer may take effect at any time after its call, or never. */
export function accepts(specification: Specification, history: readonly Op[], allowed: readonly string[]): boolean {
  const { initial, step, partOf = () => '' } = specification;
  const may: May = (name) => allowed.includes(name);
  const effective = history.filter(
    (op) => !WITHOUT_DATA.includes(op.input.op) && (op.outcome === 'ok' || (op.outcome === 'unknown' && !isRead(op))),
  );
  let stepsLeft = STEPS_MAX;
  function hasOrder(ops: readonly Op[]): boolean {
    const seen = new Set<string>();
    function search(state: unknown, begun: readonly Op[], from: number): boolean {
      const open = [...begun];
      let next = from;
      while (next < ops.length && open.every(({ returnSeq }) => ops[next]!.callSeq <= returnSeq))
        open.push(ops[next++]!);
      if (open.every(({ outcome }) => outcome !== 'ok')) return true;
      const key = `${next} ${open.map(({ callSeq }) => callSeq)} ${JSON.stringify(state)}`;
      if (seen.size === seen.add(key).size) return false;
      if (stepsLeft-- === 0) throw new Error('the search has used up its steps');
      const leadsOn = (op: Op): boolean => {
        const others = open.filter((each) => each !== op);
        return step(state, op, may, history).some((after) => search(after, others, next));
      };
      return open.toSorted((one, other) => one.returnSeq - other.returnSeq || 0).some(leadsOn);
    }
    return search(initial, [], 0);
  }
  return [...Map.groupBy(effective, partOf).values()].every(hasOrder);
}
