const BYTES_MAX = 5;
/** A byte below this one is the last of its number. */
const HIGH_BYTE = 192;
const BASE = 256 - HIGH_BYTE;

/** Reads the numbers of one to five bytes in which HotSpot keeps most of its debug information. */
export class Packed {
  private readonly bytes: Buffer;
  private readonly lowest: number;
  private at: number;

  /** Since Java 20, no number has the byte 0. */
  constructor(bytes: Buffer, at: number, release: number) {
    this.bytes = bytes;
    this.at = at;
    this.lowest = release >= 20 ? 1 : 0;
  }

  byte(): number {
    return this.bytes.readUInt8(this.at++);
  }

  number(): number {
    let sum = 0;
    for (let index = 0; index < BYTES_MAX; index++) {
      const byte = this.byte();
      sum += (byte - this.lowest) * BASE ** index;
      if (byte < HIGH_BYTE) break;
    }
    return sum;
  }

  signed(): number {
    const value = this.number();
    return (value >>> 1) ^ -(value & 1);
  }
}
