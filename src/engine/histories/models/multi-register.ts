/** Several registers, read and written by transactions that take effect as a whole. */
import type { SequentialModel } from '../sequential-model.ts';
import type { RegisterValue } from './register.ts';

export interface Access {
  readonly kind: 'read' | 'write';
  readonly register: string;
  /** What is written; null for a read. */
  readonly value: RegisterValue;
}

export interface Transaction {
  readonly kind: 'txn';
  readonly accesses: readonly Access[];
  /** Which of several independent sets of registers. */
  readonly key?: string;
}

/** The registers that no longer hold the initial value, sorted by name. */
export type Registers = readonly (readonly [register: string, value: RegisterValue])[];

const ENTRY_BYTES = 32;

/** Every register holds `initial` at first. An answer has a value for each access. */
export function multiRegisterModel(
  initial: RegisterValue,
): SequentialModel<Registers, Transaction, readonly RegisterValue[]> {
  return {
    init: () => [],
    step: (before, { accesses }, output) => {
      let state = before;
      let ok = true;
      for (const [at, { kind, register, value }] of accesses.entries()) {
        if (kind === 'write') {
          state = state.filter(([name]) => name !== register);
          if (value !== initial)
            state = [...state, [register, value] as const].sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0));
        } else if (output !== undefined) {
          const held = state.find(([name]) => name === register);
          ok &&= output[at] === (held === undefined ? initial : held[1]);
        }
      }
      return { ok, state };
    },
    stateKey: (state) => JSON.stringify(state),
    stateBytes: (state) => ENTRY_BYTES * (2 + state.length),
    partition: ({ key }) => key,
    twinKey: ({ accesses }, output) => JSON.stringify([accesses, output]),
    observes: ({ accesses }) => accesses.every(({ kind }) => kind === 'read'),
    blind: ({ accesses }) => accesses.every(({ kind }) => kind === 'write'),
  };
}
