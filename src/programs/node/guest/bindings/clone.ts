import type { Internal } from '../../outside.ts';
import { outside } from '../outside.ts';

/** The parts of a structured clone that V8's serializer leaves to its embedder: ports and shared memory. */

const { isProxy, isMap, isSet } = outside.binding('types');

/**
 * A copy of the arrays, maps, sets and ordinary objects in a value, with cycles kept. Where `replace` returns something
 * for an object, that stands in its place.
 */
export function replacing(root: unknown, replace: (value: Internal) => unknown): unknown {
  const copies = new Map<object, unknown>();
  const copy = (value: Internal): unknown => {
    if (typeof value !== 'object' || value === null || isProxy(value)) return value;
    if (copies.has(value)) return copies.get(value);
    const replaced = replace(value);
    const made: Internal = replaced ?? emptyLike(value) ?? value;
    copies.set(value, made);
    if (replaced !== undefined || made === value) return made;
    if (made instanceof Map) for (const [key, each] of value) made.set(copy(key), copy(each));
    else if (made instanceof Set) for (const each of value) made.add(copy(each));
    else {
      const plain = { enumerable: true, writable: true, configurable: true };
      for (const key of Object.keys(value)) Object.defineProperty(made, key, { ...plain, value: copy(value[key]) });
    }
    return made;
  };
  return copy(root);
}

function emptyLike(value: object): object | undefined {
  if (Array.isArray(value)) return new Array(value.length);
  if (isMap(value)) return new Map();
  if (isSet(value)) return new Set();
  return Object.prototype.toString.call(value) === '[object Object]' ? {} : undefined;
}
