import type { ByteSlab } from '../../../sim/slab.ts';
import { read32, write32 } from '../../storage/record.ts';
import { CRC_BYTES, isSealed, seal } from './bytes.ts';

/**
 * A record of the WAL or of Raft's log. The header has the 32 bytes of RaftKV's: magic, version and type, then the numbers
 * below and the length of the data. A checksum ends it.
 */
export interface LogRecord {
  readonly version: number;
  readonly type: number;
  /** Counts the records of a log from 1. */
  readonly sequence: number;
  /** The first sequence of those that were written together with it. All before that had been synced by then. */
  readonly batch: number;
  readonly index: number;
  readonly term: number;
  readonly data: Uint8Array;
}

export interface FoundRecord extends LogRecord {
  readonly endBytes: number;
}

/** The format that the release of the runbook writes. */
export const RECORD_VERSION = 2;

const MAGIC = 0xcdab;
const HEADER_BYTES = 32;
const AT = { version: 2, type: 3, sequence: 4, batch: 8, index: 12, term: 16, length: 28 } as const;

/** Records begin at whole words, where checksums are fastest. */
function sizeOf(dataBytes: number): number {
  return HEADER_BYTES + Math.ceil(dataBytes / 4) * 4 + CRC_BYTES;
}

export function encodeRecords(records: readonly LogRecord[], slab: ByteSlab): Uint8Array {
  let sizeBytes = 0;
  for (const { data } of records) sizeBytes += sizeOf(data.length);
  const bytes = slab.take(sizeBytes);
  let at = 0;
  for (const { version, type, sequence, batch, index, term, data } of records) {
    const end = at + sizeOf(data.length);
    write32(bytes, at, MAGIC | (version << 16) | (type << 24));
    write32(bytes, at + AT.sequence, sequence);
    write32(bytes, at + AT.batch, batch);
    write32(bytes, at + AT.index, index);
    write32(bytes, at + AT.term, term);
    write32(bytes, at + AT.length, data.length);
    bytes.set(data, at + HEADER_BYTES);
    seal(bytes, at, end);
    at = end;
  }
  return bytes;
}

/**
 * The intact records of a file. After damage a reader that `searches` tries every offset. The binary's goes on behind what
 * it took for a header or a record, and finds the next one only by luck.
 */
export function readRecords(bytes: Uint8Array, searches: boolean): FoundRecord[] {
  const records: FoundRecord[] = [];
  for (let at = 0; at + HEADER_BYTES <= bytes.length;) {
    const hasMagic = (read32(bytes, at) & 0xffff) === MAGIC;
    const dataBytes = read32(bytes, at + AT.length);
    const endBytes = at + (hasMagic ? sizeOf(dataBytes) : HEADER_BYTES);
    const isIntact = hasMagic && isSealed(bytes, at, endBytes);
    if (isIntact) {
      records.push({
        version: bytes[at + AT.version]!,
        type: bytes[at + AT.type]!,
        sequence: read32(bytes, at + AT.sequence),
        batch: read32(bytes, at + AT.batch),
        index: read32(bytes, at + AT.index),
        term: read32(bytes, at + AT.term),
        data: bytes.subarray(at + HEADER_BYTES, at + HEADER_BYTES + dataBytes),
        endBytes,
      });
    }
    at = isIntact || !searches ? endBytes : at + 1;
  }
  return records;
}
