/** More than the servers of a cluster read at once. */
const SPARE_MAX = 32;

/**
 * Memory of large reads that processes have given back, for the next read of that size on any disk of the world. Every start
 * reads a whole journal, and fresh memory of that size costs more than the copy.
 */
export class SpareBuffers {
  private readonly spare: Uint8Array[] = [];

  /** With arbitrary content; null where there is none of that size. */
  take(sizeBytes: number): Uint8Array | null {
    const at = this.spare.findLastIndex(({ length }) => length === sizeBytes);
    return at < 0 ? null : (this.spare.splice(at, 1)[0] as Uint8Array);
  }

  give(bytes: Uint8Array): void {
    if (this.spare.push(bytes) > SPARE_MAX) this.spare.shift();
  }
}
