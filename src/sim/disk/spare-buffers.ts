/** More than the servers of a cluster read at once. */
const SPARE_MAX = 32;
/** A file that grows is read at a new size each time, and nobody takes those buffers again. */
const SPARE_BYTES_MAX = 16 << 20;

/**
 * Memory of large reads that processes have given back, for the next read of that size on any disk of the world. Every start
 * reads a whole journal, and fresh memory of that size costs more than the copy.
 */
export class SpareBuffers {
  private readonly spare: Uint8Array[] = [];
  private spareBytes = 0;

  /** With arbitrary content; null where there is none of that size. */
  take(sizeBytes: number): Uint8Array | null {
    const at = this.spare.findLastIndex(({ length }) => length === sizeBytes);
    if (at < 0) return null;
    this.spareBytes -= sizeBytes;
    return this.spare.splice(at, 1)[0] as Uint8Array;
  }

  give(bytes: Uint8Array): void {
    this.spare.push(bytes);
    this.spareBytes += bytes.length;
    while (this.spare.length > SPARE_MAX || this.spareBytes > SPARE_BYTES_MAX)
      this.spareBytes -= this.spare.shift()!.length;
  }
}
