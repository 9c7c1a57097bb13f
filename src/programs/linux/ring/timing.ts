/**
 * Linux hands requests for the disk to several threads and to the device's queues, so those that are not linked begin and end in any
 * order. Here each waits for a random time before its work, and for another before its completion.
 */

import type { Caller } from '../calls/call.ts';
import { DiskFile } from '../files/disk-file.ts';
import { type SyscallResult, then } from '../waiting.ts';
import type { Work } from './operation.ts';
import type { Request } from './request.ts';
import type { Ring } from './ring.ts';

/** Round figures of our own: a thread of the kernel usually wakes up soon, and on a busy machine now and then late. */
const USUAL_NS_MAX = 50_000;
const LATE_NS_MAX = 2_000_000;
const LATE_ONE_IN = 16;
const CATCH_UP_NS_MAX = 5_000_000;
const OVERTAKES_WRITE_ONE_IN = 4;

function randomDelayNs({ caller: { host }, id }: Request): number {
  const isLate = host.choose('lateRequest', LATE_ONE_IN, id) === 0;
  return host.choose('request', isLate ? LATE_NS_MAX : USUAL_NS_MAX, id);
}

/** The fault `thread.delay` holds up the kernel's threads too. */
function faultDelayNs({ caller: { host, thread, process }, file, name }: Request): number {
  const { conditions, machine } = host.surroundings;
  const delayUs = conditions.threadDelayUs(machine.id, file instanceof DiskFile);
  if (delayUs > 0) process.job.steps?.isDelayed(thread.tid, name, file instanceof DiskFile ? file.name : '', delayUs);
  return delayUs * 1_000;
}

export function inAnyOrder(request: Request, work: Work): SyscallResult {
  const { clock } = request.caller.host;
  const completeLater = (result: number): SyscallResult => ({
    deadlineNs: clock.nowNs + randomDelayNs(request),
    onTimeout: () => result,
    signals: 'wait',
  });
  return {
    deadlineNs: clock.nowNs + randomDelayNs(request) + faultDelayNs(request),
    onTimeout: () => then(work(), completeLater),
    signals: 'interrupt',
  };
}

/**
 * Finding out that a thread spins costs as much as thousands of system calls. So one that is known to spin on its completion queue
 * mostly returns from a submission only when the disk has caught up, as if it had lost its processor for that time.
 */
export function afterCatchingUp({ host }: Caller, ring: Ring, result: number): SyscallResult {
  const onDisk = [...ring.running].filter(({ file }) => file instanceof DiskFile);
  const onlyReads = onDisk.every(({ name }) => name.startsWith('IORING_OP_READ'));
  // A program that answers before its write has completed must still be found out.
  if (onDisk.length === 0 || (!onlyReads && host.choose('request', OVERTAKES_WRITE_ONE_IN) === 0)) return result;
  return {
    on: [ring.endings],
    retry: () => (onDisk.some((request) => ring.running.has(request)) ? undefined : result),
    deadlineNs: host.clock.nowNs + CATCH_UP_NS_MAX,
    onTimeout: () => result,
    signals: 'interrupt',
    onSignal: () => result,
  };
}
