import { checkLinearizability } from '../engine/histories/search/linearizability.ts';
import type { Operation, SequentialModel } from '../engine/histories/sequential-model.ts';
import { STEPS_MAX } from '../engine/histories/workloads/linearizable.ts';
import { UserError } from '../plan/user-error.ts';
import type { History } from './definition/definition.ts';

/** `get` returns the value, or null if there is none. `cas` returns whether it set `to`. The result of `put` is not checked. */
export type KeyValueInput = { readonly key?: string } & (
  | { readonly op: 'get' }
  | { readonly op: 'put'; readonly value: unknown }
  | { readonly op: 'cas'; readonly from: unknown; readonly to: unknown }
);

const json = (value: unknown): string => JSON.stringify(value ?? null);

/** A register for each key. Values are compared as JSON. */
export function keyValueModel(): SequentialModel<string, KeyValueInput, unknown> {
  return {
    init: () => 'null',
    stateKey: (state) => state,
    partition: (input) => input?.key,
    observes: (input) => input?.op === 'get',
    step(state, input, output) {
      if (input?.op === 'put') return { ok: true, state: json(input.value) };
      if (input?.op === 'get') return { ok: output === undefined || json(output) === state, state };
      if (input?.op !== 'cas')
        throw new UserError(
          `${json(input)} is not an operation of a key-value store`,
          "give it op: 'get', 'put' or 'cas', or give check a model",
        );
      const fits = json(input.from) === state;
      return { ok: output === undefined || output === fits, state: fits ? json(input.to) : state };
    },
  };
}

/** `unknown`: the search gave up. `operation` is the first that no order explains. */
export type Checked =
  | { readonly verdict: 'linearizable' | 'unknown' }
  | { readonly verdict: 'illegal'; readonly operation: Operation<unknown, unknown> };

/** Whether some order of a history's operations explains all answers. Within `atEnd`, use the `check` that it is given. */
export function checkHistory<State, Input, Output>(
  history: History,
  model?: SequentialModel<State, Input, Output>,
): Checked {
  const result = checkLinearizability(
    (model ?? keyValueModel()) as SequentialModel<unknown, unknown, unknown>,
    history,
    { stepsMax: STEPS_MAX },
  );
  return result.verdict === 'illegal'
    ? { verdict: 'illegal', operation: history[result.blocked]! }
    : { verdict: result.verdict };
}
