import type { Prepare } from '../storage/prepare.ts';
import { decodeHeader } from '../storage/record.ts';
import { HEADER_BYTES } from './config.ts';
import type { CheckpointBlob } from './message.ts';

/** A checkpoint begins with the header of its last entry: no later entry need exist that tells its sum or its time. */
export function headBytes(last: Prepare): Uint8Array {
  return last.record.subarray(0, HEADER_BYTES);
}

export function checkpointHead(blob: CheckpointBlob | null): ReturnType<typeof decodeHeader> {
  return blob === null ? null : decodeHeader(blob.bytes, 0);
}
