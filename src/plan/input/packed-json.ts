import { gzipSync } from 'node:zlib';
import { withSecretsMasked } from '../publishing/data.ts';

/** For a recording, which is private, and for a page, whose writer has chosen its text. */
export function packedJson(json: string, level?: number): Buffer {
  return gzipSync(withSecretsMasked(json), { level });
}
