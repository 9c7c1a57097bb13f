import type { Internal } from '../../outside.ts';
import { outside } from '../outside.ts';

/** Native functions belong to the real process, and so does what they make. A program must only see its own classes. */

const CLASSES =
  `Object Array Map Set Date RegExp Boolean Number String BigInt ArrayBuffer SharedArrayBuffer DataView Uint8Array Int8Array
  Uint8ClampedArray Uint16Array Int16Array Uint32Array Int32Array Float32Array Float64Array BigInt64Array BigUint64Array Error
  TypeError RangeError SyntaxError URIError ReferenceError EvalError AggregateError`.split(/\s+/);

const { getPrototypeOf, setPrototypeOf } = Object;
const OutsideError = outside.global.Error;
const twins = new Map<unknown, object>(
  CLASSES.map((name) => [Reflect.get(outside.global, name).prototype, Reflect.get(globalThis, name).prototype]),
);

/** Makes {@link adopt} give objects with the prototype `foreign` the prototype `own`. */
export function pairPrototypes(foreign: object, own: object): void {
  twins.set(foreign, own);
}

/** Gives data that was newly made outside the prototypes of this realm. */
export function adopt<Value>(value: Value): Value {
  if (typeof value !== 'object' || value === null) return value;
  const prototype = twins.get(getPrototypeOf(value));
  if (prototype === undefined) return value;
  const own: object = setPrototypeOf(value, prototype);
  if (ArrayBuffer.isView(own)) {
    // A part of a larger buffer may lie in a pool that the real process still uses.
    if (own.byteLength === own.buffer.byteLength) adopt(own.buffer);
  } else if (own instanceof Map || own instanceof Set) for (const pair of own.entries()) pair.forEach(adopt);
  else if (own instanceof Error) adopt(own.cause);
  else for (const each of Object.values(own)) adopt(each);
  return value;
}

/** The same error as this realm's own. It is made anew, because its stack would name files of the real machine. */
export function adoptError(error: unknown): unknown {
  if (!(error instanceof OutsideError)) return error;
  const Kind = (twins.get(getPrototypeOf(error)) ?? Error.prototype).constructor as ErrorConstructor;
  return Object.assign(new Kind(error.message), adopt({ ...error }));
}

/** A native function whose results and errors are this realm's own. */
export function adopting(native: Internal, own: (result: unknown) => unknown = adopt): Internal {
  return function (this: unknown, ...args: unknown[]) {
    try {
      return own(Reflect.apply(native, this, args));
    } catch (error) {
      throw adoptError(error);
    }
  };
}

/** A binding of the real Node whose functions depend only on their arguments. */
export function pureBinding(name: string): Internal {
  const entries = Object.entries(outside.binding(name));
  const isPlain = (key: string, value: unknown) => typeof value === 'function' && /^[a-z]/.test(key);
  return Object.fromEntries(entries.map(([key, value]) => [key, isPlain(key, value) ? adopting(value) : value]));
}
