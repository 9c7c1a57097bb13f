import { compareJson, isObject, JqError, type Json, jsonText, typeOf } from './json.ts';

/** Steps from a value to one within it: names, indices, and slices as objects. */
export type Path = readonly Json[];

/** How an error shows a value: its type, and its beginning. */
export function shown(value: Json): string {
  const text = jsonText(value);
  return `${typeOf(value)} (${text.length > 14 ? `${text.slice(0, 11)}...` : text})`;
}

function indexError(value: Json, key: Json): JqError {
  const by = typeof key === 'string' ? `string "${key}"` : typeOf(key);
  return new JqError(`Cannot index ${typeOf(value)} with ${by}`);
}

/** Bounds of a slice within a length. */
function bounds(slice: Map<string, Json>, length: number): readonly [number, number] {
  const at = (value: Json | undefined, otherwise: number, round: (value: number) => number): number => {
    if (value === null) return otherwise;
    if (typeof value !== 'number') throw new JqError('Start and end indices of an array slice must be numbers');
    return Math.max(0, Math.min(length, round(value < 0 ? value + length : value)));
  };
  const from = at(slice.get('start'), 0, Math.floor);
  return [from, Math.max(from, at(slice.get('end'), length, Math.ceil))];
}

/** `.[key]` */
export function getKey(value: Json, key: Json): Json {
  if (isObject(value) && typeof key === 'string') return value.get(key) ?? null;
  if (Array.isArray(value) && typeof key === 'number') {
    return value[key < 0 ? value.length + key : key] ?? null;
  }
  if (isObject(key) && (value === null || Array.isArray(value) || typeof value === 'string')) {
    if (typeof value === 'string') return [...value].slice(...bounds(key, [...value].length)).join('');
    return value === null ? null : value.slice(...bounds(key, value.length));
  }
  if (Array.isArray(value) && Array.isArray(key)) return indicesOf(value, key);
  if (value === null && (typeof key === 'string' || typeof key === 'number')) return null;
  throw indexError(value, key);
}

/** Where a list occurs within another one. */
export function indicesOf(list: readonly Json[], part: readonly Json[]): Json[] {
  const found: Json[] = [];
  for (let at = 0; part.length > 0 && at + part.length <= list.length; at++) {
    if (part.every((item, index) => compareJson(item, list[at + index] as Json) === 0)) found.push(at);
  }
  return found;
}

export function getPath(value: Json, path: Path): Json {
  let here = value;
  for (const key of path) {
    here = getKey(here, key);
  }
  return here;
}

/** A copy in which the value at a path is another one; what is missing on the way is made. */
export function setPath(value: Json, path: Path, to: Json): Json {
  if (path.length === 0) return to;
  const [key = null, ...rest] = path;
  if (typeof key === 'string' && (value === null || isObject(value))) {
    const copy = new Map(value);
    copy.set(key, setPath(value?.get(key) ?? null, rest, to));
    return copy;
  }
  if (typeof key === 'number' && (value === null || Array.isArray(value))) {
    const copy = [...(value ?? [])];
    const index = Math.trunc(key < 0 ? copy.length + key : key);
    if (index < 0) throw new JqError('Out of bounds negative array index');
    while (copy.length < index) copy.push(null);
    copy[index] = setPath(copy[index] ?? null, rest, to);
    return copy;
  }
  if (isObject(key) && (value === null || Array.isArray(value))) {
    const list = value ?? [];
    const [from, end] = bounds(key, list.length);
    const part = setPath(list.slice(from, end), rest, to);
    if (!Array.isArray(part)) throw new JqError('A slice of an array can only be assigned another array');
    return [...list.slice(0, from), ...part, ...list.slice(end)];
  }
  throw indexError(value, key);
}

/** A copy without what stands at these paths; the last ones go first, so that indices stay right. */
export function deletePaths(value: Json, paths: readonly Path[]): Json {
  const fromStart = (path: Path): Json[] =>
    path.map((key, at) => {
      const list = typeof key === 'number' && key < 0 ? getPath(value, path.slice(0, at)) : null;
      return Array.isArray(list) && list.length >= -Number(key) ? list.length + Number(key) : key;
    });
  const ordered = [...new Map(paths.map(fromStart).map((path) => [jsonText(path), path])).values()].sort((one, other) =>
    compareJson([...other], [...one]),
  );
  return ordered.reduce((left, path) => deletePath(left, path), value);
}

function deletePath(value: Json, path: Path): Json {
  const [key = null, ...rest] = path;
  if (path.length === 0 || value === null) return null;
  if (rest.length > 0) {
    const inner = getKey(value, key);
    return inner === null ? value : setPath(value, [key], deletePath(inner, rest));
  }
  if (isObject(value) && typeof key === 'string') {
    const copy = new Map(value);
    copy.delete(key);
    return copy;
  }
  if (Array.isArray(value) && typeof key === 'number') {
    const index = key < 0 ? value.length + key : key;
    return value.filter((_, at) => at !== index);
  }
  if (Array.isArray(value) && isObject(key)) {
    const [from, end] = bounds(key, value.length);
    return [...value.slice(0, from), ...value.slice(end)];
  }
  throw new JqError(`Cannot delete field at ${isObject(value) ? 'object' : 'array'} index of ${typeOf(value)}`);
}

/** Keys by which a value is entered. @throws JqError when it has none */
export function keysOf(value: Json): Json[] {
  if (isObject(value)) return [...value.keys()];
  if (Array.isArray(value)) return value.map((_, index) => index);
  throw new JqError(`Cannot iterate over ${value === null ? 'null (null)' : shown(value)}`);
}
