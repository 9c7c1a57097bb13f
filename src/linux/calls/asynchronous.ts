/** Linux's own asynchronous I/O on files, which libaio wraps. */
import { CallFailure, fail, longs, PAGE_BYTES, readLong, unsupported } from '../abi.ts';
import { EventFile } from '../files/counters.ts';
import { type OpenFile, SeekableFile } from '../files/open-file.ts';
import type { Range } from '../tracing/memory.ts';
import { type Listener, type Outcome, WaitQueue } from '../waiting.ts';
import type { Caller, Calls } from './call.ts';
import { sync } from './durability.ts';
import { read, writeWithFlags } from './transfer.ts';

const OPERATION = { read: 0, write: 1, fsync: 2, fdatasync: 3, readRanges: 7, writeRanges: 8 };
/** The offsets in `struct iocb`, which begins with eight bytes of the program's own. */
const FIELD = { writeFlags: 12, operation: 16, fd: 20, buffer: 24, length: 32, offset: 40, flags: 56, eventFd: 60 };
const REQUEST_BYTES = 64;
const NOTIFIES_EVENT_FD = 1;
/** RWF_HIPRI and RWF_NOWAIT. They change nothing here, because submitting a request never waits. */
const HINTS = 1 | 8;
const [PROT_READ, MAP_PRIVATE_ANONYMOUS] = [1, 0x22];

function setUp({ process, thread, memory }: Caller, capacity: number, idAt: number): number {
  if (capacity <= 0 || memory.long(idAt) !== 0) fail('EINVAL');
  // The id is the address of a ring of events. Libraries that find zeros there ask with a system call.
  const id = thread.tracee.perform('mmap', 0, PAGE_BYTES, PROT_READ, MAP_PRIVATE_ANONYMOUS, -1, 0);
  if (id < 0) return id;
  process.aioContexts.set(id, { events: [], unfinished: 0, changes: new WaitQueue() });
  return memory.write(idAt, longs(id));
}

function destroy({ process, thread }: Caller, id: number): Outcome {
  const context = process.aioContexts.get(id) ?? fail('EINVAL');
  const retry = (): number | undefined => (context.unfinished === 0 ? 0 : undefined);
  process.aioContexts.delete(id);
  thread.tracee.perform('munmap', id, PAGE_BYTES);
  return retry() ?? { on: [context.changes], retry, signals: 'wait' };
}

/** Checks a request as `io_submit` does, and returns the function that starts it. */
function workOf(caller: Caller, request: Buffer, fd: number, file: OpenFile): () => Outcome {
  const operation = request.readUInt16LE(FIELD.operation);
  if (!Object.values(OPERATION).includes(operation)) unsupported(`the AIO operation ${operation}`, 'EINVAL');
  if (!(file instanceof SeekableFile)) unsupported('AIO on a pipe or a socket', 'EINVAL');
  if (operation === OPERATION.fsync || operation === OPERATION.fdatasync) return () => sync(caller, fd);

  const reads = operation === OPERATION.read || operation === OPERATION.readRanges;
  const offset = readLong(request, FIELD.offset);
  if (!(reads ? file.isReadable : file.isWritable)) fail('EBADF');
  if (offset < 0) fail('EINVAL');
  const buffer: Range = [readLong(request, FIELD.buffer), readLong(request, FIELD.length)];
  const ranges = operation >= OPERATION.readRanges ? caller.memory.ranges(...buffer) : [buffer];
  const flags = request.readInt32LE(FIELD.writeFlags) & ~HINTS;
  return () => (reads ? read(caller, fd, ranges, offset) : writeWithFlags(caller, fd, ranges, offset, flags));
}

/** Follows work on the disk to its result, without a thread that waits for it. */
function inBackground(caller: Caller, step: () => Outcome, onDone: (result: number) => void): void {
  const { clock } = caller.host;
  const { job } = caller.process;
  if (!job.isAlive) return;
  const outcome = outcomeOf(caller, step);
  if (typeof outcome === 'number') {
    if (job.isAlive) onDone(outcome);
    return;
  }
  const queues = outcome.on ?? [];
  const listener: Listener = {
    wake() {
      for (const queue of queues) queue.listeners.delete(listener);
      // The next step may meet a crash, which must not happen in the middle of the disk's event.
      clock.at(0, () => inBackground(caller, () => outcome.retry?.() ?? outcome, onDone));
    },
  };
  for (const queue of queues) queue.listeners.add(listener);
}

function outcomeOf({ process }: Caller, step: () => Outcome): Outcome {
  try {
    return step();
  } catch (error) {
    if (!(error instanceof CallFailure)) throw error;
    if (error.unsupported !== '') process.job.launch.onUnsupported(error.unsupported, false);
    return error.result;
  }
}

function submitOne(caller: Caller, id: number, requestAt: number): 0 {
  const { descriptors, memory, process } = caller;
  const context = process.aioContexts.get(id)!;
  const request = memory.read(requestAt, REQUEST_BYTES);
  const fd = request.readInt32LE(FIELD.fd);
  const file = descriptors.get(fd);
  const notifies = request.readInt32LE(FIELD.flags) & NOTIFIES_EVENT_FD;
  const counter = notifies ? descriptors.get(request.readInt32LE(FIELD.eventFd)) : null;
  if (counter !== null && !(counter instanceof EventFile)) fail('EINVAL');
  const work = workOf(caller, request, fd, file);
  file.hold();
  context.unfinished++;
  inBackground(caller, work, (result) => {
    file.release();
    context.unfinished--;
    context.events.push(Buffer.concat([request.subarray(0, 8), longs(requestAt, result, 0)]));
    context.changes.notify();
    counter?.write(longs(1));
  });
  return 0;
}

/** Returns how many requests it has taken, or the error of the first one. */
function submit(caller: Caller, id: number, count: number, pointersAt: number): Outcome {
  const { process, memory } = caller;
  if (count < 0 || !process.aioContexts.has(id)) fail('EINVAL');
  for (let taken = 0; taken < count && process.job.isAlive; taken++) {
    const error = outcomeOf(caller, () => submitOne(caller, id, memory.long(pointersAt + 8 * taken)));
    if (error !== 0) return taken || error;
  }
  return count;
}

function getEvents(caller: Caller, id: number, least: number, most: number, at: number, timeAt: number): Outcome {
  const { process, memory, host } = caller;
  const { events, changes } = process.aioContexts.get(id) ?? fail('EINVAL');
  if (least < 0 || least > most) fail('EINVAL');
  const take = (): number => {
    memory.write(at, Buffer.concat(events.slice(0, most)));
    return events.splice(0, most).length;
  };
  const timeoutNs = memory.time(timeAt);
  if (events.length >= least || timeoutNs === 0) return take();
  return {
    on: [changes],
    retry: () => (events.length >= least ? take() : undefined),
    deadlineNs: host.clock.nowNs + timeoutNs,
    onTimeout: take,
    signals: 'interrupt',
    onSignal: () => take() || undefined,
  };
}

export const ASYNCHRONOUS_CALLS: Calls = {
  io_setup: ['ip', setUp],
  io_destroy: ['p', destroy],
  io_submit: ['pnp', submit],
  io_getevents: ['pnnpt', getEvents],
  // Linux cannot cancel a request on a file either.
  io_cancel: ['ppp', () => fail('EINVAL')],
};
