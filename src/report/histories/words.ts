/** Words for the operations and states of each model. */
import type {
  KvOperation,
  LogOperation,
  RecordedOperation,
  RegisterOperation,
} from '../../engine/histories/formats/history-record.ts';
import type { LogHead } from '../../engine/histories/models/append-log.ts';
import type { KvValue } from '../../engine/histories/models/kv.ts';
import type { Registers, Transaction } from '../../engine/histories/models/multi-register.ts';
import type { MutexInput } from '../../engine/histories/models/mutex.ts';
import type { RegisterValue } from '../../engine/histories/models/register.ts';

/** How a history of a model is told. */
export interface Words<State, Input, Output> {
  /** `read -> 3`; the answer of an operation without one is `?`. */
  readonly operation: (operation: RecordedOperation<Input, Output>) => string;
  /** What holds the state: `the register`. */
  readonly subject: string;
  readonly state: (state: State) => string;
}

export const REGISTER_WORDS: Words<
  RegisterValue,
  RegisterOperation['input'],
  NonNullable<RegisterOperation['output']>
> = {
  operation: ({ input, output }) => {
    switch (input.kind) {
      case 'read':
        return `read -> ${output?.kind === 'value' ? (output.value ?? 'nil') : '?'}`;
      case 'write':
        return `write ${input.value ?? 'nil'}${output === undefined ? ' -> ?' : ''}`;
      case 'cas':
        return `cas ${input.from ?? 'nil'} to ${input.to ?? 'nil'} -> ${comparedText(output)}`;
    }
  },
  subject: 'the register',
  state: (state) => String(state ?? 'nil'),
};

export const MULTI_REGISTER_WORDS: Words<Registers, Transaction, readonly RegisterValue[]> = {
  operation: ({ input, output }) =>
    input.accesses
      .map(({ kind, register, value }, at) => {
        if (kind === 'write') return `write ${register} ${value ?? 'nil'}`;
        return `read ${register} -> ${output === undefined ? '?' : (output[at] ?? 'nil')}`;
      })
      .join(', '),
  subject: 'the store',
  state: (state) => state.map(([name, value]) => `${name} ${value ?? 'nil'}`).join(', ') || 'what it held at first',
};

export const MUTEX_WORDS: Words<boolean, MutexInput, 'done'> = {
  operation: ({ input, output }) => `${input.kind}${output === undefined ? ' -> ?' : ''}`,
  subject: 'the mutex',
  state: (held) => (held ? 'a lock' : 'no lock'),
};

export const KV_WORDS: Words<KvValue, KvOperation['input'], NonNullable<KvOperation['output']>> = {
  operation: ({ input, output }) => {
    const unanswered = output === undefined ? ' -> ?' : '';
    switch (input.kind) {
      case 'get':
        return `get -> ${output?.kind === 'value' ? valueText(output.value) : '?'}`;
      case 'put':
      case 'append':
        return `${input.kind} ${valueText(input.value)}${unanswered}`;
      case 'delete':
        return `delete${unanswered}`;
      case 'cas':
        return `cas ${valueText(input.from)} to ${valueText(input.to)} -> ${comparedText(output)}`;
    }
  },
  subject: 'the key',
  state: valueText,
};

export const LOG_WORDS: Words<LogHead, LogOperation['input'], LogHead> = {
  operation: ({ input, output }) => {
    const seen = output === undefined ? '?' : headText(output);
    return input.kind === 'append' ? `append ${input.eventId} -> ${seen}` : `read -> ${seen}`;
  },
  subject: 'the stream',
  state: headText,
};

function comparedText(output: { readonly kind: string; readonly swapped?: boolean } | undefined): string {
  if (output?.swapped === undefined) return '?';
  return output.swapped ? 'swapped' : 'refused';
}

function valueText(value: KvValue): string {
  return value === null ? 'nothing' : JSON.stringify(value);
}

/** Length and chain, such as `3#1f00a2b4`: the first word tells streams apart well enough for a reader. */
function headText({ length, chain0 }: LogHead): string {
  return `${length}#${(chain0 >>> 0).toString(16).padStart(8, '0')}`;
}
