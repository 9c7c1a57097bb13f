/** Random sequences of file calls, on few files and pages, so that the calls meet each other. */
import { type Stream, stream } from '../../../src/sim/random.ts';
import { Host, PAGE } from '../host.ts';
import { ALLOCATIONS, type Call, callOf, pathOf, perform, type Sequence, WRITES } from './calls.ts';

export const FILES = ['a', 'b', 'd/c', 'e/c'];
export const PAGES_MAX = 4;
const FOLDERS = ['d', 'e'];
const WITH_RANGE = [...WRITES, ...Object.keys(ALLOCATIONS), 'sync-range'];
const COMMON = ['write', 'append', 'truncate', 'rename'];
const NAMES = [
  ...WITH_RANGE,
  ...COMMON,
  ...COMMON,
  ...COMMON,
  ...'create create empty close close link symlink unlink mkdir rmdir chmod utime sleep'.split(' '),
  ...'fsync fsync fdatasync fdatasync syncfs'.split(' '),
];

/** Undefined if the call makes no sense now. */
function drawCall(draw: Stream, host: Host, name: string, file: string, letter: string): Call | undefined {
  const call = callOf(`${name} ${file}`);
  if (name === 'sleep' || name === 'syncfs') return callOf(name);
  if (name === 'mkdir' || name === 'rmdir') return { ...call, path: draw.pick(FOLDERS) };
  if (name === 'create' || name === 'symlink' || name === 'unlink') return { ...call, path: draw.pick(FILES) };
  if (name === 'rename' && draw.chance(1, 5)) return callOf(`rename ${draw.shuffle(FOLDERS).join(' ')}`);
  if (name === 'rename' || name === 'link') return { ...call, other: draw.pick(FILES.filter((each) => each !== file)) };
  const isSync = name === 'fsync' || name === 'fdatasync';
  const path = isSync ? draw.pick([file, '.', ...FOLDERS, ...FILES]) : file;
  const status = host.files.stat(pathOf(path));
  if (typeof status === 'string' || status.kind === 'link') return undefined;
  const { size } = status;
  let offset = name === 'append' ? size : draw.pick([0, 0, 50, PAGE, 5_000, 2 * PAGE, size]);
  let length = draw.pick([30, 100, 1_000, PAGE, 5_000]);
  if (name === 'truncate') return { ...call, offset };
  if (!WITH_RANGE.includes(name)) return { ...call, path };
  if (name.startsWith('direct')) {
    offset = Math.ceil(offset / 512) * 512;
    length = Math.ceil(length / 512) * 512;
  }
  if (name === 'store' || name === 'msync') length = Math.min(length, size - offset);
  if (length <= 0 || offset + length > PAGES_MAX * PAGE) return undefined;
  return { ...call, other: WRITES.includes(name) ? letter : '-', offset, length };
}

export function generateSequence(seed: number): Sequence {
  const draw = stream(seed, 'file calls');
  const host = new Host('ext4');
  const setUp = ['mkdir d', 'create a', 'create b', 'write b o 0 100'].map(callOf);
  if (draw.chance(1, 4)) setUp.push(callOf(`${draw.pick(['allocate', 'reserve'])} a - 0 ${2 * PAGE}`));
  if (draw.chance(4, 5)) setUp.push(callOf(`write a p 0 ${draw.pick([100, PAGE, 6_000])}`));
  for (const call of setUp) perform(host, call);
  const calls: Call[] = [];
  const count = draw.int(3, 6);
  let favourite = 'a';
  while (calls.length < count) {
    const file = draw.chance(3, 4) ? favourite : draw.pick(FILES);
    const call = drawCall(draw, host, draw.pick(NAMES), file, 'ABCDEF'[calls.length]!);
    if (call === undefined || typeof perform(host, call) === 'string') continue;
    calls.push(call);
    if (call.name === 'create') favourite = call.path;
    if (call.name === 'rename' && call.path === favourite) favourite = call.other;
  }
  return { setUp, calls };
}
