import { posix } from 'node:path';
import type { FileStatus } from '../../../kernel/calls.ts';
import { binding, process, required } from '../library/library.ts';
import { monotonicUs } from '../runtime/clocks.ts';
import { exitAtOnce, onSignal, print } from '../runtime/ending.ts';
import { life } from '../runtime/life.ts';
import { unsupported } from '../runtime/unsupported.ts';
import { errno } from './constants.ts';
import { errorOf, Failure } from './fs/calls.ts';

/** The heap is the real process's, so its figures are fixed: resident, total, used, external, array buffers. */
const MEMORY = [2 ** 26, 2 ** 25, 2 ** 24, 2 ** 20, 2 ** 16] as const;

/** What Node's `internal/process/per_thread` builds the methods of `process` on. */
export function processMethods(): object {
  const hrtimeBuffer = new Uint32Array(4);
  const nanoseconds = new BigUint64Array(hrtimeBuffer.buffer, 0, 1);
  const nothing = (): void => {};
  return {
    hrtimeBuffer,
    hrtime(): void {
      const us = monotonicUs();
      hrtimeBuffer.set([0, Math.floor(us / 1e6), (us % 1e6) * 1_000]);
    },
    hrtimeBigInt: () => void (nanoseconds[0] = BigInt(monotonicUs()) * 1_000n),
    _rawDebug: (text: string) => print(`${text}\n`),
    cpuUsage: nothing,
    threadCpuUsage: nothing,
    resourceUsage: nothing,
    memoryUsage: (figures: Float64Array) => figures.set(MEMORY),
    rss: () => MEMORY[0],
    execve: () => unsupported('process.execve'),
    loadEnvFile(path = '.env'): void {
      const given = required('util').parseEnv(required('fs').readFileSync(path, 'utf8'));
      for (const [name, value] of Object.entries(given)) process.env[name] ??= value;
    },
  };
}

export function kill(pid: number, signal: number): number {
  const { signals } = binding('constants').os;
  const name = signal === 0 ? '' : Object.keys(signals).find((each) => signals[each] === signal);
  if (name === undefined) return errno('EINVAL');
  const isOwn = Number(pid) === life.host.pid || Number(pid) === 0;
  // A signal that the program does not catch ends it before `kill` returns.
  if (isOwn && name !== '' && (name === 'SIGKILL' || process.listenerCount(name) === 0)) {
    onSignal(name);
    return life.isOver ? exitAtOnce(128 + signal) : 0;
  }
  return life.host.kill(isOwn ? life.host.pid : Number(pid), name) ? 0 : errno('ESRCH');
}

export function chdir(path: string): void {
  required('internal/validators').validateString(path, 'directory');
  const folder = posix.resolve(life.folder, path);
  const status = life.host.fileNow(['stat', folder]) as FileStatus | string;
  if (typeof status === 'string' || status.kind !== 'folder')
    throw errorOf(new Failure(typeof status === 'string' ? status : 'ENOTDIR'), 'chdir', [life.folder, path]);
  life.folder = (life.host.fileNow(['realpath', folder]) as { path: string }).path;
}

export function umask(mask?: unknown): number {
  const before = life.umask;
  if (mask !== undefined) life.umask = required('internal/validators').parseFileMode(mask, 'mask') & 0o777;
  return before;
}
