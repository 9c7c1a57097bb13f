import { fail } from '../abi.ts';
import type { OpenFile } from '../files/open-file.ts';

/** IORING_FILE_INDEX_ALLOC. */
export const ANY_SLOT = -1;

/** The registered files of a ring. */
export class FileSlots {
  /** The slots from which the ring itself chooses. */
  automatic = { from: 0, until: 0 };
  private files: (OpenFile | undefined)[] = [];

  get size(): number {
    return this.files.length;
  }

  /** Lets go of all files. A size of 0 means that none are registered. */
  reset(size: number): void {
    for (const file of this.files) file?.release();
    this.files = new Array(size).fill(undefined);
    this.automatic = { from: 0, until: size };
  }

  find(slot: number): OpenFile | undefined {
    return this.files[slot];
  }

  firstFree(): number {
    const slot = this.files.indexOf(undefined, this.automatic.from);
    return slot >= 0 && slot < this.automatic.until ? slot : fail('ENFILE');
  }

  check(slot: number): void {
    if (this.size === 0) fail('ENXIO');
    if (slot < 0 || slot >= this.size) fail('EINVAL');
  }

  put(slot: number, file: OpenFile | undefined): void {
    this.check(slot);
    file?.hold();
    this.files[slot]?.release();
    this.files[slot] = file;
  }
}
