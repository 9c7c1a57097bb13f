import { ERRNO, fail, ints, longs, readLong, SIGNAL, struct } from '../abi.ts';
import { OpenFile, POLL } from '../files/open-file.ts';
import { isOnSignalStack, leaveHandler, STACK_DISABLED, signalStackBytes } from '../tasks/signal-frame.ts';
import {
  BLOCKABLE,
  bitOf,
  blockDuringCall,
  checkedSignal,
  discard,
  INFO_BYTES,
  isIgnored,
  maskBytes,
  nextSignal,
  ORIGIN,
  SIGNAL_MAX,
  send,
  signalOf,
  takeSignal,
} from '../tasks/signals.ts';
import type { PendingSignal, Process, Thread } from '../tasks/tasks.ts';
import type { Listener, Outcome } from '../waiting.ts';
import { type Caller, type Calls, NO_RESULT } from './call.ts';

const SIGNAL_STACK_BYTES_MIN = 2_048;

/** A signalfd. It reads the signals of whichever thread uses it. */
class SignalFile extends OpenFile implements Listener {
  readonly name = 'anon_inode:[signalfd]';
  set = 0n;
  private readonly host: Caller['host'];
  private readonly users = new Set<Process>();

  constructor(host: Caller['host']) {
    super();
    this.host = host;
  }

  /** Returns the calling thread, and listens to its process from now on. */
  private user(): Thread {
    const thread = this.host.running!;
    this.users.add(thread.process);
    thread.process.signalled.listeners.add(this);
    return thread;
  }

  wake(): void {
    this.changes.notify(POLL.in);
  }

  override poll(): number {
    return nextSignal(this.user(), this.set) === undefined ? 0 : POLL.in;
  }

  override read(length: number): Uint8Array | null {
    const info = length < INFO_BYTES ? fail('EINVAL') : takeSignal(this.user(), this.set)?.info;
    if (info === undefined) return null;
    const [numberAndCode, sender, status] = [info.subarray(0, 12), info.subarray(16, 24), info.subarray(24, 28)];
    return struct(INFO_BYTES, numberAndCode, sender, ints(0, 0, 0, 0, 0), status, status, info.subarray(24, 32));
  }

  protected override close(): void {
    for (const { signalled } of this.users) signalled.listeners.delete(this);
  }
}

function setAction({ process, memory }: Caller, number: number, at: number, oldAt: number): number {
  if (number < 1 || number > SIGNAL_MAX || (at !== 0 && (number === SIGNAL.SIGKILL || number === SIGNAL.SIGSTOP)))
    fail('EINVAL');
  const { handler = 0, flags = 0, restorer = 0, mask = 0n } = process.actions.get(number) ?? {};
  if (at !== 0) {
    const bytes = memory.read(at, 32);
    process.actions.set(number, {
      handler: readLong(bytes, 0),
      flags: bytes.readUInt32LE(8),
      restorer: readLong(bytes, 16),
      mask: bytes.readBigUInt64LE(24),
    });
    if (isIgnored(process, number)) discard(process, [number]);
  }
  return memory.writeIfAsked(oldAt, Buffer.concat([longs(handler, flags, restorer), maskBytes(mask)]));
}

function setMask({ thread, process, memory }: Caller, how: number, at: number, oldAt: number): number {
  const before = thread.blocked;
  if (at !== 0) {
    const set = memory.mask(at);
    thread.blocked = ([before | set, before & ~set, set][how] ?? fail('EINVAL')) & BLOCKABLE;
    // A signal that was meant for this thread may now have to go to another.
    if (process.pending.length > 0) for (const other of process.threads) other.wake();
  }
  return memory.writeIfAsked(oldAt, maskBytes(before));
}

function setStack({ thread, memory }: Caller, at: number, oldAt: number): number {
  const before = signalStackBytes(thread);
  if (at !== 0) {
    const bytes = isOnSignalStack(thread) ? fail('EPERM') : memory.read(at, 24);
    const stack = { address: readLong(bytes, 0), size: readLong(bytes, 16) };
    if (bytes.readInt32LE(8) & STACK_DISABLED) thread.signalStack = null;
    else thread.signalStack = stack.size < SIGNAL_STACK_BYTES_MIN ? fail('ENOMEM') : stack;
  }
  return memory.writeIfAsked(oldAt, before);
}

/** Signal 0 only asks whether there is a receiver. */
function sendTo(receivers: readonly Process[], signal: PendingSignal, thread?: Thread): number {
  checkedSignal(signal.number);
  if (receivers.length === 0) fail('ESRCH');
  if (signal.number !== 0) for (const receiver of receivers) send(receiver, signal, thread);
  return 0;
}

function kill({ host, process }: Caller, pid: number, signal: PendingSignal): number {
  const isMeant = (each: Process): boolean =>
    pid > 0 ? each.pid === pid : pid === -1 ? each !== process : each.group === (-pid || process.group);
  return sendTo([...host.processes.values()].filter(isMeant), signal);
}

function killThread({ host, process }: Caller, tid: number, number: number): number {
  const thread = host.threads.get(tid) ?? fail('ESRCH');
  return sendTo([thread.process], signalOf(number, ORIGIN.thread, process.pid), thread);
}

function suspend({ thread }: Caller, maskAt: number): Outcome {
  blockDuringCall(thread, maskAt);
  return { signals: 'interrupt' };
}

function waitForSignal({ host, thread, memory }: Caller, setAt: number, infoAt: number, timeAt: number): Outcome {
  const set = memory.mask(setAt) & BLOCKABLE;
  const deadlineNs = host.clock.nowNs + memory.time(timeAt);
  const retry = (): number | undefined => {
    const signal = takeSignal(thread, set);
    if (signal !== undefined) memory.writeIfAsked(infoAt, signal.info);
    return signal?.number;
  };
  return (
    retry() ?? {
      on: [thread.process.signalled],
      retry,
      deadlineNs,
      onTimeout: () => -ERRNO.EAGAIN,
      signals: 'interrupt',
    }
  );
}

function listPending({ thread, process, memory }: Caller, at: number): number {
  const all = [...thread.pending, ...process.pending].reduce((set, { number }) => set | bitOf(number), 0n);
  return memory.write(at, maskBytes(all & thread.blocked));
}

function makeSignalFile(
  { host, descriptors, memory }: Caller,
  fd: number,
  setAt: number,
  _size: number,
  flags: number,
): number {
  const file = fd === -1 ? new SignalFile(host) : descriptors.get(fd);
  if (!(file instanceof SignalFile)) fail('EINVAL');
  file.set = memory.mask(setAt) & BLOCKABLE;
  return fd === -1 ? descriptors.add(file, flags) : fd;
}

function returnFromHandler({ thread }: Caller): number {
  leaveHandler(thread);
  return NO_RESULT;
}

export const SIGNAL_CALLS: Calls = {
  rt_sigaction: ['ipp', setAction],
  rt_sigprocmask: ['ipp', setMask],
  rt_sigreturn: ['', returnFromHandler],
  rt_sigpending: ['p', listPending],
  rt_sigsuspend: ['p', suspend],
  rt_sigtimedwait: ['ppt', waitForSignal],
  rt_sigqueueinfo: [
    'iip',
    (caller, pid, number, at) => kill(caller, pid, { number, info: caller.memory.read(at, INFO_BYTES) }),
  ],
  pause: ['', suspend],
  sigaltstack: ['pp', setStack],
  signalfd: ['fpn', makeSignalFile],
  signalfd4: ['fpnx', makeSignalFile],
  kill: ['ii', (caller, pid, number) => kill(caller, pid, signalOf(number, ORIGIN.user, caller.process.pid))],
  tkill: ['ii', killThread],
  tgkill: ['iii', (caller, _pid, tid, number) => killThread(caller, tid, number)],
};
