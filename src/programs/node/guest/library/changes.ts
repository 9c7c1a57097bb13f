import type { Internal } from '../../outside.ts';
import { amendKeygen, amendWebCrypto } from '../bindings/crypto/keys.ts';
import { alwaysFiltering } from '../bindings/fs/copying.ts';
import { optionsModule } from '../bindings/pure.ts';
import { outside } from '../outside.ts';
import { adopting, pairPrototypes } from '../runtime/adopt.ts';
import { type Callback, life, perLife } from '../runtime/life.ts';
import { nodeErrors } from '../runtime/sites.ts';
import { keepTree } from '../runtime/snapshot.ts';
import { unsupportedAll } from '../runtime/unsupported.ts';
import { nodeSqlite } from '../sqlite/node-sqlite.ts';
import { isLoading, type Parts, required } from './library.ts';
import { loadUndici, UNDICI } from './undici.ts';
import { UNSIMULATED } from './unsimulated.ts';
import { onReset, variableOf } from './variables.ts';

/** The few places in which Node's library is not taken as it is. */

export const REPLACED: Parts['replaced'] = {
  ...UNSIMULATED,
  [UNDICI]: loadUndici,
  sqlite: nodeSqlite,
  'internal/options': optionsModule,
  'internal/bootstrap/realm': () => ({
    BuiltinModule: { exists: (id: string) => outside.require('internal/bootstrap/realm').BuiltinModule.exists(id) },
  }),
  'internal/source_map/source_map_cache': () => ({
    findSourceMap(): void {},
    getSourceMapsSupport: () => ({ enabled: false }),
  }),
  // Node 26 builds this class on one that only the real process can have.
  'internal/crypto/x509': () => ({
    ...unsupportedAll('crypto', 'X509Certificate InternalX509Certificate'),
    isX509Certificate: () => false,
  }),
};

/** Node warns of a deprecated function once, and remembers that in a closure. Here each life has a closure of its own. */
function warnOncePerLife(util: Internal): void {
  const { deprecate, deprecateProperty, getDeprecationWarningEmitter } = util;
  const inEachLife =
    (make: Internal) =>
    (...args: unknown[]): Callback => {
      const [made, ofLife] = [make(...args), perLife(() => make(...args))];
      return new Proxy(made, {
        apply: (_, self, given) => Reflect.apply(life === undefined ? made : ofLife(), self, given),
        construct: (_, given, target) => Reflect.construct(ofLife(), given, target),
      });
    };
  const ofLibrary = inEachLife(deprecate);
  util.deprecate = (...args: unknown[]) => (isLoading() ? ofLibrary : deprecate)(...args);
  util.deprecateProperty &&= inEachLife(deprecateProperty);
  util.getDeprecationWarningEmitter &&= inEachLife(getDeprecationWarningEmitter);
}

/** Node matches some patterns in a further context, to spare `RegExp.$1`. The real process has one for that. */
function matchOutside(util: Internal): void {
  const real = outside.require('internal/util');
  for (const name of Object.keys(util).filter((each) => each.startsWith('SideEffectFreeRegExp')))
    util[name] = adopting(real[name]);
}

function resetTimers({ timerListQueue, immediateQueue }: Internal): void {
  onReset(() => {
    while (timerListQueue.peek() !== undefined) timerListQueue.shift();
    immediateQueue.head = immediateQueue.tail = null;
  });
}

/** The library holds on to its channels, so they stay, without their subscribers. */
function resetChannels(): void {
  const channels = variableOf('diagnostics_channel', 'channels');
  onReset(() => {
    for (const name of channels.keys()) {
      const channel = channels.get(name);
      for (const subscriber of channel._subscribers ?? []) channel.unsubscribe(subscriber);
      for (const [store] of channel._stores ?? []) channel.unbindStore(store);
    }
  });
}

/** This file sets a variable of another one, whose values may have been recorded before, when `node:net` loaded it. */
function keepBufferListener(): void {
  const listener = variableOf('internal/perf/observe', 'dispatchBufferFull');
  const { setDispatchBufferFull } = required('internal/perf/observe');
  onReset(() => setDispatchBufferFull(listener));
}

const quiet = Object.assign((): void => {}, { enabled: false });
const keepAgent = ({ globalAgent }: Internal): void => keepTree(globalAgent);
const keepParsers = ({ parsers }: Internal): void => keepTree(parsers);

export const AMENDED: Parts['amended'] = {
  'internal/errors': ({ kIsNodeError }) => void (nodeErrors.mark = kIsNodeError),
  'internal/util'(exports) {
    warnOncePerLife(exports);
    matchOutside(exports);
  },
  // The library's own debug output would have to be switched anew for each life.
  'internal/util/debuglog'(exports) {
    const { debuglog } = exports;
    exports.debuglog = (...args: unknown[]) => (isLoading() ? quiet : debuglog(...args));
  },
  'internal/util/inspect': ({ inspectDefaultOptions }) => keepTree(inspectDefaultOptions),
  'internal/timers': resetTimers,
  'internal/async_hooks': ({ getHookArrays }) => onReset(() => void (getHookArrays()[0].length = 0)),
  'internal/promise_hooks': () => keepTree(variableOf('internal/promise_hooks', 'hooks')),
  'internal/perf/performance': keepBufferListener,
  'internal/fs/cp/cp-sync': alwaysFiltering('cpSyncFn'),
  'internal/fs/cp/cp': alwaysFiltering('cpFn'),
  'internal/crypto/keygen': amendKeygen,
  'internal/crypto/webcrypto': amendWebCrypto,
  buffer: ({ Buffer }) => pairPrototypes(outside.global.Buffer.prototype, Buffer.prototype),
  diagnostics_channel: resetChannels,
  https: keepAgent,
  _http_agent: keepAgent,
  _http_common: keepParsers,
  'internal/http/agent': keepAgent,
  'internal/http/common': keepParsers,
};
