import { hash } from 'node:crypto';
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { cachedDataVersionTag } from 'node:v8';
import { Script } from 'node:vm';
import { cacheFolder } from '../../../plan/cache-folder.ts';

/**
 * Parsing Node's library is a fifth of the start of a process, so V8's compiled code is kept on disk. Node's own compile
 * cache does not cover `vm` scripts.
 */

const SEAL_BYTES = 20;

const unsaved: { readonly script: Script; readonly code: string; readonly path: string }[] = [];
let folder: string | null | undefined;

/** V8 compares only the length of the source, and trusts the bytes. The seal covers both. */
const sealOf = (code: string, data: Buffer): Buffer => hash('sha1', hash('sha1', code) + hash('sha1', data), 'buffer');

function read(path: string, code: string): Buffer | undefined {
  try {
    const bytes = readFileSync(path);
    const data = bytes.subarray(SEAL_BYTES);
    return sealOf(code, data).equals(bytes.subarray(0, SEAL_BYTES)) ? data : undefined;
  } catch {
    return undefined;
  }
}

/** A script of firedrill or of Node's library. `filename` must be unique. */
export function cachedScript(code: string, filename: string): Script {
  folder ??= cacheFolder();
  if (folder === null) return new Script(code, { filename });
  const path = join(folder, `code-${process.version}-${cachedDataVersionTag()}`, filename.replace(/\W/g, '-'));
  const cachedData = read(path, code);
  const script = new Script(code, { filename, ...(cachedData && { cachedData }) });
  if (cachedData === undefined || script.cachedDataRejected) unsaved.push({ script, code, path });
  return script;
}

/** Call it after a run, so that the cache also has the functions that V8 compiles at their first call. */
export function saveScripts(): void {
  try {
    for (const { script, code, path } of unsaved.splice(0)) {
      const data = script.createCachedData();
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(`${path}.${process.pid}`, Buffer.concat([sealOf(code, data), data]));
      renameSync(`${path}.${process.pid}`, path);
    }
  } catch {
    // Without a cache each process compiles for itself.
  }
}
