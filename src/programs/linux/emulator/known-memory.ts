/** Memory of a stopped thread that has come from the emulated machine already, and need not be asked for again. */
import { PAGE_BYTES } from '../abi.ts';
import { roundUp } from '../struct.ts';
import { filled, type Link } from './link.ts';

/** The address and the length before each part of what the server has read ahead. */
const RANGE_BYTES = 16;
/** A debugger may read much at one stop. */
const PARTS_MAX = 16;

export class KnownMemory {
  private readonly link: Link;
  private pid = 0;
  /** Any other request may have changed the memory, so the parts hold only while the link's count is this. */
  private requests = 0;
  private parts: { readonly address: number; readonly bytes: Buffer }[] = [];

  constructor(link: Link) {
    this.link = link;
  }

  /** Takes what the server has sent with a stop. It keeps `ahead` until the next request. */
  take(pid: number, ahead: Buffer): void {
    this.begin(pid);
    for (let at = 0; at < ahead.length;) {
      const [address, length] = [ahead.readDoubleLE(at), ahead.readDoubleLE(at + 8)];
      at += RANGE_BYTES;
      this.parts.push({ address, bytes: ahead.subarray(at, at + length) });
      at += roundUp(length, 8);
    }
  }

  /** False if the range is unknown, and is not within one readable page either. Small reads mostly come in groups. */
  read(pid: number, address: number, to: Uint8Array, length: number): boolean {
    const { link } = this;
    if (pid !== this.pid || link.requests !== this.requests) this.begin(pid);
    let part = this.parts.find(
      (each) => each.address <= address && address + length <= each.address + each.bytes.length,
    );
    if (part === undefined) {
      const offset = address % PAGE_BYTES;
      if (address <= 0 || offset + length > PAGE_BYTES) return false;
      part = { address: address - offset, bytes: Buffer.allocUnsafe(PAGE_BYTES) };
      if (link.ask('copy', pid, part.address, filled(part.bytes), PAGE_BYTES, 0) !== PAGE_BYTES) return false;
      this.requests = link.requests;
      this.parts = [part, ...this.parts.slice(0, PARTS_MAX)];
    }
    part.bytes.copy(to, 0, address - part.address, address - part.address + length);
    return true;
  }

  private begin(pid: number): void {
    this.pid = pid;
    this.requests = this.link.requests;
    this.parts = [];
  }
}
