/** Finds where the messages of HTTP/1 end. Their bytes stay as they are, so that a signed request still verifies. */

export interface Head {
  /** The request line or the status line. */
  readonly line: string;
  /** Names are in lower case. */
  readonly headers: Readonly<Record<string, string>>;
  readonly length: number;
}

const CRLF = '\r\n';

/** The bytes that one side of a connection has sent. They begin with the message that is being read. */
export class Messages {
  private buffer = Buffer.alloc(0);
  private size = 0;
  private known: Head | undefined;
  /** Of a chunked body: its whole chunks, and where the next one begins. */
  private chunks: Buffer[] = [];
  private nextChunk = 0;

  get bytes(): Buffer {
    return this.buffer.subarray(0, this.size);
  }

  push(bytes: Uint8Array): void {
    const size = this.size + bytes.length;
    if (size > this.buffer.length) this.buffer = Buffer.concat([this.bytes], 2 * size);
    this.buffer.set(bytes, this.size);
    this.size = size;
  }

  get head(): Head | undefined {
    if (this.known !== undefined) return this.known;
    const end = this.bytes.indexOf(CRLF + CRLF);
    if (end < 0) return undefined;
    const [line = '', ...fields] = this.buffer.toString('latin1', 0, end).split(CRLF);
    const pairs = fields.map((field) => /^([^:]*):?\s*(.*?)\s*$/s.exec(field)!);
    const headers = Object.fromEntries(pairs.map(([, name, value]) => [name!.toLowerCase(), value!]));
    this.nextChunk = end + 2 * CRLF.length;
    this.known = { line, headers, length: this.nextChunk };
    return this.known;
  }

  /** Whether only the end of the connection would end the body of a response. */
  get isUnframed(): boolean {
    return !this.isChunked && this.head!.headers['content-length'] === undefined;
  }

  /** The length of the message with its body, or undefined while a part of that is missing. The head must be there. */
  wholeLength(): number | undefined {
    const { headers, length } = this.head!;
    const end = this.isChunked ? this.endOfChunks() : length + Number(headers['content-length'] ?? 0);
    return end !== undefined && end <= this.size ? end : undefined;
  }

  /** Takes a message of this length away. */
  take(length: number): { readonly bytes: Buffer; readonly body: Buffer } {
    const bytes = this.buffer.subarray(0, length);
    const body = this.isChunked ? Buffer.concat(this.chunks) : bytes.subarray(this.head!.length);
    this.buffer = Buffer.from(this.bytes.subarray(length));
    this.size = this.buffer.length;
    this.known = undefined;
    this.chunks = [];
    return { bytes, body };
  }

  private get isChunked(): boolean {
    return /chunked/i.test(this.head!.headers['transfer-encoding'] ?? '');
  }

  private endOfChunks(): number | undefined {
    const { bytes } = this;
    for (;;) {
      const lineEnd = bytes.indexOf(CRLF, this.nextChunk);
      if (lineEnd < 0) return undefined;
      const size = Number.parseInt(bytes.toString('latin1', this.nextChunk, lineEnd), 16);
      if (size === 0) {
        // Trailers, such as a checksum, may follow the last chunk.
        const end = bytes.indexOf(CRLF + CRLF, lineEnd);
        return end < 0 ? undefined : end + 2 * CRLF.length;
      }
      const from = lineEnd + CRLF.length;
      if (!(size > 0 && from + size + CRLF.length <= bytes.length)) return undefined;
      this.chunks.push(bytes.subarray(from, from + size));
      this.nextChunk = from + size + CRLF.length;
    }
  }
}
