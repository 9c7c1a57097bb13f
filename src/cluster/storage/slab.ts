const SLAB_BYTES = 65_536;

/**
 * Hands out fresh zeroed byte arrays that share large buffers: an array of more than 64 bytes with a buffer of its own
 * costs V8 ten times as much as a view. A slab lives as long as any array cut from it; nothing is handed out twice.
 */
export class ByteSlab {
  private buffer: ArrayBuffer;
  private usedBytes: number;

  constructor() {
    this.buffer = new ArrayBuffer(0);
    this.usedBytes = 0;
  }

  /** A zeroed array whose offset is a multiple of eight. */
  take(sizeBytes: number): Uint8Array {
    if (sizeBytes > SLAB_BYTES / 8) return new Uint8Array(sizeBytes);
    if (this.usedBytes + sizeBytes > this.buffer.byteLength) {
      this.buffer = new ArrayBuffer(SLAB_BYTES);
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
