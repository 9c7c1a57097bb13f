/** What the stand-ins for SQLite's drivers have in common. SQLite itself runs outside the `vm` context (src/programs/node/sqlite). */
import type { Value } from '../../sqlite/codes.ts';
import type { Accumulator, Returned } from '../../sqlite/functions.ts';
import type { Guest, SqliteProcess, Started } from '../../sqlite/process.ts';
import { required } from '../library/library.ts';
import { endIfKilled } from '../runtime/ending.ts';
import { life, perLife } from '../runtime/life.ts';
import { here, originHere } from '../runtime/sites.ts';
import { unsupportedError } from '../runtime/unsupported.ts';

export const statementSite = (): string => (life.host.isRecording ? originHere().statement : '');

/** SQLite in this process. It starts when the first database is opened. */
export const sqlite = perLife((): SqliteProcess => {
  if (!life.host.isOffered()) throw unsupportedError('SQLite');
  const guest: Guest = {
    folder: () => life.folder,
    site: statementSite,
    refuse(what, remedy) {
      life.host.refuse(what, here(), remedy);
    },
    lacks: (what) => void unsupportedError(what),
  };
  const made = life.host.sqlite(guest) as Started;
  if ('install' in made) {
    const error = unsupportedError(`SQLite without its WebAssembly build (${made.install})`);
    life.host.cannotLoad(error.message, '', `run ${made.install}`);
    throw error;
  }
  life.borrowed.push({ close: () => made.engine.end() });
  return made;
});

/** Passes on the result of a call into SQLite, unless a fault has killed the process in it. */
export function survived<Result>(result: Result): Result {
  endIfKilled(!sqlite().isAlive);
  return result;
}

export const bytesOf = (view: ArrayBufferView): Uint8Array =>
  new Uint8Array(view.buffer, view.byteOffset, view.byteLength);

export const bufferOf = (bytes: Uint8Array): Buffer => required('buffer').Buffer.from(bytes);

/** A value as the addons give it: bytes as a Buffer, and an integer as the nearest number. */
export function plain(value: Value, keepsBigInts = false): unknown {
  if (typeof value === 'bigint') return keepsBigInts ? value : Number(value);
  return typeof value === 'object' && value !== null ? bufferOf(value) : value;
}

export function rowOf(names: readonly string[], values: readonly unknown[], row: object = {}): object {
  for (let index = 0; index < names.length; index++) Reflect.set(row, names[index]!, values[index]);
  return row;
}

// biome-ignore lint/suspicious/noExplicitAny: the program's own function
export type UserFunction = (...args: any[]) => unknown;

export interface Aggregate {
  readonly start: unknown;
  readonly step: UserFunction;
  readonly inverse?: UserFunction | null | undefined;
  readonly result?: UserFunction | null | undefined;
}

/** Calls a program's SQL functions. What they throw must not pass through SQLite, so it is kept for the statement's caller. */
export class Caller {
  #thrown: unknown[] = [];

  /** Throws what a function has thrown during the latest statement, if anything. */
  rethrow(): void {
    const thrown = this.#thrown.splice(0);
    if (thrown.length > 0) throw thrown[0];
  }

  scalar(action: UserFunction, toProgram: (value: Value) => unknown, toSql: (result: unknown) => Returned) {
    return { call: (values: Value[]) => this.#guarded(() => toSql(action(...values.map(toProgram)))) };
  }

  /** With `keepsTotal`, a step that returns undefined leaves the total as it is. */
  aggregate(
    { start, step, inverse, result }: Aggregate,
    toProgram: (value: Value) => unknown,
    toSql: (result: unknown) => Returned,
    keepsTotal: boolean,
  ) {
    const begin = (): Accumulator => {
      let total: unknown;
      let failure = this.#guarded(() => {
        total = typeof start === 'function' ? start() : start;
        return null;
      });
      const stepWith = (action: Aggregate['inverse']) => (values: Value[]) =>
        (failure ??= this.#guarded(() => {
          const next = action!(total, ...values.map(toProgram));
          if (next !== undefined || !keepsTotal) total = next;
          return null;
        }));
      return {
        step: stepWith(step),
        inverse: stepWith(inverse),
        result: () => failure ?? this.#guarded(() => toSql(result ? result(total) : total)),
      };
    };
    return { start: begin, isWindow: typeof inverse === 'function' };
  }

  #guarded(action: () => Returned): Returned {
    try {
      return action();
    } catch (error) {
      this.#thrown.push(error);
      return { error: 'a function of the program has thrown' };
    }
  }
}
