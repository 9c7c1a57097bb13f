/**
 * Bytes that are mostly zeros, as a blank journal is: each piece begins a unit of its own, and zeros fill the rest of it.
 * To a disk they are what they stand for, but writing them costs by the pieces.
 */
export class PaddedBytes {
  readonly pieces: readonly Uint8Array[];
  readonly unitBytes: number;
  readonly length: number;

  /** Throws when a piece is longer than a unit. */
  constructor(pieces: readonly Uint8Array[], unitBytes: number) {
    for (const { length } of pieces) {
      if (length > unitBytes) throw new RangeError(`a piece of ${length} bytes does not fit a unit of ${unitBytes}`);
    }
    this.pieces = pieces;
    this.unitBytes = unitBytes;
    this.length = pieces.length * unitBytes;
  }
}

/** What a write may be given. */
export type Written = Uint8Array | PaddedBytes;

/** With every zero in its place. */
export function plainBytes(bytes: Written): Uint8Array {
  if (!(bytes instanceof PaddedBytes)) return bytes;
  const plain = new Uint8Array(bytes.length);
  for (const [unit, piece] of bytes.pieces.entries()) plain.set(piece, unit * bytes.unitBytes);
  return plain;
}
