/** The operations that wait for a time or an event, and those that cancel or change other requests. */

import { ERRNO, fail, TIMESPEC, unsupported } from '../abi.ts';
import type { Caller } from '../calls/call.ts';
import { CLOCK } from '../clock.ts';
import { flagNames } from '../constant-names.ts';
import { POLL } from '../files/open-file.ts';
import type { Memory } from '../tracing/memory.ts';
import type { SyscallResult, Wait } from '../waiting.ts';
import { otherFlags } from './layout.ts';
import { type Operations, onChange, type Work } from './operation.ts';
import type { Request } from './request.ts';
import type { Ring } from './ring.ts';

const TIMEOUT = { ABS: 1, UPDATE: 2, BOOTTIME: 4, REALTIME: 8, LINK_UPDATE: 0x10, ETIME_SUCCESS: 0x20 };
const POLL_FLAG = { ADD_MULTI: 1, UPDATE_EVENTS: 2, UPDATE_USER_DATA: 4 };
const CANCEL = { ALL: 1, FD: 2, ANY: 4, FD_FIXED: 8 };

/** Unlike the system calls, io_uring takes a second or more in `tv_nsec`. */
export function timeAt(memory: Memory, address: number): number {
  const { tv_sec, tv_nsec } = memory.get(TIMESPEC, address);
  return tv_sec * 1e9 + tv_nsec;
}

function timeoutAt(memory: Memory, address: number): number {
  const ns = timeAt(memory, address);
  return ns < 0 ? fail('EINVAL') : ns;
}

function expire(timer: Request): number {
  const { limited } = timer;
  if (limited === undefined) return -ERRNO.ETIME;
  if (!limited.isCancellable) return -ERRNO.EALREADY;
  timer.cancel(limited);
  return -ERRNO.ETIME;
}

function untilExpiry(timer: Request, ns: number, flags: number): Wait {
  const { clock } = timer.caller.host;
  const clockId = timer.sqe.op_flags & TIMEOUT.REALTIME ? CLOCK.REALTIME : CLOCK.MONOTONIC;
  return {
    deadlineNs: flags & TIMEOUT.ABS ? clock.whenShows(clockId, ns) : clock.nowNs + ns,
    onTimeout: () => expire(timer),
    signals: 'interrupt',
  };
}

function timeout(request: Request, ring: Ring): Work {
  const { addr, len, off, op_flags: flags } = request.sqe;
  const others = otherFlags(flags, TIMEOUT);
  if (others !== 0) unsupported(`a timeout with ${flagNames('IORING_TIMEOUT_', others)}`, 'EINVAL');
  if (len !== 1 || flags & (TIMEOUT.UPDATE | TIMEOUT.LINK_UPDATE)) fail('EINVAL');
  if (flags & TIMEOUT.BOOTTIME && flags & TIMEOUT.REALTIME) fail('EINVAL');
  if (flags & TIMEOUT.ETIME_SUCCESS) request.isFailure = (result) => result < 0 && result !== -ERRNO.ETIME;
  const ns = timeoutAt(request.memory, addr);
  const count = off >>> 0;
  return () => {
    request.endsAtCount = ring.completions + count;
    if (count > 0) ring.counting.add(request);
    return untilExpiry(request, ns, flags);
  };
}

function linkTimeout(request: Request, ring: Ring): Work {
  // With IOSQE_CQE_SKIP_SUCCESS it posts nothing, also when it expires.
  request.isFailure = () => false;
  return request.limited === undefined || request.sqe.off !== 0 ? fail('EINVAL') : timeout(request, ring);
}

/** The waiting request of this kind whose `user_data` a request names. */
function namedBy(request: Request, { running }: Ring, name: string): Request {
  const userData = request.userDataIn('addr');
  for (const each of running)
    if (each.name === name && each.sqe.user_data === userData && each.isCancellable) return each;
  return fail('ENOENT');
}

function timeoutRemove(request: Request, ring: Ring): Work {
  const { off, op_flags: flags } = request.sqe;
  const updates = (flags & TIMEOUT.UPDATE) !== 0;
  if (updates ? flags & ~(TIMEOUT.UPDATE | TIMEOUT.LINK_UPDATE | TIMEOUT.ABS) : flags) fail('EINVAL');
  const ns = updates ? timeoutAt(request.memory, off) : 0;
  return () => {
    const timer = namedBy(request, ring, flags & TIMEOUT.LINK_UPDATE ? 'IORING_OP_LINK_TIMEOUT' : 'IORING_OP_TIMEOUT');
    ring.counting.delete(timer);
    if (updates) timer.background.run(() => untilExpiry(timer, ns, flags));
    else request.cancel(timer);
    return 0;
  };
}

function untilEvent(request: Request, ring: Ring): SyscallResult {
  const { sqe, background } = request;
  const wanted = sqe.op_flags | POLL.ERR | POLL.HUP | POLL.RDHUP;
  const look = (): number | undefined => {
    const events = request.file!.poll() & wanted;
    return events === 0 || (sqe.len & POLL_FLAG.ADD_MULTI && ring.postMore(request, events)) ? undefined : events;
  };
  background.events = wanted;
  return look() ?? onChange(request, look);
}

function pollAdd(request: Request, ring: Ring): Work {
  if (request.sqe.len & ~POLL_FLAG.ADD_MULTI) fail('EINVAL');
  return () => untilEvent(request, ring);
}

function pollRemove(request: Request, ring: Ring): Work {
  const { len: flags, op_flags: events } = request.sqe;
  if (otherFlags(flags, POLL_FLAG) !== 0 || flags === POLL_FLAG.ADD_MULTI) fail('EINVAL');
  return () => {
    const poll = namedBy(request, ring, 'IORING_OP_POLL_ADD');
    if (flags & POLL_FLAG.UPDATE_EVENTS) poll.sqe.op_flags = events;
    if (flags & POLL_FLAG.UPDATE_USER_DATA) poll.sqe.user_data = request.userDataIn('off');
    if (flags === 0) request.cancel(poll);
    else poll.background.run(() => untilEvent(poll, ring));
    return 0;
  };
}

/** The requests under way that a cancellation means. */
export function toCancel({ descriptors }: Caller, ring: Ring, userData: bigint, fd: number, flags: number): Request[] {
  const others = otherFlags(flags, CANCEL);
  if (others !== 0) unsupported(`cancelling with ${flagNames('IORING_ASYNC_CANCEL_', others)}`, 'EINVAL');
  if (flags & CANCEL.FD && flags & CANCEL.ANY) fail('EINVAL');
  const waiting = [...ring.running].filter(({ background, limited }) => background.wait !== null && !limited);
  if (flags & CANCEL.ANY) return waiting;
  const table = flags & CANCEL.FD_FIXED ? ring.files : descriptors;
  const file = flags & CANCEL.FD ? (table.find(fd) ?? fail('EBADF')) : undefined;
  const found = waiting.filter((each) => (file === undefined ? each.sqe.user_data === userData : each.file === file));
  return cancelsAll(flags) ? found : [found[0] ?? fail('ENOENT')];
}

/** Whether the result of a cancellation is a count. */
export const cancelsAll = (flags: number): boolean => (flags & (CANCEL.ALL | CANCEL.ANY)) !== 0;

function asyncCancel(request: Request, ring: Ring): Work {
  const { fd, op_flags: flags } = request.sqe;
  return () => {
    const found = toCancel(request.caller, ring, request.userDataIn('addr'), fd, flags);
    const cancellable = found.filter((each) => each.isCancellable);
    for (const each of cancellable) request.cancel(each);
    if (cancelsAll(flags)) return found.length;
    return cancellable.length > 0 ? 0 : fail('EALREADY');
  };
}

export const WAITS: Operations = {
  IORING_OP_TIMEOUT: { fields: ['addr', 'off', 'op_flags'], kinds: 'tnx', prepare: timeout },
  IORING_OP_LINK_TIMEOUT: { fields: ['addr', 'op_flags'], kinds: 'tx', prepare: linkTimeout },
  IORING_OP_TIMEOUT_REMOVE: { fields: ['addr', 'off', 'op_flags'], kinds: 'ptx', prepare: timeoutRemove },
  IORING_OP_POLL_ADD: { fields: ['fd', 'op_flags', 'len'], kinds: 'fxx', target: 'file', prepare: pollAdd },
  IORING_OP_POLL_REMOVE: { fields: ['addr', 'op_flags', 'len'], kinds: 'pxx', prepare: pollRemove },
  IORING_OP_ASYNC_CANCEL: { fields: ['addr', 'fd', 'op_flags'], kinds: 'pix', prepare: asyncCancel },
};
