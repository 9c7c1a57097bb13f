import { AsyncResource } from 'node:async_hooks';
import type { Closable, Syscalls } from '../../syscalls.ts';

/** Code under `guest` is bundled and runs inside a realm. Whatever it remembers of a program hangs from its life. */
export class Life {
  readonly host: Syscalls;
  readonly startedUs: number;
  readonly startedUnixMs: number;
  ticks: (() => void)[] = [];
  /** Timers, sockets and requests that keep the program running. */
  holds = 0;
  isOver = false;
  folder: string;
  /** Readings of a clock in this turn. */
  readings = 0;
  hasStorages = false;
  /** What it holds of the real process, to be let go at its end. */
  readonly borrowed: Closable[] = [];
  readonly values = new Map<unknown, unknown>();

  constructor(host: Syscalls) {
    this.host = host;
    this.folder = host.folder;
    this.startedUs = host.monotonicUs();
    this.startedUnixMs = host.unixMs();
  }
}

export let life: Life;

export function setLife(next: Life | undefined): void {
  life = next as Life;
}

/** A value that each life makes for itself when it first needs it. */
export function perLife<Value>(make: () => Value): () => Value {
  return () => {
    if (!life.values.has(make)) life.values.set(make, make());
    return life.values.get(make) as Value;
  };
}

export type Callback = (...args: unknown[]) => unknown;

/** Lets a callback see the stores of `AsyncLocalStorage` that its caller saw. */
export function carry<Action extends (...args: never[]) => unknown>(action: Action): Action {
  return life.hasStorages ? (AsyncResource.bind(action as () => unknown) as Action) : action;
}

export function nextTick<Args extends unknown[]>(action: (...args: Args) => void, ...args: Args): void {
  life.ticks.push(carry(args.length === 0 ? (action as () => void) : () => action(...args)));
}

/** Keeps the program running while it is both active and referenced. */
export class Hold {
  isActive = false;
  hasRef = true;

  setActive(isActive: boolean): void {
    if (this.hasRef) life.holds += Number(isActive) - Number(this.isActive);
    this.isActive = isActive;
  }

  setRef(hasRef: boolean): void {
    if (this.isActive) life.holds += Number(hasRef) - Number(this.hasRef);
    this.hasRef = hasRef;
  }
}
