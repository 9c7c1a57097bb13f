/** Cuts what a program prints, or writes to its files, into lines. */
import { StringDecoder } from 'node:string_decoder';

/** A logger writes less at once, and in one line. */
const TEXT_BYTES_MAX = 64 << 10;

export class Lines {
  /** The unfinished line. */
  rest = '';
  private readonly decoder = new StringDecoder();

  add(bytes: Uint8Array): string[] {
    const lines = this.decoder.write(Buffer.from(bytes)).split('\n');
    lines[0] = this.rest + lines[0];
    this.rest = lines.pop()!;
    return lines;
  }

  /** For a file, which may be a log. A write with control bytes is a record of data. */
  addIfText(bytes: Uint8Array): string[] {
    if (this.rest.length + bytes.length <= TEXT_BYTES_MAX && bytes.every((byte) => byte >= 9)) return this.add(bytes);
    this.rest = '';
    return [];
  }
}
