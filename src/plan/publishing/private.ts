/** The place outside `reports` where the text of programs is kept. In CI it lasts only as long as the process. */
import { hash } from 'node:crypto';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { attempt, succeeds } from '../attempt.ts';
import { cacheFolder } from '../cache-folder.ts';
import { declareUsersText, IS_CI } from './mode.ts';
import { hasWithheld } from './text.ts';

/** A failure that is older runs again for its text. */
const KEPT_MS = 30 * 24 * 3_600_000;

let folder: string | undefined;

function temporaryFolder(): string {
  const made = mkdtempSync(join(tmpdir(), 'firedrill-private-'));
  process.on('exit', () => rmSync(made, { recursive: true, force: true }));
  return made;
}

function lastingFolder(): string | undefined {
  const cache = IS_CI ? null : cacheFolder();
  if (cache === null) return undefined;
  const path = join(cache, 'private');
  mkdirSync(path, { recursive: true, mode: 0o700 });
  for (const file of readdirSync(path).map((name) => join(path, name)))
    succeeds(() => statSync(file).mtimeMs < Date.now() - KEPT_MS && rmSync(file, { recursive: true }));
  return path;
}

/** The path of a private file. `key` tells it from the others of that name. */
export function privatePath(name: string, key: string): string {
  folder ??= attempt(lastingFolder, undefined) ?? temporaryFolder();
  return join(folder, `${hash('sha256', key).slice(0, 24)}-${name}`);
}

/** Keeps what a published text was made from. Without it, readers show the published form. */
export function keepWhole(shown: string, whole: string, within = ''): void {
  if (shown !== whole) succeeds(() => writeFileSync(privatePath('text', within + shown), whole));
}

/** What `keepWhole` has kept on this machine; undefined if there is none. */
export function wholeOf(shown: string, within = ''): string | undefined {
  const whole = attempt(() => readFileSync(privatePath('text', within + shown), 'utf8'), undefined);
  if (whole !== undefined) declareUsersText();
  return whole;
}

export const restored = (shown: string, within = ''): string => (hasWithheld(shown) && wholeOf(shown, within)) || shown;
