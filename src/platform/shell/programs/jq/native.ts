import { notModelled } from '../../language/leave.ts';
import { JqError, type Json, jsonText } from './json.ts';
import { COLLECTIONS } from './native-collections.ts';
import { asNumber, MATH } from './native-math.ts';
import { doubtOf, STRINGS } from './native-strings.ts';
import { TIMES } from './native-times.ts';
import { parseDefinitions } from './parser.ts';
import { deletePaths, getPath, setPath } from './paths.ts';
import { isTruth, type Place, plain } from './place.ts';
import { PRELUDE } from './prelude.ts';
import type { Evaluator, Pure, Scope } from './scope.ts';
import type { Filter } from './syntax.ts';

/** A function that is not written in jq itself, by `name/arity`. */
export type Native = (
  evaluator: Evaluator,
  args: readonly Filter[],
  scope: Scope | null,
  input: Place,
) => Iterable<Place>;

function pure(compute: Pure, takesPattern: boolean): Native {
  return function* (evaluator, args, scope, input) {
    const call = function* (at: number, values: readonly Json[]): Generator<Place> {
      const filter = args[args.length - 1 - at];
      const doubt = takesPattern && filter === undefined ? doubtOf(input.value, values[0], values[1]) : null;
      if (doubt !== null) evaluator.surroundings.differs(doubt);
      if (filter === undefined) yield plain(compute(input.value, ...values));
      else for (const value of evaluator.values(filter, scope, input.value)) yield* call(at + 1, [value, ...values]);
    };
    yield* call(0, []);
  };
}

/** `halt` and `halt_error`: ends the program at once. */
export class Halt {
  readonly code: number;
  readonly text: string;

  constructor(code: number, text: string) {
    this.code = code;
    this.text = text;
  }
}

const asPath = (value: Json): Json[] => {
  if (!Array.isArray(value)) throw new JqError('Path must be specified as an array');
  return value;
};

/** Functions that decide themselves how often their arguments run. */
const CONTROL: Readonly<Record<string, Native>> = {
  'empty/0': () => [],
  'error/0': (_, __, ___, { value }) => {
    if (value === null) return [];
    throw new JqError(value, true);
  },
  'error/1': (evaluator, [filter], scope, input) => {
    for (const value of evaluator.values(filter as Filter, scope, input.value))
      if (value !== null) throw new JqError(value, true);
    return [];
  },
  *'path/1'(evaluator, [filter], scope, input) {
    for (const path of evaluator.paths(filter as Filter, scope, input.value)) yield plain([...path]);
  },
  *'del/1'(evaluator, [filter], scope, input) {
    yield plain(deletePaths(input.value, evaluator.paths(filter as Filter, scope, input.value)));
  },
  *'getpath/1'(evaluator, [filter], scope, input) {
    for (const value of evaluator.values(filter as Filter, scope, input.value)) {
      const path = asPath(value);
      yield { value: getPath(input.value, path), path: input.path === null ? null : [...input.path, ...path] };
    }
  },
  *'first/1'(evaluator, [filter], scope, input) {
    for (const place of evaluator.run(filter as Filter, scope, input)) {
      yield place;
      return;
    }
  },
  *'limit/2'(evaluator, [count, filter], scope, input) {
    for (const most of evaluator.values(count as Filter, scope, input.value)) {
      // In this release 0 gives one.
      let left = Number(most) < 0 ? Number.POSITIVE_INFINITY : Number(most);
      for (const place of evaluator.run(filter as Filter, scope, input)) {
        yield place;
        if (--left <= 0) break;
      }
    }
  },
  *'until/2'(evaluator, [condition, step], scope, input) {
    let { value } = input;
    while (!isTruth(firstOf(evaluator.values(condition as Filter, scope, value))))
      value = firstOf(evaluator.values(step as Filter, scope, value));
    yield plain(value);
  },
  *'while/2'(evaluator, [condition, step], scope, input) {
    let { value } = input;
    while (isTruth(firstOf(evaluator.values(condition as Filter, scope, value)))) {
      yield plain(value);
      value = firstOf(evaluator.values(step as Filter, scope, value));
    }
  },
  *'repeat/1'(evaluator, [step], scope, input) {
    // In this release the input stays what it was.
    for (;;) yield* evaluator.run(step as Filter, scope, input);
  },
  *'range/2'(evaluator, [from, to], scope, input) {
    for (const begin of evaluator.values(from as Filter, scope, input.value)) {
      for (const end of evaluator.values(to as Filter, scope, input.value))
        yield* counted(asNumber(begin), asNumber(end), 1);
    }
  },
  *'range/3'(evaluator, [from, to, by], scope, input) {
    const one = (filter: Filter | undefined): number =>
      Number(firstOf(evaluator.values(filter as Filter, scope, input.value)));
    yield* counted(one(from), one(to), one(by));
  },
  'input/0': ({ surroundings }) => {
    const value = surroundings.input();
    if (value === undefined) throw new JqError('No more inputs');
    return [plain(value)];
  },
  *'inputs/0'({ surroundings }) {
    for (let value = surroundings.input(); value !== undefined; value = surroundings.input()) yield plain(value);
  },
  'debug/0': ({ surroundings }, _, __, input) => {
    surroundings.debug(input.value);
    return [input];
  },
  'env/0': ({ surroundings }) => [plain(surroundings.environment)],
  'input_filename/0': ({ surroundings }) => [plain(surroundings.position.path)],
  'input_line_number/0': ({ surroundings }) => [plain(surroundings.position.line())],
  'now/0': ({ surroundings }) => [plain(surroundings.nowMs / 1_000)],
  'halt/0': () => {
    throw new Halt(0, '');
  },
  'halt_error/0': (_, __, ___, { value }) => {
    throw new Halt(5, typeof value === 'string' ? value : `${jsonText(value)}\n`);
  },
  'halt_error/1': (evaluator, [code], scope, { value }) => {
    throw new Halt(
      Number(firstOf(evaluator.values(code as Filter, scope, value))),
      typeof value === 'string' ? value : `${jsonText(value)}\n`,
    );
  },
};

function firstOf(values: Iterable<Json>): Json {
  const [value, more] = values;
  if (value === undefined || more !== undefined) throw notModelled('an argument with no or several outputs');
  return value;
}

function* counted(from: number, to: number, by: number): Generator<Place> {
  for (let value = from; by > 0 ? value < to : by < 0 && value > to; value += by) yield plain(value);
}

const PATHS: Readonly<Record<string, Pure>> = {
  'setpath/2': (input, path = null, value = null) => setPath(input, asPath(path), value),
  'delpaths/1': (input, paths = null) => deletePaths(input, asPath(paths).map(asPath)),
  'builtins/0': () => [
    ...NATIVE.keys(),
    ...parseDefinitions(PRELUDE).map(({ name, parameters }) => `${name}/${parameters.length}`),
  ],
  'not/0': (input) => !isTruth(input),
};

export const NATIVE: ReadonlyMap<string, Native> = new Map<string, Native>([
  ...Object.entries(CONTROL),
  ...Object.entries({ ...PATHS, ...COLLECTIONS, ...MATH, ...STRINGS, ...TIMES }).map(
    ([name, compute]) => [name, pure(compute, /^(?:test|_match|split\/2)/.test(name))] as const,
  ),
]);
