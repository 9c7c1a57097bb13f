/** Which signals are pending, and for whom. */

import { fail, SIGNAL, USER_ID } from '../abi.ts';
import { int, struct, u64 } from '../struct.ts';
import type { PendingSignal, Process, Thread } from './tasks.ts';

const DEFAULT_HANDLER = 0;
export const IGNORE_HANDLER = 1;
// biome-ignore format: a table
export const ACTION = {
  noChildStops: 1, noZombies: 2, onStack: 0x0800_0000, restarts: 0x1000_0000, noDefer: 0x4000_0000, once: 1 << 31,
} as const;
/** Values of `si_code`. */
export const SI = { USER: 0, KERNEL: 0x80, TIMER: -2, TKILL: -6 } as const;
export const SIGRTMAX = 64;
/** `si_status` of SIGCHLD is the low half of `si_value`. */
export const SIGINFO = struct(
  { si_signo: int, si_errno: int, si_code: int, __pad0: int, si_pid: int, si_uid: int, si_value: u64 },
  128,
);
/** The statuses of `wait` for a process that has continued, and the low byte of one that has stopped. */
export const [CONTINUED, STOPPED] = [0xffff, 0x7f];

/** Real-time signals are queued. Each of the others is pending at most once. */
const FIRST_QUEUED = 32;
const IGNORED: readonly number[] = [SIGNAL.SIGCHLD, SIGNAL.SIGCONT, SIGNAL.SIGURG, SIGNAL.SIGWINCH];
/** Pid 1 ignores the signals for which it has no handler. Linux would let it crash in another way after the last two. */
const ENDING_INIT: readonly number[] = [SIGNAL.SIGKILL, SIGNAL.SIGABRT, SIGNAL.SIGSEGV];
const ASKING_TO_END: readonly number[] = [SIGNAL.SIGTERM, SIGNAL.SIGINT, SIGNAL.SIGQUIT, SIGNAL.SIGKILL];
export const STOPPING: readonly number[] = [SIGNAL.SIGSTOP, SIGNAL.SIGTSTP, SIGNAL.SIGTTIN, SIGNAL.SIGTTOU];

export const checkedSignal = (number: number): number => (number < 0 || number > SIGRTMAX ? fail('EINVAL') : number);
export const bitOf = (signal: number): bigint => 1n << BigInt(signal - 1);
export const BLOCKABLE = BigInt.asUintN(64, ~(bitOf(SIGNAL.SIGKILL) | bitOf(SIGNAL.SIGSTOP)));
export const maskBytes = (mask: bigint): Uint8Array => new Uint8Array(BigUint64Array.of(mask).buffer);

export function signalName(number: number): string {
  return Object.entries(SIGNAL).find(([, each]) => each === number)?.[0] ?? `signal ${number}`;
}

export function signalOf(number: number, origin: number, pid = 0, value = 0): PendingSignal {
  const si_value = BigInt.asUintN(64, BigInt(value));
  return {
    number,
    info: SIGINFO.encode({ si_signo: number, si_code: origin, si_pid: pid, si_uid: pid && USER_ID, si_value }),
  };
}

/** SIGCHLD for a status of `wait`. */
export function childSignal(pid: number, status: number): PendingSignal {
  const [EXITED, KILLED, HAS_STOPPED, HAS_CONTINUED] = [1, 2, 5, 6];
  const low = status & 0x7f;
  if (status === CONTINUED) return signalOf(SIGNAL.SIGCHLD, HAS_CONTINUED, pid, SIGNAL.SIGCONT);
  if (low === 0 || low === STOPPED) return signalOf(SIGNAL.SIGCHLD, low === 0 ? EXITED : HAS_STOPPED, pid, status >> 8);
  return signalOf(SIGNAL.SIGCHLD, KILLED, pid, low);
}

export function isIgnored(process: Process, number: number): boolean {
  const handler = process.actions.get(number)?.handler ?? DEFAULT_HANDLER;
  if (handler !== DEFAULT_HANDLER) return handler === IGNORE_HANDLER;
  return process.pid === process.job.initPid ? !ENDING_INIT.includes(number) : IGNORED.includes(number);
}

export function discard(process: Process, numbers: readonly number[]): void {
  for (const each of [process, ...process.threads])
    each.pending = each.pending.filter(({ number }) => !numbers.includes(number));
}

/** Sends a signal to a process, or to one of its threads. */
export function send(process: Process, signal: PendingSignal, thread?: Thread, sender?: Process): void {
  const { number } = signal;
  if (process.hasEnded) return;
  // A server with a handler for SIGHUP reloads its settings, and goes on.
  const hangsUp = number === SIGNAL.SIGHUP && !process.actions.get(number)?.handler;
  if (sender !== process && (hangsUp || ASKING_TO_END.includes(number))) process.wasAskedToEnd = true;
  if (number === SIGNAL.SIGCONT || number === SIGNAL.SIGKILL) proceed(process, number === SIGNAL.SIGCONT);
  const taker = (thread ? [thread] : [...process.threads]).find(({ blocked }) => !(blocked & bitOf(number)));
  if (taker !== undefined && isIgnored(process, number)) return;
  const { pending } = thread ?? process;
  if (number >= FIRST_QUEUED || !pending.some((each) => each.number === number)) pending.push(signal);
  process.signalled.notify();
  taker?.wake();
}

function proceed(process: Process, isReported: boolean): void {
  discard(process, STOPPING);
  if (!process.isStopped) return;
  process.isStopped = false;
  for (const thread of process.threads) thread.wake();
  if (isReported) tellParent(process, CONTINUED);
}

export function tellParent(process: Process, status: number): void {
  const { parent } = process;
  process.unreported = status;
  if (parent === null) return;
  const flags = parent.actions.get(SIGNAL.SIGCHLD)?.flags ?? 0;
  if (process.hasEnded || !(flags & ACTION.noChildStops)) send(parent, childSignal(process.pid, status));
  parent.childChanges.notify();
}

function lowest(pending: readonly PendingSignal[], wanted: bigint): PendingSignal | undefined {
  return pending.filter(({ number }) => wanted & bitOf(number)).sort((one, other) => one.number - other.number)[0];
}

/** The next pending signal that a thread has not blocked, or the next of a set. */
export function nextSignal(thread: Thread, set?: bigint): PendingSignal | undefined {
  if (thread.pending.length + thread.process.pending.length === 0) return undefined;
  const wanted = set ?? ~thread.blocked;
  return lowest(thread.pending, wanted) ?? lowest(thread.process.pending, wanted);
}

export function takeSignal(thread: Thread, set?: bigint): PendingSignal | undefined {
  const signal = nextSignal(thread, set);
  if (signal === undefined) return undefined;
  for (const each of [thread, thread.process]) each.pending = each.pending.filter((other) => other !== signal);
  return signal;
}

/** Blocks other signals for the length of the current call. A null pointer leaves the mask as it is. */
export function blockDuringCall(thread: Thread, maskAt: number): void {
  if (maskAt === 0) return;
  thread.blockedBefore = thread.blocked;
  thread.blocked = thread.tracee.memory.mask(maskAt) & BLOCKABLE;
}
