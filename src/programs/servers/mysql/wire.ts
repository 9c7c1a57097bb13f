/** The packets of MySQL's client protocol. */

export const COMMAND = {
  quit: 0x01,
  useDatabase: 0x02,
  query: 0x03,
  ping: 0x0e,
  changeUser: 0x11,
  prepare: 0x16,
  execute: 0x17,
  sendLongData: 0x18,
  closeStatement: 0x19,
  resetStatement: 0x1a,
  setOption: 0x1b,
  fetch: 0x1c,
  resetConnection: 0x1f,
} as const;

export const CAN = {
  nameDatabase: 1 << 3,
  compress: (1 << 5) | (1 << 26),
  protocol41: 1 << 9,
  tls: 1 << 11,
  secureLogin: 1 << 15,
  multiStatements: 1 << 16,
  multiResults: 1 << 17,
  plugins: 1 << 19,
  longPassword: 1 << 21,
  queryAttributes: 1 << 27,
} as const;

/** Connection attributes, and all from bit 24 on, such as query attributes and results without EOF packets. Drivers do without. */
export const NOT_OFFERED = CAN.compress | (1 << 20) | (0xff << 24);
export const STATUS = { inTransaction: 1, autocommit: 2, moreResults: 8 } as const;
export const [UTF8MB4, BINARY] = [255, 63];
export const NO_BYTES: Buffer = Buffer.alloc(0);
/** A longer message goes on in the next packet. */
const PAYLOAD_MAX = 0xff_ffff;

export function packet(sequence: number, ...parts: readonly (Uint8Array | readonly number[] | string)[]): Buffer {
  const payload = Buffer.concat(parts.map((part) => Buffer.from(part as string)));
  const pieces: Buffer[] = [];
  for (let at = 0; at <= payload.length; at += PAYLOAD_MAX) {
    const piece = payload.subarray(at, at + PAYLOAD_MAX);
    pieces.push(int(piece.length, 3), Buffer.of(sequence++), piece);
  }
  return Buffer.concat(pieces);
}

export function int(value: number, size: number): Buffer {
  const bytes = Buffer.alloc(size);
  bytes.writeUIntLE(value >>> 0, 0, size);
  return bytes;
}

export const errorPacket = (sequence: number, code: number, state: string, text: string): Buffer =>
  packet(sequence, [0xff], int(code, 2), state && `#${state}`, text);

/** The message that begins at `from`, and where it ends. Undefined while a part of it is missing. */
export function messageAt(bytes: Buffer, from = 0): { payload: Buffer; end: number } | undefined {
  const pieces: Buffer[] = [];
  for (let at = from; at + 4 <= bytes.length;) {
    const size = bytes.readUIntLE(at, 3);
    pieces.push(bytes.subarray(at + 4, (at += 4 + size)));
    if (at <= bytes.length && size < PAYLOAD_MAX)
      return { payload: pieces.length === 1 ? pieces[0]! : Buffer.concat(pieces), end: at };
  }
  return undefined;
}

/** Reads the fields of one message, in order. Beyond its end they are empty, so that no client can make it throw. */
export class Fields {
  private readonly payload: Buffer;
  private at: number;

  constructor(payload: Buffer, at = 0) {
    this.payload = payload;
    this.at = at;
  }

  bytes(size = Infinity): Buffer {
    return this.payload.subarray(this.at, (this.at += size));
  }

  int(size: number): number {
    return this.bytes(size).reduceRight((sum, byte) => sum * 256 + byte, 0);
  }

  /** A length-encoded integer, or -1 for NULL. */
  count(): number {
    const first = this.int(1);
    return first < 0xfb ? first : first === 0xfb ? -1 : this.int([2, 3, 8][first - 0xfc] ?? 0);
  }

  value(): Buffer | null {
    const size = this.count();
    return size < 0 ? null : this.bytes(size);
  }

  /** It ends with a zero byte. */
  text(): string {
    const end = this.payload.indexOf(0, this.at);
    const text = this.bytes(end < 0 ? Infinity : end - this.at).toString();
    this.at++;
    return text;
  }
}

export interface Login {
  readonly flags: number;
  readonly charset: number;
  readonly user: string;
  readonly hasPassword?: boolean;
  readonly database: string;
}

export function loginIn(payload: Buffer): Login {
  const fields = new Fields(payload);
  const [flags, , charset, , user] = [fields.int(4), fields.int(4), fields.int(1), fields.bytes(23), fields.text()];
  const size = flags & CAN.longPassword ? fields.count() : flags & CAN.secureLogin ? fields.int(1) : undefined;
  const hasPassword = (size === undefined ? fields.text() : fields.bytes(size)).length > 1;
  return { flags, charset, user, hasPassword, database: flags & CAN.nameDatabase ? fields.text() : '' };
}

export function loginPacket(
  { flags, charset, user, database }: Login,
  proof: Buffer = NO_BYTES,
  plugin = 'caching_sha2_password',
): Buffer {
  const own = (flags & ~(NOT_OFFERED | CAN.tls)) | CAN.protocol41 | CAN.secureLogin | CAN.plugins | CAN.nameDatabase;
  const head = [int(own, 4), int(0, 4), [charset], Buffer.alloc(23)];
  return packet(1, ...head, `${user}\0`, [proof.length], proof, `${database}\0${plugin}\0`);
}

export interface Column {
  readonly name: string;
  readonly type: number;
  readonly isUnsigned: boolean;
  readonly charset: number;
}

/** What one statement has returned. The rows are still encoded. */
export interface Result {
  readonly columns: readonly Column[];
  readonly rows: readonly Buffer[];
  readonly affected: number;
  readonly insertId: number;
}

export interface Failure {
  readonly code: number;
  readonly state: string;
  readonly message: string;
}

export interface Answer {
  readonly results: readonly Result[];
  readonly error: Failure | undefined;
  /** The bits of `STATUS` after the last result. */
  readonly status: number | undefined;
}

export function failureIn(payload: Buffer | undefined): Failure | undefined {
  if (payload?.[0] !== 0xff) return undefined;
  const state = payload[3] === 0x23 ? payload.toString('latin1', 4, 9) : '';
  return { code: payload.readUInt16LE(1), state, message: payload.toString('utf8', state === '' ? 3 : 9) };
}

/** The reply to a query, an execution or a command that gets a plain OK. */
export function answerIn(bytes: Buffer): Answer {
  const results: Result[] = [];
  let [at, status]: [number, number?] = [0];
  const next = (): Buffer | undefined => {
    const message = messageAt(bytes, at);
    at = message?.end ?? at;
    return message?.payload;
  };
  const untilEof = (): Buffer[] => {
    const list: Buffer[] = [];
    for (let before = at, payload = next(); payload !== undefined; before = at, payload = next()) {
      if (payload[0] === 0xff) at = before;
      else if (payload[0] === 0xfe && payload.length < 9) status = payload.readUInt16LE(3);
      else if (list.push(payload)) continue;
      break;
    }
    return list;
  };
  for (let head = next(); head !== undefined; head = next()) {
    if (head[0] === 0xff) return { results, error: failureIn(head), status };
    if (head[0] === 0) {
      const fields = new Fields(head, 1);
      results.push({ columns: [], rows: [], affected: fields.count(), insertId: fields.count() });
      status = fields.int(2);
    } else results.push({ columns: untilEof().map(columnIn), rows: untilEof(), affected: 0, insertId: 0 });
  }
  return { results, error: undefined, status };
}

function columnIn(payload: Buffer): Column {
  const fields = new Fields(payload);
  const names = Array.from({ length: 6 }, () => fields.value());
  const [, charset, , type, flags] = [fields.count(), fields.int(2), fields.int(4), fields.int(1), fields.int(2)];
  return { name: String(names[4]), type, isUnsigned: (flags & 32) !== 0, charset };
}

/** A row of the text protocol. */
export function valuesIn(row: Buffer, columns: readonly Column[]): (Buffer | null)[] {
  const fields = new Fields(row);
  return columns.map(() => fields.value());
}
