/** The limits that a process sets on its resources. None of them comes from the real ones. */

import { posix } from 'node:path';
import { fail, SIGNAL } from '../abi.ts';
import { constantName } from '../constant-names.ts';
import { DESCRIPTORS_MAX } from '../files/descriptors.ts';
import { DiskFile } from '../files/disk-file.ts';
import type { OpenFile } from '../files/open-file.ts';
import { struct, u64 } from '../struct.ts';
import { SI, send, signalOf } from '../tasks/signals.ts';
import type { Caller, Calls } from './call.ts';
import { processOf } from './processes.ts';

const [RLIMIT_FSIZE, RLIMIT_STACK, RLIMIT_CORE, RLIMIT_NOFILE, RLIM_NLIMITS] = [1, 3, 4, 7, 16];
const RLIM_INFINITY = 2n ** 64n - 1n;
const RLIMIT = struct({ rlim_cur: u64, rlim_max: u64 });
const UNLIMITED = { rlim_cur: RLIM_INFINITY, rlim_max: RLIM_INFINITY };
const USUAL_LIMITS = new Map([
  [RLIMIT_STACK, { ...UNLIMITED, rlim_cur: 8n << 20n }],
  [RLIMIT_CORE, { ...UNLIMITED, rlim_cur: 0n }],
  [RLIMIT_NOFILE, { rlim_cur: BigInt(DESCRIPTORS_MAX), rlim_max: BigInt(DESCRIPTORS_MAX) }],
]);
const ENFORCED = [RLIMIT_FSIZE, RLIMIT_NOFILE];
/** Scripts in images raise their limit of descriptors up to Docker's. */
const DOCKER_DESCRIPTORS = 1n << 20n;

function prlimit64(caller: Caller, pid: number, resource: number, at: number, oldAt: number): number {
  const { limits, descriptors, job, executable } = processOf(caller, pid);
  if (resource < 0 || resource >= RLIM_NLIMITS) fail('EINVAL');
  const usual = USUAL_LIMITS.get(resource) ?? UNLIMITED;
  const before = limits.get(resource) ?? usual;
  if (at !== 0) {
    const asked = caller.memory.get(RLIMIT, at);
    if (asked.rlim_cur > asked.rlim_max) fail('EINVAL');
    const mayRaise = job.container && resource === RLIMIT_NOFILE && asked.rlim_max <= DOCKER_DESCRIPTORS;
    if (asked.rlim_max > before.rlim_max && !mayRaise) fail('EPERM');
    limits.set(resource, asked);
    if (resource === RLIMIT_NOFILE) descriptors.limit = Number(asked.rlim_cur);
    if (asked.rlim_cur < usual.rlim_cur && !ENFORCED.includes(resource)) {
      const name = constantName('RLIMIT_', resource);
      job.launch.onIgnored?.(`${posix.basename(executable)} lowered ${name}, which was not enforced.`);
    }
  }
  return caller.memory.writeIfAsked(oldAt, RLIMIT.encode(before));
}

const fileSizeMax = ({ process }: Caller): number => Number(process.limits.get(RLIMIT_FSIZE)?.rlim_cur ?? Infinity);

const signalFileSize = ({ process, thread }: Caller): void =>
  void send(process, signalOf(SIGNAL.SIGXFSZ, SI.USER, process.pid), thread);

/** Fails a call that would make a file longer than RLIMIT_FSIZE allows. Returns that limit. */
export function checkFileSize(caller: Caller, size: number): number {
  if (size <= fileSizeMax(caller)) return fileSizeMax(caller);
  signalFileSize(caller);
  return fail('EFBIG');
}

/** Unlike a write, `sendfile` and `splice` try their rest after they were cut short at the limit, which raises the signal. */
export function tryRestOfCopy(
  caller: Caller,
  file: OpenFile,
  offset: number | undefined,
  count: number,
  length: number,
): void {
  if (!(file instanceof DiskFile) || count <= 0 || count >= length) return;
  if ((offset === undefined ? file.position : offset + count) >= fileSizeMax(caller)) signalFileSize(caller);
}

/** The part of a write that lies below RLIMIT_FSIZE. An offset of -1 is the file's own position. */
export function withinFileSize(caller: Caller, file: OpenFile, bytes: Uint8Array, offset: number): Uint8Array {
  if (!caller.process.limits.has(RLIMIT_FSIZE) || !(file instanceof DiskFile) || bytes.length === 0) return bytes;
  const from = file.offsetOfWrite(offset === -1 ? file.position : offset);
  return bytes.subarray(0, checkFileSize(caller, from + 1) - from);
}

export const LIMIT_CALLS: Calls = {
  getrlimit: ['ip', (caller, resource, at) => prlimit64(caller, 0, resource, 0, at)],
  setrlimit: ['ip', (caller, resource, at) => prlimit64(caller, 0, resource, at, 0)],
  prlimit64: ['iipp', prlimit64],
};
