/** The structures and flags of io_uring in Linux 6.1, as <linux/io_uring.h> names them. */

import { int, long, pointer, struct, u8, u16, u32, u64, type ValueOf } from '../struct.ts';

/** Of each union, this has the first or the most general name. */
// biome-ignore format: a table
export const SQE = struct({
  opcode: u8, flags: u8, ioprio: u16, fd: int, off: long, addr: pointer, len: u32, op_flags: int, user_data: u64,
  buf_index: u16, personality: u16, file_index: int,
}, 64);
export type Sqe = ValueOf<typeof SQE>;

export const CQE = struct({ user_data: u64, res: int, flags: int });
export type Cqe = ValueOf<typeof CQE>;

// biome-ignore format: a table
export const SETUP = {
  IOPOLL: 1, SQPOLL: 2, SQ_AFF: 4, CQSIZE: 8, CLAMP: 0x10, ATTACH_WQ: 0x20, R_DISABLED: 0x40, SUBMIT_ALL: 0x80,
  COOP_TASKRUN: 0x100, TASKRUN_FLAG: 0x200, SQE128: 0x400, CQE32: 0x800, SINGLE_ISSUER: 0x1000, DEFER_TASKRUN: 0x2000,
} as const;

// biome-ignore format: a table
export const IOSQE = {
  FIXED_FILE: 1, IO_DRAIN: 2, IO_LINK: 4, IO_HARDLINK: 8, ASYNC: 0x10, BUFFER_SELECT: 0x20, CQE_SKIP_SUCCESS: 0x40,
} as const;

export const CQE_F = { BUFFER: 1, MORE: 2, SOCK_NONEMPTY: 4 } as const;
export const CQE_BUFFER_SHIFT = 16;
/** Node has no name for this errno. */
export const EBADFD = 77;

/** The bits of `flags` that are none of the known ones. */
export function otherFlags(flags: number, known: Readonly<Record<string, number>>): number {
  return Object.values(known).reduce((rest, flag) => rest & ~flag, flags);
}
