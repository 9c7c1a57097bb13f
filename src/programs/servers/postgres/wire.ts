/** PostgreSQL's frontend/backend protocol, version 3, as far as firedrill has to read and write it. */

/** The codes by which the first message of a connection asks for something other than a session. */
export const REQUEST = { cancel: 80_877_102, ssl: 80_877_103, gss: 80_877_104 } as const;
const PROTOCOL_3 = 196_608;

export const NO_BYTES: Buffer = Buffer.alloc(0);

export const typeOf = (message: Buffer): string => String.fromCharCode(message[0]!);

export const int16 = (value: number): Buffer => Buffer.from([value >> 8, value]);
export const int32 = (value: number): Buffer => Buffer.from([value >> 24, value >> 16, value >> 8, value]);

/** A message. Each string gets its closing zero. The first message of a connection has the type ''. */
export function message(type: string, ...parts: readonly (string | Buffer)[]): Buffer {
  const body = Buffer.concat(parts.map((part) => (typeof part === 'string' ? Buffer.from(`${part}\0`) : part)));
  return Buffer.concat([Buffer.from(type), int32(body.length + 4), body]);
}

export function startupMessage(user: string, database: string): Buffer {
  return message('', int32(PROTOCOL_3), 'user', user, 'database', database, '');
}

export function startupOptions(startup: Buffer): Map<string, string> {
  const words = startup.toString('utf8', 8).split('\0');
  return new Map(words.flatMap((word, at) => (at % 2 === 0 ? [[word, words[at + 1] ?? '']] : [])));
}

export function fatalMessage(code: string, text: string): Buffer {
  return message('E', 'SFATAL', 'VFATAL', `C${code}`, `M${text}`, '');
}

/** The fields of an error by their letters: `C` is the SQLSTATE, `M` the text and `P` the position. */
export function errorFields(error: Buffer): Map<string, string> {
  const fields = error.toString('utf8', 5).split('\0');
  return new Map(fields.map((field) => [field.slice(0, 1), field.slice(1)]));
}

/** Reads the fields of one message in order. Past its end there are only zeros, so a malformed message throws nothing. */
export class Fields {
  private readonly bytes: Buffer;
  private at = 5;

  constructor(bytes: Buffer) {
    this.bytes = bytes;
  }

  int(size: 2 | 4): number {
    this.at += size;
    return this.at > this.bytes.length ? 0 : this.bytes.readIntBE(this.at - size, size);
  }

  text(): string {
    const from = this.at;
    this.at = this.bytes.indexOf(0, from) + 1 || this.bytes.length + 1;
    return this.bytes.toString('utf8', from, this.at - 1);
  }

  /** A count, and then so many items. */
  list<Item>(read: () => Item): Item[] {
    return Array.from({ length: this.int(2) & 0xffff }, read);
  }

  /** The values of a row or of parameters. */
  values(): (Buffer | null)[] {
    return this.list(() => {
      const length = this.int(4);
      return length < 0 ? null : this.bytes.subarray(this.at, (this.at += length));
    });
  }

  /** Of a row description. */
  columns(): Column[] {
    return this.list(() => {
      const name = this.text();
      this.at += 6;
      const type = this.int(4);
      this.at += 6;
      return { name, type, isBinary: this.int(2) === 1 };
    });
  }
}

export interface Column {
  readonly name: string;
  /** The OID of its type. */
  readonly type: number;
  readonly isBinary: boolean;
}

/** Cuts a stream of bytes into messages that have a type. */
export class Framer {
  /** How many bytes of an incomplete message it holds. */
  length = 0;
  private readonly parts: Buffer[] = [];
  private needed = 5;

  /** Returns the messages that are complete now. */
  add(bytes: Buffer): Buffer[] {
    this.parts.push(bytes);
    this.length += bytes.length;
    if (this.length < this.needed) return [];
    const all = this.parts.length === 1 ? bytes : Buffer.concat(this.parts);
    const messages: Buffer[] = [];
    let at = 0;
    for (; ; at += this.needed) {
      // A length below 4 is malformed. The backend gets the message, and says so.
      this.needed = at + 5 > all.length ? 5 : 1 + Math.max(4, all.readInt32BE(at + 1));
      if (at + this.needed > all.length) break;
      messages.push(all.subarray(at, at + this.needed));
    }
    this.length = all.length - at;
    this.parts.length = 0;
    if (this.length > 0) this.parts.push(all.subarray(at));
    return messages;
  }
}
