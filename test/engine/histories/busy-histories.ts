/** Correct histories of clients that never rest, so that as many operations are open at any moment as there are clients. */
import { type KvInput, type KvOutput, type KvValue, kvModel } from '../../../src/engine/histories/models/kv.ts';
import {
  type RegisterInput,
  type RegisterOutput,
  type RegisterValue,
  registerModel,
} from '../../../src/engine/histories/models/register.ts';
import {
  NEVER_RETURNED,
  type Operation,
  type SequentialModel,
} from '../../../src/engine/histories/sequential-model.ts';
import { numbers } from './register-histories.ts';

type Draw = (bound: number) => number;

export interface Workload<State, Input, Output> {
  readonly model: SequentialModel<State, Input, Output>;
  /** `state` is the one at the call, `serial` is new each time. */
  readonly ask: (draw: Draw, state: State, serial: number) => Input;
  readonly answer: (state: State, input: Input) => Output;
}

/** Reads, writes and (with `kinds` 3) comparisons of `values` values; with 0 each write has a value of its own. */
export function registerWorkload(values: number, kinds = 3): Workload<RegisterValue, RegisterInput, RegisterOutput> {
  return {
    model: registerModel(),
    ask: (draw, state, serial) => {
      const kind = draw(kinds);
      const value = values === 0 ? serial : draw(values);
      if (kind === 2) return { kind: 'cas', from: values === 0 ? (state ?? 0) : draw(values), to: value };
      return kind === 0 ? { kind: 'read' } : { kind: 'write', value };
    },
    answer: (state, input) => {
      if (input.kind === 'cas') return { kind: 'compared', swapped: state === input.from };
      return input.kind === 'read' ? { kind: 'value', value: state } : { kind: 'written' };
    },
  };
}

/** One key; of ten operations four are gets, `puts` are puts and the others append. */
export function kvWorkload(puts: number): Workload<KvValue, KvInput, KvOutput> {
  return {
    model: kvModel(),
    ask: (draw, _, serial) => {
      const kind = draw(10);
      if (kind < 4) return { kind: 'get', key: 'k' };
      return { kind: kind < 4 + puts ? 'put' : 'append', key: 'k', value: `x${serial}y` };
    },
    answer: (state, input) => (input.kind === 'get' ? { kind: 'value', value: state } : { kind: 'done' }),
  };
}

/** Of the operations whose answer is lost, every second one takes no effect. */
export function busyHistory<State, Input, Output>(
  { model, ask, answer }: Workload<State, Input, Output>,
  { seed = 1, count = 5_000, clients = 30, unknownOneIn = 100 } = {},
): (Operation<Input, Output> & { readonly client: number })[] {
  const draw = numbers(seed);
  const history: (Operation<Input, Output> & { readonly client: number })[] = [];
  const open = new Map<number, { input: Input; callSeq: number; lost: boolean; output?: Output }>();
  let state = model.init();
  for (let seq = 1; history.length < count; seq += 2) {
    const client = draw(clients);
    const each = open.get(client);
    if (each !== undefined && each.output === undefined) {
      each.output = answer(state, each.input);
      if (!each.lost || draw(2) === 0) state = model.step(state, each.input, each.output).state;
      continue;
    }
    if (each !== undefined) {
      const { input, callSeq, lost, output } = each;
      history.push({
        client,
        input,
        callSeq,
        output: lost ? undefined : output,
        returnSeq: lost ? NEVER_RETURNED : seq,
      });
      open.delete(client);
    }
    if (history.length + open.size === count) continue;
    open.set(client, { input: ask(draw, state, seq), callSeq: seq + 1, lost: draw(unknownOneIn) === 0 });
  }
  return history;
}
