/** Turns the entries of the submission queue into chains of requests. */

import { ERRNO, fail, unsupported } from '../abi.ts';
import { outcomeOf } from '../background.ts';
import { describe, unfinished } from '../call-log.ts';
import type { Caller } from '../calls/call.ts';
import { DiskFile } from '../files/disk-file.ts';
import { Socket } from '../net/socket.ts';
import type { SyscallResult } from '../waiting.ts';
import { FILE_OPERATIONS } from './file-operations.ts';
import { IOSQE, otherFlags, SETUP } from './layout.ts';
import type { Operation, Operations, Work } from './operation.ts';
import { Request } from './request.ts';
import { RESOURCES } from './resources.ts';
import type { Ring } from './ring.ts';
import { inAnyOrder } from './timing.ts';
import { TRANSFERS } from './transfers.ts';
import { WAITS } from './waits.ts';

export const OPERATIONS: Operations = { ...TRANSFERS, ...FILE_OPERATIONS, ...WAITS, ...RESOURCES };

interface Link {
  readonly request: Request;
  /** Negative if the request is invalid. */
  readonly error: number;
}

function filesOf({ sqe, caller }: Request, ring: Ring): Ring['files'] | Caller['descriptors'] {
  return sqe.flags & IOSQE.FIXED_FILE ? ring.files : caller.descriptors;
}

/** The file is looked up only now, because an earlier request of the chain may have opened it. */
function begin(request: Request, ring: Ring, { target }: Operation, work: Work): SyscallResult {
  const { sqe, caller, line } = request;
  const { world, machine } = caller.host.surroundings;
  if (target === 'file') {
    const file = sqe.flags & IOSQE.FIXED_FILE ? ring.files.find(sqe.fd) : caller.descriptors.findOpen(sqe.fd);
    request.file = (file ?? fail('EBADF')).hold();
  }
  if (request.file instanceof Socket) caller.host.busy.socketCalls++;
  const isOnDisk = target === 'path' || request.file instanceof DiskFile;
  // A reader must see when a sync has begun, because it covers only earlier writes.
  if (isOnDisk && line !== undefined && caller.process.job.isAlive) world.onSystemCall?.(machine.id, unfinished(line));
  return isOnDisk || (target === 'file' && sqe.flags & IOSQE.ASYNC) ? inAnyOrder(request, work) : work();
}

/** Linux rejects a request in which one of these fields is not 0, as after the reuse of an entry for another operation. */
// biome-ignore format: a table
const UNUSED_FIELDS: Readonly<Record<string, Operation['fields']>> = {
  IORING_OP_FSYNC: ['addr', 'buf_index', 'file_index'],
  IORING_OP_SYNC_FILE_RANGE: ['addr', 'buf_index', 'file_index'],
  IORING_OP_FALLOCATE: ['op_flags', 'buf_index', 'file_index'],
  IORING_OP_FADVISE: ['buf_index', 'file_index'],
  IORING_OP_SHUTDOWN: ['off', 'addr', 'op_flags', 'buf_index', 'file_index'],
  IORING_OP_OPENAT: ['buf_index'],
  IORING_OP_SOCKET: ['addr', 'op_flags', 'buf_index'],
  IORING_OP_CLOSE: ['off', 'addr', 'len', 'op_flags', 'buf_index'],
  IORING_OP_STATX: ['buf_index', 'file_index'],
  IORING_OP_RENAMEAT: ['buf_index', 'file_index'],
  IORING_OP_UNLINKAT: ['off', 'len', 'buf_index', 'file_index'],
  IORING_OP_MKDIRAT: ['off', 'op_flags', 'buf_index', 'file_index'],
  IORING_OP_SYMLINKAT: ['len', 'op_flags', 'buf_index', 'file_index'],
  IORING_OP_LINKAT: ['buf_index', 'file_index'],
  IORING_OP_EPOLL_CTL: ['buf_index', 'file_index'],
  IORING_OP_ACCEPT: ['len', 'buf_index'],
  IORING_OP_CONNECT: ['len', 'op_flags', 'buf_index', 'file_index'],
};

function prepare(request: Request, ring: Ring): 0 {
  const { sqe, name } = request;
  const operation = OPERATIONS[name] ?? unsupported(`the io_uring operation ${name}`, 'EINVAL');
  if (otherFlags(sqe.flags, IOSQE) !== 0 || sqe.personality !== 0) fail('EINVAL');
  if (UNUSED_FIELDS[name]?.some((field) => sqe[field] !== 0)) fail('EINVAL');
  if (sqe.ioprio !== 0 && !(name in TRANSFERS)) fail('EINVAL');
  if (ring.setup & SETUP.IOPOLL && !operation.allowsIopoll) fail('EINVAL');
  if (sqe.flags & IOSQE.BUFFER_SELECT && !operation.selectsBuffers)
    unsupported(`${name} with IOSQE_BUFFER_SELECT`, 'EOPNOTSUPP');
  const work = operation.prepare(request, ring);
  request.work = () => begin(request, ring, operation, work);
  return 0;
}

function lineOf(request: Request, ring: Ring): (result: number) => string {
  const { sqe, name, memory, caller } = request;
  const { fields = [], kinds = '' } = OPERATIONS[name] ?? {};
  const view = { tid: caller.thread.tid, memory, files: filesOf(request, ring) };
  const values = fields.map((field, index) => (kinds[index] === 'f' ? sqe[field] | 0 : sqe[field]));
  const shownKinds = sqe.flags & IOSQE.BUFFER_SELECT ? kinds.replace('o', 'p') : kinds;
  const flags = Object.entries(IOSQE).flatMap(([flag, bit]) => (sqe.flags & bit ? [`IOSQE_${flag}`] : []));
  return describe(view, name, shownKinds, values, [...flags, `user_data=0x${sqe.user_data.toString(16)}`]);
}

function linkOf(caller: Caller, ring: Ring, bytes: Buffer, before: Request | undefined): Link {
  const request = new Request(caller, bytes, ring.onDone);
  caller.process.requests.add(request);
  if (caller.host.surroundings.world.onSystemCall !== null) request.line = lineOf(request, ring);
  if (before !== undefined && request.name !== 'IORING_OP_LINK_TIMEOUT') (before.limited ?? before).next = request;
  else if (before !== undefined && before.name !== request.name) {
    before.linkedTimeout = request;
    request.limited = before;
  }
  return { request, error: outcomeOf(caller, () => prepare(request, ring)) as number };
}

/** No request of a chain begins if one of them is invalid. */
function addChain(ring: Ring, chain: readonly Link[]): void {
  const first = chain[0]?.request;
  if (first === undefined) return;
  first.drains = chain.some(({ request }) => request.sqe.flags & IOSQE.IO_DRAIN);
  if (chain.every(({ error }) => error === 0)) ring.add(first);
  else for (const { request, error } of chain) ring.inTurn(() => ring.retire(request, error || -ERRNO.ECANCELED));
}

/** Takes up to `count` entries, and returns how many it has taken. */
export function submit(caller: Caller, ring: Ring, count: number): number {
  const available = count === 0 ? 0 : Math.min(count, ring.queues.submissions);
  const chain: Link[] = [];
  let taken = 0;
  ring.inTurn(() => {
    while (taken < available && caller.process.job.isAlive) {
      const bytes = ring.queues.take();
      if (bytes === undefined) break;
      const link = linkOf(caller, ring, bytes, chain.at(-1)?.request);
      chain.push(link);
      taken++;
      if (link.request.sqe.flags & (IOSQE.IO_LINK | IOSQE.IO_HARDLINK)) continue;
      addChain(ring, chain.splice(0));
      if (link.error !== 0 && !(ring.setup & (SETUP.SUBMIT_ALL | SETUP.SQPOLL))) break;
    }
    addChain(ring, chain);
  });
  return taken;
}
