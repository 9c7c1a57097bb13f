/** The three system calls of io_uring. src/programs/linux/ring carries out the requests. */

import { ERRNO, fail, unsupported } from '../abi.ts';
import { constantName, flagNames } from '../constant-names.ts';
import { FLAG, type OpenFile } from '../files/open-file.ts';
import { EBADFD, otherFlags, SETUP } from '../ring/layout.ts';
import { Queues } from '../ring/queues.ts';
import { COMMANDS } from '../ring/registration.ts';
import { Ring } from '../ring/ring.ts';
import { submit } from '../ring/submission.ts';
import { afterCatchingUp } from '../ring/timing.ts';
import { timeAt } from '../ring/waits.ts';
import { array, int, pointer, struct, u32 } from '../struct.ts';
import { blockDuringCall } from '../tasks/signals.ts';
import type { SyscallResult } from '../waiting.ts';
import type { Caller, Calls } from './call.ts';

// biome-ignore format: a table
const PARAMS = struct({
  sq_entries: u32, cq_entries: u32, flags: int, sq_thread_cpu: u32, sq_thread_idle: u32, features: u32, wq_fd: int,
  resv: array(u32, 3), sq_off: array(u32, 10), cq_off: array(u32, 10),
});
const GETEVENTS_ARG = struct({ sigmask: pointer, sigmask_sz: u32, pad: u32, ts: pointer });
const ENTER = { GETEVENTS: 1, SQ_WAKEUP: 2, SQ_WAIT: 4, EXT_ARG: 8, REGISTERED_RING: 0x10 };
const FEATURES_OF_LINUX = 0x1fff;
const FEAT_RSRC_TAGS = 0x400;
const SQ_ENTRIES_MAX = 32_768;
export const RING_TURNED_OFF = 'with `ioUring: false`, the system call io_uring_setup';

const ringOf = (file: OpenFile): Ring => (file instanceof Ring ? file : fail('EOPNOTSUPP'));

/** The size of a queue is a power of two. */
function queueSize(asked: number, max: number, flags: number): number {
  if (asked === 0 || (asked > max && !(flags & SETUP.CLAMP))) fail('EINVAL');
  return 1 << (32 - Math.clz32(Math.min(asked, max) - 1));
}

function checkSetup(flags: number): void {
  const others = otherFlags(flags, SETUP);
  const setsTaskRunning = (flags & (SETUP.COOP_TASKRUN | SETUP.DEFER_TASKRUN)) !== 0;
  if (others !== 0) unsupported(`io_uring with ${flagNames('IORING_SETUP_', others)}`, 'EINVAL');
  if (flags & SETUP.SQPOLL ? setsTaskRunning : flags & SETUP.SQ_AFF) fail('EINVAL');
  if (flags & SETUP.TASKRUN_FLAG && !setsTaskRunning) fail('EINVAL');
  if (flags & SETUP.DEFER_TASKRUN && !(flags & SETUP.SINGLE_ISSUER)) fail('EINVAL');
}

function io_uring_setup({ host, process, thread, memory, descriptors }: Caller, entries: number, at: number): number {
  if (process.job.launch.ioUring === false) unsupported(RING_TURNED_OFF);
  const params = memory.get(PARAMS, at);
  const { flags } = params;
  checkSetup(flags);
  const sq_entries = queueSize(entries >>> 0, SQ_ENTRIES_MAX, flags);
  const cq_entries = flags & SETUP.CQSIZE ? queueSize(params.cq_entries, 2 * SQ_ENTRIES_MAX, flags) : 2 * sq_entries;
  if (cq_entries < sq_entries || params.resv.some((word) => word !== 0)) fail('EINVAL');
  const ring = new Ring(new Queues(host, sq_entries, cq_entries, flags), flags);
  if (!(flags & SETUP.R_DISABLED)) ring.enable(thread);
  const features = FEATURES_OF_LINUX & ~FEAT_RSRC_TAGS;
  const { sqOffsets: sq_off, cqOffsets: cq_off } = ring.queues;
  memory.write(at, PARAMS.encode({ ...params, sq_entries, cq_entries, features, sq_off, cq_off }));
  return descriptors.add(ring, FLAG.O_CLOEXEC);
}

/** The signal mask and the timeout of a wait, as pointers. */
function waitArguments({ memory }: Caller, flags: number, at: number, size: number): { sigmask: number; ts: number } {
  if (!(flags & ENTER.EXT_ARG)) return { sigmask: at, ts: 0 };
  return size === GETEVENTS_ARG.size ? memory.get(GETEVENTS_ARG, at) : fail('EINVAL');
}

function io_uring_enter(
  caller: Caller,
  fd: number,
  count: number,
  wanted: number,
  flags: number,
  at: number,
  size: number,
): SyscallResult {
  const { host, process, thread, memory, descriptors } = caller;
  const others = otherFlags(flags, ENTER);
  if (others !== 0) unsupported(`io_uring_enter with ${flagNames('IORING_ENTER_', others)}`, 'EINVAL');
  const ring = ringOf(flags & ENTER.REGISTERED_RING ? (thread.rings.get(fd) ?? fail('EBADF')) : descriptors.get(fd));
  const { queues } = ring;
  if (ring.isClosed) unsupported('a registered io_uring whose descriptor is closed', 'EBADF');
  if (!ring.isEnabled) return -EBADFD;
  let taken = count;
  if (ring.setup & SETUP.SQPOLL) submit(caller, ring, Infinity);
  else if (count !== 0) {
    ring.checkIssuer(thread);
    taken = submit(caller, ring, count >>> 0);
  }
  if (taken !== count || !process.job.isAlive) return taken;
  if (flags & ENTER.GETEVENTS) queues.flushOverflow();
  if (!(flags & ENTER.GETEVENTS) || wanted === 0)
    return thread.spinsOnRing ? afterCatchingUp(caller, ring, taken) : taken;
  thread.spinsOnRing = false;

  const { expiries } = ring;
  const retry = (): number | undefined => {
    queues.flushOverflow();
    const hasEnough = queues.completions >= Math.min(wanted >>> 0, queues.cqEntries);
    const hasNothingToPoll = (ring.setup & (SETUP.IOPOLL | SETUP.SQPOLL)) === SETUP.IOPOLL && ring.running.size === 0;
    return hasEnough || hasNothingToPoll || ring.expiries > expiries ? taken : undefined;
  };
  if (retry() !== undefined) return taken;
  const { sigmask, ts } = waitArguments(caller, flags, at, size);
  const partial = (): number | undefined => (taken > 0 || queues.completions > 0 ? taken : undefined);
  blockDuringCall(thread, sigmask);
  return {
    on: [ring.changes],
    retry,
    deadlineNs: ts === 0 ? Infinity : host.clock.nowNs + timeAt(memory, ts),
    onTimeout: () => partial() ?? -ERRNO.ETIME,
    signals: 'interrupt',
    onSignal: partial,
  };
}

function io_uring_register(caller: Caller, fd: number, opcode: number, at: number, count: number): SyscallResult {
  const name = constantName('IORING_', opcode);
  const command = COMMANDS[name] ?? unsupported(`io_uring_register with ${name}`, 'EINVAL');
  const ring = ringOf(caller.descriptors.get(fd));
  ring.checkIssuer(caller.thread);
  return command(caller, ring, at, count >>> 0);
}

export const RING_CALLS: Calls = {
  io_uring_setup: ['ip', io_uring_setup],
  io_uring_enter: ['fiixpn', io_uring_enter],
  io_uring_register: ['fipi', io_uring_register],
};
