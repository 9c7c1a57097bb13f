import { StringDecoder } from 'node:string_decoder';

const LINE_LENGTH_MAX = 16 << 20;

/** Collects what a program writes into lines of JSON, and passes on each one as soon as it is whole. */
export class JsonLines {
  private readonly onLine: (line: string) => void;
  private readonly parse: (text: string) => unknown;
  private readonly decoder = new StringDecoder();
  private rest = '';

  constructor(onLine: JsonLines['onLine'], parse: JsonLines['parse'] = JSON.parse) {
    this.onLine = onLine;
    this.parse = parse;
  }

  /** Returns what is wrong with these bytes, as the end of a sentence about the program, or ''. */
  write(bytes: Uint8Array, path: string): string {
    const lines = (this.rest + this.decoder.write(Buffer.from(bytes))).split('\n');
    // Some programs write the newline by itself, and a crash may come before it.
    this.rest = this.isWhole(lines.at(-1)!) ? '' : lines.pop()!;
    if (this.rest.length > LINE_LENGTH_MAX) return `writes a line of more than 16 MiB to ${path}`;
    for (const line of lines) if (line.trim() !== '') this.onLine(line);
    return '';
  }

  private isWhole(text: string): boolean {
    try {
      return text.endsWith('}') && Boolean(this.parse(text));
    } catch {
      return false;
    }
  }
}
