import assert from 'node:assert';
import hooks from 'node:async_hooks';
import { posix } from 'node:path';
import url from 'node:url';
import util from 'node:util';
import { borrowed, checkCallback, completed } from '../runtime/errors.ts';
import { type Callback, life, nextTick } from '../runtime/life.ts';
import { currentProcess } from '../runtime/process.ts';
import { PROMISIFIED } from '../runtime/timers.ts';
import { adopt } from './values.ts';

/** Modules that are Node's own but for what makes a promise, waits, or looks at the real process. */

const resolve = (...parts: string[]): string => posix.resolve(life.folder, ...parts);

export function pathModule(): object {
  const path = {
    ...posix,
    resolve,
    relative: (from: string, to: string) => posix.relative(resolve(from), resolve(to)),
  };
  return Object.assign(path, { posix: path });
}

export function urlModule(): object {
  return {
    ...url,
    fileURLToPath: (file: string) => url.fileURLToPath(file, { windows: false }),
    pathToFileURL: (path: string) =>
      url.pathToFileURL(resolve(path) + (/.\/$/.test(path) ? '/' : ''), { windows: false }),
  };
}

function promisify(original: Callback): unknown {
  checkCallback(original);
  return (
    Reflect.get(original, PROMISIFIED) ??
    function (this: unknown, ...args: unknown[]) {
      return new Promise((fulfil, reject) => {
        original.call(this, ...args, (error: unknown, value: unknown) => (error ? reject(error) : fulfil(value)));
      });
    }
  );
}

function callbackify(original: (...args: unknown[]) => Promise<unknown>): Callback {
  return function (this: unknown, ...args) {
    const callback = (args.pop() as Callback).bind(this);
    original.apply(this, args).then(
      (value) => nextTick(callback, null, value),
      (error) => nextTick(callback, error),
    );
  };
}

export function utilModule(): object {
  const offered = {
    ...borrowed(
      util,
      'format formatWithOptions inspect inherits isDeepStrictEqual types TextEncoder TextDecoder MIMEType toUSVString stripVTControlCharacters parseEnv',
    ),
    promisify: Object.assign(promisify, { custom: PROMISIFIED }),
    callbackify,
    // Loggers use it where it exists, and do without it elsewhere.
    getCallSites: undefined,
    isArray: Array.isArray,
    _extend: Object.assign,
    deprecate: (original: unknown) => original,
    debuglog: () => Object.assign(() => {}, { enabled: false }),
    styleText: (_: unknown, text: string) => text,
    parseArgs: (options: object) => adopt(util.parseArgs({ args: currentProcess().argv.slice(2), ...options })),
  };
  return completed('node:util', offered, util);
}

export function assertModule(real: typeof assert.strict | typeof assert = assert): object {
  // Without a message Node's own would read the caller's source from the real disk.
  const ok = (value: unknown, message?: string): void =>
    assert.ok(value, message ?? 'The expression evaluated to a falsy value');
  const awaiting =
    (judge: (block: () => void, ...expected: never[]) => void) =>
    async (promise: unknown, ...expected: never[]) => {
      const [ended] = await Promise.allSettled([typeof promise === 'function' ? promise() : promise]);
      judge(
        () => {
          if (ended.status === 'rejected') throw ended.reason;
        },
        ...expected,
      );
    };
  const strict = real === assert.strict ? ok : assertModule(assert.strict);
  return Object.assign(ok, real, {
    ok,
    strict,
    rejects: awaiting(real.throws),
    doesNotReject: awaiting(real.doesNotThrow),
  });
}

export function hooksModule(): object {
  class AsyncLocalStorage extends hooks.AsyncLocalStorage<unknown> {
    constructor(options?: object) {
      super(options);
      life.hasStorages = true;
      life.borrowed.push({ close: () => this.disable() });
    }
  }
  return completed('node:async_hooks', { AsyncLocalStorage, AsyncResource: hooks.AsyncResource }, hooks);
}
