/** `process.constrainedMemory()` reads only the cgroup of the process, but the limit of a parent, such as a slice of systemd, holds too. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '../../plan/attempt.ts';

/** The lowest limit of this process's cgroup and its parents, in version 1 or 2. Infinity without one. */
export function cgroupBytesMax(root = '/'): number {
  const read = (...path: string[]): string => attempt(() => readFileSync(join(root, ...path), 'utf8'), '');
  const groups = read('proc/self/cgroup');
  const ofVersion1 = /^\d+:[^:]*\bmemory\b[^:]*:(.*)/m.exec(groups)?.[1];
  const mount = ofVersion1 === undefined ? 'sys/fs/cgroup' : 'sys/fs/cgroup/memory';
  const files = ofVersion1 === undefined ? ['memory.max', 'memory.high'] : ['memory.limit_in_bytes'];
  const names = (ofVersion1 ?? /^0::(.*)/m.exec(groups)?.[1])?.split('/') ?? [];
  const limits = names.flatMap((_, at) => files.map((file) => read(mount, ...names.slice(0, at + 1), file)));
  return Math.min(...limits.map((text) => Number(text) || Infinity));
}
