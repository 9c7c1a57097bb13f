import { notModelled, type WrongUse } from '../../language/leave.ts';
import { NATIVE } from './native.ts';
import { CompileProblem, type Definition, type Filter } from './syntax.ts';

/** Functions of jq 1.6 that are not offered; those with `_` are its own helpers, which `builtins` does not list. */
const LACKING =
  /^(?:erfc?|format|[lt]?gamma(?:_r)?|get_\w+|[jy][01n]|modulemeta|next(?:after|toward)|pow10|scalars_or_empty|stderr|_(?:assign|flatten|modify|negate|plus|minus|multiply|divide|mod|strindices|(?:not)?equal|(?:less|greater)(?:eq)?|\w+_impl))$/;

export function unknownFunction(name: string, arity: number): WrongUse {
  return LACKING.test(name)
    ? notModelled(`${name}/${arity}`)
    : new CompileProblem(`${name}/${arity} is not defined at <top-level>, line 1:\n${name}`);
}

/** jq minds a misspelt function before it reads anything, so also where no input would reach it. @throws WrongUse */
export function demandFunctions(program: Filter, prelude: readonly Definition[]): void {
  const filters = filtersIn(program);
  const own = filters.flatMap((filter) => (filter.kind === 'define' ? [filter.definition] : []));
  const known = new Set([...prelude, ...own].map(({ name, parameters }) => `${name}/${parameters.length}`));
  for (const name of own.flatMap(({ parameters }) => parameters)) known.add(`${name.replace('$', '')}/0`);
  for (const { name, args } of filters.filter((filter) => filter.kind === 'call')) {
    const key = `${name}/${args.length}`;
    if (!known.has(key) && !NATIVE.has(key)) throw unknownFunction(name, args.length);
  }
}

export function filtersIn(value: unknown): Filter[] {
  if (typeof value !== 'object' || value === null) return [];
  return [...('kind' in value ? [value as Filter] : []), ...Object.values(value).flatMap(filtersIn)];
}

/** The same for a variable that nothing in the program binds. @throws WrongUse */
export function demandVariables(program: Filter, given: Iterable<string>): void {
  const used = filtersIn(program).flatMap((filter) => (filter.kind === 'variable' ? [filter.name] : []));
  const known = ['ARGS', 'ENV', '__loc__', ...given, ...boundIn(program)];
  const unknown = used.find((name) => !known.includes(name));
  if (unknown !== undefined)
    throw new CompileProblem(`$${unknown} is not defined at <top-level>, line 1:\n$${unknown}`);
}

/** The names in patterns and parameters. */
function boundIn(value: unknown): string[] {
  if (typeof value !== 'object' || value === null) return [];
  const { kind = 'name', name, parameters = [] } = value as Partial<Definition> & { kind?: string };
  return [
    ...(kind === 'name' && name ? [name] : []),
    ...parameters.map((each) => each.slice(1)),
    ...Object.values(value).flatMap(boundIn),
  ];
}
