/** How better-sqlite3 turns a program's values into SQLite's. */
import { CODE, fitsInteger, type Value } from '../../sqlite/codes.ts';
import type { Statement as Prepared } from '../../sqlite/connection.ts';
import { bytesOf } from './shared.ts';

export function toSql(value: unknown): Value | undefined {
  if (value === undefined || value === null) return null;
  if (typeof value === 'number' || typeof value === 'string' || typeof value === 'bigint') return value;
  return ArrayBuffer.isView(value) ? bytesOf(value) : undefined;
}

export function bindAll(prepared: Prepared, args: readonly unknown[]): void {
  const { parameters } = prepared;
  const hasNames = parameters.some((name) => name !== null);
  let [count, position, hasObject] = [0, 0, false];
  const bind = (at: number, given: unknown): void => {
    const value = toSql(given);
    if (value === undefined) throw new TypeError('SQLite3 can only bind numbers, strings, bigints, buffers, and null');
    const code = typeof value === 'bigint' && !fitsInteger(value) ? CODE.TOOBIG : prepared.bind(at, value);
    if (code === CODE.RANGE) throw new RangeError('Too many parameter values were provided');
    if (code !== CODE.OK) throw new RangeError('The bound string, buffer, or bigint is too big');
    count++;
  };
  const bindNext = (given: unknown): void => {
    while (typeof parameters[position++] === 'string');
    bind(position, given);
  };
  for (const arg of args) {
    if (Array.isArray(arg)) for (const each of arg) bindNext(each);
    else if (Object(arg) !== arg || ArrayBuffer.isView(arg)) bindNext(arg);
    else if (Object.getPrototypeOf(Object.getPrototypeOf(arg) ?? Object.prototype) === null) {
      if (hasObject) throw new TypeError('You cannot specify named parameters in two different objects');
      hasObject = true;
      for (const [index, name] of parameters.entries()) {
        const key = name?.slice(1);
        if (key === undefined) continue;
        if (!Object.hasOwn(arg as object, key)) throw new RangeError(`Missing named parameter "${key}"`);
        bind(index + 1, Reflect.get(arg as object, key));
      }
    } else if (hasNames) throw new TypeError('Named parameters can only be passed within plain objects');
    else bindNext(arg);
  }
  if (count === parameters.length) return;
  if (hasNames && !hasObject) throw new TypeError('Missing named parameters');
  throw new RangeError('Too few parameter values were provided');
}
