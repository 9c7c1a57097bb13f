import { gzipSync } from 'node:zlib';
import { leavingText } from '../secrets/leaving.ts';

/** Nothing finds a secret in compressed bytes, so this is the one way to compress what is written. */
export function packedJson(json: string, level?: number): Buffer {
  return gzipSync(leavingText(json), { level });
}
