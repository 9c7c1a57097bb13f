import type { Steps } from '../../kernel/process.ts';
import { Failure } from '../../language/leave.ts';
import { AwkArray, type Key } from './array.ts';
import type { AwkRecord } from './record.ts';
import type { Value } from './values.ts';

/**
 * A compiled expression. Most never wait and are plain functions; those with `getline`, `system` or a function of the
 * program in them are steps.
 */
export interface Code {
  readonly now: ((machine: Machine) => Value) | null;
  readonly steps: (machine: Machine) => Steps<Value>;
  /** What may be assigned; null for every other expression. */
  readonly target: Target | null;
  /** The text of an expression that stands alone: `/x/` means `$0 ~ /x/` there. */
  readonly regex: string | null;
}

/** What compiled code asks of the program that runs (machine.ts). */
export interface Machine {
  readonly record: AwkRecord;
  readonly openRanges: Set<number>;
  code: number;
  returned: Value;
  readonly format: string;
  readonly separator: string;
  readonly nowMs: number;
  cell(name: string): Cell;
  read(name: string): Value;
  readText(name: string): string;
  readTarget(target: Target, key: Value): Value;
  assignNow(target: Target, key: Value, value: Value): void;
  assign(target: Target, value: Value): Steps<void>;
  input(text: string): Value;
  text(value: Value): string;
  number(value: Value): number;
  key(values: readonly Value[]): Key;
  calculate(operator: string, one: Value, other: Value): number;
  regex(source: string, flags?: string): RegExp;
  divide(text: string, separator: string, isRegex: boolean): string[];
  match(text: string, pattern: string): number;
  draw(): number;
  reseed(seed: number | undefined): number;
  instant(text: string): number;
  formatted(values: readonly Value[]): string;
  printed(values: readonly Value[]): string;
  print(text: string, operator: string, name: string): Steps<void>;
  leaveFile(): void;
  flush(): Steps<void>;
  readFrom(kind: 'input' | 'file' | 'command', name: string): Steps<string | number>;
  system(command: string): Steps<number>;
  close(name: string): Steps<number>;
  charge(): Steps<void>;
  call(name: string, args: readonly Code[]): Steps<Value>;
}

export type Target =
  | { readonly kind: 'variable'; readonly name: string }
  | { readonly kind: 'field'; readonly index: Code }
  | { readonly kind: 'element'; readonly name: string; readonly key: Code };

export function plain(now: (machine: Machine) => Value, target: Target | null = null): Code {
  // biome-ignore lint/correctness/useYield: the plain function as steps
  const steps = function* (machine: Machine): Steps<Value> {
    return now(machine);
  };
  return { now, steps, target, regex: null };
}

export function waiting(steps: (machine: Machine) => Steps<Value>): Code {
  return { now: null, steps, target: null, regex: null };
}

/** Evaluates the parts in order, then what is made of them. */
export function combined(parts: readonly Code[], make: (machine: Machine, values: readonly Value[]) => Value): Code {
  const functions = parts.map(({ now }) => now);
  if (!functions.includes(null)) {
    const [first, second] = functions as ((machine: Machine) => Value)[];
    if (parts.length === 1) return plain((machine) => make(machine, [first?.(machine)]));
    if (parts.length === 2) return plain((machine) => make(machine, [first?.(machine), second?.(machine)]));
    return plain((machine) =>
      make(
        machine,
        (functions as ((machine: Machine) => Value)[]).map((each) => each(machine)),
      ),
    );
  }
  return waiting(function* (machine) {
    const values: Value[] = [];
    for (const part of parts) values.push(yield* evaluate(part, machine));
    return make(machine, values);
  });
}

/** Evaluates one of two expressions, as the first one says. */
export function chosen(
  condition: Code,
  choose: (machine: Machine, value: Value) => Code | number,
  others: readonly Code[],
): Code {
  const { now } = condition;
  if (now !== null && others.every((other) => other.now !== null)) {
    return plain((machine) => {
      const next = choose(machine, now(machine));
      return typeof next === 'number' ? next : next.now?.(machine);
    });
  }
  return waiting(function* (machine) {
    const next = choose(machine, yield* evaluate(condition, machine));
    return typeof next === 'number' ? next : yield* evaluate(next, machine);
  });
}

export function* evaluate(code: Code, machine: Machine): Steps<Value> {
  return code.now === null ? yield* code.steps(machine) : code.now(machine);
}

/** What a name stands for in a function call or in the program: a value, or an array once it is used as one. */
export class Cell {
  value: Value;
  array: AwkArray | null = null;
  /** The variable that was handed over before anybody knew what it is. */
  private readonly origin: Cell | null;

  constructor(value: Value = undefined, origin: Cell | null = null) {
    this.value = value;
    this.origin = origin;
  }

  get elements(): AwkArray {
    if (this.value !== undefined) throw new Failure('illegal reference to a variable as an array', 2);
    this.array ??= this.origin === null ? new AwkArray() : this.origin.elements;
    return this.array;
  }
}

/** Runs a statement; how it ended says what comes next. */
export type Run = (machine: Machine) => Steps<ControlFlow>;
type ControlFlow = 'on' | 'break' | 'continue' | 'next' | 'exit' | 'return';
