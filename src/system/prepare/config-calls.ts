/**
 * Nobody can tell what a function of the config depends on. But a run only notices what the function asks of it, and what
 * it returns. So each call is recorded, and a later process repeats the calls with the recorded answers and compares them.
 */
import { hash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { deserialize, serialize } from 'node:v8';
import type { SystemDefinition } from '../definition/programs.ts';

/** A function that reads whole logs at each call would cost more to record than a run costs. */
const RECORDED_BYTES_MAX = 32 << 20;
/** A value may have a cycle. */
const DEPTH_MAX = 32;

type ConfigFunction = (...args: unknown[]) => unknown;
type Answer = { readonly value: unknown } | { readonly thrown: string } | { readonly isMethod: true };

export interface ConfigCall {
  readonly key: string;
  /** All arguments but the last, which is the object that the function asks. */
  readonly given: readonly unknown[];
  /** The name of a property, or that of a method followed by its arguments. */
  readonly questions: (readonly unknown[])[];
  /** One for each question, and then the function's own. */
  readonly answers: Answer[];
}

export function isData(value: unknown, depth = 0): boolean {
  if (typeof value !== 'object' || value === null) return typeof value !== 'function';
  if ([URL, RegExp, Date, Uint8Array].some((kind) => value instanceof kind)) return true;
  if (depth > DEPTH_MAX || !(Array.isArray(value) || value instanceof Map || value.constructor === Object))
    return false;
  return (value instanceof Map ? [...value] : Object.values(value)).every((each) => isData(each, depth + 1));
}

/** Replaces the functions that a run without faults calls. `replace` gets each bound to its object, and its source text. */
export function withFunctions(
  definition: SystemDefinition,
  replace: (key: string, bound: ConfigFunction, text: string) => unknown,
): SystemDefinition {
  const replaced = <Owner>(owner: Owner, name: string, key = name): Owner => {
    const given = Object(owner)[name];
    return typeof given === 'function' ? { ...owner, [name]: replace(key, given.bind(owner), String(given)) } : owner;
  };
  const { state, properties } = definition;
  const entries = Object.entries(properties ?? {}).map(([name, each]) => [
    name,
    replaced(each, 'holds', `properties.${name}`),
  ]);
  return {
    ...replaced(replaced(definition, 'ready'), 'atEnd'),
    ...(state && { state: replaced(state, 'read') }),
    ...(properties && { properties: Object.fromEntries(entries) }),
  };
}

export class CallRecorder {
  private readonly distinct = new Map<string, ConfigCall>();
  private bytes = 0;
  private isComplete = true;

  /** Undefined if a call could not be recorded. */
  get calls(): ConfigCall[] | undefined {
    return this.isComplete ? [...this.distinct.values()] : undefined;
  }

  recording(key: string, original: ConfigFunction): ConfigFunction {
    return (...args) => {
      if (!this.isComplete) return original(...args);
      const given = args.slice(0, -1);
      const call: ConfigCall = { key, given: this.copyOf(given), questions: [], answers: [] };
      try {
        return this.answer(call, () => original(...given, this.watched(call, Object(args.at(-1)))));
      } finally {
        if (this.isComplete) this.keep(call);
      }
    };
  }

  private keep(call: ConfigCall): void {
    const bytes = serialize(call);
    this.distinct.set(hash('sha1', bytes), call);
    this.bytes += bytes.length;
    this.isComplete = this.bytes <= RECORDED_BYTES_MAX;
  }

  private watched(call: ConfigCall, asked: object): object {
    const ask = (question: unknown[], answer: () => unknown, entry: (...args: never[]) => unknown): unknown => {
      call.questions.push(this.copyOf(question));
      try {
        return this.answer(call, answer);
      } catch (error) {
        // Messages name the first frame of the stack, which must be the user's.
        if (error instanceof Error) Error.captureStackTrace(error, entry);
        throw error;
      }
    };
    const get = (_: object, name: string | symbol): unknown => {
      const value = ask([String(name)], () => Reflect.get(asked, name), get);
      if (typeof value !== 'function') return value;
      const method: ConfigFunction = (...args) => ask([String(name), ...args], () => value.apply(asked, args), method);
      return method;
    };
    return new Proxy(asked, { get });
  }

  private answer({ answers }: ConfigCall, ask: () => unknown): unknown {
    try {
      const value = ask();
      answers.push(typeof value === 'function' ? { isMethod: true } : { value: this.copyOf(value) });
      return value;
    } catch (error) {
      answers.push({ thrown: String(Object(error).message ?? error) });
      throw error;
    }
  }

  private copyOf<Value>(value: Value): Value {
    try {
      if (this.isComplete && isData(value)) return deserialize(serialize(value));
    } catch {
      // A symbol or a URL cannot be serialized.
    }
    this.isComplete = false;
    return value;
  }
}

/** Gives the recorded answers in their order. The comparison shows afterwards whether the questions were the same. */
function standIn(answers: Answer[]): object {
  const next = (): unknown => {
    const answer = answers.shift() ?? { thrown: 'there is no further answer' };
    if ('thrown' in answer) throw new Error(answer.thrown);
    return 'value' in answer ? answer.value : next;
  };
  return new Proxy({}, { get: next });
}

export function repeatsCalls(definition: SystemDefinition, calls: readonly ConfigCall[]): boolean {
  const functions = new Map<string, ConfigFunction>();
  withFunctions(definition, (key, bound) => functions.set(key, bound));
  return calls.every((call) => {
    const { key, given, answers }: ConfigCall = deserialize(serialize(call));
    const recorder = new CallRecorder();
    try {
      const result = recorder.recording(key, functions.get(key)!)(...given, standIn(answers));
      if (result instanceof Promise) result.catch(() => {});
    } catch {
      // The error is part of the recorded call.
    }
    return isDeepStrictEqual(recorder.calls, [call]);
  });
}

/** All texts in a value, for the search for secrets. */
export function textsIn(value: unknown): string[] {
  if (value instanceof Uint8Array) return [Buffer.from(value).toString()];
  if (typeof value !== 'object' || value === null) return [String(value)];
  return (Array.isArray(value) ? value : [...(value instanceof Map ? value : Object.entries(value))]).flatMap(textsIn);
}
