/** Values of the cache that may hold secrets. Only somebody who can compute a value's key can read it. */
import { createCipheriv, createDecipheriv, hash, randomBytes } from 'node:crypto';
import { deserialize, serialize } from 'node:v8';
import { zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import { attempt } from '../../plan/attempt.ts';
import { FAST, readCached, writeCached } from '../../programs/node/cache-file.ts';

const CIPHER = 'aes-256-gcm';

interface Encrypted {
  readonly nonce: Uint8Array;
  readonly tag: Uint8Array;
  readonly bytes: Uint8Array;
}

/** The name of the file is another digest of the key. */
const cipherKeyOf = (key: string): Uint8Array => hash('sha256', `cipher ${key}`, 'buffer');

/** A value that is too large for one buffer is not kept. */
export function writeEncrypted(kind: string, key: string, value: unknown, filesMax?: number): void {
  attempt(() => {
    const nonce = randomBytes(12);
    const cipher = createCipheriv(CIPHER, cipherKeyOf(key), nonce);
    const bytes = Buffer.concat([cipher.update(zstdCompressSync(serialize(value), FAST)), cipher.final()]);
    writeCached(kind, key, { nonce, tag: cipher.getAuthTag(), bytes } satisfies Encrypted, filesMax);
  }, undefined);
}

/** Undefined if there is no such value, or if its file is damaged. */
export function readEncrypted<Value>(kind: string, key: string): Value | undefined {
  const file = readCached<Encrypted>(kind, key);
  if (file === undefined) return undefined;
  return attempt(() => {
    const decipher = createDecipheriv(CIPHER, cipherKeyOf(key), file.nonce).setAuthTag(file.tag);
    const content = Buffer.concat([decipher.update(file.bytes), decipher.final()]);
    return deserialize(zstdDecompressSync(content, { chunkSize: FAST.chunkSize }));
  }, undefined);
}
