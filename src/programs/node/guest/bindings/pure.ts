import type { Internal } from '../../outside.ts';
import { required } from '../library/library.ts';
import { outside } from '../outside.ts';
import { adopting, pureBinding } from '../runtime/adopt.ts';
import { refuse } from '../runtime/errors.ts';
import { framesHere } from '../runtime/sites.ts';
import { defineLazily } from '../runtime/snapshot.ts';

/** Bindings that compute and never wait. They are the real ones, but for the few members that look at the process. */

/** Options that a test runner or NODE_OPTIONS may have changed, and that are no switches. */
const OPTIONS: Readonly<Record<string, unknown>> = {
  '--async-context-frame': true,
  '--experimental-async-context-frame': true,
  '--max-http-header-size': 16_384,
  '--dns-result-order': '',
  '--unhandled-rejections': '',
  '--redirect-warnings': '',
  '--diagnostic-dir': '',
  '--disable-warning': [],
  '--tls-keylog': '',
};

export function optionsModule(): object {
  const real = outside.require('internal/options');
  let known: Map<string, { defaultIsTrue: boolean }> | undefined;
  return {
    getOptionValue(name: string): unknown {
      if (name in OPTIONS) return OPTIONS[name];
      const value = real.getOptionValue(name);
      if (typeof value !== 'boolean') return value;
      known ??= real.getCLIOptionsInfo().options as NonNullable<typeof known>;
      const isOn = known.get(name.replace(/^--no-/, '--'))?.defaultIsTrue === true;
      return name.startsWith('--no-') ? !isOn : isOn;
    },
    getCLIOptionsInfo: () => real.getCLIOptionsInfo(),
    getAllowUnauthorized: () => globalThis.process.env['NODE_TLS_REJECT_UNAUTHORIZED'] === '0',
    getEmbedderOptions: () => ({}),
  };
}

const programFrames = (): NodeJS.CallSite[] => framesHere().filter((each) => !each.getFileName()?.startsWith('node:'));

export function utilBinding(): object {
  const real = outside.binding('util');
  return {
    ...real,
    parseEnv: adopting(real.parseEnv),
    constructSharedArrayBuffer: (length: number) => new SharedArrayBuffer(length),
    guessHandleType: () => 3,
    sleep: () => refuse('a synchronous sleep'),
    isInsideNodeModules: () => programFrames()[0]?.getFileName()?.includes('/node_modules/') === true,
    getCallerLocation(): void {},
    getCallSites: (count: number) =>
      programFrames()
        .slice(0, count)
        .map((frame) => ({
          functionName: frame.getFunctionName() ?? '',
          scriptId: '0',
          scriptName: frame.getFileName(),
          lineNumber: frame.getLineNumber(),
          column: frame.getColumnNumber(),
          columnNumber: frame.getColumnNumber(),
        })),
    defineLazyProperties(
      target: object,
      from: string | Record<string, string>,
      names: string[],
      enumerable = true,
    ): void {
      const find = (name: string) => (typeof from === 'string' ? required(from)[name] : required(from[name]!));
      for (const name of names) defineLazily(target, name, () => find(name), enumerable);
    },
  };
}

export function bufferBinding(): object {
  const { setBufferPrototype: _, ...real } = outside.binding('buffer');
  return {
    ...real,
    // Memory that is not zeroed would show what the real process had there.
    createUnsafeArrayBuffer: (size: number) => new ArrayBuffer(size),
    // Where the real memory lies must not decide a buffer's offset.
    arrayBufferAlignedOffset: () => 0,
  };
}

export function encodingBinding(): object {
  const real = outside.binding('encoding_binding');
  return {
    ...pureBinding('encoding_binding'),
    encodeInto: real.encodeInto,
    // This is the common case, and a new array costs less than a change of prototypes.
    encodeUtf8String: (text: string) => new Uint8Array(real.encodeUtf8String(text)),
  };
}

/** `node:v8` for programs. The heap is the real process's, so its figures are fixed. */
export function v8Module(unsupported: object): object {
  const real: Internal = outside.require('v8');
  const heap = { total_heap_size: 2 ** 25, total_physical_size: 2 ** 25, used_heap_size: 2 ** 24 };
  const limits = { heap_size_limit: 2 ** 32, total_available_size: 2 ** 32 - 2 ** 24 };
  const zeroed = (figures: object) => Object.fromEntries(Object.keys(figures).map((name) => [name, 0]));
  const space = { space_size: 2 ** 24, space_used_size: 2 ** 23, space_available_size: 2 ** 23 };
  return {
    ...unsupported,
    serialize: adopting(real.serialize, (bytes) => required('buffer').Buffer.from(bytes)),
    deserialize: adopting((bytes: Uint8Array) => real.deserialize(bytes)),
    getHeapStatistics: () => ({ ...zeroed(real.getHeapStatistics()), ...heap, ...limits }),
    getHeapCodeStatistics: () => zeroed(real.getHeapCodeStatistics()),
    getHeapSpaceStatistics: () =>
      ['new_space', 'old_space'].map((name) => ({ space_name: name, ...space, physical_space_size: 2 ** 24 })),
    cachedDataVersionTag: () => 0,
    setFlagsFromString(): void {},
    get promiseHooks() {
      return required('internal/promise_hooks');
    },
    startupSnapshot: { isBuildingSnapshot: () => false },
  };
}
