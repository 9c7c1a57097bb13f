import { binding, process, required } from './library/library.ts';
import { reserveGlobals, UNDICI, undiciAtWork } from './library/undici.ts';
import { outside } from './outside.ts';
import { refusing } from './runtime/errors.ts';
import { defineLazily } from './runtime/snapshot.ts';
import { tracedFetch } from './trace/fetch.ts';
import { fetch } from './web/fetch.ts';
import { Headers } from './web/headers.ts';
import { Request, Response, TAKE_NODES } from './web/messages.ts';

/** The globals that Node takes from each of its modules, when a program first uses them. */
const FROM_MODULES: Readonly<Record<string, string>> = {
  buffer: 'atob btoa Blob File',
  'internal/abort_controller': 'AbortController AbortSignal',
  'internal/crypto/webcrypto': 'crypto Crypto CryptoKey SubtleCrypto',
  'internal/encoding': 'TextEncoder TextDecoder',
  'internal/event_target': 'Event EventTarget CustomEvent',
  'internal/url': 'URL URLSearchParams URLPattern',
  'internal/worker/io': 'MessageChannel MessagePort BroadcastChannel',
  'internal/worker/js_transferable': 'structuredClone',
  perf_hooks: `performance Performance PerformanceEntry PerformanceMark PerformanceMeasure PerformanceObserver
    PerformanceObserverEntryList PerformanceResourceTiming`,
  'stream/web': `ReadableStream ReadableStreamDefaultReader ReadableStreamBYOBReader ReadableStreamBYOBRequest
    ReadableByteStreamController ReadableStreamDefaultController WritableStream WritableStreamDefaultController
    WritableStreamDefaultWriter TransformStream TransformStreamDefaultController ByteLengthQueuingStrategy CountQueuingStrategy
    TextEncoderStream TextDecoderStream CompressionStream DecompressionStream`,
  [UNDICI]: 'Headers Request Response FormData MessageEvent CloseEvent',
};

/** Globals of the language to which nothing but their name leads. */
const RARE = `Intl WebAssembly Temporal Atomics SharedArrayBuffer Float16Array DisposableStack AsyncDisposableStack EvalError
  WeakRef FinalizationRegistry`;

function define(name: string, value: unknown, enumerable = false): void {
  Object.defineProperty(globalThis, name, { value, enumerable, writable: true, configurable: true });
}

function globalConsole(): object {
  const console = required('internal/console/global');
  // Node's own accessors would hold on to the streams of the first life.
  for (const name of ['stdout', 'stderr'])
    Object.defineProperty(console, `_${name}`, { get: () => process[name], configurable: true });
  return console;
}

function installFetch(): void {
  const isPortable = outside.http === 'portable';
  define('fetch', tracedFetch(isPortable ? fetch : (input, init) => undiciAtWork().fetch(input, init)), true);
  if (isPortable) {
    const refused = {
      FormData: refusing('FormData', TAKE_NODES),
      WebSocket: refusing('the global WebSocket', TAKE_NODES),
    };
    for (const [name, value] of Object.entries({ Headers, Request, Response, ...refused })) define(name, value);
  } else {
    const set = (value: unknown): void => define('WebSocket', value);
    Object.defineProperty(globalThis, 'WebSocket', { get: () => undiciAtWork().WebSocket, set, configurable: true });
  }
  reserveGlobals();
}

/** Makes a bare realm look like Node. */
export function installGlobals(): void {
  for (const name of 'setTimeout setInterval setImmediate clearTimeout clearInterval clearImmediate'.split(' '))
    define(name, required('timers')[name], true);
  define('queueMicrotask', required('internal/process/task_queues').queueMicrotask, true);
  define('global', globalThis, true);
  define('process', process);
  define('Buffer', required('buffer').Buffer);
  define('console', globalConsole());
  Object.defineProperty(globalThis, Symbol.toStringTag, { value: 'global', configurable: true });
  for (const [id, names] of Object.entries(FROM_MODULES)) {
    for (const name of names.split(/\s+/))
      if (name in outside.global) defineLazily(globalThis, name, () => required(id)[name]);
  }
  defineLazily(globalThis, 'DOMException', () => binding('messaging').DOMException);
  const userAgent = `Node.js/${process.versions.node.split('.')[0]}`;
  const navigator = { userAgent, platform: 'linux', language: 'en-US', languages: ['en-US'], hardwareConcurrency: 1 };
  defineLazily(globalThis, 'navigator', () => navigator);
  required('internal/url').installObjectURLMethods();
  installFetch();
  for (const name of RARE.split(/\s+/)) {
    const value = Reflect.get(globalThis, name);
    if (value !== undefined) defineLazily(globalThis, name, () => value);
  }
}
