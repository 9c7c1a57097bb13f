import { posix } from 'node:path';
import { OPEN } from '../../kernel/calls.ts';
import { checked, fail } from '../abi.ts';
import { type Found, findExisting, isExecutable } from '../files/paths.ts';
import { readReal } from '../files/plain-files.ts';
import type { LinuxHost } from '../host.ts';
import { Breakpoints } from '../tracing/breakpoints.ts';
import { Tracee } from '../tracing/tracee.ts';
import { addCode } from './code.ts';
import { checkSizeOfWords, writeFirstStack } from './first-stack.ts';
import { addThread, cancelRequests, endThread } from './lifetime.ts';
import { type Loadable, loadableAt, mapProgram } from './loader.ts';
import { chooseProcessor } from './machine.ts';
import { IGNORE_HANDLER } from './signals.ts';
import { ALARM_TIMER, type Process, type Thread } from './tasks.ts';

/** Linux's limits: the first line of a script, scripts that interpret scripts, and the name of a thread. */
const [HEAD_BYTES, SCRIPTS_MAX, NAME_MAX] = [256, 4, 15];
const MACHINE_X86_64 = 62;

type Words = readonly Buffer[];

/** By host, the arguments that the executable at `path` really gets. Other processes still see those that were asked for. */
export const argumentsFor = new WeakMap<
  LinuxHost,
  (process: Process, path: string, argv: Words, env: Words) => Words
>();

/** A real path with the contents of an executable. One on the simulated disk gets a copy in memory. */
function realPathOf(host: LinuxHost, process: Process, { path, entry }: Found): string {
  const { tree, storage } = process.job;
  if (entry.real !== undefined) {
    tree.loaded.set(path, entry.real);
    return entry.real;
  }
  const handle = checked(storage.files.open(path, OPEN.O_RDONLY));
  try {
    return host.mapped.map(handle, false);
  } finally {
    storage.files.close(handle);
  }
}

/** Follows `#!` lines to a binary. */
function binaryOf(
  host: LinuxHost,
  process: Process,
  asked: string,
  argv: readonly Buffer[],
  depth = 0,
): Found & { real: string; argv: readonly Buffer[] } {
  const found = findExisting({ host, process }, asked);
  if (found.entry.status.kind !== 'file' || !isExecutable(process, found)) fail('EACCES');
  // A file that only firedrill has, such as a key of a config map, can be a script but no binary.
  const text = found.entry.text?.();
  const real = text === undefined ? realPathOf(host, process, found) : '';
  const head = text === undefined ? readReal(real, 0, HEAD_BYTES) : Buffer.from(text).subarray(0, HEAD_BYTES);
  if (real !== '' && head.toString('latin1', 0, 5) === '\x7fELF\x02' && head[18] === MACHINE_X86_64)
    return { ...found, real, argv };
  const [, interpreter = '', option = ''] = /^#![ \t]*([^ \t\n]+)([^\n]*)/.exec(head.toString()) ?? fail('ENOEXEC');
  if (depth === SCRIPTS_MAX) fail('ELOOP');
  const words = [interpreter, option.trim(), asked].filter((word) => word !== '').map((word) => Buffer.from(word));
  return binaryOf(host, process, interpreter, [...words, ...argv.slice(1)], depth + 1);
}

function loaderOf(host: LinuxHost, process: Process, { loader: named }: Loadable): Loadable | undefined {
  if (named === undefined) return undefined;
  const found = findExisting({ host, process }, named);
  if (found.entry.status.kind !== 'file') fail('EACCES');
  const loader = loadableAt(found.path, realPathOf(host, process, found));
  return loader.loader === undefined ? loader : fail('ENOEXEC');
}

/**
 * Gives a process a new program, and returns its one thread. All that survives exec is simulated, so the old real process
 * is simply replaced by a new one.
 */
export function execute(
  host: LinuxHost,
  process: Process,
  asked: string,
  words: readonly Buffer[],
  env: readonly Buffer[],
): Thread {
  const { path, entry, real, argv } = binaryOf(host, process, asked, words);
  checkSizeOfWords([...argv, ...env]);
  const given = argumentsFor.get(host)?.(process, process.job.seen(path), argv, env) ?? argv;
  const program = loadableAt(path, real);
  const loader = loaderOf(host, process, program);
  const tracee = Tracee.spawn(host.addon);
  let loaded: ReturnType<typeof mapProgram>;
  try {
    loaded = mapProgram(tracee, program, loader);
    process.credentials.execute(entry.status);
    const { user, group } = process.credentials;
    writeFirstStack(tracee, { ...loaded, path: asked, argv: given, env, random: host.randomBytes(16), user, group });
  } catch (error) {
    tracee.end();
    throw error;
  }
  const { descriptors, actions, timers } = process;
  cancelRequests(process);
  for (const thread of process.threads) {
    if (thread !== host.running) host.strace.endThread(thread, 0);
    endThread(host, thread);
  }
  for (const fd of descriptors.closeOnExec) descriptors.close(fd);
  for (const [signal, { handler }] of actions) if (handler !== IGNORE_HANDLER) actions.delete(signal);
  for (const [id, timer] of timers) if (id !== ALARM_TIMER && timers.delete(id)) timer.set(0);
  process.executable = path;
  process.executableInode = entry.status.ino;
  const called = words[0]?.toString() || asked;
  process.startedAs = posix.basename(called.startsWith('/proc/') ? path : called);
  process.argv = argv;
  process.env = env;
  process.mappings = new Map();
  process.breakpoints = new Breakpoints();
  process.code = [];
  process.aioContexts.clear();
  process.hasExecuted = true;
  process.parent?.childChanges.notify();
  const thread = addThread(host, process, tracee);
  thread.name = posix.basename(asked).slice(0, NAME_MAX);
  chooseProcessor(host, thread, real);
  for (const code of loaded.code) addCode(host, thread, code);
  return thread;
}
