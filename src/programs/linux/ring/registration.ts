/** The commands of `io_uring_register`. */

import { ERRNO, fail, ints, PAGE_BYTES, unsupported } from '../abi.ts';
import { outcomeOf } from '../background.ts';
import type { Caller } from '../calls/call.ts';
import { constantName } from '../constant-names.ts';
import { EventFile } from '../files/counters.ts';
import { array, int, long, pointer, struct, u8, u16, u32, u64 } from '../struct.ts';
import type { Range } from '../tracing/memory.ts';
import type { SyscallResult } from '../waiting.ts';
import { BufferList, BufferRing } from './buffer-groups.ts';
import { EBADFD } from './layout.ts';
import { updateFiles } from './resources.ts';
import { Ring } from './ring.ts';
import { OPERATIONS } from './submission.ts';
import { cancelsAll, timeAt, toCancel } from './waits.ts';

type Command = (caller: Caller, ring: Ring, at: number, count: number) => SyscallResult;

const IOVEC = struct({ iov_base: pointer, iov_len: long });
const RSRC_REGISTER = struct({ nr: u32, flags: u32, resv2: long, data: pointer, tags: pointer });
const RSRC_UPDATE = struct({ offset: int, resv: u32, data: pointer });
const RSRC_UPDATE2 = struct({ offset: u32, resv: u32, data: pointer, tags: pointer, nr: u32 });
const PROBE = struct({ last_op: u8, ops_len: u8 }, 16);
const PROBE_OP = struct({ op: u8, resv: u8, flags: u16 }, 8);
const BUF_REG = struct({ ring_addr: pointer, ring_entries: u32, bgid: u16, flags: u16 });
const SYNC_CANCEL = struct({ addr: u64, fd: int, flags: int, timeout: long });
const INDEX_RANGE = struct({ off: u32, len: u32 });
/** The limits of Linux 6.1. */
const OP_LAST = 49;
const BUFFERS_MAX = 16_384;
const BUFFER_BYTES_MAX = 1 << 30;
const BUFFER_RING_ENTRIES_MAX = 32_768;
const REGISTERED_RINGS_MAX = 16;

function buffersAt({ memory }: Caller, at: number, count: number): Range[] {
  return memory.get(array(IOVEC, count), at).map(({ iov_base, iov_len }) => {
    if (iov_base === 0 ? iov_len !== 0 : iov_len <= 0 || iov_len > BUFFER_BYTES_MAX) fail('EFAULT');
    if (iov_base !== 0) memory.read(iov_base + iov_len - 1, 1);
    return [iov_base, iov_len];
  });
}

/** A null pointer registers empty slots, here and for files. */
function registerBuffers(caller: Caller, ring: Ring, at: number, count: number): number {
  if (ring.buffers.length > 0) fail('EBUSY');
  if (count === 0 || count > BUFFERS_MAX) fail('EINVAL');
  ring.buffers = at === 0 ? new Array(count).fill([0, 0]) : buffersAt(caller, at, count);
  return 0;
}

function updateBuffers(caller: Caller, { buffers }: Ring, first: number, at: number, count: number): number {
  if (first + count > buffers.length) fail(buffers.length === 0 ? 'ENXIO' : 'EINVAL');
  buffers.splice(first, count, ...buffersAt(caller, at, count));
  return count;
}

function registerFiles(caller: Caller, ring: Ring, at: number, count: number): number {
  if (ring.files.size > 0) fail('EBUSY');
  if (count === 0) fail('EINVAL');
  if (count > caller.descriptors.limit) fail('EMFILE');
  ring.files.reset(count);
  const result = at === 0 ? count : outcomeOf(caller, () => updateFiles(caller, ring, 0, at, count));
  if (result === count) return 0;
  ring.files.reset(0);
  return fail(result === -ERRNO.EFAULT ? 'EFAULT' : 'EBADF');
}

function unregisterFiles(_caller: Caller, { files }: Ring): number {
  files.check(0);
  files.reset(0);
  return 0;
}

function filesUpdate(caller: Caller, ring: Ring, at: number, count: number): number {
  const { offset, data } = caller.memory.get(RSRC_UPDATE, at);
  return updateFiles(caller, ring, offset >>> 0, data, count);
}

function checkNoTags({ memory }: Caller, at: number, count: number): void {
  if (at !== 0 && memory.read(at, u64.size * count).some((byte) => byte !== 0))
    unsupported('a tag on a registered file or buffer of io_uring', 'EINVAL');
}

/** The newer commands take their arguments in a structure. */
function registering(register: Command): Command {
  return (caller, ring, at) => {
    const { nr, data, tags } = caller.memory.get(RSRC_REGISTER, at);
    checkNoTags(caller, tags, nr);
    return register(caller, ring, data, nr);
  };
}

function updating(update: typeof updateFiles): Command {
  return (caller, ring, at) => {
    const { offset, nr, data, tags } = caller.memory.get(RSRC_UPDATE2, at);
    checkNoTags(caller, tags, nr);
    return update(caller, ring, offset, data, nr);
  };
}

function setAutomaticSlots({ memory }: Caller, { files }: Ring, at: number): number {
  const { off, len } = memory.get(INDEX_RANGE, at);
  if (off + len > files.size) fail('EINVAL');
  files.automatic = { from: off, until: off + len };
  return 0;
}

function registerEventfd({ memory, descriptors }: Caller, ring: Ring, at: number): number {
  if (ring.eventFile !== undefined) fail('EBUSY');
  const file = descriptors.get(memory.int(at));
  ring.eventFile = file instanceof EventFile ? file : fail('EINVAL');
  return 0;
}

function unregisterEventfd(_caller: Caller, ring: Ring): number {
  if (ring.eventFile === undefined) fail('ENXIO');
  ring.eventFile = undefined;
  return 0;
}

function probe({ memory }: Caller, _ring: Ring, at: number, count: number): number {
  const ops = Array.from({ length: Math.min(count, OP_LAST) }, (_, op) =>
    PROBE_OP.encode({ op, flags: Number(constantName('IORING_OP_', op) in OPERATIONS) }),
  );
  const answer = Buffer.concat([PROBE.encode({ last_op: OP_LAST - 1, ops_len: ops.length }), ...ops]);
  return memory.read(at, answer.length).some((byte) => byte !== 0) ? fail('EINVAL') : memory.write(at, answer);
}

function enable({ thread }: Caller, ring: Ring): number {
  if (ring.isEnabled) return -EBADFD;
  ring.enable(thread);
  return 0;
}

function registerRings({ memory, descriptors, thread }: Caller, _ring: Ring, at: number, count: number): number {
  if (count === 0 || count > REGISTERED_RINGS_MAX) fail('EINVAL');
  for (const [index, { offset, data }] of memory.get(array(RSRC_UPDATE, count), at).entries()) {
    const file = descriptors.get(data);
    let slot = Math.max(0, offset);
    while (offset < 0 && thread.rings.has(slot)) slot++;
    if (offset >= REGISTERED_RINGS_MAX) fail('EINVAL');
    if (slot >= REGISTERED_RINGS_MAX || thread.rings.has(slot)) fail('EBUSY');
    thread.rings.set(slot, file instanceof Ring ? file : fail('EOPNOTSUPP'));
    memory.write(at + RSRC_UPDATE.size * index, ints(slot));
  }
  return count;
}

function unregisterRings({ memory, thread }: Caller, _ring: Ring, at: number, count: number): number {
  if (count === 0 || count > REGISTERED_RINGS_MAX) fail('EINVAL');
  for (const { offset } of memory.get(array(RSRC_UPDATE, count), at)) thread.rings.delete(offset);
  return count;
}

function registerBufferRing({ memory }: Caller, { bufferGroups }: Ring, at: number): number {
  const { ring_addr, ring_entries: entries, bgid, flags } = memory.get(BUF_REG, at);
  const before = bufferGroups.get(bgid);
  if (flags !== 0) unsupported('IORING_REGISTER_PBUF_RING with flags', 'EINVAL');
  if (ring_addr === 0) fail('EFAULT');
  if (ring_addr % PAGE_BYTES !== 0 || BUFFER_RING_ENTRIES_MAX % entries !== 0) fail('EINVAL');
  if (before instanceof BufferRing || before?.peek() !== undefined) fail('EEXIST');
  bufferGroups.set(bgid, new BufferRing(ring_addr, entries));
  return 0;
}

function unregisterBufferRing({ memory }: Caller, { bufferGroups }: Ring, at: number): number {
  const { bgid } = memory.get(BUF_REG, at);
  if (bufferGroups.get(bgid) instanceof BufferList) fail('EINVAL');
  return bufferGroups.delete(bgid) ? 0 : fail('ENOENT');
}

function syncCancel(caller: Caller, ring: Ring, at: number): SyscallResult {
  const { addr, fd, flags } = caller.memory.get(SYNC_CANCEL, at);
  const timeoutNs = timeAt(caller.memory, at + SYNC_CANCEL.offsetOf.timeout);
  const found = toCancel(caller, ring, addr, fd, flags);
  for (const each of found) if (each.isCancellable) each.close();
  if (cancelsAll(flags)) return found.length;
  const retry = (): number | undefined => (ring.running.has(found[0]!) ? undefined : 0);
  const deadlineNs = timeoutNs < 0 ? Infinity : caller.host.clock.nowNs + timeoutNs;
  return retry() ?? { on: [ring.endings], retry, deadlineNs, onTimeout: () => -ERRNO.ETIME, signals: 'interrupt' };
}

export const COMMANDS: Readonly<Record<string, Command>> = {
  IORING_REGISTER_BUFFERS: registerBuffers,
  IORING_REGISTER_BUFFERS2: registering(registerBuffers),
  IORING_REGISTER_BUFFERS_UPDATE: updating(updateBuffers),
  IORING_UNREGISTER_BUFFERS: (_caller, { buffers }) => (buffers.splice(0).length > 0 ? 0 : fail('ENXIO')),
  IORING_REGISTER_FILES: registerFiles,
  IORING_REGISTER_FILES2: registering(registerFiles),
  IORING_REGISTER_FILES_UPDATE: filesUpdate,
  IORING_REGISTER_FILES_UPDATE2: updating(updateFiles),
  IORING_REGISTER_FILE_ALLOC_RANGE: setAutomaticSlots,
  IORING_UNREGISTER_FILES: unregisterFiles,
  IORING_REGISTER_EVENTFD: registerEventfd,
  // Programs must expect spurious events, so this one may count every completion too.
  IORING_REGISTER_EVENTFD_ASYNC: registerEventfd,
  IORING_UNREGISTER_EVENTFD: unregisterEventfd,
  IORING_REGISTER_PROBE: probe,
  IORING_REGISTER_ENABLE_RINGS: enable,
  IORING_REGISTER_RING_FDS: registerRings,
  IORING_UNREGISTER_RING_FDS: unregisterRings,
  IORING_REGISTER_PBUF_RING: registerBufferRing,
  IORING_UNREGISTER_PBUF_RING: unregisterBufferRing,
  IORING_REGISTER_SYNC_CANCEL: syncCancel,
  // These only tune the kernel's threads.
  IORING_REGISTER_IOWQ_AFF: () => 0,
  IORING_UNREGISTER_IOWQ_AFF: () => 0,
  IORING_REGISTER_IOWQ_MAX_WORKERS: () => 0,
};
