import type { Internal } from '../../outside.ts';
import { v8Module } from '../bindings/pure.ts';
import { outside } from '../outside.ts';
import { perLife } from '../runtime/life.ts';
import { unsupportedAll } from '../runtime/unsupported.ts';
import { binding, type Parts, required } from './library.ts';

/** Modules that can be loaded, but of which little or nothing is simulated. */

const denied = (module: string, members: string): object => unsupportedAll(module, members.replace(/\s+/g, ' '));

function childProcess(): object {
  const module: Internal = denied('child_process', 'exec execFile execSync execFileSync fork spawn spawnSync');
  return { ...module, ChildProcess: class ChildProcess extends required('events') {} };
}

function cluster(): object {
  const facts = {
    isPrimary: true,
    isMaster: true,
    isWorker: false,
    workers: {},
    settings: {},
    SCHED_NONE: 1,
    SCHED_RR: 2,
  };
  return Object.assign(
    new (required('events'))(),
    facts,
    denied('cluster', 'fork setupPrimary setupMaster disconnect Worker'),
  );
}

function workerThreads(): object {
  const { MessageChannel, MessagePort, BroadcastChannel, receiveMessageOnPort } = required('internal/worker/io');
  const { markAsUntransferable, isMarkedAsUntransferable } = required('internal/buffer');
  const environment = perLife(() => new Map<unknown, unknown>());
  return {
    ...{
      isMainThread: true,
      isInternalThread: false,
      threadId: 0,
      parentPort: null,
      workerData: null,
      resourceLimits: {},
    },
    ...{ MessageChannel, MessagePort, BroadcastChannel, receiveMessageOnPort },
    ...{ markAsUntransferable, isMarkedAsUntransferable },
    ...denied('worker_threads', 'Worker moveMessagePortToContext postMessageToThread'),
    SHARE_ENV: Symbol.for('nodejs.worker_threads.SHARE_ENV'),
    markAsUncloneable(): void {},
    getEnvironmentData: (key: unknown) => environment().get(key),
    setEnvironmentData: (key: unknown, value: unknown) => void environment().set(key, value),
  };
}

/** Code can be run in the program's own context. A further one would have the real clock and randomness, so it can be made and not used. */
function vm(): object {
  // biome-ignore lint/security/noGlobalEval: the program asks for it, and it runs within the program's realm
  const evaluate = eval;
  const contexts = new WeakSet<object>();
  class Script {
    readonly #code: string;

    constructor(code: string) {
      this.#code = code;
    }

    runInThisContext(): unknown {
      return evaluate(this.#code);
    }
  }
  Object.assign(Script.prototype, denied('vm.Script', 'runInContext runInNewContext createCachedData'));
  return {
    ...denied('vm', 'runInContext runInNewContext measureMemory'),
    Script,
    createScript: (code: string) => new Script(code),
    runInThisContext: (code: string) => evaluate(code),
    compileFunction: (code: string, names: string[] = []) => new Function(...names, code),
    createContext(sandbox: unknown = {}): object {
      const context = typeof sandbox === 'object' && sandbox !== null ? sandbox : {};
      contexts.add(context);
      return context;
    },
    isContext: (value: object) => contexts.has(value),
    constants: {},
  };
}

function http2(): object {
  const { Readable, Stream } = required('stream');
  return {
    ...denied(
      'http2',
      'connect createServer createSecureServer performServerHandshake getPackedSettings getUnpackedSettings',
    ),
    constants: Object.freeze({ ...outside.binding('http2').constants }),
    sensitiveHeaders: Symbol('sensitiveHeaders'),
    getDefaultSettings: () => ({ ...outside.require('http2').getDefaultSettings() }),
    Http2ServerRequest: class Http2ServerRequest extends Readable {},
    Http2ServerResponse: class Http2ServerResponse extends Stream {},
  };
}

const inspector = (): object => ({
  ...denied('inspector', 'Session open waitForDebugger'),
  url(): void {},
  close(): void {},
});

export const UNSIMULATED: Parts['replaced'] = {
  child_process: childProcess,
  cluster,
  http2,
  inspector,
  'inspector/promises': inspector,
  'internal/worker': () => binding('worker'),
  repl: () => denied('repl', 'start REPLServer'),
  sea: () => ({ isSea: () => false }),
  test: () => denied('test', 'test it describe suite before after beforeEach afterEach run'),
  'test/reporters': () => ({}),
  trace_events: () => ({ ...denied('trace_events', 'createTracing'), getEnabledCategories(): void {} }),
  v8: () =>
    v8Module(
      denied(
        'v8',
        'getHeapSnapshot writeHeapSnapshot Serializer Deserializer DefaultSerializer DefaultDeserializer GCProfiler',
      ),
    ),
  vm,
  wasi: () => denied('wasi', 'WASI'),
  worker_threads: workerThreads,
};
