/** The files that programs map. The emulated machine has no disk and no shared folder, so it gets copies in its memory. */
import { closeSync, ftruncateSync, mkdtempSync, openSync, realpathSync, rmSync, statSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { getSystemErrorName } from 'node:util';
import { UserError } from '../../../plan/user-error.ts';
import { FLAG } from '../files/open-file.ts';
import { readReal } from '../files/plain-files.ts';
import { CALL_NUMBERS } from '../tracing/call-names.ts';
import { type MemoryFile, tooManyFiles } from '../tracing/memory-file.ts';
import { CHUNK_BYTES, filled, type Link, type Passed, returned, sent, sentText } from './link.ts';

/** The copy of a real file has its path below this folder. */
const COPIES = '/copies';
const [STAT_BYTES, INODE_AT, SEEK_DATA] = [144, 8, 3];
const TEXT_STEP_BYTES = 65_536;

/** Has the server make a system call that can fail only for want of memory. */
function tellCall(link: Link, name: string, values: readonly (number | Passed)[], expected = 0): void {
  link.tell('systemCall', [CALL_NUMBERS.get(name)!, ...values], (result) => {
    if (result === expected) return;
    throw new UserError(
      `the emulated machine cannot keep a file that a program maps (${result < 0 ? getSystemErrorName(result) : 'ENOSPC'})`,
      'it has 4 GiB of memory, so run this system on x86-64',
    );
  });
}

function writeTo(link: Link, fd: number, bytes: Uint8Array, at: number): void {
  for (let done = 0; done < bytes.length; done += CHUNK_BYTES) {
    const part = bytes.subarray(done, done + CHUNK_BYTES);
    tellCall(link, 'pwrite64', [fd, sent(part), part.length, at + done], part.length);
  }
}

function unnamedFile(): number {
  const folder = mkdtempSync(join(tmpdir(), 'firedrill-memory-'));
  try {
    return openSync(join(folder, 'file'), 'w+');
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Programs map the file in the machine. A mirror outside serves firedrill, which reads executables by their paths. */
class MirroredFile implements MemoryFile {
  readonly realInode: number;
  readonly fd: number;
  /** Whether a program may have stored to it. */
  isWritable = false;
  private readonly link: Link;
  private readonly mirror = unnamedFile();
  private readonly open: Map<string, MirroredFile>;
  private readonly mirrorPath = `/proc/${process.pid}/fd/${this.mirror}`;

  constructor(link: Link, open: Map<string, MirroredFile>) {
    const status = Buffer.alloc(STAT_BYTES);
    this.link = link;
    this.open = open.set(this.mirrorPath, this);
    this.fd = link.ask('memoryFile');
    link.systemCall('fstat', this.fd, returned(status));
    this.realInode = Number(status.readBigUInt64LE(INODE_AT));
  }

  get path(): string {
    if (this.isWritable) this.updateMirror();
    return this.mirrorPath;
  }

  read(bytes: Uint8Array, at: number): number {
    let done = 0;
    for (let count = CHUNK_BYTES; count === CHUNK_BYTES; done += count) {
      const part = bytes.subarray(done, done + CHUNK_BYTES);
      count = this.link.systemCall('pread64', this.fd, filled(part), part.length, at + done);
    }
    return done;
  }

  write(bytes: Uint8Array, at: number): void {
    writeTo(this.link, this.fd, bytes, at);
    writeSync(this.mirror, bytes, 0, bytes.length, at);
  }

  resize(size: number): void {
    tellCall(this.link, 'ftruncate', [this.fd, size]);
    ftruncateSync(this.mirror, size);
  }

  nextData(at: number): number {
    return Math.max(-1, this.link.systemCall('lseek', this.fd, at, SEEK_DATA));
  }

  close(): void {
    this.open.delete(this.mirrorPath);
    tellCall(this.link, 'close', [this.fd]);
    closeSync(this.mirror);
  }

  private updateMirror(): void {
    const bytes = Buffer.allocUnsafe(TEXT_STEP_BYTES);
    for (let at = this.nextData(0); at >= 0; at = this.nextData(at + bytes.length))
      writeSync(this.mirror, bytes, 0, this.read(bytes, at), at);
  }
}

export class MachineFiles {
  private readonly link: Link;
  /** By the path of the mirror. */
  private readonly memoryFiles = new Map<string, MirroredFile>();
  /** By real path, the state of the file when it was copied. */
  private readonly copied = new Map<string, string>();
  private readonly folders = new Set<string>();

  constructor(link: Link) {
    this.link = link;
  }

  memoryFile(): MemoryFile {
    try {
      return new MirroredFile(this.link, this.memoryFiles);
    } catch (error) {
      throw Object(error).code === 'EMFILE' ? tooManyFiles() : error;
    }
  }

  /** The path in the machine of a real file, which is copied there unless it has been. */
  pathOf(path: string, flags: number): string {
    const memory = this.memoryFiles.get(path);
    if (memory !== undefined) {
      memory.isWritable ||= (flags & FLAG.O_RDWR) !== 0;
      return `/proc/1/fd/${memory.fd}`;
    }
    const status = statSync(path, { throwIfNoEntry: false });
    // The thread then gets the error that it would get outside.
    if (status === undefined) return `${COPIES}/missing${path}`;
    const { ino, size, ctimeMs } = status;
    const real = realpathSync.native(path);
    const state = [ino, size, ctimeMs].join();
    if (this.copied.get(real) !== state) this.create(COPIES + real, size, (at) => readReal(real, at, CHUNK_BYTES));
    this.copied.set(real, state);
    return COPIES + real;
  }

  /** Processes that have mapped an earlier file of this name keep it. */
  create(path: string, size: number, chunkAt: (at: number) => Uint8Array): void {
    const { link } = this;
    for (const { index } of path.matchAll(/(?<=.)\//g)) {
      const folder = path.slice(0, index);
      if (!this.folders.has(folder)) tellCall(link, 'mkdir', [sentText(folder), 0o755]);
      this.folders.add(folder);
    }
    link.tell('systemCall', [CALL_NUMBERS.get('unlink')!, sentText(path)]);
    const fd = link.systemCall('open', sentText(path), FLAG.O_WRONLY | FLAG.O_CREAT, 0o755);
    for (let at = 0; at < size; at += CHUNK_BYTES) writeTo(link, fd, chunkAt(at), at);
    tellCall(link, 'close', [fd]);
  }

  /** A file of the machine's /proc, with the real paths in the place of those of their copies. */
  procFile(pid: number, name: string): string {
    const { link } = this;
    const fd = link.systemCall('open', sentText(`/proc/${pid}/${name}`), FLAG.O_RDONLY);
    if (fd < 0) throw new Error(`cannot open /proc/${pid}/${name} in the emulated machine (${getSystemErrorName(fd)})`);
    const parts: Buffer[] = [];
    do {
      const bytes = Buffer.allocUnsafe(TEXT_STEP_BYTES);
      parts.push(bytes.subarray(0, Math.max(0, link.systemCall('read', fd, filled(bytes), bytes.length))));
    } while (parts.at(-1)!.length > 0);
    tellCall(link, 'close', [fd]);
    return Buffer.concat(parts).toString().replaceAll(` ${COPIES}/`, ' /');
  }
}
