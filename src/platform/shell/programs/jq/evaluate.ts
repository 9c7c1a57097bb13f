import { notModelled } from '../../language/leave.ts';
import { bindPattern } from './bind.ts';
import { isObject, JqError, type Json, jsonText, typeOf } from './json.ts';
import { makeObject, makeText } from './make.ts';
import { NATIVE } from './native.ts';
import { operate } from './operators.ts';
import { deletePaths, getKey, getPath, keysOf, type Path, setPath } from './paths.ts';
import { isTruth, type Place, plain } from './place.ts';
import type { Evaluator, JqIo, Scope } from './scope.ts';
import { CompileProblem, type Definition, type Filter } from './syntax.ts';
import { formatted } from './text.ts';
import { unknownFunction } from './unknown.ts';

/** `break $label` */
class Break {
  readonly label: object;

  constructor(label: object) {
    this.label = label;
  }
}

/** Deeper recursion than this counts as endless. */
const DEPTH_MAX = 300;

export class FilterEvaluator implements Evaluator {
  readonly surroundings: JqIo;
  /** `try`s whose output is being worked on: jq 1.6 lets them catch an error of that, too. */
  tries = 0;
  private depth = 0;

  constructor(surroundings: JqIo) {
    this.surroundings = surroundings;
  }

  /** A scope in which definitions are known. */
  defined(definitions: readonly Definition[], scope: Scope | null): Scope | null {
    return definitions.reduce<Scope | null>(
      (next, { name, parameters, body }) => ({
        name: `${name}/${parameters.length}`,
        value: null,
        filter: body,
        parameters,
        scope: null,
        next,
      }),
      scope,
    );
  }

  withValue(name: string, value: Json, next: Scope | null): Scope {
    return { name: `$${name}`, value, filter: null, parameters: [], scope: null, next };
  }

  /** Values alone. */
  *values(filter: Filter, scope: Scope | null, input: Json): Generator<Json> {
    for (const { value } of this.run(filter, scope, { value: input, path: null })) yield value;
  }

  *run(filter: Filter, scope: Scope | null, input: Place): Generator<Place> {
    this.surroundings.works();
    switch (filter.kind) {
      case 'identity':
        yield input;
        return;
      case 'literal':
        yield plain(filter.value);
        return;
      case 'variable':
        yield plain(this.variable(filter.name, scope));
        return;
      case 'pipe':
        for (const place of this.run(filter.left, scope, input)) yield* this.run(filter.right, scope, place);
        return;
      case 'comma':
        yield* this.run(filter.left, scope, input);
        yield* this.run(filter.right, scope, input);
        return;
      case 'descend':
        yield* descend(input);
        return;
      case 'index':
      case 'slice':
      case 'iterate':
        yield* this.enter(filter, scope, input);
        return;
      case 'if':
        for (const held of this.values(filter.condition, scope, input.value)) {
          yield* isTruth(held)
            ? this.run(filter.then, scope, input)
            : filter.otherwise === null
              ? [input]
              : this.run(filter.otherwise, scope, input);
        }
        return;
      case 'binary':
        yield* filter.operator === '//'
          ? this.alternative(filter.left, filter.right, scope, input)
          : this.binary(filter, scope, input.value);
        return;
      case 'bind':
        for (const value of this.values(filter.source, scope, input.value)) {
          for (const bound of bindPattern(this, filter.pattern, value, scope, input.value))
            yield* this.run(filter.body, bound, input);
        }
        return;
      case 'define':
        yield* this.run(filter.body, this.defined([filter.definition], scope), input);
        return;
      case 'call':
        yield* this.call(filter.name, filter.args, scope, input);
        return;
      default:
        yield* this.control(filter, scope, input);
    }
  }

  private *control(filter: Filter, scope: Scope | null, input: Place): Generator<Place> {
    switch (filter.kind) {
      case 'reduce':
      case 'foreach':
        yield* this.fold(filter, scope, input);
        return;
      case 'try':
        yield* this.guarded(filter.body, filter.handler, scope, input);
        return;
      case 'label':
        yield* this.labelled(filter.name, filter.body, scope, input);
        return;
      case 'break':
        throw new Break(this.find(`*${filter.name}`, scope) ?? scope ?? {});
      default:
        for (const value of this.made(filter, scope, input.value)) yield plain(value);
    }
  }

  /** Filters that make new values, which have no way to them. */
  private *made(filter: Filter, scope: Scope | null, input: Json): Generator<Json> {
    switch (filter.kind) {
      case 'negate':
        for (const value of this.values(filter.of, scope, input)) {
          if (typeof value !== 'number') throw new JqError(`${typeOf(value)} (${jsonText(value)}) cannot be negated`);
          yield -value;
        }
        return;
      case 'array':
        yield filter.of === null ? [] : [...this.values(filter.of, scope, input)];
        return;
      case 'object':
        yield* makeObject(this, filter.entries, new Map(), scope, input);
        return;
      case 'text':
        yield* makeText(this, filter.parts, '', filter.format, scope, input);
        return;
      case 'format':
        yield formatted(filter.name, input);
        return;
      case 'update':
        yield* this.update(filter.operator, filter.path, filter.value, scope, input);
        return;
      default:
        throw new Error(`no value for ${filter.kind}`);
    }
  }

  private *enter(
    filter: Extract<Filter, { readonly of: Filter }>,
    scope: Scope | null,
    input: Place,
  ): Generator<Place> {
    for (const key of this.keys(filter, scope, input.value)) {
      for (const { value, path } of this.run(filter.of, scope, input)) {
        try {
          for (const each of key === undefined ? keysOf(value) : [key])
            yield { value: getKey(value, each), path: path && [...path, each] };
        } catch (error) {
          if (!(error instanceof JqError) || filter.isOptional !== true) throw error;
        }
      }
    }
  }

  /** undefined stands for all that a value has. */
  private *keys(filter: Filter, scope: Scope | null, input: Json): Generator<Json | undefined> {
    if (filter.kind !== 'slice')
      return yield* filter.kind === 'index' ? this.values(filter.key, scope, input) : [undefined];
    const ends = (end: Filter | null): Iterable<Json> => (end === null ? [null] : this.values(end, scope, input));
    for (const start of ends(filter.from))
      for (const end of ends(filter.to)) yield new Map(Object.entries({ start, end }));
  }

  private *binary(
    filter: Extract<Filter, { readonly kind: 'binary' }>,
    scope: Scope | null,
    input: Json,
  ): Generator<Place> {
    const { operator, left, right } = filter;
    if (operator === 'and' || operator === 'or') {
      for (const one of this.values(left, scope, input)) {
        if (isTruth(one) === (operator === 'or')) yield plain(operator === 'or');
        else for (const other of this.values(right, scope, input)) yield plain(isTruth(other));
      }
      return;
    }
    // As in jq, the right side changes slowest.
    for (const other of this.values(right, scope, input)) {
      for (const one of this.values(left, scope, input)) yield plain(operate(operator, one, other));
    }
  }

  /** `a // b`: what of `a` is neither null nor false, else `b`. */
  private *alternative(left: Filter, right: Filter, scope: Scope | null, input: Place): Generator<Place> {
    let found = false;
    for (const place of this.run(left, scope, input)) {
      if (!isTruth(place.value)) continue;
      found = true;
      yield place;
    }
    if (!found) yield* this.run(right, scope, input);
  }

  private *guarded(body: Filter, handler: Filter | null, scope: Scope | null, input: Place): Generator<Place> {
    try {
      for (const place of this.run(body, scope, input)) {
        this.tries++;
        yield place;
        this.tries--;
      }
    } catch (error) {
      if (!(error instanceof JqError)) throw error;
      if (handler === null) return;
      if (!error.isOwn && handler.kind !== 'literal')
        this.surroundings.differs('the wording of an error that jq catches');
      yield* this.run(handler, scope, plain(error.value));
    }
  }

  private *labelled(name: string, body: Filter, scope: Scope | null, input: Place): Generator<Place> {
    const label: Scope = { name: `*${name}`, value: null, filter: null, parameters: [], scope: null, next: scope };
    try {
      yield* this.run(body, label, input);
    } catch (reason) {
      if (!(reason instanceof Break) || reason.label !== label) throw reason;
    }
  }

  /** `path = v`, `path |= f` and `path += v` */
  private *update(operator: string, path: Filter, value: Filter, scope: Scope | null, input: Json): Generator<Json> {
    if (operator === '|') {
      // This release deletes as it goes, so that later indices have moved.
      yield this.paths(path, scope, input).reduce((result, each) => {
        const { tries } = this;
        const next = this.values(value, scope, getPath(result, each)).next();
        if (this.tries > tries) this.surroundings.differs('try or ? behind |= in jq 1.6');
        return next.done === true ? deletePaths(result, [each]) : setPath(result, each, next.value);
      }, input);
      return;
    }
    for (const given of this.values(value, scope, input)) {
      yield this.paths(path, scope, input).reduce((result, each) => {
        const old = getPath(result, each);
        if (operator === '') return setPath(result, each, given);
        if (operator === '//') return isTruth(old) ? result : setPath(result, each, given);
        return setPath(result, each, operate(operator, old, given));
      }, input);
    }
  }

  paths(filter: Filter, scope: Scope | null, input: Json): Path[] {
    return [...this.run(filter, scope, { value: input, path: [] })].map(({ value, path }) => {
      if (path === null) throw new JqError(`Invalid path expression with result ${jsonText(value)}`);
      return path;
    });
  }

  private *fold(
    filter: Extract<Filter, { readonly kind: 'reduce' | 'foreach' }>,
    scope: Scope | null,
    input: Place,
  ): Generator<Place> {
    for (const start of this.values(filter.start, scope, input.value)) {
      let state: Json = start;
      for (const value of this.values(filter.source, scope, input.value)) {
        for (const bound of bindPattern(this, filter.pattern, value, scope, input.value)) {
          let last: Json | undefined;
          for (const next of this.values(filter.step, bound, state)) {
            last = next;
            if (filter.kind === 'foreach')
              yield* filter.show === null ? [plain(next)] : this.run(filter.show, bound, plain(next));
          }
          state = last ?? null;
        }
      }
      if (filter.kind === 'reduce') yield plain(state);
    }
  }

  private find(name: string, scope: Scope | null): Scope | null {
    for (let known = scope; known !== null; known = known.next) if (known.name === name) return known;
    return null;
  }

  private variable(name: string, scope: Scope | null): Json {
    if (name === 'ENV') return this.surroundings.environment;
    if (name === '__loc__')
      return new Map<string, Json>([
        ['file', '<top-level>'],
        ['line', 1],
      ]);
    const known = this.find(`$${name}`, scope);
    if (known === null) throw new CompileProblem(`$${name} is not defined at <top-level>, line 1:\n$${name}`);
    return known.value;
  }

  private *call(name: string, args: readonly Filter[], scope: Scope | null, input: Place): Generator<Place> {
    const known = this.find(`${name}/${args.length}`, scope);
    if (known?.filter == null) {
      const native = NATIVE.get(`${name}/${args.length}`);
      if (native === undefined) throw unknownFunction(name, args.length);
      for (const place of native(this, args, scope, input)) {
        this.surroundings.works();
        yield place;
      }
      return;
    }
    if (++this.depth > DEPTH_MAX) throw notModelled(`${name}: calling deeper than ${DEPTH_MAX}`);
    try {
      for (const inner of this.withArguments(known, args, scope, input.value))
        yield* this.run(known.filter, inner, input);
    } finally {
      this.depth--;
    }
  }

  /** Scopes in which the parameters of a filter are known: one for each combination of values. */
  private *withArguments(
    known: Scope,
    args: readonly Filter[],
    scope: Scope | null,
    input: Json,
    at = 0,
    made?: Scope | null,
  ): Generator<Scope | null> {
    const begin = made === undefined ? (known.scope ?? known) : made;
    const [parameter, filter] = [known.parameters[at], args[at]];
    if (parameter === undefined || filter === undefined) {
      yield begin;
      return;
    }
    const closure = (name: string, next: Scope | null): Scope => ({
      name: `${name}/0`,
      value: null,
      filter,
      parameters: [],
      scope: scope ?? NOTHING,
      next,
    });
    if (!parameter.startsWith('$')) {
      yield* this.withArguments(known, args, scope, input, at + 1, closure(parameter, begin));
      return;
    }
    for (const value of this.values(filter, scope, input)) {
      const name = parameter.slice(1);
      yield* this.withArguments(known, args, scope, input, at + 1, this.withValue(name, value, closure(name, begin)));
    }
  }
}

/** The scope of filters that were written where nothing is defined. */
const NOTHING: Scope = { name: '', value: null, filter: null, parameters: [], scope: null, next: null };

function* descend(place: Place): Generator<Place> {
  yield place;
  const { value, path } = place;
  if (!Array.isArray(value) && !isObject(value)) return;
  for (const key of keysOf(value))
    yield* descend({ value: getKey(value, key), path: path === null ? null : [...path, key] });
}
