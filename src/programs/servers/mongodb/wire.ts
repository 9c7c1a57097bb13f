/** The messages of MongoDB's wire protocol: OP_MSG, and the OP_QUERY with which a driver begins. */
import { BsonError, type Doc, decode, docOf, encode, type Value } from './bson.ts';

const [OP_REPLY, OP_QUERY, OP_MSG] = [1, 2_004, 2_013];
const [HAS_CHECKSUM, MORE_TO_COME] = [1, 2];
/** Where the body of an OP_MSG begins: after the header, the flags and the kind of its section. */
export const BODY_AT = 21;
export const MESSAGE_BYTES_MAX = 48_000_000;

export interface Message {
  readonly id: number;
  readonly command: Doc;
  readonly isLegacy: boolean;
  /** The client reads no reply, as with `w: 0`. */
  readonly isOneWay: boolean;
}

/** Throws a `BsonError` for bytes that are no message. Returns the opcode of a message that is not a command. */
export function parse(bytes: Buffer): Message | number {
  const id = bytes.readInt32LE(4);
  const opcode = bytes.readInt32LE(12);
  const sizeAt = (at: number): number => {
    if (at + 4 > bytes.length || bytes.readInt32LE(at) < 5) throw new BsonError('a section has a wrong length');
    return bytes.readInt32LE(at);
  };
  const documentAt = (at: number): Doc => decode(bytes.subarray(at, at + sizeAt(at)));
  if (opcode === OP_QUERY) {
    const end = bytes.indexOf(0, 20);
    const [database = '', collection] = bytes.toString('utf8', 20, end).split('.');
    if (collection !== '$cmd') return opcode;
    const query = documentAt(end + 9);
    const command = (query.has('$query') ? docOf(query.get('$query')) : query).set('$db', database);
    return { id, command, isLegacy: true, isOneWay: false };
  }
  if (opcode !== OP_MSG) return opcode;
  const flags = bytes[16] ?? 0;
  const sequences: [string, Value[]][] = [];
  let command: Doc = new Map();
  for (let at = 20; at < bytes.length - (flags & HAS_CHECKSUM ? 4 : 0); at += 1 + sizeAt(at + 1)) {
    if (bytes[at] === 0) {
      command = documentAt(at + 1);
      continue;
    }
    const nameEnd = bytes.indexOf(0, at + 5);
    const documents: Value[] = [];
    for (let next = nameEnd + 1; next <= at + sizeAt(at + 1); next += sizeAt(next)) documents.push(documentAt(next));
    sequences.push([bytes.toString('utf8', at + 5, nameEnd), documents]);
  }
  for (const [name, documents] of sequences) command.set(name, documents);
  return { id, command, isLegacy: false, isOneWay: (flags & MORE_TO_COME) !== 0 };
}

function framed(opcode: number, headBytes: number, body: object, responseTo: number): Buffer {
  const bytes = Buffer.concat([Buffer.alloc(headBytes), encode(body)]);
  bytes.writeInt32LE(bytes.length, 0);
  bytes.writeInt32LE(responseTo, 8);
  bytes.writeInt32LE(opcode, 12);
  return bytes;
}

export const request = (command: object): Buffer => framed(OP_MSG, BODY_AT, command, 0);

export function response({ id, isLegacy }: Message, reply: object): Buffer {
  if (!isLegacy) return framed(OP_MSG, BODY_AT, reply, id);
  const bytes = framed(OP_REPLY, 36, reply, id);
  // The number of documents.
  bytes.writeInt32LE(1, 32);
  return bytes;
}
