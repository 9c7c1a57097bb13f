/**
 * Takes saved disks from one process to another through the cache. A server writes its passwords and keys to its disk, in
 * forms that no search would recognise. So the file is encrypted, and its key is never stored.
 */
import { createCipheriv, createDecipheriv, hash, randomBytes, randomUUID } from 'node:crypto';
import { deserialize, serialize } from 'node:v8';
import { zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import type { DisksKey } from '../../campaign/workers/known-systems.ts';
import { attempt } from '../../plan/attempt.ts';
import { FAST, readCached, removeCached, writeCached } from '../../programs/node/cache-file.ts';
import type { Saved } from '../boot/disk-image.ts';
import type { Build, Inputs } from './inputs.ts';

/** The files are large. */
const FILES_MAX = 6;
const CIPHER = 'aes-256-gcm';

interface Encrypted {
  readonly nonce: Uint8Array;
  readonly tag: Uint8Array;
  readonly bytes: Uint8Array;
}

interface Kept {
  readonly build: string;
  readonly inputs: Inputs;
  readonly saved: Saved;
}

const cipherKeyOf = (secret: string): Uint8Array => hash('sha256', `cipher ${secret}`, 'buffer');

/** The key of the disks that belong to a kept run without faults. */
export const lastingKey = (build: Build, inputs: Inputs, baselineId: string): DisksKey => ({
  kind: 'disks',
  secret: build.secretOf(inputs, baselineId),
});

const inUse: string[] = [];

/** The key of disks that only this command and its workers can read. They are deleted at its end. */
export function keyOfCommand(): DisksKey {
  const key = { kind: 'disks-in-use', secret: randomUUID() } as const;
  if (inUse.push(key.secret) === 1)
    process.once('exit', () => {
      for (const secret of inUse) removeCached(key.kind, secret);
    });
  return key;
}

export function keepDisks({ kind, secret }: DisksKey, build: Build, inputs: Inputs, saved: Saved): void {
  // Disks may be too large for one buffer, and each process then makes its own.
  attempt(() => {
    const content = zstdCompressSync(serialize({ build: build.key, inputs, saved } satisfies Kept), FAST);
    const nonce = randomBytes(12);
    const cipher = createCipheriv(CIPHER, cipherKeyOf(secret), nonce);
    const bytes = Buffer.concat([cipher.update(content), cipher.final()]);
    writeCached(kind, secret, { nonce, tag: cipher.getAuthTag(), bytes } satisfies Encrypted, FILES_MAX);
  }, undefined);
}

export const hasDisks = ({ kind, secret }: DisksKey): boolean => readCached(kind, secret) !== undefined;

/** A worker may find other files than its command did, after an edit or beside a pack. So each process compares them itself. */
export function keptDisks({ kind, secret }: DisksKey, build: Build): Saved | undefined {
  const file = readCached<Encrypted>(kind, secret);
  if (file === undefined) return undefined;
  const decipher = createDecipheriv(CIPHER, cipherKeyOf(secret), file.nonce).setAuthTag(file.tag);
  const content = Buffer.concat([decipher.update(file.bytes), decipher.final()]);
  const kept: Kept = deserialize(zstdDecompressSync(content, { chunkSize: FAST.chunkSize }));
  return kept.build === build.key && build.adopt(kept.inputs) ? kept.saved : undefined;
}
