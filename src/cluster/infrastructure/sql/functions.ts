import { wallParts } from '../../../sim/calendar.ts';
import { HOUR, MINUTE, SECOND, type Us } from '../../../sim/time.ts';
import { unmodelled } from '../runtime/failure.ts';
import type { SqlFunction, Type, Value } from './relation.ts';
import { cast, commonType, type Expression, type Scope } from './scope.ts';
import { refuse } from './tree.ts';
import { DAY, floorTo, isInstant, round } from './values.ts';

const UNITS: ReadonlyMap<string, Us> = new Map([
  ['second', SECOND],
  ['minute', MINUTE],
  ['hour', HOUR],
  ['day', DAY],
]);

const unitUs = (name: string): Us => UNITS.get(name.toLowerCase()) ?? unmodelled(`the unit ${name}`);

/** A function whose arguments arrive as `takes` says; `unknown` takes any type. */
export function sqlFunction(
  returns: Type | number,
  takes: readonly Type[],
  call: (...args: never[]) => Value,
): SqlFunction {
  return { returns, takes, call: (args) => call(...(args as never[])) };
}

/** By name and number of arguments. */
const STANDARD: ReadonlyMap<string, SqlFunction> = new Map([
  ['abs/1', sqlFunction(0, ['numeric'], Math.abs)],
  ['floor/1', sqlFunction('numeric', ['numeric'], Math.floor)],
  ['ceil/1', sqlFunction('numeric', ['numeric'], Math.ceil)],
  ['round/1', sqlFunction('numeric', ['numeric'], round)],
  ['round/2', sqlFunction('numeric', ['numeric', 'integer'], round)],
  ['length/1', sqlFunction('integer', ['text'], (text: string) => [...text].length)],
  ['lower/1', sqlFunction('text', ['text'], (text: string) => text.toLowerCase())],
  ['upper/1', sqlFunction('text', ['text'], (text: string) => text.toUpperCase())],
  ['btrim/1', sqlFunction('text', ['text'], (text: string) => text.trim())],
  ['left/2', sqlFunction('text', ['text', 'integer'], (text: string, count: number) => text.slice(0, count))],
  ['substr/3', sqlFunction('text', ['text', 'integer', 'integer'], substring)],
  ['substring/3', sqlFunction('text', ['text', 'integer', 'integer'], substring)],
  ['replace/3', sqlFunction('text', ['text', 'text', 'text'], replace)],
  ['to_timestamp/1', sqlFunction('timestamptz', ['numeric'], (seconds: number) => round(seconds * SECOND))],
  ['date_trunc/2', sqlFunction(1, ['text', 'timestamp'], (unit: string, us: Us) => floorTo(us, unitUs(unit)))],
]);

function substring(text: string, from: number, count: number): string {
  if (count < 0) refuse('22011', 'negative substring length not allowed');
  return text.substring(from - 1, from - 1 + count);
}

function replace(text: string, from: string, to: string): string {
  return from === '' ? text : text.split(from).join(to);
}

function extractFrom(type: Type): SqlFunction {
  return sqlFunction('numeric', ['text', isInstant(type) ? type : 'interval'], (field: string, us: Us) => {
    if (field === 'epoch') return us / SECOND;
    if (field === 'second') return (us % MINUTE) / SECOND;
    const isOfCalendar = field === 'year' || field === 'month' || field === 'day';
    if (isOfCalendar && isInstant(type)) return wallParts(us / 1_000)[field];
    const count = Math.trunc(us / unitUs(field));
    return field === 'day' ? count : count % (field === 'hour' ? 24 : 60);
  });
}

export function scalarCall(name: string, given: readonly Expression[], scope: Scope): Expression {
  const { catalog } = scope.compiler;
  const signature = (): string => `function ${name}(${given.map(({ type }) => type).join(', ')})`;
  let found = catalog.functions?.get(name) ?? STANDARD.get(`${name}/${given.length}`);
  if (name === 'now') found ??= sqlFunction('timestamptz', [], () => catalog.nowUs());
  if (name === 'extract' || name === 'date_part') found ??= extractFrom(given[1]?.type ?? 'unknown');
  const { returns, call, takes = given.map(({ type }) => type) } = found ?? unmodelled(`the ${signature()}`);
  if (given.length !== takes.length) unmodelled(`the ${signature()}`);
  const args = given.map((each, at) => {
    const type = takes[at] as Type;
    if (commonType(each.type, type) === null) refuse('42883', `${signature()} does not exist`);
    return cast(each, type);
  });
  return {
    type: typeof returns === 'number' ? (given[returns]?.type ?? 'unknown') : returns,
    at(frame) {
      const values = args.map((each) => each.at(frame));
      return values.includes(null) ? null : call(values);
    },
  };
}
