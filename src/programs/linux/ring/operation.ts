/** What the operations of io_uring have in common. */

import { ERRNO } from '../abi.ts';
import type { Calls } from '../calls/call.ts';
import { FLAG, POLL, WOULD_BLOCK } from '../files/open-file.ts';
import { type SyscallResult, then, type Wait } from '../waiting.ts';
import { ANY_SLOT } from './file-slots.ts';
import type { Sqe } from './layout.ts';
import type { Request } from './request.ts';
import type { Ring } from './ring.ts';

export type Work = () => SyscallResult;

export interface Operation {
  /** For `--strace`, the fields that it uses, and a letter for each as in a table of system calls. */
  readonly fields: readonly Exclude<keyof Sqe, 'user_data'>[];
  readonly kinds: string;
  /** Whether it acts on the open file that `fd` names, or on paths. */
  readonly target?: 'file' | 'path';
  readonly selectsBuffers?: boolean;
  /** Whether a ring with IORING_SETUP_IOPOLL takes it. */
  readonly allowsIopoll?: boolean;
  /** Runs at the submission. It checks the request, and copies what the program may reuse afterwards. */
  prepare(request: Request, ring: Ring): Work;
}

/** By their names in <linux/io_uring.h>. */
export type Operations = Readonly<Record<string, Operation>>;

/** Calls the handler of a system call for a request. */
export function handle([, handler]: Calls[string], { caller }: Request, ...values: number[]): SyscallResult {
  const at = (index: number): number => values[index] ?? 0;
  return handler(caller, at(0), at(1), at(2), at(3), at(4), at(5));
}

/** Gives `use` a descriptor for the file of a request. The request decides whether to wait, whatever O_NONBLOCK says. */
export function withDescriptor(request: Request, waits: boolean, use: (fd: number) => SyscallResult): SyscallResult {
  const file = request.file!;
  const { flags } = file;
  file.flags = waits ? flags & ~FLAG.O_NONBLOCK : flags | FLAG.O_NONBLOCK;
  try {
    const outcome = request.caller.descriptors.lend(file, use);
    // SO_RCVTIMEO and SO_SNDTIMEO do not apply.
    return typeof outcome === 'number' ? outcome : { ...outcome, deadlineNs: Infinity };
  } finally {
    file.flags = flags;
  }
}

/** Waits for the file of a request. Linux goes on in the thread that has submitted it, and cancels it if that has ended. */
export function onChange(request: Request, retry: () => SyscallResult | undefined): Wait {
  return {
    on: [request.file!.changes],
    retry: () => (request.caller.thread.hasEnded ? -ERRNO.ECANCELED : retry()),
    signals: 'interrupt',
  };
}

/** Makes an attempt now, and again whenever the file has one of these events, until it no longer would block. */
export function whenPossible(request: Request, events: number, attempt: Work): SyscallResult {
  const once = (): SyscallResult | undefined => {
    const outcome = attempt();
    return outcome === WOULD_BLOCK ? undefined : outcome;
  };
  return (
    once() ?? onChange(request, () => (request.file!.poll() & (events | POLL.ERR | POLL.HUP) ? once() : undefined))
  );
}

/** The attempt of a multishot request, which posts each result from `resultMin` on and ends with any other. */
export function repeatedly(request: Request, ring: Ring, resultMin: number, attempt: Work): Work {
  return () => {
    for (;;) {
      const outcome = attempt();
      if (typeof outcome !== 'number' || outcome < resultMin || !ring.postMore(request, outcome)) return outcome;
    }
  };
}

/** Moves a new descriptor to the registered files, if the request asks for that. */
export function installed(
  { sqe, caller: { descriptors } }: Request,
  { files }: Ring,
  opening: SyscallResult,
): SyscallResult {
  if (sqe.file_index === 0) return opening;
  return then(opening, (fd) => {
    if (fd < 0) return fd;
    try {
      const slot = sqe.file_index === ANY_SLOT ? files.firstFree() : sqe.file_index - 1;
      files.put(slot, descriptors.get(fd));
      return sqe.file_index === ANY_SLOT ? slot : 0;
    } finally {
      descriptors.close(fd);
    }
  });
}
