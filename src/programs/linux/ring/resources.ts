/** The operations that act on a ring itself: on its files, its buffers and its completions. */

import { ERRNO, fail, ints, unsupported } from '../abi.ts';
import type { Caller } from '../calls/call.ts';
import { int } from '../struct.ts';
import { BufferList } from './buffer-groups.ts';
import { ANY_SLOT } from './file-slots.ts';
import { EBADFD } from './layout.ts';
import type { Operations, Work } from './operation.ts';
import type { Request } from './request.ts';
import { Ring } from './ring.ts';

const NO_FILE = -1;
const REGISTER_FILES_SKIP = -2;
const BUFFER_IDS = 65_536;

/** Registers the descriptors at `address` from a slot on. Returns how many it has taken, or the error of the first. */
export function updateFiles(caller: Caller, { files }: Ring, first: number, address: number, count: number): number {
  const { memory, descriptors } = caller;
  files.check(first === ANY_SLOT ? 0 : first + count - 1);
  for (let index = 0; index < count; index++) {
    const at = address + int.size * index;
    const fd = memory.int(at);
    if (fd === REGISTER_FILES_SKIP) continue;
    const file = descriptors.findOpen(fd);
    if (file instanceof Ring || (file === undefined && fd !== NO_FILE)) return index || -ERRNO.EBADF;
    const slot = first === ANY_SLOT ? files.firstFree() : first + index;
    files.put(slot, file);
    if (first === ANY_SLOT) memory.write(at, ints(slot));
  }
  return count;
}

function filesUpdate({ caller, sqe }: Request, ring: Ring): Work {
  return sqe.len === 0 ? fail('EINVAL') : () => updateFiles(caller, ring, sqe.off | 0, sqe.addr, sqe.len);
}

function provideBuffers({ sqe }: Request, { bufferGroups }: Ring): Work {
  const { fd: count, addr, len, off: firstId, buf_index: groupId } = sqe;
  if (count <= 0 || count > BUFFER_IDS || firstId >= BUFFER_IDS) fail('E2BIG');
  if (firstId + count > BUFFER_IDS) fail('EINVAL');
  return () => {
    const group = bufferGroups.get(groupId) ?? new BufferList();
    if (!(group instanceof BufferList)) fail('EINVAL');
    bufferGroups.set(groupId, group);
    for (let index = 0; index < count; index++)
      group.buffers.push({ addr: addr + index * len, len, bid: firstId + index });
    return 0;
  };
}

function removeBuffers({ sqe }: Request, { bufferGroups }: Ring): Work {
  if (sqe.fd <= 0) fail('EINVAL');
  return () => {
    const group = bufferGroups.get(sqe.buf_index) ?? fail('ENOENT');
    return group instanceof BufferList ? group.buffers.splice(0, sqe.fd).length : fail('EINVAL');
  };
}

function msgRing(request: Request): Work {
  const { addr, op_flags, len } = request.sqe;
  if (addr !== 0 || op_flags !== 0) unsupported('IORING_OP_MSG_RING with a file or with flags', 'EINVAL');
  return () => {
    if (!(request.file instanceof Ring)) return -EBADFD;
    request.file.post({ user_data: request.userDataIn('off'), res: len, flags: 0 });
    return 0;
  };
}

// biome-ignore format: a table
export const RESOURCES: Operations = {
  IORING_OP_NOP: { fields: [], kinds: '', allowsIopoll: true, prepare: () => () => 0 },
  IORING_OP_FILES_UPDATE: { fields: ['addr', 'len', 'off'], kinds: 'pii', allowsIopoll: true, prepare: filesUpdate },
  IORING_OP_PROVIDE_BUFFERS: { fields: ['addr', 'len', 'fd', 'buf_index'], kinds: 'piii', allowsIopoll: true, prepare: provideBuffers },
  IORING_OP_REMOVE_BUFFERS: { fields: ['fd', 'buf_index'], kinds: 'ii', allowsIopoll: true, prepare: removeBuffers },
  IORING_OP_MSG_RING: { fields: ['fd', 'len', 'off'], kinds: 'fip', target: 'file', allowsIopoll: true, prepare: msgRing },
};
