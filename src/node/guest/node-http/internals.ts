import { Server } from '../io/server.ts';
import { endpointOf, type SocketOptions } from '../io/socket.ts';
import { monotonicUs } from '../runtime/clocks.ts';
import type { Callback } from '../runtime/life.ts';
import { setTimeout } from '../runtime/timers.ts';
import { parserBinding } from './parser.ts';

export type Load = (name: string) => object;

const nothing = (): void => {};
const SYMBOLS = { async_id_symbol: Symbol('async id'), owner_symbol: Symbol('owner') };
const TIMEOUT = Symbol('timeout');

/** Node's HTTP server calls this on an object of its own making. */
function CallableServer(this: Server, options: SocketOptions): void {
  new Server(options, undefined, this);
}
CallableServer.prototype = Server.prototype;

function once(action: Callback): Callback {
  let isCalled = false;
  let result: unknown;
  return function (this: unknown, ...args) {
    if (isCalled) return result;
    isCalled = true;
    return (result = action.apply(this, args));
  };
}

/** What Node's HTTP asks of the rest of Node, by its name below `internal/`. Tracing and measuring are off. */
export function internals(real: Load, own: Load): Readonly<Record<string, () => object>> {
  const parser = parserBinding(real('_http_common'));
  return {
    net: () => ({ ...own('net'), Server: CallableServer, _normalizeArgs: endpointOf }),
    abort_controller: () => ({ AbortController }),
    async_hooks: () => ({
      symbols: SYMBOLS,
      getOrSetAsyncId: () => 0,
      defaultTriggerAsyncIdScope: (_: unknown, action: Callback, ...args: unknown[]) => action(...args),
    }),
    options: () => ({ getOptionValue: (name: string) => name === '--max-http-header-size' && 16_384 }),
    'perf/observe': () => ({ hasObserver: () => false }),
    stream_base_commons: () => ({}),
    'streams/state': () => own('stream'),
    timers: () => ({
      kTimeout: TIMEOUT,
      getTimerDuration: (ms: number) => ms,
      setUnrefTimeout: (action: Callback, ms: number) => setTimeout(action, ms).unref(),
    }),
    trace_events: () => ({ categoryEnabledChecker: () => () => false, nodeTraceEventCategory: nothing }),
    url: () => ({ ...own('url'), isURL: (value: unknown) => value instanceof URL }),
    util: () => ({
      ...own('util'),
      kEmptyObject: Object.freeze(Object.create(null)),
      once,
      getLazy: once,
      assignFunctionName: (_: unknown, action: Callback) => action,
      SymbolAsyncDispose: Symbol.asyncDispose,
    }),
    'util/debuglog': () => own('util'),
    'util/inspect': () => own('util'),
    'util/types': () => own('util/types'),
    'v8/startup_snapshot': () => ({ namespace: { isBuildingSnapshot: () => false } }),
    'binding/buffer': () => ({
      mask(source: Uint8Array, target: Uint8Array, offset: number, length: number, key: number) {
        for (let at = 0; at < length; at++) target[offset + at] = source[at]! ^ (key >>> (8 * (at & 3)));
        return true;
      },
    }),
    'binding/constants': () => ({ os: Reflect.get(own('os'), 'constants') }),
    'binding/http_parser': () => parser,
    'binding/stream_wrap': () => ({}),
    'binding/timers': () => ({ getLibuvNow: () => Math.floor(monotonicUs() / 1_000) }),
    'binding/trace_events': () => ({ getCategoryEnabledBuffer: () => [0] }),
    'binding/util': () => ({ privateSymbols: {} }),
  };
}
