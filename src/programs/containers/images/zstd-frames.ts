/** Node's zstd stream ends after one frame, and a file may have many (RFC 8878, section 3). */
import { closeSync, createReadStream, fstatSync, openSync, readSync } from 'node:fs';
import { pipeline } from 'node:stream';
import { createZstdDecompress } from 'node:zlib';

const FRAME_MAGIC = 0xfd2f_b528;
/** The last four bits of this one are free. */
const SKIPPABLE_MAGIC = 0x184d_2a50;
const RLE_BLOCK = 1;

type Read = (at: number, length: number) => number;

const isSkippable = (magic: number): boolean => magic >>> 4 === SKIPPABLE_MAGIC >>> 4;
const failure = (code: string, message: string): Error => Object.assign(new Error(message), { code });

export function isZstd(head: Buffer): boolean {
  return head.length >= 4 && (head.readUInt32LE() === FRAME_MAGIC || isSkippable(head.readUInt32LE()));
}

/** Follows the headers of the frame's blocks, without decompressing them. */
function endOfFrame(read: Read, start: number): number {
  const flags = read(start + 4, 1);
  const isSingleSegment = (flags & 0x20) !== 0;
  const windowBytes = isSingleSegment ? 0 : 1;
  const dictionaryBytes = [0, 1, 2, 4][flags & 3]!;
  const sizeBytes = [isSingleSegment ? 1 : 0, 2, 4, 8][flags >> 6]!;
  const checksumBytes = flags & 4 ? 4 : 0;
  let at = start + 5 + windowBytes + dictionaryBytes + sizeBytes;
  for (let isLast = false; !isLast;) {
    const header = read(at, 3);
    isLast = (header & 1) === 1;
    at += 3 + (((header >> 1) & 3) === RLE_BLOCK ? 1 : header >> 3);
  }
  return at + checksumBytes;
}

/** The decompressed bytes of all frames. Its errors have the codes of zlib's. */
export async function* zstdChunks(path: string, chunkSize: number): AsyncGenerator<Buffer> {
  const fd = openSync(path, 'r');
  const { size } = fstatSync(fd);
  const read: Read = (at, length) => {
    const bytes = Buffer.alloc(4);
    if (readSync(fd, bytes, 0, length, at) < length) throw failure('Z_BUF_ERROR', 'unexpected end of file');
    return bytes.readUInt32LE();
  };
  try {
    for (const [start, end] of framesOf(read, size)) {
      const frame = createReadStream(path, { start, end: end - 1, highWaterMark: chunkSize });
      yield* pipeline(frame, createZstdDecompress({ chunkSize }), () => {});
    }
  } finally {
    closeSync(fd);
  }
}

/** Where the frames with data begin and end. */
function* framesOf(read: Read, size: number): Generator<[start: number, end: number]> {
  for (let start = 0, end = 0; start < size; start = end) {
    const magic = read(start, 4);
    if (magic !== FRAME_MAGIC && !isSkippable(magic)) throw failure('ZSTD_error_prefix_unknown', 'unknown frame');
    end = isSkippable(magic) ? start + 8 + read(start + 4, 4) : endOfFrame(read, start);
    if (end > size) throw failure('Z_BUF_ERROR', 'unexpected end of file');
    if (!isSkippable(magic)) yield [start, end];
  }
}
