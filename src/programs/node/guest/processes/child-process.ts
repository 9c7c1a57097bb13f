import { posix } from 'node:path';
import type { Internal } from '../../outside.ts';
import type { Birth, Channel, Report, Standard } from '../../processes.ts';
import { errno } from '../bindings/constants.ts';
import { kill } from '../bindings/process.ts';
import { Handle, Resource } from '../bindings/resources.ts';
import { evaluate, loading, process, required } from '../library/library.ts';
import { outside } from '../outside.ts';
import { adopt } from '../runtime/adopt.ts';
import { life, perRealm } from '../runtime/life.ts';
import { note } from '../runtime/sites.ts';
import { defineLazily } from '../runtime/snapshot.ts';
import { unsupported, unsupportedAll } from '../runtime/unsupported.ts';
import { isNode, programOf, wordsOf } from './command.ts';
import { attach } from './pipes.ts';

/** `node:child_process` is Node's own code for children that are Node programs or `tools`. Any other command is unsupported. */

/** Where a standard stream of this program leads. Only its own parent can write to its input. */
export const inherited = (fd: number): Standard =>
  fd === 0 ? null : life.host.processes.birth === undefined ? 'log' : (life.host.processes.birth.stdio[fd] ?? null);

/** Starts a child, and returns its pid. `onReport` is called for each of its reports. */
export function launch(birth: Omit<Birth, 'reports' | 'parentPid'>, onReport: (report: Report) => void): number {
  const { processes } = life.host;
  const [own, reports] = processes.channel();
  const pid = processes.spawn({ ...birth, reports, parentPid: birth.thread ? process.ppid : process.pid });
  if (pid === 0) unsupported('a further child process or thread, of which the host has too many,');
  processes.listen(own, () => {
    // One for each call, or an exit could overtake the last output of the child.
    const report = own.inbox.shift();
    if (report !== null) onReport(report as Report);
  });
  note(() => `starts ${birth.thread ? 'a thread' : 'a process'} [${pid}]: ${birth.argv.join(' ')}`);
  return pid;
}

interface Stdio {
  readonly type: string;
  readonly fd?: number;
  readonly handle?: object;
  readonly ipc?: boolean;
}

function checkStdio(stdio: readonly Stdio[]): void {
  for (const [at, { type, fd = -1, ipc }] of stdio.entries()) {
    const isStandard = at <= 2 && (type === 'pipe' || type === 'overlapped' || (fd >= 0 && fd <= 2));
    const isPipedInput = at === 0 && fd === 0 && life.host.processes.birth?.stdio[0];
    if (isPipedInput || !(isStandard || ipc || type === 'ignore'))
      unsupported('giving a child process a file, a socket or a further pipe in `stdio`');
  }
}

const STOPS = [19, 20];

/** libuv's handle of a child process. */
class Process extends Handle {
  pid: number | undefined;

  constructor() {
    super('PROCESSWRAP');
  }

  /** Some versions of Node pass an object, and others its members. */
  spawn(first: Internal, ...rest: Internal[]): number {
    const { file, args, cwd, envPairs, stdio } =
      typeof first === 'object'
        ? first
        : { file: first, args: rest[0], cwd: rest[1], envPairs: rest[2], stdio: rest[3] };
    const isTool = life.host.processes.isTool(file);
    const words = isTool || isNode(file) ? args : args[1] === '-c' ? wordsOf(args[2]) : null;
    if (words === null) return unsupported('child_process.spawn');
    const folder = posix.resolve(life.folder, cwd || '.');
    if (Object(life.host.fileNow(['stat', folder])).kind !== 'folder') {
      // As in libuv, the pipes are open all the same, and end at once.
      for (const { handle } of stdio as Stdio[]) {
        const [own, other] = life.host.processes.channel();
        if (handle !== undefined) attach(handle, own, 'a process that has not started');
        other.close();
      }
      return errno('ENOENT');
    }
    const program = isTool
      ? { argv: [file, ...args.slice(1)], execArgv: [], isTool }
      : programOf(words.slice(1), folder);
    checkStdio(stdio);
    const pairs = (envPairs as string[]).map((pair) => pair.split(/=(.*)/s));
    const { NODE_CHANNEL_FD: fd, NODE_CHANNEL_SERIALIZATION_MODE: serialization, ...env } = Object.fromEntries(pairs);
    const pipes = (stdio as Stdio[]).map(({ handle }) => handle && life.host.processes.channel());
    const standard = ({ fd, ipc }: Stdio, at: number): Standard =>
      fd === undefined ? (ipc ? null : (pipes[at]?.[1] ?? null)) : inherited(fd);
    const ends = pipes.flatMap((pair): Channel[] => (pair ? [pair[1]] : []));
    const ipc = fd === undefined ? undefined : { channel: pipes[fd]![1], serialization };
    let signal = '';
    this.pid = launch({ ...program, env, folder, stdio: stdio.map(standard), ipc, ends }, (report) => {
      signal ||= report.signal ?? '';
      if (report.exitCode !== undefined) Resource.call(this, 'onexit', signal ? 0 : report.exitCode & 0xff, signal);
    });
    for (const [at, pair] of pipes.entries()) if (pair) attach(stdio[at].handle, pair[0], `process ${this.pid}`);
    this.setActive(true);
    return 0;
  }

  kill(signal: number): number {
    if (STOPS.includes(signal)) unsupported('stopping a child process with SIGSTOP or SIGTSTP');
    return this.pid === undefined ? errno('ESRCH') : kill(this.pid, signal);
  }
}

/** Without `getEnvPairs` answering, Node 26 reads `process.env` itself. */
export const processBinding = (): object => ({ Process, constants: {}, getEnvPairs(): void {} });

/** For `serialization: 'advanced'`. A message begins with its length. */
export function serializationBinding(): object {
  const [{ Buffer }, v8] = [required('buffer'), outside.require('v8')];
  return {
    serialize(message: unknown): Uint8Array {
      const serializer = new v8.DefaultSerializer();
      const write = serializer._writeHostObject.bind(serializer);
      // It knows a Buffer only by the real process's class.
      serializer._writeHostObject = (view: Uint8Array) =>
        write(Buffer.isBuffer(view) ? outside.global.Buffer.from(view) : view);
      serializer.writeHeader();
      serializer.writeValue(message);
      const whole = Buffer.concat([Buffer.alloc(4), serializer.releaseBuffer()]);
      whole.writeUInt32BE(whole.length - 4);
      return whole;
    },
    deserialize: (bytes: Uint8Array) => adopt(v8.deserialize(new Uint8Array(bytes))),
  };
}

/** Many programs import the module and start no child, so Node's code is loaded when the first one does. */
const nodes = perRealm((): Internal => {
  const module = { exports: {} };
  loading(() => void evaluate('child_process', module));
  return module.exports;
});

export function childProcess(): object {
  const module: Internal = unsupportedAll('child_process', 'exec execFile execSync execFileSync fork spawn spawnSync');
  const startsNode = (name: string, [command, ...rest]: Internal[]): boolean =>
    name === 'fork' || (name !== 'exec' && isNode(command))
      ? true
      : (name === 'exec' || rest.some((each) => each?.shell)) && wordsOf(command) !== null;
  const runs = (name: string, args: unknown[]): boolean =>
    life.host.processes.isTool(`${args[0]}`) || (startsNode(name, args) && life.host.isOffered());
  for (const name of ['exec', 'execFile', 'fork', 'spawn']) {
    const denied = module[name];
    module[name] = (...args: unknown[]) => (runs(name, args) ? nodes()[name] : denied)(...args);
    if (!name.startsWith('exec')) continue;
    const { promisify } = required('util');
    const value = (...args: unknown[]) => promisify(runs(name, args) ? nodes()[name] : denied)(...args);
    Object.defineProperty(module[name], promisify.custom, { value });
  }
  defineLazily(module, 'ChildProcess', () => required('internal/child_process').ChildProcess, true);
  return module;
}
