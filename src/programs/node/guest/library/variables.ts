import type { Internal, ReportVariables } from '../../outside.ts';
import { emptierOf } from '../runtime/snapshot.ts';

/**
 * Node's library is evaluated once for all lives of a realm. What its files remember in top-level variables, such as
 * pending timers or the pool of `Buffer`, is put back to what it was when the file had been loaded.
 */

interface Reported {
  readonly id: string;
  readonly names: string[];
  readonly read: () => unknown[];
  readonly write: (values: unknown[]) => void;
}

const fresh: Reported[] = [];
const all: Reported[] = [];
const resets: (() => void)[] = [];

/** What a file of the library calls at its end. */
export function reporterFor(id: string, isLoading: () => boolean): ReportVariables {
  return (names, read, write) => {
    fresh.push({ id, names, read, write });
    // The files within undici's bundle load each other later, too.
    if (!isLoading()) writeDown();
  };
}

function emptier(value: Internal): (() => void) | undefined {
  if (typeof value !== 'object' || value === null) return undefined;
  if (Array.isArray(value)) return value.length === 0 ? () => void (value.length = 0) : undefined;
  if (Object.getPrototypeOf(value) === null && Reflect.ownKeys(value).length === 0) {
    return () => {
      for (const key in value) delete value[key];
    };
  }
  if (value.constructor?.name === 'FixedQueue') {
    return () => {
      while (!value.isEmpty()) value.shift();
    };
  }
  return value.constructor?.name === 'WeakRefMap' ? undefined : emptierOf(value);
}

/** Takes the values of the files that were loaded since the last call as those that every life begins with. */
export function writeDown(): void {
  for (const each of fresh.splice(0)) {
    const values = each.read();
    all.push(each);
    resets.push(() => each.write(values), ...values.flatMap((value) => emptier(value) ?? []));
  }
}

/** For state that is not a top-level variable. */
export function onReset(reset: () => void): void {
  resets.push(reset);
}

export function resetVariables(): void {
  for (const reset of resets) reset();
}

/** The present value of a top-level variable of a file that has been loaded. */
export function variableOf(id: string, name: string): Internal {
  const found = [...all, ...fresh].find((each) => each.id === id && each.names.includes(name));
  return found?.read()[found.names.indexOf(name)];
}

/**
 * Makes the next small `Buffer` start a new pool, and returns what goes back to the present one. Constants of the library
 * must not lie in a pool that a life hands out again, nor move the offsets of that life's buffers.
 */
export function closePool(): () => void {
  const file = [...all, ...fresh].find(({ id }) => id === 'buffer');
  const values = file?.read() ?? [];
  file?.write(values.with(file.names.indexOf('poolOffset'), 2 ** 30));
  return () => file?.write(values);
}
