import { gunzipSync } from 'node:zlib';

/** The bytes, and all that is packed in them with gzip, also inside base64. */
export function unpacked(bytes: Buffer): string {
  const text = bytes.toString('latin1');
  const inBase64 = (text.match(/H4sI[\w+/]+/g) ?? []).map((each) => unpacked(Buffer.from(each, 'base64')));
  // biome-ignore lint/suspicious/noControlCharactersInRegex: gzip begins with these bytes
  const members = [...text.matchAll(/\x1f\x8b\x08\x00/g)].map(({ index }) => inflated(bytes.subarray(index)));
  return [text, ...inBase64, ...members].join('\n');
}

/** A database may have split a value between its pages, so as much counts as can be unpacked. */
function inflated(bytes: Buffer): string {
  try {
    return gunzipSync(bytes, { finishFlush: 2 }).toString();
  } catch {
    return bytes.length < 64 ? '' : inflated(bytes.subarray(0, Math.floor(bytes.length * 0.8)));
  }
}
