import * as webStreams from 'web-streams-polyfill';
import { random, webcrypto } from './library/crypto.ts';
import { adopt, Buffer, IdleRegistry, recogniseErrors, StrongRef } from './library/values.ts';
import { performance, virtualDate } from './runtime/clocks.ts';
import { refuse, refusing } from './runtime/errors.ts';
import { console, onUncaught } from './runtime/process.ts';
import { queueMicrotask, watchPromises } from './runtime/rejections.ts';
import { formatStack } from './runtime/sites.ts';
import { keepWhenUsed, watchDefinitions } from './runtime/snapshot.ts';
import { timers } from './runtime/timers.ts';
import { AbortController, AbortSignal, CustomEvent, DOMException, Event, EventTarget } from './web/abort.ts';
import { fetch } from './web/fetch.ts';
import { Headers } from './web/headers.ts';
import { Request, Response } from './web/messages.ts';

const REFUSED =
  'Blob File FormData WebSocket MessageChannel MessagePort MessageEvent BroadcastChannel PerformanceObserver CompressionStream DecompressionStream TextEncoderStream TextDecoderStream';

/** Globals to which nothing but their name leads. */
const RARE =
  'Intl WebAssembly Temporal Atomics SharedArrayBuffer Float16Array DisposableStack AsyncDisposableStack EvalError CustomEvent WeakRef FinalizationRegistry crypto performance';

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
    ...{ AbortController, AbortSignal, CustomEvent, DOMException, Event, EventTarget },
    ...{ fetch, Headers, Request, Response, Buffer, console, performance },
    WeakRef: StrongRef,
    FinalizationRegistry: IdleRegistry,
    global: globalThis,
    process: undefined,
    crypto: webcrypto,
    Date: virtualDate(),
    queueMicrotask: (action: () => void) => queueMicrotask(() => guarded(action)),
    structuredClone: (value: unknown) => adopt(outside.structuredClone(value)),
  });
  for (const name of REFUSED.split(' ')) {
 Reflect.set(globalThis, name, refusing(name));
 keepWhenUsed([name]);}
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
