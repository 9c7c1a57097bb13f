import { random, webcrypto } from './library/crypto.ts';
import { CryptoKey } from './library/signatures.ts';
import { adopt, Buffer, IdleRegistry, recogniseErrors, StrongRef } from './library/values.ts';
import { idleMeters, performance, virtualDate } from './runtime/clocks.ts';
import { refuse, refusing, TAKE_NODES } from './runtime/errors.ts';
import { console, onUncaught } from './runtime/process.ts';
import { queueMicrotask, watchPromises } from './runtime/rejections.ts';
import { formatStack } from './runtime/sites.ts';
import { keepWhenUsed, watchDefinitions } from './runtime/snapshot.ts';
import { timers } from './runtime/timers.ts';
import {
  AbortController,
  AbortSignal,
  CustomEvent,
  DOMException,
  Event,
  EventTarget,
  MessageEvent,
} from './web/abort.ts';
import { Blob, File } from './web/blob.ts';
import { fetch } from './web/fetch.ts';
import { Headers } from './web/headers.ts';
import { Request, Response } from './web/messages.ts';
import { webStreams } from './web/streams.ts';

const REFUSED = 'MessageChannel MessagePort BroadcastChannel CompressionStream DecompressionStream';

/** Globals to which nothing but their name leads. */
const RARE =
  'Intl WebAssembly Temporal Atomics SharedArrayBuffer Float16Array DisposableStack AsyncDisposableStack EvalError CustomEvent WeakRef FinalizationRegistry crypto navigator performance';

export function guarded(action: () => void): void {
  try {
    action();
  } catch (error) {
    onUncaught(error);
  }
}

/** Makes a bare realm look like Node, and takes from it what would read the real clock or wait for a real thread. */
export function installGlobals(outside: typeof globalThis): void {
  Object.assign(globalThis, timers, webStreams, {
    ...{ AbortController, AbortSignal, CustomEvent, DOMException, Event, EventTarget, MessageEvent },
    ...{ fetch, Headers, Request, Response, Buffer, console, performance, Blob, File, CryptoKey },
    WeakRef: StrongRef,
    FinalizationRegistry: IdleRegistry,
    FormData: refusing('FormData', TAKE_NODES),
    WebSocket: refusing('the global WebSocket', TAKE_NODES),
    navigator: { userAgent: 'Node.js/22', platform: 'linux', language: 'en-US', hardwareConcurrency: 1 },
    PerformanceObserver: idleMeters.PerformanceObserver,
    global: globalThis,
    process: undefined,
    crypto: webcrypto,
    Date: virtualDate(),
    queueMicrotask: (action: () => void) => queueMicrotask(() => guarded(action)),
    structuredClone: (value: unknown, options?: object) => adopt(outside.structuredClone(value, options)),
  });
  for (const name of REFUSED.split(' ')) Reflect.set(globalThis, name, refusing(name));
  Math.random = random;
  Object.assign(Error, { prepareStackTrace: formatStack, stackTraceLimit: 30 });
  Object.assign(Atomics, { wait: refusing('Atomics.wait'), waitAsync: refusing('Atomics.waitAsync') });
  const temporal = Reflect.get(globalThis, 'Temporal');
  if (temporal !== undefined) Object.defineProperty(temporal, 'Now', { get: () => refuse('Temporal.Now') });
  compileAtOnce();
  recogniseErrors(outside);
  watchPromises();
  watchDefinitions();
  keepWhenUsed(Object.keys(webStreams));
  keepWhenUsed(['Blob', 'File']);
  for (const name of RARE.split(' ')) keepWhenUsed([name]);
  // undici defines these for good, after which the realm could serve no other life.
  for (const name of ['globalDispatcher.1', 'globalDispatcher.2', 'globalOrigin.1'])
    Object.defineProperty(globalThis, Symbol.for(`undici.${name}`), { value: undefined, writable: true });
}

function compileAtOnce(): void {
  const assembly = Reflect.get(globalThis, 'WebAssembly');
  assembly.compile = async (bytes: unknown) => new assembly.Module(bytes);
  assembly.instantiate = async (source: unknown, imports: unknown) => {
    if (source instanceof assembly.Module) return new assembly.Instance(source, imports);
    const module = new assembly.Module(source);
    return { module, instance: new assembly.Instance(module, imports) };
  };
}
