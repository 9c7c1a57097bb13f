/** Many processes end before they have needed much, so each slab is twice as large as the one before. */
const SLAB_BYTES_MIN = 2_048;
const SLAB_BYTES_MAX = 65_536;

/**
 * Hands out fresh zeroed byte arrays that share large buffers: an array of more than 64 bytes with a buffer of its own
 * costs V8 ten times as much as a view. A slab lives as long as any array cut from it; nothing is handed out twice.
 */
export class ByteSlab {
  private buffer: ArrayBuffer;
  private sizeBytes = 0;
  private usedBytes: number;

  constructor() {
    this.buffer = new ArrayBuffer(0);
    this.usedBytes = 0;
  }

  /** A zeroed array whose offset is a multiple of eight. */
  take(sizeBytes: number): Uint8Array {
    if (sizeBytes > SLAB_BYTES_MAX / 8) return new Uint8Array(sizeBytes);
    if (this.usedBytes + sizeBytes > this.sizeBytes) {
      this.sizeBytes = Math.min(SLAB_BYTES_MAX, Math.max(SLAB_BYTES_MIN, 2 * this.sizeBytes, 8 * sizeBytes));
      this.buffer = new ArrayBuffer(this.sizeBytes);
      this.usedBytes = 0;
    }
    const bytes = new Uint8Array(this.buffer, this.usedBytes, sizeBytes);
    this.usedBytes += (sizeBytes + 7) & ~7;
    return bytes;
  }
}

/** The parts one after the other, in an array of `slab` where one is given. */
export function joined(parts: readonly Uint8Array[], slab?: ByteSlab): Uint8Array {
  const sizeBytes = parts.reduce((sum, part) => sum + part.length, 0);
  const bytes = slab?.take(sizeBytes) ?? new Uint8Array(sizeBytes);
  let at = 0;
  for (const part of parts) {
    bytes.set(part, at);
    at += part.length;
  }
  return bytes;
}
