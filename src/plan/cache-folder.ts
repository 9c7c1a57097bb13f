import { mkdirSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

/** Where compiled code and empty databases are kept between processes. Null when it cannot be written. */
export function cacheFolder(): string | null {
  const { FIREDRILL_CACHE, XDG_CACHE_HOME } = process.env;
  try {
    const folder = FIREDRILL_CACHE || join(XDG_CACHE_HOME || join(homedir(), '.cache'), 'firedrill');
    mkdirSync(folder, { recursive: true });
    return folder;
  } catch {
    return null;
  }
}
