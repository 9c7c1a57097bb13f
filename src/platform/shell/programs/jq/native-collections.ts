import { compareJson, isObject, JqError, type Json, type JsonObject, sortedKeys, typeOf } from './json.ts';
import { asNumber } from './native-math.ts';
import { operate } from './operators.ts';
import { getKey, shown } from './paths.ts';
import { isTruth } from './place.ts';
import type { Pure } from './scope.ts';

/** Items of an array. @throws JqError in the words of what was asked */
function items(value: Json, action: string): Json[] {
  if (Array.isArray(value)) return value;
  throw new JqError(`${shown(value)} cannot be ${action}, as it is not an array`);
}

function valuesOf(value: Json): Json[] {
  if (Array.isArray(value)) return value;
  if (isObject(value)) return [...value.values()];
  throw new JqError(`Cannot iterate over ${value === null ? 'null (null)' : shown(value)}`);
}

function lengthOf(value: Json): Json {
  if (value === null) return 0;
  if (typeof value === 'string') return [...value].length;
  if (typeof value === 'number') return Math.abs(value);
  if (Array.isArray(value)) return value.length;
  if (isObject(value)) return value.size;
  throw new JqError(`${shown(value)} has no length`);
}

/** Items with the key that a filter gave for each (`_sort_by` and its kin get both). */
function keyed(input: Json, keys: Json = null): readonly (readonly [item: Json, key: Json])[] {
  const all = items(input, 'sorted');
  return all
    .map((item, index) => [item, (keys as Json[])[index] as Json] as const)
    .sort(([, one], [, other]) => compareJson(one, other));
}

function grouped(input: Json, keys: Json = null): Json[][] {
  const groups: Json[][] = [];
  let last: Json | undefined;
  for (const [item, key] of keyed(input, keys)) {
    if (last !== undefined && compareJson(last, key) === 0) groups.at(-1)?.push(item);
    else groups.push([item]);
    last = key;
  }
  return groups;
}

/** The least or greatest; of equal ones `min` takes the first and `max` the last. */
function extreme(input: Json, keys: Json = null, sign = 1): Json {
  const all = items(input, 'searched');
  let best = 0;
  for (let index = 1; index < all.length; index++) {
    const order = compareJson((keys as Json[])[index] as Json, (keys as Json[])[best] as Json) * sign;
    if (order < 0 || (order === 0 && sign < 0)) best = index;
  }
  return all[best] ?? null;
}

function flat(input: Json, depth: Json): Json[] {
  return valuesOf(input).flatMap((item) =>
    Array.isArray(item) && depth !== 0 ? flat(item, operate('-', depth, 1)) : [item],
  );
}

function contains(one: Json, other: Json, isInner = true): boolean {
  if (isObject(one) && isObject(other)) {
    return [...other].every(([key, value]) => one.has(key) && contains(one.get(key) as Json, value));
  }
  if (Array.isArray(one) && Array.isArray(other))
    return other.every((item) => one.some((each) => contains(each, item)));
  if (typeof one === 'string' && typeof other === 'string') return one.includes(other);
  if (isInner || (typeof one === 'boolean' ? one === other : typeOf(one) === typeOf(other)))
    return compareJson(one, other) === 0;
  throw new JqError(`${shown(one)} and ${shown(other)} cannot have their containment checked`);
}

function has(value: Json, key: Json = null): boolean {
  if (isObject(value) && typeof key === 'string') return value.has(key);
  if (Array.isArray(value) && typeof key === 'number') return key >= 0 && key < value.length;
  if (value === null) return false;
  throw new JqError(`Cannot check whether ${typeOf(value)} has a ${typeOf(key)} key`);
}

/** `from_entries`: names of keys and values as other tools write them. */
function fromEntries(input: Json): JsonObject {
  const object: JsonObject = new Map();
  for (const entry of valuesOf(input)) {
    const field = (...names: readonly string[]): Json | undefined => {
      const fields = isObject(entry) ? entry : new Map<string, Json>();
      return names.map((name) => fields.get(name)).find((value) => value !== undefined && isTruth(value));
    };
    const key = field('key', 'Key', 'name', 'Name') ?? null;
    if (typeof key !== 'string') throw new JqError(`Cannot use ${shown(key)} as object key`);
    const value = isObject(entry)
      ? (['value', 'Value'].map((name) => entry.get(name)).find((each) => each !== undefined) ?? null)
      : null;
    object.set(key, value);
  }
  return object;
}

export const COLLECTIONS: Readonly<Record<string, Pure>> = {
  'length/0': lengthOf,
  'keys/0': (input) =>
    isObject(input) ? sortedKeys(input) : Array.isArray(input) ? input.map((_, index) => index) : noKeys(input),
  'keys_unsorted/0': (input) =>
    isObject(input) ? [...input.keys()] : Array.isArray(input) ? input.map((_, index) => index) : noKeys(input),
  'has/1': has,
  'contains/1': (input, other = null) => contains(input, other, false),
  'add/0': (input) => valuesOf(input).reduce<Json>((sum, value) => operate('+', sum, value), null),
  'any/0': (input) => valuesOf(input).some(isTruth),
  'all/0': (input) => valuesOf(input).every(isTruth),
  'sort/0': (input) => [...items(input, 'sorted')].sort(compareJson),
  'unique/0': (input) => grouped(input, input).map((group) => group[0] as Json),
  'min/0': (input) => extreme(input, input),
  'max/0': (input) => extreme(input, input, -1),
  '_sort_by/1': (input, keys) => keyed(input, keys).map(([item]) => item),
  '_group_by/1': grouped,
  '_unique_by/1': (input, keys) => grouped(input, keys).map((group) => group[0] as Json),
  '_min_by/1': (input, keys) => extreme(input, keys),
  '_max_by/1': (input, keys) => extreme(input, keys, -1),
  'reverse/0': (input) => (lengthOf(input) === 0 ? [] : [...items(input, 'reversed')].reverse()),
  'flatten/0': (input) => flat(input, Number.POSITIVE_INFINITY),
  'flatten/1': (input, depth = null) => {
    if (compareJson(depth, 0) < 0) throw new JqError('flatten depth must not be negative');
    return flat(input, depth);
  },
  'from_entries/0': fromEntries,
  'transpose/0': (input) => {
    const rows = items(input, 'transposed');
    return Array.from({ length: Math.max(0, ...rows.map((row) => Math.ceil(Number(lengthOf(row))))) }, (_, column) =>
      rows.map((row) => getKey(row, column)),
    );
  },
  'type/0': typeOf,
  'pow/2': (_, base, exponent) => asNumber(base ?? null) ** asNumber(exponent ?? null),
  'infinite/0': () => Number.POSITIVE_INFINITY,
  'nan/0': () => Number.NaN,
  'isinfinite/0': (input) => input === Number.POSITIVE_INFINITY || input === Number.NEGATIVE_INFINITY,
  'isnan/0': (input) => Number.isNaN(input),
};

function noKeys(value: Json): never {
  throw new JqError(`${shown(value)} has no keys`);
}
