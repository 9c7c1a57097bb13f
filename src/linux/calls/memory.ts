/** Mappings of files, and shared memory. Anonymous mappings never get here. */
import { fail, ints, longs, PAGE_BYTES, struct, USER_ID } from '../abi.ts';
import { DiskFile } from '../files/disk-file.ts';
import { MemoryFile } from '../files/mapped-files.ts';
import { FLAG } from '../files/open-file.ts';
import { ReadOnlyFile } from '../files/plain-files.ts';
import { MEMORY_BYTES } from '../host.ts';
import { replaceRandomDevice } from '../tracing/random-device.ts';
import { type Outcome, then } from '../waiting.ts';
import type { Caller, Calls } from './call.ts';

const PROT = { none: 0, read: 1, write: 2, execute: 4 };
const MAP = { shared: 1, fixed: 0x10, anonymous: 0x20, hugePages: 0x4_0000 };
const MS_SYNC = 4;
const IPC = { private: 0, create: 0o1000, exclusive: 0o2000, remove: 0, stat: 2, readOnly: 0o10000 };

function map(
  caller: Caller,
  at: number,
  length: number,
  rights: number,
  flags: number,
  fd: number,
  offset: number,
): number {
  const { host, process, thread } = caller;
  // The host has reserved no huge pages.
  if (flags & MAP.hugePages) fail('ENOMEM');
  const file = caller.descriptors.get(fd);
  const mapReal = (path: string, mode: number): number =>
    thread.tracee.withFile(path, mode, (real) =>
      thread.tracee.perform('mmap', at, length, rights, flags, real, offset),
    );
  if (!file.isReadable) fail('EACCES');
  if (file.name === '/dev/zero') return thread.tracee.perform('mmap', at, length, rights, flags | MAP.anonymous, -1, 0);
  if (file instanceof ReadOnlyFile && file.entry.real !== undefined) {
    const address = mapReal(file.entry.real, FLAG.O_RDONLY);
    if (address < 0 || !(rights & PROT.execute)) return address;
    process.job.tree.loaded.set(file.name, file.entry.real);
    replaceRandomDevice(thread.tracee, file.entry.real, { address, length, offset, rights });
    return address;
  }
  if (!(file instanceof DiskFile) || file.inode.kind !== 'file') fail('ENODEV');
  const isWritable =
    (flags & MAP.shared) !== 0 && file.isWritable && (rights === PROT.none || (rights & PROT.write) !== 0);
  return mapReal(host.mapped.map(file.handle, isWritable), isWritable ? FLAG.O_RDWR : FLAG.O_RDONLY);
}

function syncMapping({ host, process, thread }: Caller, at: number, length: number, flags: number): Outcome {
  const { storage } = process.job;
  // Linux checks the arguments. The real file is only memory, so nothing else happens.
  let outcome: Outcome = thread.tracee.perform('msync', at, length, flags);
  if (outcome < 0 || !(flags & MS_SYNC)) return outcome;
  // Only Linux knows what is mapped where, because `munmap` and `mremap` cause no stop.
  for (const { range, rights, inode } of thread.tracee.mappings()) {
    const [from = 0, until = 0] = range.split('-').map((digits) => Number.parseInt(digits, 16));
    if (!rights.endsWith('s') || until <= at || from >= at + length) continue;
    outcome = then(outcome, () => {
      const handle = host.mapped.handleOf(inode);
      return handle === undefined ? 0 : new DiskFile(storage, handle).sync();
    });
  }
  return outcome;
}

/** Which pages are really resident differs from run to run, so all count as resident. */
function residentPages({ thread, memory }: Caller, at: number, length: number, to: number): number {
  return (
    thread.tracee.perform('mincore', at, length, to) ||
    memory.write(to, Buffer.alloc(Math.ceil(length / PAGE_BYTES), 1))
  );
}

function getSegment({ host }: Caller, key: number, size: number, flags: number): number {
  const [id, found] = [...host.segments].find(([, each]) => key !== IPC.private && each.key === key) ?? [];
  if (found !== undefined) {
    if (flags & IPC.create && flags & IPC.exclusive) fail('EEXIST');
    return size > found.size ? fail('EINVAL') : id!;
  }
  if (key !== IPC.private && !(flags & IPC.create)) fail('ENOENT');
  if (size <= 0) fail('EINVAL');
  if (size > MEMORY_BYTES) fail('ENOMEM');
  const made = host.nextPid();
  host.segments.set(made, { key, size, memory: new MemoryFile(host.addon, size) });
  return made;
}

function attach({ host, process, thread: { tracee } }: Caller, id: number, at: number, flags: number): number {
  const { memory, size } = host.segments.get(id) ?? fail('EINVAL');
  const rights = flags & IPC.readOnly ? PROT.read : PROT.read | PROT.write;
  const how = at === 0 ? MAP.shared : MAP.shared | MAP.fixed;
  const address = tracee.withFile(memory.path, FLAG.O_RDWR, (fd) =>
    tracee.perform('mmap', at, size, rights, how, fd, 0),
  );
  if (address >= 0) process.mappings.set(address, { length: size, segment: id });
  return address;
}

function detach({ process, thread }: Caller, at: number): number {
  const { length } = process.mappings.get(at) ?? fail('EINVAL');
  process.mappings.delete(at);
  return thread.tracee.perform('munmap', at, length);
}

function controlSegment({ host, memory }: Caller, id: number, command: number, at: number): number {
  const segment = host.segments.get(id) ?? fail('EINVAL');
  if (command === IPC.remove) segment.key = IPC.private;
  if ((command & 0xff) !== IPC.stat) return 0;
  const mappings = [...host.processes.values()].flatMap((each) => (each.hasEnded ? [] : [...each.mappings.values()]));
  const rights = struct(48, ints(segment.key, USER_ID, USER_ID, USER_ID, USER_ID, 0o600));
  return memory.write(
    at,
    struct(112, rights, longs(segment.size, 0, 0, 0, 0, mappings.filter((each) => each.segment === id).length)),
  );
}

export const MEMORY_CALLS: Calls = {
  mmap: ['pnxxfn', map],
  msync: ['pnx', syncMapping],
  mincore: ['pnp', residentPages],
  shmget: ['inx', getSegment],
  shmat: ['ipx', attach],
  shmdt: ['p', detach],
  shmctl: ['iip', controlSegment],
  // Nothing is ever swapped out in simulated time.
  mlock: ['pn', () => 0],
  mlock2: ['pnx', () => 0],
  munlock: ['pn', () => 0],
  mlockall: ['x', () => 0],
  munlockall: ['', () => 0],
  // One thread runs at a time, so every barrier holds already. Command 0 asks which commands exist.
  membarrier: ['i', (_caller, command) => (command === 0 ? 0x7f : 0)],
};
