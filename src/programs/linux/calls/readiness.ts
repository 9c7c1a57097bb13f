/** Waiting for one of several descriptors. */

import { fail, TIMESPEC_NS, TIMEVAL_NS, timeBytes } from '../abi.ts';
import { Epoll, EVENT_BYTES } from '../files/epoll.ts';
import { type OpenFile, POLL } from '../files/open-file.ts';
import { pollDeadline } from '../lateness.ts';
import { type CType, int, roundUp, struct, u16 } from '../struct.ts';
import { blockDuringCall } from '../tasks/signals.ts';
import { type SyscallResult, then } from '../waiting.ts';
import type { Caller, Calls } from './call.ts';

const [EPOLL_CTL_ADD, EPOLL_CTL_DEL, EPOLL_CTL_MOD] = [1, 2, 3];
const FD_SETSIZE = 1_024;
const POLLFD = struct({ fd: int, events: u16, revents: u16 });
/** What counts for each of the three sets of `select`. */
const SELECTED = [POLL.IN | POLL.HUP | POLL.ERR, POLL.OUT | POLL.ERR, POLL.PRI];

const fromMs = (ms: number): number => (ms < 0 ? Infinity : ms * 1e6);

/** `count` says how many are ready. */
function untilAny(
  { host, thread }: Caller,
  files: readonly OpenFile[],
  timeoutNs: number,
  maskAt: number,
  count: () => number,
): SyscallResult {
  const ready = count();
  if (ready > 0) return ready;
  blockDuringCall(thread, maskAt);
  if (timeoutNs === 0) return 0;
  return {
    on: files.map(({ changes }) => changes),
    retry: () => count() || undefined,
    deadlineNs: pollDeadline(host, timeoutNs),
    signals: 'interrupt',
  };
}

function poll(caller: Caller, at: number, nfds: number, timeoutNs: number, maskAt = 0): SyscallResult {
  const { memory, descriptors } = caller;
  const bytes = nfds > descriptors.limit ? fail('EINVAL') : memory.read(at, POLLFD.size * nfds);
  const fds: { fd: number; events: number; offset: number }[] = [];
  for (let start = 0; start < bytes.length; start += POLLFD.size) {
    const events = bytes.readUInt16LE(start + POLLFD.offsetOf.events);
    fds.push({ fd: bytes.readInt32LE(start), events, offset: start + POLLFD.offsetOf.revents });
  }
  return untilAny(
    caller,
    fds.map(({ fd }) => descriptors.find(fd)).filter((file) => file !== undefined),
    timeoutNs,
    maskAt,
    () => {
      let count = 0;
      let hasChanged = false;
      for (const { fd, events, offset } of fds) {
        const wanted = events | POLL.ERR | POLL.HUP | POLL.NVAL;
        const revents = fd < 0 ? 0 : (descriptors.findOpen(fd)?.poll() ?? POLL.NVAL) & wanted;
        hasChanged ||= bytes.readUInt16LE(offset) !== revents;
        bytes.writeUInt16LE(revents, offset);
        if (revents !== 0) count++;
      }
      // Most looks find nothing new, and a write costs a real system call.
      if (hasChanged || count > 0) memory.write(at, bytes);
      return count;
    },
  );
}

function select(
  caller: Caller,
  given: number,
  sets: readonly number[],
  timeAt: number,
  timeType: CType<number>,
  maskAt: number,
): SyscallResult {
  const { memory, descriptors, host } = caller;
  // Programs pass their limit on descriptors with a smaller set. Linux reads only as much as its table has.
  const nfds =
    given <= FD_SETSIZE ? given : Math.min(given, Math.max(FD_SETSIZE, (descriptors.numbers.at(-1) ?? 0) + 1));
  const size = nfds < 0 ? fail('EINVAL') : roundUp(nfds, 64) / 8;
  const asked: { set: number; fd: number; file: OpenFile }[] = [];
  for (const [set, at] of sets.entries()) {
    const bits = at === 0 ? Buffer.alloc(size) : memory.read(at, size);
    for (let fd = 0; fd < nfds; fd++)
      if (bits[fd >> 3]! & (1 << (fd & 7))) asked.push({ set, fd, file: descriptors.get(fd) });
  }
  const timeoutNs = memory.time(timeAt, timeType);
  const endNs = host.clock.nowNs + timeoutNs;
  const ready = (): typeof asked => asked.filter(({ set, file }) => file.poll() & SELECTED[set]!);
  const writeTimeLeft = (): undefined =>
    void memory.writeIfAsked(timeAt, timeBytes(Math.max(0, endNs - host.clock.nowNs), timeType));
  const waiting = untilAny(
    caller,
    asked.map(({ file }) => file),
    timeoutNs,
    maskAt,
    () => ready().length,
  );
  return then(typeof waiting === 'number' ? waiting : { ...waiting, onSignal: writeTimeLeft }, (count) => {
    const answers = sets.map(() => Buffer.alloc(size));
    for (const { set, fd } of ready()) answers[set]![fd >> 3]! |= 1 << (fd & 7);
    for (const [set, at] of sets.entries()) memory.writeIfAsked(at, answers[set]!);
    writeTimeLeft();
    return count;
  });
}

function epoll_ctl(caller: Caller, epfd: number, operation: number, fd: number, at: number): number {
  const file = caller.descriptors.get(fd);
  const epoll = caller.descriptors.getAs(Epoll, epfd);
  if (operation === EPOLL_CTL_ADD) epoll.add(fd, file, caller.memory.read(at, EVENT_BYTES));
  else if (operation === EPOLL_CTL_MOD) epoll.modify(fd, file, caller.memory.read(at, EVENT_BYTES));
  else if (operation === EPOLL_CTL_DEL) epoll.remove(fd, file);
  else fail('EINVAL');
  return 0;
}

function epoll_pwait(
  caller: Caller,
  fd: number,
  at: number,
  maxevents: number,
  timeoutNs: number,
  maskAt: number,
): SyscallResult {
  const epoll = maxevents <= 0 ? fail('EINVAL') : caller.descriptors.getAs(Epoll, fd);
  return untilAny(caller, [epoll], timeoutNs, maskAt, () => {
    const events = epoll.collect(maxevents);
    if (events.length > 0) caller.memory.write(at, Buffer.concat(events));
    return events.length;
  });
}

export const READINESS_CALLS: Calls = {
  poll: ['pii', (caller, at, nfds, ms) => poll(caller, at, nfds, fromMs(ms))],
  ppoll: ['pipp', (caller, at, nfds, timeAt, maskAt) => poll(caller, at, nfds, caller.memory.time(timeAt), maskAt)],
  select: [
    'ipppp',
    (caller, nfds, readfds, writefds, exceptfds, timeAt) =>
      select(caller, nfds, [readfds, writefds, exceptfds], timeAt, TIMEVAL_NS, 0),
  ],
  pselect6: [
    'ippppp',
    (caller, nfds, readfds, writefds, exceptfds, timeAt, pairAt) =>
      select(caller, nfds, [readfds, writefds, exceptfds], timeAt, TIMESPEC_NS, pairAt && caller.memory.long(pairAt)),
  ],
  epoll_create: ['i', ({ descriptors }, size) => (size <= 0 ? fail('EINVAL') : descriptors.add(new Epoll(), 0))],
  epoll_create1: ['x', ({ descriptors }, flags) => descriptors.add(new Epoll(), flags)],
  epoll_ctl: ['fifp', epoll_ctl],
  epoll_wait: ['fpii', (caller, fd, at, maxevents, ms) => epoll_pwait(caller, fd, at, maxevents, fromMs(ms), 0)],
  epoll_pwait: [
    'fpiip',
    (caller, fd, at, maxevents, ms, maskAt) => epoll_pwait(caller, fd, at, maxevents, fromMs(ms), maskAt),
  ],
  epoll_pwait2: [
    'fpipp',
    (caller, fd, at, maxevents, timeAt, maskAt) =>
      epoll_pwait(caller, fd, at, maxevents, caller.memory.time(timeAt), maskAt),
  ],
};
