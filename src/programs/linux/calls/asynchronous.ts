/** Linux's own asynchronous I/O on files, which libaio wraps. */

import { fail, longBytes, MAP, PAGE_BYTES, PROT, unsupported } from '../abi.ts';
import { Background, outcomeOf } from '../background.ts';
import { constantName } from '../constant-names.ts';
import { EventFile } from '../files/counters.ts';
import { type OpenFile, SeekableFile } from '../files/open-file.ts';
import { int, long, pointer, roundUp, struct, u16, u64, type ValueOf } from '../struct.ts';
import type { Range } from '../tracing/memory.ts';
import { type SyscallResult, WaitQueue } from '../waiting.ts';
import type { Caller, Calls } from './call.ts';
import { fsync } from './durability.ts';
import { read, submittedWrite } from './transfer.ts';

const IOCB_CMD = { PREAD: 0, PWRITE: 1, FSYNC: 2, FDSYNC: 3, PREADV: 7, PWRITEV: 8 };
// biome-ignore format: a table
const IOCB = struct({
  aio_data: u64, aio_key: int, aio_rw_flags: int, aio_lio_opcode: u16, aio_reqprio: u16, aio_fildes: int,
  aio_buf: pointer, aio_nbytes: long, aio_offset: long, aio_reserved2: long, aio_flags: int, aio_resfd: int,
});
const IO_EVENT = struct({ data: u64, obj: pointer, res: long, res2: long });
const IOCB_FLAG_RESFD = 1;

/** Linux doubles the number that was asked for, and fills whole pages. The ring's header and one slot hold no event. */
function capacityOf(asked: number, cores: number): number {
  const slots = 2 * Math.max(asked, 4 * cores) + 3;
  return roundUp(slots * IO_EVENT.size, PAGE_BYTES) / IO_EVENT.size - 2;
}

function io_setup({ process, thread, memory }: Caller, asked: number, idAt: number): number {
  if (asked <= 0 || memory.long(idAt) !== 0) fail('EINVAL');
  // The id is the address of a ring of events. Libraries that find zeros there ask with a system call.
  const id = thread.tracee.perform('mmap', 0, PAGE_BYTES, PROT.READ, MAP.PRIVATE | MAP.ANONYMOUS, -1, 0);
  if (id < 0) return id;
  const capacity = capacityOf(asked, process.job.cores);
  process.aioContexts.set(id, { events: [], unfinished: 0, capacity, changes: new WaitQueue() });
  return memory.write(idAt, longBytes(id));
}

function io_destroy({ process, thread }: Caller, id: number): SyscallResult {
  const context = process.aioContexts.get(id) ?? fail('EINVAL');
  const retry = (): number | undefined => (context.unfinished === 0 ? 0 : undefined);
  process.aioContexts.delete(id);
  context.changes.notify();
  thread.tracee.perform('munmap', id, PAGE_BYTES);
  return retry() ?? { on: [context.changes], retry, signals: 'wait' };
}

/** Checks a request as `io_submit` does, and returns the function that starts it. */
function workOf(caller: Caller, iocb: ValueOf<typeof IOCB>, fd: number, file: OpenFile): () => SyscallResult {
  const operation = iocb.aio_lio_opcode;
  if (!Object.values(IOCB_CMD).includes(operation))
    unsupported(`the AIO operation ${constantName('IOCB_CMD_', operation)}`, 'EINVAL');
  if (!(file instanceof SeekableFile)) unsupported('AIO on a pipe or a socket', 'EINVAL');
  if (operation === IOCB_CMD.FSYNC || operation === IOCB_CMD.FDSYNC) {
    if (iocb.aio_buf || iocb.aio_nbytes || iocb.aio_offset || iocb.aio_rw_flags) fail('EINVAL');
    return () => fsync(caller, fd, operation === IOCB_CMD.FDSYNC);
  }

  const reads = operation === IOCB_CMD.PREAD || operation === IOCB_CMD.PREADV;
  const offset = iocb.aio_offset;
  if (!(reads ? file.isReadable : file.isWritable)) fail('EBADF');
  if (offset < 0) fail('EINVAL');
  const buffer: Range = [iocb.aio_buf, iocb.aio_nbytes];
  const ranges = operation >= IOCB_CMD.PREADV ? caller.memory.ranges(...buffer) : [buffer];
  const flags = iocb.aio_rw_flags;
  return () => (reads ? read(caller, fd, ranges, offset) : submittedWrite(caller, fd, ranges, offset, flags));
}

function submitOne(caller: Caller, id: number, iocbAt: number): 0 {
  const { descriptors, memory, process } = caller;
  const context = process.aioContexts.get(id)!;
  const iocb = memory.get(IOCB, iocbAt);
  if (iocb.aio_reserved2 !== 0 || iocb.aio_nbytes < 0) fail('EINVAL');
  if (context.unfinished + context.events.length >= context.capacity) fail('EAGAIN');
  const fd = iocb.aio_fildes;
  const file = descriptors.get(fd);
  const notifies = iocb.aio_flags & IOCB_FLAG_RESFD;
  const counter = notifies ? descriptors.get(iocb.aio_resfd) : null;
  if (counter !== null && !(counter instanceof EventFile)) fail('EINVAL');
  const work = workOf(caller, iocb, fd, file);
  file.hold();
  context.unfinished++;
  const background = new Background(caller, (result) => {
    file.release();
    context.unfinished--;
    context.events.push(IO_EVENT.encode({ data: iocb.aio_data, obj: iocbAt, res: result }));
    context.changes.notify();
    counter?.write(longBytes(1));
  });
  background.run(work);
  return 0;
}

/** Returns how many requests it has taken, or the error of the first one. */
function io_submit(caller: Caller, id: number, count: number, pointersAt: number): SyscallResult {
  const { process, memory } = caller;
  if (count < 0 || !process.aioContexts.has(id)) fail('EINVAL');
  for (let taken = 0; taken < count && process.job.isAlive; taken++) {
    const error = outcomeOf(caller, () => submitOne(caller, id, memory.long(pointersAt + pointer.size * taken)));
    if (error !== 0) return taken || error;
  }
  return count;
}

function io_getevents(
  caller: Caller,
  id: number,
  min_nr: number,
  nr: number,
  at: number,
  timeAt: number,
): SyscallResult {
  const { process, memory, host } = caller;
  const { events, changes } = process.aioContexts.get(id) ?? fail('EINVAL');
  if (min_nr < 0 || min_nr > nr) fail('EINVAL');
  const take = (): number => {
    memory.write(at, Buffer.concat(events.slice(0, nr)));
    return events.splice(0, nr).length;
  };
  const timeoutNs = memory.time(timeAt);
  if (events.length >= min_nr || timeoutNs === 0) return take();
  return {
    on: [changes],
    retry() {
      // Programs end the thread that waits here by destroying its context.
      if (process.aioContexts.get(id)?.events !== events) fail('EINVAL');
      return events.length >= min_nr ? take() : undefined;
    },
    deadlineNs: host.clock.nowNs + timeoutNs,
    onTimeout: take,
    signals: 'interrupt',
    onSignal: () => take() || undefined,
  };
}

export const ASYNCHRONOUS_CALLS: Calls = {
  io_setup: ['ip', io_setup],
  io_destroy: ['p', io_destroy],
  io_submit: ['pnp', io_submit],
  io_getevents: ['pnnpt', io_getevents],
  // Linux cannot cancel a request on a file either.
  io_cancel: ['ppp', () => fail('EINVAL')],
};
