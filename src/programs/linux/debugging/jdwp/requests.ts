/** The events that a debugger has asked for, and their filters. */
import type { Location } from './types.ts';
import type { ShownThread, View } from './view.ts';
import { type Command, refuse } from './wire.ts';

// biome-ignore format: a table
export const EVENT = {
  step: 1, breakpoint: 2, exception: 4, threadStart: 6, threadDeath: 7, classPrepare: 8, classUnload: 9, start: 90, death: 99,
} as const;
/** The entry of a method, and two kinds of its exit. */
export const OF_METHODS = [40, 41, 42];
export const POLICY = { none: 0, all: 2 } as const;
// biome-ignore format: a table
const MODIFIER = {
  count: 1, thread: 3, class: 4, classMatch: 5, classExclude: 6, location: 7, exception: 8, step: 10, platformThreads: 13,
};

/** What the filters ask about an event. */
export interface Occasion {
  readonly threadId?: number;
  /** The class in which it happens, followed by its superclasses. */
  readonly classNames?: readonly string[];
  readonly exception?: { readonly classNames: readonly string[]; readonly isCaught: boolean };
}

export interface StepWish {
  readonly shown: ShownThread;
  /** Otherwise a step ends at the next bytecode. */
  readonly isByLine: boolean;
  readonly depth: 'into' | 'over' | 'out';
}

/** A pattern may begin or end with `*`. */
function matches(pattern: string, name = ''): boolean {
  if (pattern.startsWith('*')) return name.endsWith(pattern.slice(1));
  return pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern;
}

export class Request {
  readonly id: number;
  readonly kind: number;
  readonly policy: number;
  location: Location | undefined;
  step: StepWish | undefined;
  private readonly filters: ((occasion: Occasion) => boolean)[] = [];
  /** It fires only at this pass of its filters. */
  private count: number | undefined;

  constructor(number: number, command: Command, view: View) {
    this.id = number;
    this.kind = command.byte();
    this.policy = command.byte();
    if (![...Object.values<number>(EVENT), ...OF_METHODS].includes(this.kind))
      refuse('notImplemented', 'Fields and monitors cannot be watched. Set a breakpoint at their lines instead.');
    command.list(() => this.readModifier(command, view));
    const isComplete = this.kind === EVENT.breakpoint ? this.location : this.kind !== EVENT.step || this.step;
    if (!isComplete) refuse('illegalArgument');
  }

  get isSpent(): boolean {
    return this.count === 0;
  }

  isAbout(occasion: Occasion): boolean {
    return !this.isSpent && this.filters.every((filter) => filter(occasion));
  }

  /** Counts an event, and returns whether it is to be reported. */
  fires(occasion: Occasion): boolean {
    return this.isAbout(occasion) && (this.count === undefined || --this.count === 0);
  }

  private readModifier(command: Command, view: View): void {
    const kind = command.byte();
    if (kind === MODIFIER.count) this.count = Math.max(1, command.int());
    else if (kind === MODIFIER.thread) {
      const wanted = command.id();
      this.filters.push(({ threadId }) => threadId === wanted);
    } else if (kind === MODIFIER.class) {
      const { name } = view.types.withId(command.id());
      this.filters.push(({ classNames = [] }) => classNames.includes(name));
    } else if (kind === MODIFIER.classMatch || kind === MODIFIER.classExclude) {
      const pattern = command.text();
      this.filters.push(({ classNames }) => matches(pattern, classNames?.[0]) === (kind === MODIFIER.classMatch));
    } else if (kind === MODIFIER.location) {
      const [, , method, bci] = [command.byte(), command.id(), command.id(), command.id()];
      this.location = { ...view.types.methodWithId(method), bci };
      if (bci < 0 || bci >= this.location.method.codeBytes) refuse('invalidLocation');
    } else if (kind === MODIFIER.exception) {
      const [type, wantsCaught, wantsUncaught] = [command.id(), command.byte() !== 0, command.byte() !== 0];
      const name = type === 0 ? 'java.lang.Throwable' : view.types.withId(type).name;
      this.filters.push(
        ({ exception }) => !!exception?.classNames.includes(name) && (exception.isCaught ? wantsCaught : wantsUncaught),
      );
    } else if (kind === MODIFIER.step) {
      const [shown, size, depth] = [view.threadWithId(command.id()), command.int(), command.int()];
      const depths = ['into', 'over', 'out'] as const;
      this.step = { shown, isByLine: size !== 0, depth: depths[depth] ?? refuse('illegalArgument') };
    } else if (kind !== MODIFIER.platformThreads)
      refuse('notImplemented', 'Events cannot be filtered by an object, a field or the name of a source file.');
  }
}

export class Requests {
  private lastId = 0;
  private readonly all = new Map<number, Request>();

  add(command: Command, view: View): Request {
    const request = new Request(++this.lastId, command, view);
    this.all.set(request.id, request);
    return request;
  }

  remove(requests: readonly Request[]): void {
    for (const { id } of requests) this.all.delete(id);
  }

  of(kind: number): Request[] {
    return [...this.all.values()].filter((request) => request.kind === kind && !request.isSpent);
  }
}
