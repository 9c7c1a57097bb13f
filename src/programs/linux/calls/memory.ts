/** Mappings of files, and shared memory. Anonymous mappings are answered in src/programs/linux/tracing/address-space.ts. */

import { fail, MAP, PAGE_BYTES, PROT } from '../abi.ts';
import { DiskFile } from '../files/disk-file.ts';
import { newMemoryFile } from '../files/mapped-files.ts';
import { FLAG } from '../files/open-file.ts';
import { onDisk, ReadOnlyFile } from '../files/plain-files.ts';
import { MEMORY_BYTES } from '../host.ts';
import { Ring } from '../ring/ring.ts';
import { int, long, roundUp, struct } from '../struct.ts';
import { addCode } from '../tasks/code.ts';
import { hideProcessor } from '../tasks/machine.ts';
import { map } from '../tracing/address-space.ts';
import type { Range } from '../tracing/memory.ts';
import { type SyscallResult, then } from '../waiting.ts';
import type { Caller, Calls } from './call.ts';

const MS_SYNC = 4;
const IPC = { PRIVATE: 0, CREAT: 0o1000, EXCL: 0o2000, RMID: 0, STAT: 2 };
const SHM_RDONLY = 0o10000;
const [MEMBARRIER_CMD_QUERY, ALL_MEMBARRIER_COMMANDS] = [0, 0x7f];
const IPC_PERM = struct({ key: int, uid: int, gid: int, cuid: int, cgid: int, mode: int }, 48);
// biome-ignore format: a table
const SHMID_DS = struct({
  shm_perm: IPC_PERM, shm_segsz: long, shm_atime: long, shm_dtime: long, shm_ctime: long, shm_cpid: int, shm_lpid: int,
  shm_nattch: long,
}, 112);

function mmap(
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
  if (flags & MAP.HUGETLB) fail('ENOMEM');
  const opened = caller.descriptors.get(fd);
  const file = onDisk(opened) ?? opened;
  const mapReal = (path: string, mode: number, realOffset = offset): number =>
    thread.tracee.withFile(path, mode, (real) => map(thread.tracee, at, length, rights, flags, real, realOffset));
  const isCode = (rights & PROT.EXEC) !== 0 && !(flags & MAP.SHARED);
  if (file instanceof Ring) return mapReal(file.queues.memory.path, FLAG.O_RDWR, file.queues.realOffset(offset));
  if (!opened.isReadable || (flags & MAP.SHARED && rights & PROT.WRITE && !opened.isWritable)) fail('EACCES');
  if (file.name === '/dev/zero') return map(thread.tracee, at, length, rights, flags | MAP.ANONYMOUS);
  if (file instanceof ReadOnlyFile && file.entry.real !== undefined) {
    const address = mapReal(file.entry.real, FLAG.O_RDONLY);
    if (address < 0 || !(rights & PROT.EXEC) || file.entry.isDerived) return address;
    process.job.tree.loaded.set(file.name, file.entry.real);
    if (isCode) addCode(host, thread, { path: file.name, real: file.entry.real, address, length, offset });
    return address;
  }
  if (!(file instanceof DiskFile) || file.inode.kind !== 'file') fail('ENODEV');
  const isWritable =
    (flags & MAP.SHARED) !== 0 && opened.isWritable && (rights === PROT.NONE || (rights & PROT.WRITE) !== 0);
  const real = host.mapped.map(file.handle, isWritable);
  const address = mapReal(real, isWritable ? FLAG.O_RDWR : FLAG.O_RDONLY);
  if (address >= 0 && isWritable) process.job.storage.notesMapping(file.handle);
  // Programs on the JVM unpack their native libraries to the disk.
  if (address >= 0 && isCode) hideProcessor(host, thread, { path: file.name, real, address, length, offset });
  return address;
}

/** Acts on each part of a file that is mapped as shared in a range of addresses, one after the other. */
function forMappedParts(
  { host, process, thread }: Caller,
  [at, length]: Range,
  action: (file: DiskFile, fromBytes: number, untilBytes: number) => SyscallResult,
): SyscallResult {
  let outcome: SyscallResult = 0;
  // Only Linux knows what is mapped where, because `munmap` and `mremap` cause no stop.
  for (const { from, to, rights, offset, inode } of thread.tracee.mappings()) {
    if (!rights.endsWith('s') || to <= at || from >= at + length) continue;
    const inFile = (address: number): number => offset + address - from;
    outcome = then(outcome, () => {
      const handle = host.mapped.handleOf(inode);
      if (handle === undefined) return 0;
      const file = new DiskFile(process.job.storage, handle);
      return action(file, inFile(Math.max(from, at)), inFile(Math.min(to, at + length)));
    });
  }
  return outcome;
}

function msync(caller: Caller, at: number, length: number, flags: number): SyscallResult {
  // Linux checks the arguments. The real file is only memory, so nothing else happens.
  const result = caller.thread.tracee.perform('msync', at, length, flags);
  if (result < 0 || !(flags & MS_SYNC)) return result;
  return forMappedParts(caller, [at, length], (file, fromBytes, untilBytes) =>
    file.sync({ isDataOnly: true, range: { fromBytes, untilBytes } }),
  );
}

/** Only MADV_REMOVE comes here, which punches a hole into the mapped file. */
function madvise(caller: Caller, at: number, length: number, advice: number): SyscallResult {
  const result = caller.thread.tracee.perform('madvise', at, length, advice);
  if (result < 0 || length === 0) return result;
  return forMappedParts(caller, [at, roundUp(length, PAGE_BYTES)], (file, from, until) =>
    file.allocate(from, until - from, { clears: true, reserves: false, grows: false }),
  );
}

/** Which pages are really resident differs from run to run, so all count as resident. */
function mincore({ thread, memory }: Caller, at: number, length: number, to: number): number {
  return (
    thread.tracee.perform('mincore', at, length, to) ||
    memory.write(to, Buffer.alloc(Math.ceil(length / PAGE_BYTES), 1))
  );
}

function shmget({ host }: Caller, key: number, size: number, flags: number): number {
  const [id, found] = [...host.segments].find(([, each]) => key !== IPC.PRIVATE && each.key === key) ?? [];
  if (found !== undefined) {
    if (flags & IPC.CREAT && flags & IPC.EXCL) fail('EEXIST');
    return size > found.size ? fail('EINVAL') : id!;
  }
  if (key !== IPC.PRIVATE && !(flags & IPC.CREAT)) fail('ENOENT');
  if (size <= 0) fail('EINVAL');
  if (size > MEMORY_BYTES) fail('ENOMEM');
  const made = host.nextPid();
  host.segments.set(made, { key, size, memory: newMemoryFile(host.addon, size) });
  return made;
}

function shmat({ host, process, thread: { tracee } }: Caller, id: number, at: number, flags: number): number {
  const { memory, size } = host.segments.get(id) ?? fail('EINVAL');
  const rights = flags & SHM_RDONLY ? PROT.READ : PROT.READ | PROT.WRITE;
  const how = at === 0 ? MAP.SHARED : MAP.SHARED | MAP.FIXED;
  const address = tracee.withFile(memory.path, FLAG.O_RDWR, (fd) => map(tracee, at, size, rights, how, fd));
  if (address >= 0) process.mappings.set(address, { length: size, segment: id });
  return address;
}

function shmdt({ process, thread }: Caller, at: number): number {
  const { length } = process.mappings.get(at) ?? fail('EINVAL');
  process.mappings.delete(at);
  return thread.tracee.perform('munmap', at, length);
}

function shmctl({ host, memory, process }: Caller, id: number, command: number, at: number): number {
  const segment = host.segments.get(id) ?? fail('EINVAL');
  if (command === IPC.RMID) segment.key = IPC.PRIVATE;
  if ((command & 0xff) !== IPC.STAT) return 0;
  const mappings = [...host.processes.values()].flatMap((each) => (each.hasEnded ? [] : [...each.mappings.values()]));
  const { uid, gid } = process.credentials.owner;
  const shm_perm = { key: segment.key, uid, gid, cuid: uid, cgid: gid, mode: 0o600 };
  const shm_nattch = mappings.filter((each) => each.segment === id).length;
  return memory.write(at, SHMID_DS.encode({ shm_perm, shm_segsz: segment.size, shm_nattch }));
}

export const MEMORY_CALLS: Calls = {
  mmap: ['pnxxfn', mmap],
  msync: ['pnx', msync],
  madvise: ['pni', madvise],
  mincore: ['pnp', mincore],
  shmget: ['inx', shmget],
  shmat: ['ipx', shmat],
  shmdt: ['p', shmdt],
  shmctl: ['iip', shmctl],
  // Nothing is ever swapped out in simulated time.
  mlock: ['pn', () => 0],
  mlock2: ['pnx', () => 0],
  munlock: ['pn', () => 0],
  mlockall: ['x', () => 0],
  munlockall: ['', () => 0],
  // One thread runs at a time, so every barrier holds already.
  membarrier: ['i', (_caller, command) => (command === MEMBARRIER_CMD_QUERY ? ALL_MEMBARRIER_COMMANDS : 0)],
};
