/** SQLite's interface to the operating system. It makes the calls that SQLite's own VFS for Linux makes. */
import { posix } from 'node:path';
import { type FileCall, type FileStatus, type LockMode, OPEN } from '../../kernel/calls.ts';
import { CODE, FLAG } from './codes.ts';
import { WalIndex } from './wal-index.ts';
import type { Callback, Instance } from './wasm.ts';

/** What SQLite needs of its host. */
export interface Platform {
  file(call: FileCall): unknown;
  folder(): string;
  random(): number;
  unixMs(): number;
  /** `isForOtherProcess` says that the lock for which SQLite waits is held by another process. */
  sleep(us: number, isForOtherProcess: boolean): void;
  /** A database has its texts in UTF-16. This build would take it for damaged. */
  metUtf16?(): void;
  /** By the inode of the database. All processes of a host have the same map. */
  readonly indexes: Map<number, WalIndex>;
}

/** The levels of a lock on a database, and the bytes that stand for them. */
const [NONE, SHARED, RESERVED, PENDING, EXCLUSIVE] = [0, 1, 2, 3, 4];
const [PENDING_BYTE, RESERVED_BYTE, SHARED_BYTE] = [0x4000_0000, 0x4000_0001, 0x4000_0002];
/** The locks of the WAL index lie here in the file `-shm`. There is no such file, so they are taken on the database. */
const [WAL_BYTE, WAL_LOCKS] = [120, 8];
const [SHM_UNLOCK, SHM_EXCLUSIVE] = [1, 8];
const SECTOR_BYTES = 4_096;
const POWERSAFE_OVERWRITE = 0x1000;
const HAS_MOVED = 20;
/** The header of a database, which SQLite reads first, and the place of its encoding. 1 is UTF-8. */
const [HEADER_BYTES, MAGIC, ENCODING_AT] = [100, 'SQLite format 3', 59];
const PATH_BYTES_MAX = 512;
/** The Julian day number of 1970, in milliseconds. */
const UNIX_EPOCH_MS = 210_866_760_000_000n;

interface OpenFile {
  readonly fd: number;
  readonly path: string;
  /** A new journal is durable only when its folder has been synced too. */
  syncsFolder: boolean;
  level: number;
  index: WalIndex | null;
}

const failed = (result: unknown): result is string => typeof result === 'string';

export class Vfs {
  /** The paths of the logs that are open, each as often as it is open. */
  readonly logs: string[] = [];
  private readonly instance: Instance;
  private readonly platform: Platform;
  /** By the address of SQLite's `sqlite3_file`. */
  private readonly files = new Map<number, OpenFile>();
  private readonly methods: number;
  private isHeldByOther = false;

  constructor(instance: Instance, platform: Platform) {
    this.instance = instance;
    this.platform = platform;
    this.methods = this.struct('file', this.fileMethods());
    instance.c.sqlite3_vfs_register(this.struct('vfs', this.vfsMethods()), 1);
  }

  /** To be called before SQLite runs, because another process may have changed the shared memory. */
  enter(): void {
    for (const { index } of this.files.values()) index?.moveTo(this.instance);
  }

  /** The process has ended. Its host closes the files. */
  end(): void {
    for (const { index } of this.files.values()) index?.detach(this.instance);
    this.files.clear();
  }

  private struct(name: string, words: readonly (number | Callback)[]): number {
    const values = words.map((word, at) => (typeof word === 'number' ? word : this.instance.pointer(name + at, word)));
    return this.instance.allocate(new Uint8Array(Int32Array.from(values).buffer));
  }

  private put(at: number, value: number): number {
    this.instance.heap.writeInt32LE(value, at);
    return CODE.OK;
  }

  private putLong(at: number, value: bigint): number {
    this.instance.heap.writeBigInt64LE(value, at);
    return CODE.OK;
  }

  /** `sqlite3_vfs`, version 2. */
  private vfsMethods(): (number | Callback)[] {
    const { instance, platform } = this;
    const pathAt = (name: number): string => instance.text(name)!;
    const exists = (name: number): boolean => {
      const status = platform.file(['stat', pathAt(name)]) as FileStatus | string;
      return !failed(status) && status.size > 0;
    };
    const randomness = (_: number, size: number, to: number): number => {
      for (let at = 0; at < size; at++) instance.heap[to + at] = platform.random();
      return size;
    };
    return [
      ...[2, 4, PATH_BYTES_MAX, 0, instance.allocate('firedrill'), 0],
      ['iiiii', (_, name, id, flags, flagsTo) => this.open(instance.text(name), id, flags, flagsTo)],
      ['iii', (_, name, syncsFolder) => this.remove(pathAt(name), syncsFolder !== 0)],
      ['iiii', (_, name, __, to) => this.put(to, Number(exists(name)))],
      ['iiii', (_, name, size, to) => this.fullPath(pathAt(name), size, to)],
      ...[0, 0, 0, 0],
      ['iii', randomness],
      ['ii', (_, us) => platform.sleep(us, this.isHeldByOther)],
      0,
      ['iii', () => 0],
      ['ii', (_, to) => this.putLong(to, BigInt(platform.unixMs()) + UNIX_EPOCH_MS)],
    ];
  }

  /** `sqlite3_io_methods`, version 2. */
  private fileMethods(): (number | Callback)[] {
    const { platform } = this;
    const file = (id: number): OpenFile => this.files.get(id)!;
    const size = (id: number, to: number): number => {
      const status = platform.file(['stat', file(id).fd]) as FileStatus | string;
      return failed(status) ? CODE.IOERR_FSTAT : this.putLong(to, BigInt(status.size));
    };
    const isReserved = (id: number): boolean =>
      file(id).level > SHARED || this.lockBytes(file(id), 'test', RESERVED_BYTE) !== CODE.OK;
    const modeOf = (flags: number): LockMode =>
      flags & SHM_UNLOCK ? 'unlock' : flags & SHM_EXCLUSIVE ? 'write' : 'read';
    return [
      2,
      ['i', (id) => this.close(id)],
      ['iiij', (id, to, length, at) => this.read(file(id), to, length, at)],
      ['iiij', (id, from, length, at) => this.write(file(id), from, length, at)],
      ['ij', (id, length) => (failed(platform.file(['ftruncate', file(id).fd, length])) ? CODE.IOERR_TRUNCATE : 0)],
      ['ii', (id) => this.sync(file(id))],
      ['ii', size],
      ['ii', (id, level) => this.lock(file(id), level)],
      ['ii', (id, level) => this.unlock(file(id), level)],
      ['ii', (id, to) => this.put(to, Number(isReserved(id)))],
      ['iii', (id, what, to) => (what === HAS_MOVED ? this.put(to, Number(this.hasMoved(file(id)))) : CODE.NOTFOUND)],
      ['i', () => SECTOR_BYTES],
      ['i', () => POWERSAFE_OVERWRITE],
      ['iiiii', (id, region, _, extend, to) => this.map(file(id), region, extend !== 0, to)],
      ['iiii', (id, first, count, flags) => this.lockBytes(file(id), modeOf(flags), WAL_BYTE + first, count)],
      ['iv', () => {}],
      ['ii', (id) => this.unmap(file(id))],
    ];
  }

  /** The journal lies beside the file to which a link leads. */
  private fullPath(name: string, size: number, to: number): number {
    const given = posix.resolve(this.platform.folder(), name);
    const real = (path: string) => (this.platform.file(['realpath', path]) as { path?: string }).path;
    const path = real(given) ?? posix.join(real(posix.dirname(given)) ?? posix.dirname(given), posix.basename(given));
    if (Buffer.byteLength(path) >= size) return CODE.CANTOPEN;
    this.instance.heap.write(`${path}\0`, to);
    return CODE.OK;
  }

  private open(name: string | null, id: number, flags: number, flagsTo: number): number {
    const { platform } = this;
    this.put(id, 0);
    const path = name ?? `/tmp/etilqs_${(platform.random() >>> 0).toString(16)}`;
    const how = (flags & FLAG.READWRITE ? OPEN.O_RDWR : OPEN.O_RDONLY) | (flags & FLAG.CREATE ? OPEN.O_CREAT : 0);
    const fd = platform.file(['open', path, how]) as number | string;
    if (failed(fd)) return CODE.CANTOPEN;
    if (flags & FLAG.DELETEONCLOSE) platform.file(['unlink', path]);
    if (flags & FLAG.WAL) this.logs.push(path);
    const isJournal = (flags & (FLAG.MAIN_JOURNAL | FLAG.SUPER_JOURNAL | FLAG.WAL)) !== 0;
    this.files.set(id, { fd, path, syncsFolder: isJournal && (flags & FLAG.CREATE) !== 0, level: NONE, index: null });
    if (flagsTo !== 0) this.put(flagsTo, flags);
    return this.put(id, this.methods);
  }

  private close(id: number): number {
    const file = this.files.get(id)!;
    this.unmap(file);
    this.files.delete(id);
    if (this.logs.includes(file.path)) this.logs.splice(this.logs.indexOf(file.path), 1);
    this.platform.file(['close', file.fd]);
    return CODE.OK;
  }

  /** SQLite does not write to a database that has been deleted or renamed, because nobody would find its journal. */
  private hasMoved({ fd, path }: OpenFile): boolean {
    const [own, named] = [fd, path].map((each) => Object(this.platform.file(['stat', each])).ino);
    return own !== named;
  }

  private remove(path: string, syncsFolder: boolean): number {
    const result = this.platform.file(['unlink', path]);
    if (failed(result)) return result === 'ENOENT' ? CODE.IOERR_DELETE_NOENT : CODE.IOERR_DELETE;
    return syncsFolder && !this.syncFolder(path) ? CODE.IOERR_DIR_FSYNC : CODE.OK;
  }

  private read({ fd }: OpenFile, to: number, length: number, at: number): number {
    const bytes = this.platform.file(['read', fd, length, at]) as Uint8Array | string;
    // SQLite takes EIO from a read for a damaged file system.
    if (failed(bytes)) return CODE.IOERR_CORRUPTFS;
    this.instance.heap.fill(0, to + bytes.length, to + length).set(bytes, to);
    const isHeader = length === HEADER_BYTES && this.instance.heap.toString('latin1', to, to + MAGIC.length) === MAGIC;
    if (isHeader && bytes[ENCODING_AT]! > 1) this.platform.metUtf16?.();
    return bytes.length < length ? CODE.IOERR_SHORT_READ : CODE.OK;
  }

  private write({ fd }: OpenFile, from: number, length: number, at: number): number {
    for (let done = 0; done < length;) {
      const bytes = new Uint8Array(this.instance.heap.buffer, from + done, length - done);
      const count = this.platform.file(['write', fd, bytes, at + done]) as number | string;
      if (failed(count)) return count === 'ENOSPC' ? CODE.FULL : CODE.IOERR_WRITE;
      done += count;
    }
    return CODE.OK;
  }

  private sync(file: OpenFile): number {
    if (failed(this.platform.file(['fsync', file.fd]))) return CODE.IOERR_FSYNC;
    if (file.syncsFolder) this.syncFolder(file.path);
    file.syncsFolder = false;
    return CODE.OK;
  }

  private syncFolder(path: string): boolean {
    const { platform } = this;
    const fd = platform.file(['open', posix.dirname(path), OPEN.O_RDONLY]) as number | string;
    if (failed(fd)) return true;
    const result = platform.file(['fsync', fd]);
    platform.file(['close', fd]);
    return !failed(result);
  }

  private lockBytes({ fd }: OpenFile, mode: LockMode, from: number, count = 1): number {
    const result = this.platform.file(['lock', fd, mode, from, count]);
    // Nobody can write a file that is still the project's, so any lock on it is granted.
    if (!failed(result) || result === 'EROFS') return CODE.OK;
    this.isHeldByOther = result === 'EAGAIN';
    return result === 'EAGAIN' || result === 'EDEADLK' ? CODE.BUSY : CODE.IOERR_LOCK;
  }

  private lock(file: OpenFile, level: number): number {
    if (level <= file.level) return CODE.OK;
    let code: number;
    if (level === SHARED) {
      code = this.lockBytes(file, 'test', PENDING_BYTE) || this.lockBytes(file, 'read', SHARED_BYTE);
    } else if (level === RESERVED) code = this.lockBytes(file, 'write', RESERVED_BYTE);
    else {
      // A writer that waits for the readers keeps new ones out.
      if (file.level === RESERVED && this.lockBytes(file, 'write', PENDING_BYTE) === CODE.OK) file.level = PENDING;
      code = this.lockBytes(file, 'write', SHARED_BYTE);
    }
    if (code === CODE.OK) file.level = level;
    return code;
  }

  private unlock(file: OpenFile, level: number): number {
    if (level >= file.level) return CODE.OK;
    if (level === SHARED && file.level === EXCLUSIVE) this.lockBytes(file, 'read', SHARED_BYTE);
    file.level = level;
    return this.lockBytes(file, 'unlock', PENDING_BYTE, level === SHARED ? 2 : 3);
  }

  private map(file: OpenFile, region: number, extend: boolean, to: number): number {
    const { instance, platform } = this;
    if (file.index === null) {
      const status = platform.file(['stat', file.fd]) as FileStatus | string;
      if (failed(status)) return CODE.IOERR_FSTAT;
      file.index = platform.indexes.get(status.ino) ?? new WalIndex();
      platform.indexes.set(status.ino, file.index);
      file.index.attach(instance);
    }
    return this.put(to, file.index.map(instance, region, extend));
  }

  private unmap(file: OpenFile): number {
    if (file.index === null) return CODE.OK;
    this.lockBytes(file, 'unlock', WAL_BYTE, WAL_LOCKS);
    file.index.detach(this.instance);
    file.index = null;
    return CODE.OK;
  }
}
