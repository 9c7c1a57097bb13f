import type { Internal } from '../../outside.ts';
import { USER } from '../bindings/machine.ts';
import { chdir, kill, umask } from '../bindings/process.ts';
import { type Handle, ownerOf } from '../bindings/resources.ts';
import { outside } from '../outside.ts';
import { uptimeMs } from '../runtime/clocks.ts';
import { ending, exitAtOnce } from '../runtime/ending.ts';
import { coded } from '../runtime/errors.ts';
import { type Callback, life, perLife, perRealm } from '../runtime/life.ts';
import { queues, timersBinding } from '../runtime/loop.ts';
import { note, originHere } from '../runtime/sites.ts';
import { unsupportedAll } from '../runtime/unsupported.ts';
import { binding, isLoading, process, required } from './library.ts';

/** The `process` of a program, put together from Node's own parts as Node's start does. */

/** With `http: 'portable'` a package that asks for the version takes the same branch on every Node. */
const PORTABLE_VERSIONS = { node: '22.18.0', v8: '12.4.254.21', uv: '1.51.0', openssl: '3.0.16', modules: '127' };
const EXECUTABLE = '/usr/bin/node';
const ABORTED = 134;

/** What the files of the library read while they are loaded. */
export function describeProcess(): void {
  const real = outside.global.process;
  const versions = outside.http === 'node' ? { ...real.versions } : { ...PORTABLE_VERSIONS };
  Object.assign(process, {
    title: 'node',
    version: `v${versions.node}`,
    versions,
    arch: 'x64',
    platform: 'linux',
    release: { name: 'node', ...(outside.http === 'node' && real.release.lts && { lts: real.release.lts }) },
    features: { inspector: false, debug: false, uv: true, ipv6: true, tls_alpn: true, tls_sni: true, tls: true },
    config: Object.freeze({ target_defaults: {}, variables: Object.freeze({ host_arch: 'x64', asan: 0 }) }),
    env: {},
    argv: [],
    argv0: 'node',
    execArgv: [],
    execPath: EXECUTABLE,
    pid: 0,
    ppid: 1,
    debugPort: 9_229,
    domain: null,
    _exiting: false,
  });
  Object.assign(process.features, { require_module: true, typescript: 'transform' });
  Object.defineProperty(process, Symbol.toStringTag, { value: 'process', writable: true });
}

function outputOf(fd: number): object {
  const stream = new (required('internal/fs/sync_write_stream'))(fd, { autoClose: false });
  // A program cannot close its standard output.
  const _destroy = (error: unknown, done: Callback): void => {
    done(error);
    stream._undestroy();
  };
  return Object.assign(stream, { _type: 'fs', _isStdio: true, _destroy });
}

function setExitCode(code: unknown): void {
  const value = typeof code === 'string' && code !== '' && !Number.isNaN(Number(code)) ? Number(code) : code;
  if (value !== null && value !== undefined) required('internal/validators').validateInteger(value, 'code');
  ending().exitCode = (value ?? undefined) as number | undefined;
}

function setUncaughtExceptionCaptureCallback(capture: Internal): void {
  const { codes } = required('internal/errors');
  if (capture !== null && typeof capture !== 'function')
    throw new codes.ERR_INVALID_ARG_TYPE('fn', ['Function', 'null'], capture);
  if (capture !== null && ending().capture !== null) throw new codes.ERR_UNCAUGHT_EXCEPTION_CAPTURE_ALREADY_SET();
  ending().capture = capture;
}

const NAMES_OF_HANDLES: Readonly<Record<string, string>> = {
  TCPWRAP: 'TCPSocketWrap',
  TCPSERVERWRAP: 'TCPServerWrap',
  PIPEWRAP: 'PipeWrap',
  PIPESERVERWRAP: 'PipeWrap',
  UDPWRAP: 'UDPWrap',
};
const referenced = (): Handle[] => ([...life.handles] as Handle[]).filter((handle) => handle.hasRef());

function getActiveResourcesInfo(): string[] {
  const { timeoutInfo, immediateInfo } = timersBinding;
  const handles = referenced().map((handle) => NAMES_OF_HANDLES[handle.getProviderType()] ?? handle.getProviderType());
  return [...handles, ...Array(timeoutInfo[0]).fill('Timeout'), ...Array(immediateInfo[1]).fill('Immediate')];
}

/** While a run is recorded, a tick remembers the program's line that queued it. Pools of connections work by ticks. */
function tracing(queue: Internal): Callback {
  return function nextTick(callback: unknown, ...args: unknown[]): unknown {
    if (!life.host.isRecording || typeof callback !== 'function') return queue(callback, ...args);
    const origin = originHere();
    return queue(() => {
      const before = life.origin;
      life.origin = origin;
      callback(...args);
      life.origin = before;
    });
  };
}

/** So does an immediate. node-redis, for one, writes its commands in an immediate. */
function traceImmediates({ immediateQueue }: Internal): void {
  const { append } = immediateQueue;
  immediateQueue.append = (immediate: Internal): void => {
    append.call(immediateQueue, immediate);
    if (!life.host.isRecording) return;
    const [callback, origin] = [immediate._onImmediate, originHere()];
    immediate._onImmediate = (...args: unknown[]): void => {
      const before = life.origin;
      life.origin = origin;
      callback.apply(immediate, args);
      life.origin = before;
    };
  };
}

function methods(): object {
  traceImmediates(required('internal/timers'));
  const perThread = required('internal/process/per_thread');
  const { nextTick, runNextTicks } = required('internal/process/task_queues').setupTaskQueue();
  const { emitWarning } = required('internal/process/warning');
  const user = (): number => USER;
  queues.runNextTicks = runNextTicks;
  return {
    ...perThread.wrapProcessMethods(binding('process_methods')),
    ...{ getuid: user, getgid: user, geteuid: user, getegid: user, getgroups: () => [USER] },
    ...{ chdir, umask, getActiveResourcesInfo, setUncaughtExceptionCaptureCallback },
    ...unsupportedAll('process', 'binding _linkedBinding dlopen setuid setgid seteuid setegid setgroups initgroups'),
    nextTick: tracing(nextTick),
    _tickCallback: runNextTicks,
    hrtime: Object.assign(perThread.hrtime, { bigint: perThread.hrtimeBigInt }),
    ref: perThread.ref,
    unref: perThread.unref,
    // A warning about a module would come only in the life that is the first to load it.
    emitWarning: (...args: unknown[]) => (isLoading() ? undefined : emitWarning(...args)),
    hasUncaughtExceptionCaptureCallback: () => ending().capture !== null,
    uptime: () => uptimeMs() / 1_000,
    cwd: () => life.folder,
    reallyExit: exitAtOnce,
    abort: () => exitAtOnce(ABORTED),
    _kill: kill,
    _getActiveHandles: () => referenced().map(ownerOf),
    _getActiveRequests: () => [],
    constrainedMemory: () => 0,
    availableMemory: () => 2 ** 31,
    openStdin: () => process.stdin.resume(),
    setSourceMapsEnabled(): void {},
    sourceMapsEnabled: false,
    report: { getReport: () => ({ header: { glibcVersionRuntime: '2.36' }, sharedObjects: [] }) },
  };
}

export function completeProcess(): void {
  const EventEmitter = required('events');
  Object.setPrototypeOf(Object.getPrototypeOf(process), EventEmitter.prototype);
  EventEmitter.call(process);
  Object.assign(process, methods());
  const getter = (get: () => unknown) => ({ get, enumerable: true, configurable: true });
  Object.defineProperties(process, {
    exitCode: { ...getter(() => ending().exitCode), set: setExitCode },
    stdout: getter(perLife(() => outputOf(1))),
    stderr: getter(perLife(() => outputOf(2))),
    stdin: getter(perLife(() => Object.assign(required('stream').Readable.from([], { objectMode: false }), { fd: 0 }))),
    allowedNodeEnvironmentFlags: getter(perRealm(() => required('internal/process/per_thread').buildAllowedFlags())),
    finalization: getter(perLife(() => required('internal/process/finalization').createFinalization())),
  });
  // Node prints a warning to standard error. Here it is a line of the trace, and no part of the program's log.
  process.on('warning', function onWarning(warning: Error) {
    note(() => `is warned: ${warning?.name}: ${warning?.message}`);
  });
}

/** As in Node, whatever is assigned to a variable of the environment becomes text. */
const ENVIRONMENT: ProxyHandler<object> = {
  defineProperty(variables, name, { value, writable, enumerable, configurable }) {
    if (writable && enumerable && configurable) return Reflect.set(variables, name, `${value}`);
    const message = "'process.env' only accepts a configurable, writable, and enumerable data descriptor";
    throw coded('ERR_INVALID_OBJECT_DEFINE_PROPERTY', message, TypeError);
  },
  set: (variables, name, value) => Reflect.set(variables, name, `${value}`),
};

export function beginProcess(): void {
  const { env, argv, pid } = life.host;
  process.env = new Proxy({ ...env }, ENVIRONMENT);
  process.argv = [EXECUTABLE, ...argv];
  process.pid = pid;
}
