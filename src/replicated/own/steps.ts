/** The steps of a team's model in one run. A history is checked again and again as it grows, and each step is asked for only once. */
import type { Attempt, OwnInput } from '../../engine/histories/workloads/attempt.ts';
import { canonical, type Model } from './model.ts';

/** The texts of all states of a run are kept. */
const STATE_BYTES_MAX = 256 * 1024 * 1024;

/** All attempts with one token are one operation. */
export interface Merged {
  /** The first attempt that was answered, or else the first of all. */
  readonly attempt: Attempt<OwnInput>;
  /** The first that may have had an effect. */
  readonly first: Attempt<OwnInput>;
  readonly lastCallUs: number;
}

interface Transition {
  readonly state: number;
  readonly reply: string;
}

class BudgetSpent extends Error {}

/** Returns undefined if the work needs more steps than are left. */
export function withinBudget<Result>(work: () => Result): Result | undefined {
  try {
    return work();
  } catch (error) {
    if (error instanceof BudgetSpent) return undefined;
    throw error;
  }
}

/** Gives equal texts one small number. */
class Numbering {
  readonly texts: string[] = [];
  bytes = 0;
  private readonly numbers = new Map<string, number>();
  private readonly ofValues = new Map<unknown, number>();

  ofText(text: string): number {
    if (!this.numbers.has(text)) {
      this.numbers.set(text, this.texts.push(text) - 1);
      this.bytes += text.length;
    }
    return this.numbers.get(text)!;
  }

  of(value: unknown): number {
    if (!this.ofValues.has(value)) this.ofValues.set(value, this.ofText(canonical(value)));
    return this.ofValues.get(value)!;
  }
}

/** A model may have several outcomes, so each method takes and gives the numbers of all states that are still possible. */
export class ModelSteps {
  /** How many further steps it may ask the model for. It is a count, so that a verdict is the same everywhere. */
  budget = 0;
  private readonly model: Model;
  private readonly states = new Numbering();
  private readonly values = new Numbering();
  private readonly transitions = new Map<string, readonly Transition[]>();
  private readonly partitions = new Map<number, string>();

  constructor(model: Model) {
    this.model = model;
  }

  get initial(): number[] {
    return [this.states.of(this.model.description.initial)];
  }

  textOf(value: unknown): string {
    return this.values.texts[this.values.of(value)]!;
  }

  partitionOf({ attempt }: Merged): string {
    const input = this.values.of(attempt.input.input);
    if (!this.partitions.has(input)) this.partitions.set(input, this.model.partitionOf(this.values.texts[input]!));
    return this.partitions.get(input)!;
  }

  /** The states in which the operation can end with its reply, or with any reply if that is not to be looked at. */
  after(states: readonly number[], operation: Merged, isAnswered = operation.attempt.outcome === 'ok'): number[] {
    const reply = isAnswered ? this.textOf(operation.attempt.output) : undefined;
    const all = states.flatMap((state) => this.from(state, operation, isAnswered));
    return statesOf(all.filter((each) => !isAnswered || each.reply === reply));
  }

  /** The same after a change of the history, which may have made its reply wrong. */
  afterAnyway(states: readonly number[], operation: Merged): number[] {
    const fitting = this.after(states, operation);
    return fitting.length > 0 ? fitting : statesOf(states.flatMap((state) => this.from(state, operation, true)));
  }

  /** The replies that the model allows. */
  wanted(states: readonly number[], operation: Merged): string[] {
    return [...new Set(states.flatMap((state) => this.from(state, operation, true)).map(({ reply }) => reply))];
  }

  private from(state: number, { attempt }: Merged, isAnswered: boolean): readonly Transition[] {
    const { states, values } = this;
    const [input, output] = [values.of(attempt.input.input), isAnswered ? values.of(attempt.output) : -1];
    const key = `${state} ${input} ${output}`;
    let known = this.transitions.get(key);
    if (known === undefined) {
      if (this.budget-- <= 0 || states.bytes > STATE_BYTES_MAX) throw new BudgetSpent();
      known = this.model
        .step(states.texts[state]!, values.texts[input]!, values.texts[output])
        .map((outcome) => ({ state: states.ofText(outcome.state), reply: outcome.reply }));
      this.transitions.set(key, known);
    }
    return known;
  }
}

const statesOf = (transitions: readonly Transition[]): number[] =>
  [...new Set(transitions.map(({ state }) => state))].sort((one, other) => one - other);
