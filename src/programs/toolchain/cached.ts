import { createHash } from 'node:crypto';
import { cpSync, existsSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { succeeds } from '../../plan/attempt.ts';
import { cacheFolder } from '../../plan/cache-folder.ts';
import { RUNTIME } from '../../plan/release-runtime.ts';
import { isNoSpace } from '../../plan/user-error.ts';

/** Files and folders that are costly to make. CI restores caches in part and cleaners prune them, so each has a checksum. */

function checksumOf(path: string): string {
  const sum = createHash('sha1');
  const names = statSync(path).isDirectory() ? readdirSync(path, { recursive: true, encoding: 'utf8' }).sort() : [''];
  for (const name of names) {
    const status = statSync(join(path, name));
    sum.update(`${name}\0${status.isFile() ? status.size : ''}\0`);
    if (status.isFile()) sum.update(readFileSync(join(path, name)));
  }
  return sum.digest('hex');
}

function remove(path: string): void {
  // A cache that cannot be changed only costs time.
  succeeds(() => rmSync(path, { recursive: true, force: true }));
}

/** Copies an entry of the cache to `target`. False if it is missing or damaged, and then `target` is absent. */
export function restoreCached(name: string, target: string): boolean {
  const folder = cacheFolder();
  if (folder === null || !existsSync(join(folder, name))) return false;
  try {
    cpSync(join(folder, name, 'content'), target, { recursive: true });
    if (checksumOf(target) === readFileSync(join(folder, name, 'checksum'), 'utf8')) return true;
  } catch (error) {
    if (isNoSpace(error)) throw error;
  }
  remove(target);
  remove(join(folder, name));
  return false;
}

/** Copies a file that the release has ready to `target`. False in the package. */
export function restoreReleased(name: string, target: string): boolean {
  const path = join(RUNTIME, 'parts', name);
  if (existsSync(path)) cpSync(path, target);
  return existsSync(path);
}

export function keepCached(name: string, source: string): void {
  const folder = cacheFolder();
  if (folder === null) return;
  const draft = join(folder, `${name}.${process.pid}`);
  try {
    cpSync(source, join(draft, 'content'), { recursive: true });
    writeFileSync(join(draft, 'checksum'), checksumOf(source));
    renameSync(draft, join(folder, name));
  } catch {
    // Another process was quicker, or the cache is full.
    remove(draft);
  }
}
