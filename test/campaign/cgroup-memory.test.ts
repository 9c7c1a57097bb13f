import { expect, it } from 'vitest';
import { cgroupBytesMax } from '../../src/campaign/workers/cgroup-memory.ts';
import { scratch } from '../support/scratch.ts';

it.each([
  ['0::/ci.slice/job\n', { 'ci.slice/memory.max': '4096\n', 'ci.slice/job/memory.max': 'max\n' }, 4_096],
  ['0::/ci/job\n', { 'memory.max': '8192\n', 'ci/memory.high': '4096\n', 'other/memory.max': '1\n' }, 4_096],
  ['5:cpu:/\n4:memory:/ci/job\n0::/\n', { 'memory/ci/memory.limit_in_bytes': '4096\n' }, 4_096],
  ['0::/\n', { 'memory.max': 'max\n' }, Infinity],
  ['', {}, Infinity],
])('finds the lowest limit above the cgroup %j', (groups, limits, expected) => {
  const files = Object.entries(limits).map(([path, text]) => [`sys/fs/cgroup/${path}`, text]);
  expect(cgroupBytesMax(scratch({ 'proc/self/cgroup': groups, ...Object.fromEntries(files) }))).toBe(expected);
});
