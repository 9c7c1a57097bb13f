/** The calls of fixtures/linux/storage/sequence.c, and the same calls on the simulated disk. */
import { type Allocation, OPEN } from '../../../../src/programs/kernel/calls.ts';
import { scopeOfWrite } from '../../../../src/programs/kernel/file-requests.ts';
import { MS } from '../../../../src/sim/time.ts';
import { type FileSystem, Host } from '../host.ts';

export interface Call {
  readonly name: string;
  /** The interface of routes.h that makes the call, or '' for the usual one. It makes no difference to the disk. */
  readonly route: string;
  readonly path: string;
  /** A second path, or the letter to write. */
  readonly other: string;
  readonly offset: number;
  readonly length: number;
}

/** The set-up is durable before the calls begin. */
export interface Sequence {
  readonly setUp: readonly Call[];
  readonly calls: readonly Call[];
}

export const PLAIN_WRITES = ['write', 'append', 'writev', 'sendfile', 'store'];
export const SYNCED_WRITES = ['dsync', 'osync', 'msync', 'direct-dsync'];
export const WRITES = [...PLAIN_WRITES, ...SYNCED_WRITES, 'direct'];
const ALLOCATIONS: Readonly<Record<string, Allocation>> = {
  allocate: { clears: false, reserves: true, grows: true },
  reserve: { clears: false, reserves: true, grows: false },
  punch: { clears: true, reserves: false, grows: false },
  zero: { clears: true, reserves: true, grows: true },
  'zero-inside': { clears: true, reserves: true, grows: false },
};

export function callOf(text: string): Call {
  const [word = '', path = '-', other = '-', offset = 0, length = 0] = text.trim().split(' ');
  const [name = '', route = ''] = word.split(':').reverse();
  return { name, route, path, other, offset: Number(offset), length: Number(length) };
}

export const lineOf = ({ name, route, path, other, offset, length }: Call): string =>
  `${route === '' ? name : `${route}:${name}`} ${path} ${other} ${offset} ${length}`;

export function textOf({ setUp, calls }: Sequence): string {
  const brief = (call: Call): string => lineOf(call).replace(/( -)* 0 0$/, '');
  return `${setUp.map(brief).join(', ')} | ${calls.map(brief).join(', ')}`;
}

export function sequenceOf(text: string): Sequence {
  const [setUp = [], calls = []] = text.split(' | ').map((part) => part.split(', ').map(callOf));
  return { setUp, calls };
}

export const pathOf = (name: string): string => (name === '.' ? '/app' : `/app/${name}`);

function changeContents({ files }: Host, { name, path, other, offset, length }: Call): unknown {
  const fd = files.open(pathOf(path), OPEN.O_RDWR | (name === 'empty' ? OPEN.O_TRUNC : 0));
  if (typeof fd === 'string') return fd;
  const range = { fromBytes: offset, untilBytes: offset + length };
  const write = (): unknown => files.write(fd, Buffer.alloc(length, other), offset);
  if (name === 'direct' || name === 'direct-dsync') files.journal.directly(pathOf(path), write);
  else if (WRITES.includes(name)) write();
  if (SYNCED_WRITES.includes(name))
    files.fsync(fd, scopeOfWrite(name === 'osync' ? OPEN.O_SYNC : OPEN.O_DSYNC, offset, length));
  if (name === 'direct' || name === 'sync-range') files.journal.noteInDevice(pathOf(path), { range });
  if (name === 'direct-read') files.journal.noteDirectRead(pathOf(path), range);
  if (name === 'fsync-part') files.fsync(fd, { range: { ...range, untilBytes: range.untilBytes + 1 } });
  if (name === 'truncate') files.ftruncate(fd, offset);
  if (name === 'close') files.journal.noteClose(pathOf(path));
  return name in ALLOCATIONS ? files.fallocate(fd, offset, length, ALLOCATIONS[name]!) : undefined;
}

function makePipe({ files }: Host, path: string): unknown {
  const fd = files.open(path, OPEN.O_CREAT | OPEN.O_EXCL);
  if (typeof fd === 'number') files.inode(path).kind = 'device';
  return fd;
}

/** Returns an errno if the call fails. */
export function perform(host: Host, call: Call): unknown {
  const { files } = host;
  const { name } = call;
  const path = pathOf(call.path);
  if (name === 'create') return files.open(path, OPEN.O_RDWR | OPEN.O_CREAT | OPEN.O_EXCL);
  if (name === 'rename' || name === 'link') return files[name](path, pathOf(call.other));
  if (name === 'unlink' || name === 'mkdir' || name === 'rmdir') return files[name](path);
  if (name === 'symlink') return files.symlink(path, 'nowhere');
  if (name === 'chmod') return files.chmod(path, 0o700);
  if (name === 'chown') return files.chown(path, -1, -1);
  if (name === 'mknod') return makePipe(host, path);
  if (name === 'utime') return files.utime(path, 0, 0);
  if (name === 'fsync' || name === 'fdatasync') return host.sync(path, { isDataOnly: name === 'fdatasync' });
  if (name === 'syncfs') return host.disk.syncAll();
  if (name !== 'sleep') return changeContents(host, call);
  host.core.nowUs += 12 * MS;
  return undefined;
}

function runsOf(bytes: Uint8Array): string {
  let text = '';
  for (let from = 0, until = 0; from < bytes.length; from = until) {
    const byte = bytes[from]!;
    while (until < bytes.length && bytes[until] === byte) until++;
    text += `${until - from}${byte === 0 ? '_' : String.fromCharCode(byte)}`;
  }
  return text;
}

/** The state after the sequence and a power loss, such as `a=100A20_ d/ d/link@`. */
export function simulatedState(fileSystem: FileSystem, { setUp, calls }: Sequence, seed: number): string {
  const host = new Host(fileSystem, seed);
  const { disk, files } = host;
  for (const call of setUp) perform(host, call);
  disk.syncAll();
  host.core.nowUs += 12 * MS;
  for (const call of calls) perform(host, call);
  disk.powerLoss('cut');
  const shown = disk.files().map((name) => {
    if (name.endsWith('/')) return name;
    if (files.inode(name).kind === 'device') return `${name}|`;
    return files.targetOf(name) === '' ? `${name}=${runsOf(disk.peekCached(name, 0, Infinity)!)}` : `${name}@`;
  });
  return shown.join(' ').replaceAll('/app/', '');
}
