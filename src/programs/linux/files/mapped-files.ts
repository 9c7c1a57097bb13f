import type { Disk } from '../../../sim/disk/disk.ts';
import { isOrphan } from '../../../sim/disk/journal/journal.ts';
import { SECOND } from '../../../sim/time.ts';
import type { Agenda } from '../../kernel/agenda.ts';
import { type Closable, OPEN } from '../../kernel/calls.ts';
import type { Files } from '../../kernel/files.ts';
import type { Inode } from '../../kernel/inodes.ts';
import { fail, PAGE_BYTES } from '../abi.ts';
import type { Addon } from '../tracing/addon.ts';
import type { MemoryFile } from '../tracing/memory-file.ts';

const STEP_BYTES = 16 * PAGE_BYTES;
/** Stores are looked for so often, so that the background write-back takes them too. Each look compares whole files. */
const COLLECT_US = 30 * SECOND;
const ZEROS = Buffer.alloc(STEP_BYTES);

export function newMemoryFile(addon: Addon, size: number): MemoryFile {
  const memory = addon.memoryFile();
  memory.resize(size);
  return memory;
}

interface Copy {
  readonly memory: MemoryFile;
  /** A descriptor of the shared kernel, which follows the file through renames. */
  readonly handle: number;
  isWritable: boolean;
}

/**
 * A file that a program maps gets a copy in real memory, which acts as its page cache. Writes go to both. What a program
 * stores through a mapping is found by comparison, and becomes an unsynced write to the simulated disk.
 */
export class MappedFiles {
  private readonly addon: Addon;
  private readonly files: Files;
  private readonly disk: Disk;
  private readonly agenda: Agenda;
  private timer: Closable | undefined;
  private readonly copies = new Map<Inode, Copy>();

  constructor(addon: Addon, files: Files, disk: Disk, agenda: Agenda) {
    this.agenda = agenda;
    this.addon = addon;
    this.files = files;
    this.disk = disk;
  }

  /** The descriptor of the file whose copy has this real inode number. */
  handleOf(realInode: number): number | undefined {
    return [...this.copies.values()].find(({ memory }) => memory.realInode === realInode)?.handle;
  }

  /** Returns the real path to map. */
  map(handle: number, isWritable: boolean): string {
    const name = this.nameOf(handle);
    const inode = this.files.inode(name);
    if (!this.copies.has(inode)) {
      const size = this.disk.fileSizeBytes(name);
      const memory = newMemoryFile(this.addon, size);
      this.copies.set(inode, { memory, handle: this.files.open(name, OPEN.O_RDWR) as number, isWritable });
      if (!this.refresh(inode, 0, Math.min(size, this.disk.writtenBytes(name)))) {
        this.drop(inode);
        fail('EIO');
      }
    }
    const copy = this.copies.get(inode)!;
    copy.isWritable ||= isWritable;
    if (isWritable && this.timer === undefined) this.collectLater();
    return copy.memory.path;
  }

  private collectLater(): void {
    this.timer = this.agenda.after(COLLECT_US, () => {
      this.collectAll();
      this.collectLater();
    });
  }

  /** The disk has new contents in a range, or the file has another size. False if a sector is unreadable. */
  refresh(inode: Inode, offset: number, length: number): boolean {
    const copy = this.copies.get(inode);
    if (copy === undefined) return true;
    const { memory } = copy;
    const name = this.nameOf(copy.handle);
    memory.resize(this.disk.fileSizeBytes(name));
    for (let at = offset; at < offset + length; at += STEP_BYTES) {
      const bytes = this.disk.peekCached(name, at, Math.min(STEP_BYTES, offset + length - at));
      if (bytes === null) return false;
      const staysHole = ZEROS.equals(bytes) && memory.nextData(at) < 0;
      if (!staysHole) memory.write(bytes, at);
    }
    return true;
  }

  /** A range has become zeros on the disk. It may be gigabytes long, so the holes of the copy are passed over. */
  clear(inode: Inode, from: number, until: number): void {
    const memory = this.copies.get(inode)?.memory;
    if (memory === undefined) return;
    for (let at = memory.nextData(from); at >= 0 && at < until; at = memory.nextData(at + STEP_BYTES))
      memory.write(ZEROS.subarray(0, until - at), at);
  }

  /** Takes over what programs have stored in a range. It is in the page cache already, so no fault may refuse it. */
  collect(inode: Inode, offset = 0, length = Infinity): void {
    if (this.copies.get(inode)?.isWritable) this.files.space.unhindered(() => this.writeOut(inode, offset, length));
  }

  /** Writes to the disk what programs have changed in a range through their mappings. Returns an errno, or ''. */
  writeOut(inode: Inode, offset = 0, length = Infinity): string {
    const copy = this.copies.get(inode);
    if (!copy?.isWritable) return '';
    const { memory } = copy;
    // The thread that has truncated the file may not have run again yet.
    this.refresh(inode, 0, 0);
    const now = Buffer.allocUnsafe(STEP_BYTES);
    let at = memory.nextData(offset - (offset % PAGE_BYTES));
    for (; at >= 0 && at < offset + length; at = memory.nextData(at + STEP_BYTES)) {
      const count = memory.read(now, at);
      const before = this.disk.peekCached(this.nameOf(copy.handle), at, count);
      for (let from = 0; from < count; from += PAGE_BYTES) {
        const page = now.subarray(from, Math.min(count, from + PAGE_BYTES));
        if (before !== null && page.equals(before.subarray(from, from + PAGE_BYTES))) continue;
        const result = this.files.write(copy.handle, page, at + from);
        if (result !== page.length) return typeof result === 'string' ? result : 'EIO';
      }
    }
    return '';
  }

  collectAll(): void {
    for (const inode of this.copies.keys()) this.collect(inode);
  }

  /** Frees the disk space of deleted files that nobody has open. Their mappings live on in real memory. */
  dropDeleted(): void {
    for (const [inode, { handle }] of this.copies) {
      const name = this.nameOf(handle);
      const isUnused = isOrphan(name) && this.files.holders(name).length === 1;
      if (isUnused && this.files.journal.stateAt(name)?.names.size === 1) this.drop(inode);
    }
  }

  /** No program of the host runs any more. */
  dropAll(): void {
    this.timer?.close();
    this.timer = undefined;
    for (const inode of this.copies.keys()) this.drop(inode);
  }

  private drop(inode: Inode): void {
    const { memory, handle } = this.copies.get(inode)!;
    this.copies.delete(inode);
    memory.close();
    this.files.close(handle);
  }

  private nameOf(handle: number): string {
    return this.files.descriptors.get(handle)!.name;
  }
}
