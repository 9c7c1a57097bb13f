/** Values that are kept between processes. Each is a file with a checksum, because CI restores caches in part. */
import { hash } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { constants, zstdCompressSync, zstdDecompressSync } from 'node:zlib';
import { attempt } from '../../plan/attempt.ts';
import { cacheFolder } from '../../plan/cache-folder.ts';

const SEAL_BYTES = 20;
/** Of each kind, only so many of the newest files stay. */
const FILES_MAX = 24;
/** The files of a database are mostly zeros. */
export const FAST = { params: { [constants.ZSTD_c_compressionLevel]: 1 }, chunkSize: 1 << 20 };

const nameOf = (key: string): string => hash('sha256', `${process.version} ${key}`).slice(0, 32);

/** Undefined if there is no such value, or if its file is damaged. */
export function readCached<Value>(kind: string, key: string): Value | undefined {
  const folder = cacheFolder();
  if (folder === null) return undefined;
  try {
    const bytes = readFileSync(join(folder, kind, nameOf(key)));
    const content = bytes.subarray(SEAL_BYTES);
    if (!hash('sha1', content, 'buffer').equals(bytes.subarray(0, SEAL_BYTES))) return undefined;
    return deserialize(zstdDecompressSync(content, { chunkSize: FAST.chunkSize }));
  } catch {
    return undefined;
  }
}

export function writeCached(kind: string, key: string, value: unknown, filesMax = FILES_MAX): void {
  const folder = cacheFolder();
  if (folder === null) return;
  const path = join(folder, kind, nameOf(key));
  try {
    const content = zstdCompressSync(serialize(value), FAST);
    // A value may hold a project's code or data.
    mkdirSync(join(folder, kind), { recursive: true, mode: 0o700 });
    writeFileSync(`${path}.${process.pid}`, Buffer.concat([hash('sha1', content, 'buffer'), content]));
    renameSync(`${path}.${process.pid}`, path);
    const files = readdirSync(join(folder, kind)).map((name) => join(folder, kind, name));
    const dated = files.map((file) => ({ file, ms: statSync(file).mtimeMs })).sort((one, other) => other.ms - one.ms);
    for (const { file } of dated.slice(filesMax)) rmSync(file);
  } catch {
    // A cache that cannot be written only costs time.
  }
}

export function removeCached(kind: string, key: string): void {
  const folder = cacheFolder();
  if (folder !== null) attempt(() => rmSync(join(folder, kind, nameOf(key))), undefined);
}
