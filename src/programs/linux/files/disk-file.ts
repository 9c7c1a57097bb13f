import type { SyncScope } from '../../../sim/disk/sector.ts';
import type { Allocation } from '../../kernel/calls.ts';
import { scopeOfWrite } from '../../kernel/file-requests.ts';
import type { Inode } from '../../kernel/inodes.ts';
import { checked, fail } from '../abi.ts';
import { type SyscallResult, then } from '../waiting.ts';
import { FLAG, SeekableFile } from './open-file.ts';
import { type Status, withPipes } from './status.ts';
import type { Storage } from './storage.ts';

/** O_DIRECT needs offsets, lengths and addresses in whole blocks of the device. */
const DIRECT_BYTES = 512;

/** A file or a folder on the simulated disk. */
export class DiskFile extends SeekableFile {
  /** Its descriptor in the shared kernel. */
  readonly handle: number;
  readonly inode: Inode;
  private readonly storage: Storage;

  constructor(storage: Storage, handle: number) {
    super();
    const { files } = storage;
    this.storage = storage;
    this.handle = handle;
    this.inode = files.inode(files.descriptors.get(handle)!.name);
  }

  override get identity(): object {
    return this.storage.copies.identityOf(this.inode);
  }

  get name(): string {
    return this.storage.pathOf(this.handle);
  }

  override status(): Status {
    return withPipes(checked(this.storage.files.stat(this.handle)));
  }

  readAt(offset: number, length: number): Uint8Array {
    this.checkAlignment(offset, length);
    this.storage.mapped.collect(this.inode, offset, length);
    if (this.flags & FLAG.O_DIRECT) {
      this.storage.files.journal.noteDirectRead(this.name, { fromBytes: offset, untilBytes: offset + length });
      this.dropCleanPages();
    }
    return this.storage.now(['read', this.handle, length, offset]) as Uint8Array;
  }

  override write(bytes: Uint8Array): SyscallResult {
    if (bytes.length === 0) return 0;
    const offset = this.offsetOfWrite(this.position);
    this.checkAlignment(offset, bytes.length);
    // The position moves at once by what the cache took, because another thread may write while this one waits.
    const shared = this.storage.files.descriptors.get(this.handle)!;
    shared.position = offset;
    const outcome = this.store(offset, bytes, -1);
    this.position = shared.position;
    return outcome;
  }

  override writeAt(asked: number, bytes: Uint8Array): SyscallResult {
    const offset = this.offsetOfWrite(asked);
    this.checkAlignment(offset, bytes.length);
    return bytes.length === 0 ? 0 : this.store(offset, bytes, offset);
  }

  truncate(size: number): SyscallResult {
    const { storage, inode } = this;
    // A truncation may write its last page back, with what a program has stored there.
    storage.mapped.collect(inode, size, 1);
    return storage.change(['ftruncate', this.handle, size], () => {
      storage.mapped.refresh(inode, 0, 0);
      return 0;
    });
  }

  allocate(offset: number, length: number, how: Allocation): SyscallResult {
    const { storage, inode } = this;
    storage.mapped.collect(inode, offset, length);
    return storage.change(['fallocate', this.handle, offset, length, how], () => {
      storage.mapped.refresh(inode, 0, 0);
      if (how.clears) storage.mapped.clear(inode, offset, Math.min(offset + length, this.status().size));
      return 0;
    });
  }

  sync(scope: SyncScope = {}): SyscallResult {
    const { storage, handle } = this;
    const { fromBytes = 0, untilBytes = Infinity } = scope.range ?? {};
    storage.checked(
      ['fsync', handle],
      storage.mapped.writeOut(this.inode, fromBytes, untilBytes - fromBytes) || undefined,
    );
    return storage.change(['fsync', handle, scope]);
  }

  /** Hands a range to the device, whose own cache a power loss still empties. */
  writeToDevice(fromBytes: number, untilBytes: number): void {
    this.storage.files.journal.noteInDevice(this.name, { range: { fromBytes, untilBytes } });
  }

  /** Only after a failed write-back can a clean page differ from the device. */
  dropCleanPages(): void {
    const state = this.storage.files.journal.stateAt(this.name);
    if (state !== undefined && state.errors > 0) this.storage.host.machine.disk.faults.evictFile(state.file);
  }

  protected override close(): void {
    this.storage.now(['close', this.handle]);
    this.storage.mapped.dropDeleted();
    this.storage.unlocked.notify();
  }

  /** A `position` of -1 also moves that of the shared kernel. */
  private store(offset: number, bytes: Uint8Array, position: number): SyscallResult {
    const { storage, inode } = this;
    const finish = (count: number): SyscallResult => {
      if (this.flags & FLAG.O_DSYNC) return then(this.sync(scopeOfWrite(this.flags, offset, count)), () => count);
      if (this.flags & FLAG.O_DIRECT) this.writeToDevice(offset, offset + count);
      return count;
    };
    storage.mapped.collect(inode, offset, bytes.length);
    const write = (): SyscallResult => storage.change(['write', this.handle, bytes, position], finish);
    const outcome = this.flags & FLAG.O_DIRECT ? storage.files.journal.directly(this.name, write) : write();
    storage.mapped.refresh(inode, offset, bytes.length);
    return outcome;
  }

  offsetOfWrite(asked: number): number {
    return this.flags & FLAG.O_APPEND ? this.status().size : asked;
  }

  checkAlignment(offset: number, length: number): void {
    if (this.flags & FLAG.O_DIRECT && (offset % DIRECT_BYTES !== 0 || length % DIRECT_BYTES !== 0)) fail('EINVAL');
  }
}
