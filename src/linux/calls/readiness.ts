/** Waiting for one of several descriptors. */
import { fail, roundUp, TIMESPEC, TIMEVAL, timeBytes } from '../abi.ts';
import { Epoll, EVENT_BYTES } from '../files/epoll.ts';
import { type OpenFile, POLL } from '../files/open-file.ts';
import { blockDuringCall } from '../tasks/signals.ts';
import { type Outcome, then } from '../waiting.ts';
import type { Caller, Calls } from './call.ts';

const [ADD, REMOVE, MODIFY] = [1, 2, 3];
const FD_SETSIZE = 1_024;
/** What counts for each of the three sets of `select`. */
const SELECTED = [POLL.in | POLL.hangUp | POLL.error, POLL.out | POLL.error, POLL.urgent];

const fromMs = (ms: number): number => (ms < 0 ? Infinity : ms * 1e6);

/** `count` says how many are ready. */
function untilAny(
  { host, thread }: Caller,
  files: readonly OpenFile[],
  timeoutNs: number,
  maskAt: number,
  count: () => number,
): Outcome {
  const ready = count();
  if (ready > 0) return ready;
  blockDuringCall(thread, maskAt);
  if (timeoutNs === 0) return 0;
  const deadlineNs = host.clock.nowNs + timeoutNs;
  return {
    on: files.map(({ changes }) => changes),
    retry: () => count() || undefined,
    deadlineNs,
    signals: 'interrupt',
  };
}

function poll(caller: Caller, at: number, length: number, timeoutNs: number, maskAt = 0): Outcome {
  const { memory, descriptors } = caller;
  const bytes = length > descriptors.limit ? fail('EINVAL') : memory.read(at, 8 * length);
  const fds = Array.from({ length }, (_, index) => bytes.readInt32LE(8 * index));
  return untilAny(
    caller,
    fds.flatMap((fd) => descriptors.find(fd) ?? []),
    timeoutNs,
    maskAt,
    () => {
      let count = 0;
      for (const [index, fd] of fds.entries()) {
        const wanted = bytes.readUInt16LE(8 * index + 4) | POLL.error | POLL.hangUp | POLL.invalid;
        const events = fd < 0 ? 0 : (descriptors.find(fd)?.poll() ?? POLL.invalid) & wanted;
        bytes.writeUInt16LE(events, 8 * index + 6);
        if (events !== 0) count++;
      }
      memory.write(at, bytes);
      return count;
    },
  );
}

function select(
  caller: Caller,
  given: number,
  sets: readonly number[],
  timeAt: number,
  unitNs: number,
  maskAt: number,
): Outcome {
  const { memory, descriptors, host } = caller;
  // Programs pass their limit on descriptors with a smaller set. Linux reads only as much as its table has.
  const length =
    given <= FD_SETSIZE ? given : Math.min(given, Math.max(FD_SETSIZE, (descriptors.numbers.at(-1) ?? 0) + 1));
  const size = length < 0 ? fail('EINVAL') : roundUp(length, 64) / 8;
  const asked: { set: number; fd: number; file: OpenFile }[] = [];
  for (const [set, at] of sets.entries()) {
    const bits = at === 0 ? Buffer.alloc(size) : memory.read(at, size);
    for (let fd = 0; fd < length; fd++)
      if (bits[fd >> 3]! & (1 << (fd & 7))) asked.push({ set, fd, file: descriptors.get(fd) });
  }
  const timeoutNs = memory.time(timeAt, unitNs);
  const endNs = host.clock.nowNs + timeoutNs;
  const ready = (): typeof asked => asked.filter(({ set, file }) => file.poll() & SELECTED[set]!);
  const writeTimeLeft = (): undefined =>
    void memory.writeIfAsked(timeAt, timeBytes(Math.max(0, endNs - host.clock.nowNs), unitNs));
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

function epollOf({ descriptors }: Caller, fd: number): Epoll {
  const file = descriptors.get(fd);
  return file instanceof Epoll ? file : fail('EINVAL');
}

function controlEpoll(caller: Caller, epollFd: number, operation: number, fd: number, at: number): number {
  const file = caller.descriptors.get(fd);
  const epoll = epollOf(caller, epollFd);
  if (operation === ADD) epoll.add(fd, file, caller.memory.read(at, EVENT_BYTES));
  else if (operation === MODIFY) epoll.modify(fd, file, caller.memory.read(at, EVENT_BYTES));
  else if (operation === REMOVE) epoll.remove(fd, file);
  else fail('EINVAL');
  return 0;
}

function waitForEvents(
  caller: Caller,
  fd: number,
  at: number,
  most: number,
  timeoutNs: number,
  maskAt: number,
): Outcome {
  const epoll = most <= 0 ? fail('EINVAL') : epollOf(caller, fd);
  return untilAny(caller, [epoll], timeoutNs, maskAt, () => {
    const events = epoll.collect(most);
    if (events.length > 0) caller.memory.write(at, Buffer.concat(events));
    return events.length;
  });
}

export const READINESS_CALLS: Calls = {
  poll: ['pii', (caller, at, length, ms) => poll(caller, at, length, fromMs(ms))],
  ppoll: ['pipp', (caller, at, length, timeAt, maskAt) => poll(caller, at, length, caller.memory.time(timeAt), maskAt)],
  select: [
    'ipppp',
    (caller, length, reads, writes, urgent, timeAt) =>
      select(caller, length, [reads, writes, urgent], timeAt, TIMEVAL, 0),
  ],
  pselect6: [
    'ippppp',
    (caller, length, reads, writes, urgent, timeAt, pairAt) =>
      select(caller, length, [reads, writes, urgent], timeAt, TIMESPEC, pairAt && caller.memory.long(pairAt)),
  ],
  epoll_create: ['i', ({ descriptors }, size) => (size <= 0 ? fail('EINVAL') : descriptors.add(new Epoll(), 0))],
  epoll_create1: ['x', ({ descriptors }, flags) => descriptors.add(new Epoll(), flags)],
  epoll_ctl: ['fifp', controlEpoll],
  epoll_wait: ['fpii', (caller, fd, at, most, ms) => waitForEvents(caller, fd, at, most, fromMs(ms), 0)],
  epoll_pwait: ['fpiip', (caller, fd, at, most, ms, maskAt) => waitForEvents(caller, fd, at, most, fromMs(ms), maskAt)],
  epoll_pwait2: [
    'fpipp',
    (caller, fd, at, most, timeAt, maskAt) => waitForEvents(caller, fd, at, most, caller.memory.time(timeAt), maskAt),
  ],
};
