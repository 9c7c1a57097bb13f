import { v8Module } from '../bindings/pure.ts';
import { outside } from '../outside.ts';
import { childProcess } from '../processes/child-process.ts';
import { clusterOfLibrary } from '../processes/cluster.ts';
import { workerThreads } from '../processes/threads.ts';
import { unsupportedAll } from '../runtime/unsupported.ts';
import { binding, type Parts, required } from './library.ts';
import { vm } from './vm.ts';

/** Modules that are not Node's own. Of most, little or nothing is simulated. */

const denied = (module: string, members: string): object => unsupportedAll(module, members.replace(/\s+/g, ' '));

function http2(): object {
  const { Readable, Stream } = required('stream');
  return {
    // A function among their arguments is a listener, which takes no error.
    ...unsupportedAll(
      'http2',
      'connect createServer createSecureServer performServerHandshake getPackedSettings getUnpackedSettings',
      false,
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
  cluster: clusterOfLibrary,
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
