import type { Inode } from '../../kernel/inodes.ts';
import { checked, fail } from '../abi.ts';
import { type Outcome, then } from '../waiting.ts';
import { FLAG, SeekableFile } from './open-file.ts';
import type { Status } from './status.ts';
import type { Storage } from './storage.ts';

/** O_DIRECT needs offsets and lengths in whole blocks of the device. */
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
    return this.inode;
  }

  get name(): string {
    return this.storage.pathOf(this.handle);
  }

  override status(): Status {
    return checked(this.storage.files.stat(this.handle));
  }

  readAt(offset: number, length: number): Uint8Array {
    this.checkAlignment(offset, length);
    this.storage.mapped.collect(this.inode, offset, length);
    return this.storage.now(['read', this.handle, length, offset]) as Uint8Array;
  }

  override write(bytes: Uint8Array): Outcome {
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

  override writeAt(asked: number, bytes: Uint8Array): Outcome {
    const offset = this.offsetOfWrite(asked);
    this.checkAlignment(offset, bytes.length);
    return bytes.length === 0 ? 0 : this.store(offset, bytes, offset);
  }

  truncate(size: number, onlyGrows = false): Outcome {
    const finish = (): number => {
      this.storage.mapped.refresh(this.inode, 0, 0);
      return 0;
    };
    const instead = (): 0 | undefined => (onlyGrows && this.status().size >= size ? 0 : undefined);
    return this.storage.change(['ftruncate', this.handle, size], finish, instead);
  }

  sync(): Outcome {
    const { storage, handle } = this;
    storage.checked(['fsync', handle], storage.mapped.writeOut(this.inode) || undefined);
    return storage.change(['fsync', handle]);
  }

  protected override close(): void {
    this.storage.now(['close', this.handle]);
    this.storage.mapped.dropDeleted();
    this.storage.unlocked.notify();
  }

  /** Writes at an offset, whatever the flags say. A `position` of -1 also moves that of the shared kernel. */
  store(offset: number, bytes: Uint8Array, position: number): Outcome {
    const { storage, inode } = this;
    const finish = (count: number): Outcome => (this.flags & FLAG.O_DSYNC ? then(this.sync(), () => count) : count);
    storage.mapped.collect(inode, offset, bytes.length);
    const outcome = storage.change(['write', this.handle, bytes, position], finish);
    storage.mapped.refresh(inode, offset, bytes.length);
    return outcome;
  }

  private offsetOfWrite(asked: number): number {
    return this.flags & FLAG.O_APPEND ? this.status().size : asked;
  }

  private checkAlignment(offset: number, length: number): void {
    if (this.flags & FLAG.O_DIRECT && (offset % DIRECT_BYTES !== 0 || length % DIRECT_BYTES !== 0)) fail('EINVAL');
  }
}
