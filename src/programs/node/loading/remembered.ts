/**
 * Parsing the ES modules of a large service takes seconds in every process. So what parsing a package's file gives is kept
 * on disk, under a digest of its text and of the code that has parsed it.
 */
import { hash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { readCached, writeCached } from '../cache-file.ts';
import { library } from './libraries.ts';

/** Fewer files are parsed again sooner than the cache is read. */
const FILES_MIN = 50;

let key: string | undefined;
let stored: ReadonlyMap<string, unknown> | undefined;
const used = new Map<string, unknown>();
let unsaved = 0;

/** One file serves all commands that start in the same folder. */
function keyOfCache(): string {
  const folder = import.meta.dirname;
  const own = readdirSync(folder)
    .sort()
    .map((name) => readFileSync(join(folder, name), 'utf8'));
  return hash('sha256', JSON.stringify([process.cwd(), library('acorn').version, own]));
}

/** `parse` must give plain data that depends only on `inputs`. An error that it throws is not remembered. */
export function remembered<Value>(path: string, inputs: readonly unknown[], parse: () => Value): Value {
  if (!path.includes('/node_modules/')) return parse();
  stored ??= readCached('parsed', (key = keyOfCache())) ?? new Map();
  const name = hash('sha256', inputs.join('\0'), 'base64');
  if (!used.has(name)) {
    used.set(name, stored.has(name) ? stored.get(name) : parse());
    if (!stored.has(name)) unsaved++;
  }
  return used.get(name) as Value;
}

/** Call it after a run. The file keeps only what this process has used. */
export function saveRemembered(): void {
  if (unsaved < FILES_MIN) return;
  unsaved = 0;
  writeCached('parsed', key!, used);
}
