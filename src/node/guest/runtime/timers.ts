import type { Closable } from '../../syscalls.ts';
import { abortError, checkCallback } from './errors.ts';
import { type Callback, carry, Hold, life, perLife } from './life.ts';

/** A turn of the event loop takes time, or a program that polls with `setImmediate` would stop the world. */
const TURN_US = 20;
const DELAY_MS_MAX = 2 ** 31 - 1;

/** Timers that were turned into numbers, from 1. */
const numbered = perLife((): Timeout[] => []);

export class Timeout {
  readonly #hold = new Hold();
  readonly #action: () => void;
  readonly #delayUs: number;
  #entry: Closable | null = null;
  #isClosed = false;
  #number = 0;

  constructor(callback: Callback, args: unknown[], delayUs: number, repeats: boolean) {
    checkCallback(callback);
    this.#delayUs = delayUs;
    this.#action = carry(() => {
      if (repeats) this.refresh();
      else this.#hold.setActive(false);
      callback.apply(this, args);
    });
    this.refresh();
  }

  refresh(): this {
    if (this.#isClosed) return this;
    this.#entry?.close();
    this.#entry = life.host.after(this.#delayUs, this.#action);
    this.#hold.setActive(true);
    return this;
  }

  close(): this {
    this.#isClosed = true;
    this.#entry?.close();
    this.#hold.setActive(false);
    return this;
  }

  ref(): this {
    this.#hold.setRef(true);
    return this;
  }

  unref(): this {
    this.#hold.setRef(false);
    return this;
  }

  hasRef(): boolean {
    return this.#hold.hasRef;
  }

  [Symbol.toPrimitive](): number {
    return (this.#number ||= numbered().push(this));
  }
}

const usOf = (ms: unknown): number =>
  (Number(ms) >= 1 && Number(ms) <= DELAY_MS_MAX ? Math.trunc(Number(ms)) : 1) * 1_000;

export const setTimeout = (callback: Callback, ms?: number, ...args: unknown[]) =>
  new Timeout(callback, args, usOf(ms), false);
export const setImmediate = (callback: Callback, ...args: unknown[]) => new Timeout(callback, args, TURN_US, false);
const setInterval = (callback: Callback, ms?: number, ...args: unknown[]) =>
  new Timeout(callback, args, usOf(ms), true);

function clear(timer: unknown): void {
  (timer instanceof Timeout ? timer : numbered()[Number(timer) - 1])?.close();
}

interface WaitOptions {
  readonly signal?: AbortSignal;
  readonly ref?: boolean;
}

function wait(delayUs: number, value: unknown, { signal, ref }: WaitOptions = {}): Promise<unknown> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) throw abortError(signal);
    const abort = (): void => {
      timer.close();
      reject(abortError(signal as AbortSignal));
    };
    const fire = (): void => {
      signal?.removeEventListener('abort', abort);
      resolve(value);
    };
    const timer = new Timeout(fire, [], delayUs, false);
    if (ref === false) timer.unref();
    signal?.addEventListener('abort', abort);
  });
}

export const timers = {
  setTimeout,
  setInterval,
  setImmediate,
  clearTimeout: clear,
  clearInterval: clear,
  clearImmediate: clear,
};

export const timerPromises = {
  setTimeout: (ms?: number, value?: unknown, options?: WaitOptions) => wait(usOf(ms), value, options),
  setImmediate: (value?: unknown, options?: WaitOptions) => wait(TURN_US, value, options),
  async *setInterval(ms?: number, value?: unknown, options?: WaitOptions) {
    for (let dueUs = life.host.monotonicUs() + usOf(ms); ; dueUs += usOf(ms)) {
      yield await wait(Math.max(0, dueUs - life.host.monotonicUs()), value, options);
    }
  },
  scheduler: {
    wait: (ms: number, options?: WaitOptions) => wait(usOf(ms), undefined, options),
    yield: () => wait(TURN_US, undefined),
  },
};

export const PROMISIFIED = Symbol.for('nodejs.util.promisify.custom');
Reflect.set(setTimeout, PROMISIFIED, timerPromises.setTimeout);
Reflect.set(setImmediate, PROMISIFIED, timerPromises.setImmediate);

/** The form with a callback of a function that Node would run in its thread pool. */
export function deferred(compute: (...args: never[]) => unknown): Callback {
  return (...args) => {
    const callback = args.pop() as Callback;
    try {
      setImmediate(callback, null, compute(...(args as never[])));
    } catch (error) {
      setImmediate(callback, error);
    }
  };
}
