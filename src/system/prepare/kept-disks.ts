/**
 * Takes saved disks from one process to another through the cache. A server writes its passwords and keys to its disk, in
 * forms that no search would recognise. So the file is encrypted, and its key is never stored.
 */
import { randomUUID } from 'node:crypto';
import type { DisksKey } from '../../campaign/workers/known-systems.ts';
import { readCached, removeCached } from '../../programs/node/cache-file.ts';
import type { Saved } from '../boot/disk-image.ts';
import { readEncrypted, writeEncrypted } from './encrypted-cache.ts';
import type { Build, Inputs } from './inputs.ts';

/** The files are large. */
const FILES_MAX = 6;

interface Kept {
  readonly build: string;
  readonly inputs: Inputs;
  readonly saved: Saved;
}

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
  writeEncrypted(kind, secret, { build: build.key, inputs, saved } satisfies Kept, FILES_MAX);
}

export const hasDisks = ({ kind, secret }: DisksKey): boolean => readCached(kind, secret) !== undefined;

/** A worker may find other files than its command did, after an edit or beside a pack. So each process compares them itself. */
export function keptDisks({ kind, secret }: DisksKey, build: Build): Saved | undefined {
  const kept = readEncrypted<Kept>(kind, secret);
  return kept?.build === build.key && build.adopt(kept.inputs) ? kept.saved : undefined;
}
