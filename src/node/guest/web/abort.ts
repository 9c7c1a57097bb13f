import { stackless } from '../runtime/errors.ts';
import { type Callback, nextTick } from '../runtime/life.ts';
import { setTimeout } from '../runtime/timers.ts';

/** Node's own would report a listener's exception to the real process, and wait on real timers. */

const CODES: Readonly<Record<string, number>> = { AbortError: 20, TimeoutError: 23, DataCloneError: 25 };

export class DOMException extends Error {
  constructor(message = '', name = 'Error') {
    super(message);
    Object.defineProperty(this, 'name', { value: name, configurable: true, writable: true });
  }

  get code(): number {
    return CODES[this.name] ?? 0;
  }
}

export class Event {
  readonly type: string;
  readonly cancelable: boolean;
  target: unknown = null;
  currentTarget: unknown = null;
  defaultPrevented = false;
  cancelBubble = false;

  constructor(type: string, options?: { cancelable?: boolean }) {
    this.type = type;
    this.cancelable = options?.cancelable === true;
  }

  preventDefault(): void {
    this.defaultPrevented = this.cancelable;
  }

  stopPropagation(): void {}

  stopImmediatePropagation(): void {
    this.cancelBubble = true;
  }
}

export class CustomEvent extends Event {
  readonly detail: unknown;

  constructor(type: string, options?: { cancelable?: boolean; detail?: unknown }) {
    super(type, options);
    this.detail = options?.detail ?? null;
  }
}

export class MessageEvent extends Event {
  constructor(type: string, options?: { cancelable?: boolean }) {
    super(type, options);
    Object.assign(this, { data: null, origin: '', lastEventId: '' }, options);
  }
}

type Listener = Callback | { handleEvent: Callback };

export class EventTarget {
  #listeners: { type: string; listener: Listener; once: boolean }[] = [];

  static listenersOf(target: EventTarget, type: string): Listener[] {
    return target.#listeners.filter((each) => each.type === type).map(({ listener }) => listener);
  }

  addEventListener(type: string, listener: Listener | null, options?: { once?: boolean; signal?: AbortSignal }): void {
    if (!listener || options?.signal?.aborted || EventTarget.listenersOf(this, type).includes(listener)) return;
    this.#listeners.push({ type, listener, once: options?.once === true });
    options?.signal?.addEventListener('abort', () => this.removeEventListener(type, listener));
  }

  removeEventListener(type: string, listener: Listener): void {
    this.#listeners = this.#listeners.filter((each) => each.type !== type || each.listener !== listener);
  }

  dispatchEvent(event: Event): boolean {
    event.target = event.currentTarget = this;
    for (const entry of [...this.#listeners]) {
      const { type, listener, once } = entry;
      if (type !== event.type || event.cancelBubble || !this.#listeners.includes(entry)) continue;
      if (once) this.removeEventListener(type, listener);
      try {
        if (typeof listener === 'function') listener.call(this, event);
        else listener.handleEvent(event);
      } catch (error) {
        nextTick(() => {
          throw error;
        });
      }
    }
    return !event.defaultPrevented;
  }
}

export class AbortSignal extends EventTarget {
  aborted = false;
  reason: unknown;
  onabort: Callback | null = null;

  static abort(reason?: unknown): AbortSignal {
    return abort(new AbortSignal(), reason);
  }

  static timeout(ms: number): AbortSignal {
    const signal = new AbortSignal();
    setTimeout(() => {
      abort(
        signal,
        stackless(() => new DOMException('The operation was aborted due to timeout', 'TimeoutError')),
      );
    }, ms).unref();
    return signal;
  }

  static any(signals: Iterable<AbortSignal>): AbortSignal {
    const signal = new AbortSignal();
    for (const each of signals) {
      if (each.aborted) return abort(signal, each.reason);
      each.addEventListener('abort', () => abort(signal, each.reason));
    }
    return signal;
  }

  throwIfAborted(): void {
    if (this.aborted) throw this.reason;
  }

  get [Symbol.toStringTag](): string {
    return 'AbortSignal';
  }
}

function abort(
  signal: AbortSignal,
  reason: unknown = new DOMException('This operation was aborted', 'AbortError'),
): AbortSignal {
  if (signal.aborted) return signal;
  signal.aborted = true;
  signal.reason = reason;
  signal.addEventListener('abort', signal.onabort);
  signal.dispatchEvent(new Event('abort'));
  return signal;
}

export class AbortController {
  readonly signal = new AbortSignal();

  abort(reason?: unknown): void {
    abort(this.signal, reason);
  }
}
