import type { Descriptors } from '../files/descriptors.ts';
import type { Viewer } from '../files/made-up.ts';
import type { Thread } from '../tasks/tasks.ts';
import type { Memory } from '../tracing/memory.ts';
import type { SyscallResult } from '../waiting.ts';

/** The thread that makes a system call, with what most calls need of it. */
export interface Caller extends Viewer {
  readonly thread: Thread;
  readonly memory: Memory;
  readonly descriptors: Descriptors;
}

export type Handler = (
  caller: Caller,
  a: number,
  b: number,
  c: number,
  d: number,
  e: number,
  f: number,
) => SyscallResult;

/**
 * Simulated system calls by name. The text has a letter for each argument, which says how it is read and printed:
 * `f` a descriptor, `i` an int, `x` an int of flags, `n` a long, `p` a pointer, `s` one to a string, `a` one to an address,
 * `t` one to a time, `b` one to as many bytes as the next argument says, and `o` one to as many as the call returns.
 * The handler gets 0 for each argument that has no letter.
 */
export type Calls = Readonly<Record<string, readonly [kinds: string, handler: Handler]>>;

/** The result of a call that has set the registers itself. */
export const NO_RESULT = -4_096;
