import type { Parts } from '../library/library.ts';
import { outside } from '../outside.ts';
import { processBinding, serializationBinding } from '../processes/child-process.ts';
import { pureBinding } from '../runtime/adopt.ts';
import { onUncaught } from '../runtime/ending.ts';
import { timersBinding } from '../runtime/loop.ts';
import { asyncWrapBinding, taskQueueBinding } from './async.ts';
import { blobBinding } from './blob.ts';
import { constantsBinding, uvBinding } from './constants.ts';
import { cryptoBinding } from './crypto/crypto.ts';
import { folderBinding, fsBinding } from './fs/fs.ts';
import { FSEvent } from './fs/watchers.ts';
import { credentialsBinding, osBinding, performanceBinding } from './machine.ts';
import { messagingBinding } from './messaging.ts';
import { dnsBinding } from './net/dns.ts';
import { httpParserBinding } from './net/http-parser.ts';
import { pipeBinding, tcpBinding } from './net/sockets.ts';
import { jsStreamBinding, streamBinding } from './net/stream.ts';
import { tlsBinding } from './net/tls.ts';
import { udpBinding } from './net/udp.ts';
import { processMethods } from './process.ts';
import { bufferBinding, encodingBinding, utilBinding } from './pure.ts';
import { zlibBinding } from './zlib.ts';

const nothing = (): void => {};

/** Every binding that Node's library may ask for. None of them reaches a real socket, file, process or clock. */
export const BINDINGS: Parts['bindings'] = {
  // Simulated.
  async_wrap: asyncWrapBinding,
  blob: blobBinding,
  cares_wrap: dnsBinding,
  constants: constantsBinding,
  credentials: credentialsBinding,
  fs: fsBinding,
  fs_dir: folderBinding,
  fs_event_wrap: () => ({ FSEvent }),
  js_stream: jsStreamBinding,
  messaging: messagingBinding,
  os: osBinding,
  performance: performanceBinding,
  pipe_wrap: pipeBinding,
  process_wrap: processBinding,
  process_methods: processMethods,
  spawn_sync: () => ({}),
  stream_wrap: streamBinding,
  task_queue: taskQueueBinding,
  tcp_wrap: tcpBinding,
  timers: () => timersBinding,
  tls_wrap: tlsBinding,
  udp_wrap: udpBinding,
  uv: uvBinding,
  // Real, where they are functions of their arguments.
  async_context_frame: () => outside.binding('async_context_frame'),
  block_list: () => outside.binding('block_list'),
  buffer: bufferBinding,
  crypto: cryptoBinding,
  encoding_binding: encodingBinding,
  errors() {
    const { exitCodes, noSideEffectsToString, getErrorSourcePositions } = outside.binding('errors');
    return { exitCodes, noSideEffectsToString, getErrorSourcePositions, triggerUncaughtException: onUncaught };
  },
  http_parser: httpParserBinding,
  icu: () => pureBinding('icu'),
  ipc_serdes: serializationBinding,
  options() {
    const { envSettings, types } = outside.binding('options');
    return { envSettings, types };
  },
  string_decoder: () => pureBinding('string_decoder'),
  types: () => outside.binding('types'),
  url: () => pureBinding('url'),
  url_pattern: () => outside.binding('url_pattern'),
  util: utilBinding,
  zlib: zlibBinding,
  // Switched off. The symbols are the realm's own, so that the real process takes none of its objects for its own.
  config: () => ({ hasIntl: true, hasOpenSSL: true, hasInspector: false, hasTracing: false }),
  diagnostics_channel: () => ({ subscribers: [], linkNativeChannel: nothing }),
  mksnapshot: () => ({ isBuildingSnapshotBuffer: [0] }),
  permission: () => ({ has: () => true }),
  symbols: () => Object.fromEntries(Object.keys(outside.binding('symbols')).map((name) => [name, Symbol(name)])),
  trace_events: () => ({ getCategoryEnabledBuffer: () => [0], isTraceCategoryEnabled: () => false, trace: nothing }),
  tty_wrap: () => ({ isTTY: () => false, TTY: class TTY {} }),
  worker: () => ({ isMainThread: true, ownsProcessState: true, threadId: 0 }),
};
