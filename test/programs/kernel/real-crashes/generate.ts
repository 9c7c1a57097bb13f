/** Random sequences of file calls, on few files and pages, so that the calls meet each other. */
import { type Stream, stream } from '../../../../src/sim/random.ts';
import { Host, PAGE } from '../host.ts';
import { type Call, callOf, pathOf, perform, type Sequence, WRITES } from './calls.ts';

export const FILES = ['a', 'b', 'd/c', 'e/c'];
export const PAGES_MAX = 4;
const FOLDERS = ['d', 'e'];
const WITH_RANGE = [...WRITES, 'allocate', 'reserve', 'punch', 'zero', 'sync-range'];
const COMMON = ['write', 'append', 'truncate', 'rename'];
const NAMES = [
  ...WITH_RANGE,
  ...COMMON,
  ...COMMON,
  ...COMMON,
  ...'create create empty close close link symlink unlink mkdir rmdir chmod utime sleep'.split(' '),
  ...'fsync fsync fdatasync fdatasync syncfs'.split(' '),
];

/** From this seed on, sequences also have the further calls. Lower seeds stay the sequences that were measured. */
export const FURTHER_CALLS_FROM = 2_001;
const FURTHER_WITH_RANGE = ['zero-inside', 'fadvise', 'readahead', 'start-range', 'direct-read', 'fsync-part'];
const ASYNCHRONOUS = 'write writev append direct dsync osync direct-dsync fsync fdatasync';
const by = (route: string, names: string): string[] => names.split(' ').map((name) => `${route}:${name}`);
const FURTHER_SYNCHRONOUS = [
  ...'mknod chown zero-inside fadvise readahead start-range direct-read'.split(' '),
  ...'copy:write splice:write seek:write path:truncate'.split(' '),
  ...by('rwf', 'dsync osync direct-dsync'),
];
export const FURTHER_CALLS = [
  ...FURTHER_SYNCHRONOUS,
  ...by('aio', ASYNCHRONOUS),
  ...by('ring', ASYNCHRONOUS),
  ...by('ring', 'fsync-part sync-range fadvise allocate reserve punch zero'),
  ...by('ring', 'create empty close rename link symlink unlink mkdir rmdir'),
  'nowait:direct',
  'fixed:write',
];

/** Consecutive seeds take turns in which further call comes second, so that few sequences have them all. */
function drawName(draw: Stream, seed: number, isTurn: boolean): string {
  if (seed < FURTHER_CALLS_FROM) return draw.pick(NAMES);
  if (isTurn) return FURTHER_CALLS[seed % FURTHER_CALLS.length]!;
  return draw.pick(draw.pick([NAMES, COMMON, FURTHER_SYNCHRONOUS, FURTHER_CALLS]));
}

/** Undefined if the call makes no sense now. */
function drawCall(draw: Stream, host: Host, name: string, file: string, letter: string): Call | undefined {
  const call = callOf(`${name} ${file}`);
  if (name === 'sleep' || name === 'syncfs') return callOf(name);
  if (name === 'mkdir' || name === 'rmdir') return { ...call, path: draw.pick(FOLDERS) };
  if (['create', 'symlink', 'mknod', 'unlink'].includes(name)) return { ...call, path: draw.pick(FILES) };
  if (name === 'rename' && draw.chance(1, 5)) return callOf(`rename ${draw.shuffle(FOLDERS).join(' ')}`);
  if (name === 'rename' || name === 'link') return { ...call, other: draw.pick(FILES.filter((each) => each !== file)) };
  const isSync = name === 'fsync' || name === 'fdatasync';
  const path = isSync ? draw.pick([file, '.', ...FOLDERS, ...FILES]) : file;
  const status = host.files.stat(pathOf(path));
  if (typeof status === 'string' || status.kind === 'link' || status.kind === 'device') return undefined;
  const { size } = status;
  let offset = name === 'append' ? size : draw.pick([0, 0, 50, PAGE, 5_000, 2 * PAGE, size]);
  let length = draw.pick([30, 100, 1_000, PAGE, 5_000]);
  if (name === 'truncate') return { ...call, offset };
  if (!WITH_RANGE.includes(name) && !FURTHER_WITH_RANGE.includes(name)) return { ...call, path };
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
  for (let tries = 0; calls.length < count; tries++) {
    const file = draw.chance(3, 4) ? favourite : draw.pick(FILES);
    const { name, route } = callOf(drawName(draw, seed, calls.length === 1 && tries < 50));
    const call = drawCall(draw, host, name, file, 'ABCDEF'[calls.length]!);
    if (call === undefined || typeof perform(host, call) === 'string') continue;
    calls.push({ ...call, route });
    if (call.name === 'create') favourite = call.path;
    if (call.name === 'rename' && call.path === favourite) favourite = call.other;
  }
  return { setUp, calls };
}
