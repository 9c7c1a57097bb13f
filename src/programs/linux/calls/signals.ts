import { ERRNO, fail, SIGNAL } from '../abi.ts';
import { answersTo, processesSeenBy } from '../container/pids.ts';
import { OpenFile, POLL } from '../files/open-file.ts';
import { int, pointer, struct, u32, u64 } from '../struct.ts';
import { isOnSignalStack, leaveHandler, SS_DISABLE, STACK_T, signalStackBytes } from '../tasks/signal-frame.ts';
import {
  BLOCKABLE,
  bitOf,
  blockDuringCall,
  checkedSignal,
  discard,
  isIgnored,
  maskBytes,
  nextSignal,
  SI,
  SIGINFO,
  SIGRTMAX,
  send,
  signalOf,
  takeSignal,
} from '../tasks/signals.ts';
import type { PendingSignal, Process, Thread } from '../tasks/tasks.ts';
import type { Listener, SyscallResult } from '../waiting.ts';
import { type Caller, type Calls, NO_RESULT } from './call.ts';

const MINSIGSTKSZ = 2_048;
const [SIG_BLOCK, SIG_UNBLOCK, SIG_SETMASK] = [0, 1, 2];
const SIGACTION = struct({ sa_handler: pointer, sa_flags: u32, sa_restorer: pointer, sa_mask: u64 });
// biome-ignore format: a table
const SIGNALFD_SIGINFO = struct({
  ssi_signo: int, ssi_errno: int, ssi_code: int, ssi_pid: int, ssi_uid: int, ssi_fd: int, ssi_tid: int, ssi_band: int,
  ssi_overrun: int, ssi_trapno: int, ssi_status: int, ssi_int: int, ssi_ptr: u64,
}, 128);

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
    this.changes.notify(POLL.IN);
  }

  override poll(): number {
    return nextSignal(this.user(), this.set) === undefined ? 0 : POLL.IN;
  }

  override read(length: number): Uint8Array | null {
    const info = length < SIGNALFD_SIGINFO.size ? fail('EINVAL') : takeSignal(this.user(), this.set)?.info;
    if (info === undefined) return null;
    const { si_signo, si_errno, si_code, si_pid, si_uid, si_value } = SIGINFO.read(info, 0);
    const si_int = Number(BigInt.asIntN(32, si_value));
    return SIGNALFD_SIGINFO.encode({
      ssi_signo: si_signo,
      ssi_errno: si_errno,
      ssi_code: si_code,
      ssi_pid: si_pid,
      ssi_uid: si_uid,
      ssi_status: si_int,
      ssi_int: si_int,
      ssi_ptr: si_value,
    });
  }

  protected override close(): void {
    for (const { signalled } of this.users) signalled.listeners.delete(this);
  }
}

function rt_sigaction({ process, memory }: Caller, number: number, at: number, oldAt: number): number {
  if (number < 1 || number > SIGRTMAX || (at !== 0 && (number === SIGNAL.SIGKILL || number === SIGNAL.SIGSTOP)))
    fail('EINVAL');
  const { handler = 0, flags = 0, restorer = 0, mask = 0n } = process.actions.get(number) ?? {};
  if (at !== 0) {
    const { sa_handler, sa_flags, sa_restorer, sa_mask } = memory.get(SIGACTION, at);
    process.actions.set(number, { handler: sa_handler, flags: sa_flags, restorer: sa_restorer, mask: sa_mask });
    if (isIgnored(process, number)) discard(process, [number]);
  }
  return memory.writeIfAsked(
    oldAt,
    SIGACTION.encode({ sa_handler: handler, sa_flags: flags, sa_restorer: restorer, sa_mask: mask }),
  );
}

function rt_sigprocmask({ thread, process, memory }: Caller, how: number, at: number, oldAt: number): number {
  const before = thread.blocked;
  if (at !== 0) {
    const set = memory.mask(at);
    const masks = { [SIG_BLOCK]: before | set, [SIG_UNBLOCK]: before & ~set, [SIG_SETMASK]: set };
    thread.blocked = (masks[how] ?? fail('EINVAL')) & BLOCKABLE;
    // A signal that was meant for this thread may now have to go to another.
    if (process.pending.length > 0) for (const other of process.threads) other.wake();
  }
  return memory.writeIfAsked(oldAt, maskBytes(before));
}

function sigaltstack({ thread, memory }: Caller, at: number, oldAt: number): number {
  const before = signalStackBytes(thread);
  if (at !== 0) {
    const { ss_sp, ss_flags, ss_size } = isOnSignalStack(thread) ? fail('EPERM') : memory.get(STACK_T, at);
    if (ss_flags & SS_DISABLE) thread.signalStack = null;
    else thread.signalStack = ss_size < MINSIGSTKSZ ? fail('ENOMEM') : { address: ss_sp, size: ss_size };
  }
  return memory.writeIfAsked(oldAt, before);
}

/** Signal 0 only asks whether there is a receiver. */
function sendTo(sender: Process, receivers: readonly Process[], signal: PendingSignal, thread?: Thread): number {
  checkedSignal(signal.number);
  if (receivers.length === 0) fail('ESRCH');
  if (signal.number !== 0) for (const receiver of receivers) send(receiver, signal, thread, sender);
  return 0;
}

function kill({ host, process }: Caller, pid: number, signal: PendingSignal): number {
  const isMeant = (each: Process): boolean =>
    pid > 0 ? answersTo(each, pid) : pid === -1 ? each !== process : each.group === (-pid || process.group);
  return sendTo(process, processesSeenBy(host, process.job).filter(isMeant), signal);
}

function tkill({ host, process }: Caller, tid: number, number: number): number {
  const thread = host.threads.get(tid) ?? fail('ESRCH');
  return sendTo(process, [thread.process], signalOf(number, SI.TKILL, process.pid), thread);
}

function rt_sigsuspend({ thread }: Caller, maskAt: number): SyscallResult {
  blockDuringCall(thread, maskAt);
  return { signals: 'interrupt' };
}

function rt_sigtimedwait(
  { host, thread, memory }: Caller,
  setAt: number,
  infoAt: number,
  timeAt: number,
): SyscallResult {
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

function rt_sigpending({ thread, process, memory }: Caller, at: number): number {
  const all = [...thread.pending, ...process.pending].reduce((set, { number }) => set | bitOf(number), 0n);
  return memory.write(at, maskBytes(all & thread.blocked));
}

function signalfd4(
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

function rt_sigreturn({ thread }: Caller): number {
  leaveHandler(thread);
  thread.isHandlingFault = false;
  return NO_RESULT;
}

export const SIGNAL_CALLS: Calls = {
  rt_sigaction: ['ipp', rt_sigaction],
  rt_sigprocmask: ['ipp', rt_sigprocmask],
  rt_sigreturn: ['', rt_sigreturn],
  rt_sigpending: ['p', rt_sigpending],
  rt_sigsuspend: ['p', rt_sigsuspend],
  rt_sigtimedwait: ['ppt', rt_sigtimedwait],
  rt_sigqueueinfo: [
    'iip',
    (caller, pid, number, at) => kill(caller, pid, { number, info: caller.memory.read(at, SIGINFO.size) }),
  ],
  pause: ['', rt_sigsuspend],
  sigaltstack: ['pp', sigaltstack],
  signalfd: ['fpn', signalfd4],
  signalfd4: ['fpnx', signalfd4],
  kill: ['ii', (caller, pid, number) => kill(caller, pid, signalOf(number, SI.USER, caller.process.pid))],
  tkill: ['ii', tkill],
  tgkill: ['iii', (caller, _pid, tid, number) => tkill(caller, tid, number)],
};
