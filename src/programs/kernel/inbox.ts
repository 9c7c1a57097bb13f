import { scale } from '../../sim/mix.ts';
import type { Site } from './calls.ts';
import { NO_BYTES, NO_EDGES, NO_SITES, type Packet } from './packet.ts';

/** libuv reads at most so much with one call. */
const READ_BYTES = 65_536;
const NEAR_BYTES = 8;
/** The end of an HTTP head or of a chunked body is this long. */
const DELIMITER_BYTES = 4;

/** The receive buffer of a TCP connection. Segments go in, in any order; a stream without boundaries comes out. */
export class Inbox {
  /** How many segments have been read to their end. */
  read = 0;
  /** How many bytes have been read. */
  offset = 0;
  /** Segments from number `read` on, with gaps. An empty one ends the stream. */
  private readonly arrived: (Uint8Array | undefined)[] = [];
  private sites = NO_SITES;
  private siteAt = 0;
  private edges = NO_EDGES;

  put({ sequence, bytes, sites, edges }: Packet): void {
    if (sequence >= this.read) this.arrived[sequence - this.read] ??= bytes;
    this.sites = sites;
    this.edges = edges;
  }

  get hasBytes(): boolean {
    return this.arrived.some((bytes) => bytes !== undefined && bytes.length > 0);
  }

  get hasEnd(): boolean {
    return this.arrived.at(-1)?.length === 0;
  }

  /** Whether any of the first `count` segments has not arrived. */
  lacks(count: number): boolean {
    for (let at = 0; at < count - this.read; at++) if (this.arrived[at] === undefined) return true;
    return false;
  }

  /** What one read would return: a count of bytes, 0 at the end of the stream, or -1 when it would have to wait. */
  readyBytes(): number {
    const { arrived } = this;
    let count = 0;
    for (let at = 0; count < READ_BYTES && arrived[at] !== undefined; at++) count += arrived[at]!.length;
    return arrived[0] === undefined ? -1 : Math.min(count, READ_BYTES);
  }

  /**
   * Where a read of `readyBytes` is cut short. A third of the cuts split the final delimiter. Half of the others are near
   * an end of the bytes or of a message among them, where lengths and delimiters are. `draw` is 32 random bits.
   */
  cut(readyBytes: number, draw: number): number {
    if (((draw >>> 14) & 0xff) % 3 === 0) return readyBytes - scale(draw, 1, Math.min(readyBytes - 1, DELIMITER_BYTES));
    const count = scale(draw, 1, draw & 1 ? readyBytes - 1 : Math.min(readyBytes - 1, NEAR_BYTES));
    const inner = draw & 1 ? [] : this.edges.filter((edge) => edge > this.offset && edge < this.offset + readyBytes);
    const edge = inner[((draw >>> 2) & 0xfff) % (inner.length + 1)];
    if (edge === undefined) return draw & 2 ? count : readyBytes - count;
    return Math.max(1, Math.min(readyBytes - 1, edge - this.offset + (draw & 2 ? count : -count)));
  }

  /** Takes at most {@link readyBytes}; with 0, the end of the stream. */
  take(count: number): Uint8Array {
    const { arrived } = this;
    const parts: Uint8Array[] = [];
    let left = count;
    do {
      const bytes = arrived[0] ?? NO_BYTES;
      if (bytes.length > left) arrived[0] = bytes.subarray(left);
      else {
        arrived.shift();
        this.read++;
      }
      parts.push(bytes.length > left ? bytes.subarray(0, left) : bytes);
      left -= bytes.length;
    } while (left > 0);
    this.offset += count;
    return parts.length === 1 ? parts[0]! : Buffer.concat(parts);
  }

  /** Where the peer wrote the `count` bytes that were taken last, by offsets within them. */
  sitesOfLast(count: number): readonly Site[] {
    const { sites, offset } = this;
    if (sites.length === 0) return sites;
    const from = offset - count;
    while ((sites[this.siteAt + 1]?.[0] ?? Infinity) <= from) this.siteAt++;
    const found: Site[] = [];
    for (let at = this.siteAt; at < sites.length && sites[at]![0] < offset; at++)
      found.push([Math.max(0, sites[at]![0] - from), sites[at]![1]]);
    return found;
  }
}
