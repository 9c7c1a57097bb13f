import { EventEmitter } from 'node:events';
import { Readable } from 'node:stream';
import { abortError } from '../runtime/errors.ts';
import type { Callback } from '../runtime/life.ts';
import { EventTarget } from '../web/abort.ts';

/** What `node:events` has gained since the package `events` was taken from it. */

type Source = EventEmitter | EventTarget;

interface Options {
  readonly signal?: EventTarget & { aborted: boolean; reason: unknown };
  readonly close?: readonly string[];
}

function listen(source: Source, name: string, listener: Callback): () => void {
  if (source instanceof EventTarget) source.addEventListener(name, listener);
  else source.on(name, listener);
  return () =>
    source instanceof EventTarget ? source.removeEventListener(name, listener) : source.removeListener(name, listener);
}

/** Listens to an event, and to what ends the wait for it. */
function follow(
  source: Source,
  name: string,
  { signal }: Options,
  onEvent: Callback,
  onError: Callback,
): (() => void)[] {
  if (signal?.aborted) throw abortError(signal);
  const stops = [listen(source, name, onEvent)];
  if (name !== 'error' && !(source instanceof EventTarget)) stops.push(listen(source, 'error', onError));
  if (signal) stops.push(listen(signal, 'abort', () => onError(abortError(signal))));
  return stops;
}

function once(source: Source, name: string, options: Options = {}): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const end = (settle: Callback, value: unknown): void => {
      for (const stop of stops) stop();
      settle(value);
    };
    const stops = follow(
      source,
      name,
      options,
      (...args) => end(resolve, args),
      (error) => end(reject, error),
    );
  });
}

function on(source: Source, name: string, options: Options = {}): AsyncIterable<unknown> {
  const queue = new Readable({ objectMode: true, read() {} }).on('error', () => {});
  const stops = follow(
    source,
    name,
    options,
    (...args) => queue.push(args),
    (error) => queue.destroy(error as Error),
  );
  for (const each of options.close ?? []) stops.push(listen(source, each, () => queue.push(null)));
  return queue.on('close', () => stops.map((stop) => stop()))[Symbol.asyncIterator]();
}

const errorMonitor = Symbol('events.errorMonitor');
const captureRejectionSymbol = Symbol.for('nodejs.rejection');
const { emit, listenerCount } = EventEmitter.prototype;

Object.assign(EventEmitter.prototype, {
  emit(this: EventEmitter, name: string, ...args: unknown[]) {
    if (name === 'error') emit.call(this, errorMonitor, ...args);
    return emit.call(this, name, ...args);
  },
  listenerCount(this: EventEmitter, name: string, listener?: Callback) {
    return listener ? this.listeners(name).filter((each) => each === listener).length : listenerCount.call(this, name);
  },
});

export const events = Object.assign(EventEmitter, {
  once,
  on,
  errorMonitor,
  captureRejectionSymbol,
  setMaxListeners() {},
  getMaxListeners: (source: Source) => (source instanceof EventTarget ? 0 : source.getMaxListeners()),
  getEventListeners: (source: Source, name: string) =>
    source instanceof EventTarget ? EventTarget.listenersOf(source, name) : source.listeners(name),
  addAbortListener: (signal: EventTarget, listener: Callback) => ({
    [Symbol.dispose]: listen(signal, 'abort', listener),
  }),
});
