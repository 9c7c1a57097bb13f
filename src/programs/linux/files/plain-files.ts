/** Open files that are not on the simulated disk. Reading them takes no time and meets no fault. */

import { closeSync, openSync, readSync } from 'node:fs';
import { NO_BYTES } from '../../kernel/packet.ts';
import { fail, LimitReached } from '../abi.ts';
import { DiskFile } from './disk-file.ts';
import { type Entry, FLAG, type OpenFile, SeekableFile } from './open-file.ts';
import { madeUpStatus, type Status } from './status.ts';
import type { Storage } from './storage.ts';

/** No real descriptor is kept open, so none can be left behind by a run. */
export function readReal(path: string, offset: number, length: number): Buffer {
  const bytes = Buffer.allocUnsafe(length);
  let fd = -1;
  try {
    fd = openSync(path, 'r');
    return bytes.subarray(0, readSync(fd, bytes, 0, length, offset));
  } catch (error) {
    if (Object(error).code === 'EACCES') fail('EACCES');
    throw new LimitReached(`could not read the real file ${path} (${Object(error).code})`);
  } finally {
    if (fd >= 0) closeSync(fd);
  }
}

/** A real file, or one that firedrill makes up. */
export class ReadOnlyFile extends SeekableFile {
  readonly entry: Entry;
  /** Its copy on the simulated disk, once a program has changed it. */
  copy: DiskFile | undefined;
  private readonly path: string;
  private readonly storage: Storage;
  private text: Buffer | undefined;

  constructor(storage: Storage, path: string, entry: Entry) {
    super();
    this.storage = storage;
    this.path = path;
    this.entry = entry;
    storage.copies.waiting.set(this, () => {
      this.copy = new DiskFile(storage, storage.files.hold(path, FLAG.O_RDWR)).hold();
      return this.copy.inode;
    });
  }

  get name(): string {
    return this.copy?.name ?? this.path;
  }

  override get identity(): object {
    return this.entry;
  }

  readAt(offset: number, length: number): Uint8Array {
    if (this.copy !== undefined) return this.copy.readAt(offset, length);
    const { real, status } = this.entry;
    if (status.kind === 'folder') fail('EISDIR');
    if (real !== undefined)
      return offset >= status.size ? NO_BYTES : readReal(real, offset, Math.min(length, status.size - offset));
    if (offset === 0 || this.text === undefined) this.text = Buffer.from(this.entry.text?.() ?? '');
    return this.text.subarray(offset, offset + length);
  }

  override status(): Status {
    return this.copy?.status() ?? this.entry.status;
  }

  protected override close(): void {
    this.storage.copies.waiting.delete(this);
    this.copy?.release();
  }
}

/** The file of the simulated disk that is behind an open file, if there is one. */
export function onDisk(file: OpenFile): DiskFile | undefined {
  if (file instanceof ReadOnlyFile) return file.copy;
  return file instanceof DiskFile ? file : undefined;
}

export const DEVICES: readonly string[] = ['null', 'zero', 'full', 'random', 'urandom'];
/** Linux gives no more than this to one read of random bytes. */
export const ENDLESS_READ_BYTES = 32 << 20;

export class Device extends SeekableFile {
  readonly name: string;
  private readonly random: (length: number) => Uint8Array;

  constructor(path: string, random: (length: number) => Uint8Array) {
    super();
    this.name = path;
    this.random = random;
  }

  readAt(_offset: number, asked: number): Uint8Array {
    const length = this.name === '/dev/null' ? 0 : Math.min(asked, ENDLESS_READ_BYTES);
    return this.name.endsWith('random') ? this.random(length) : new Uint8Array(length);
  }

  override write(bytes: Uint8Array): number {
    return this.name === '/dev/full' ? fail('ENOSPC') : bytes.length;
  }

  override writeAt(_offset: number, bytes: Uint8Array): number {
    return this.write(bytes);
  }

  override status(): Status {
    return madeUpStatus('device', this.name, 0o666);
  }
}
