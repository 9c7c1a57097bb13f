import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import type { Build } from './job.ts';

/** Folders beside `campaign` that only show or keep results. Any other may decide what a run does. */
const ASIDE: readonly string[] = ['cli', 'page', 'report', 'store', 'tui'];
const ROOT = fileURLToPath(new URL('../../../', import.meta.url));
const DATA = ['package.json', 'scenarios/'] as const;

let build: string | undefined;

/**
 * What tells this installation from another: the version, and a digest of the engine's own files, of the scenarios and
 * of `package.json`, which names the libraries. Two machines with the same checkout, built the same way, have the same.
 * Reads some hundred files, once.
 */
export function ownBuild(firedrill: string): Build {
  build ??= digestOfSources();
  return { firedrill, build };
}

/** The same for runs of a user's system, whose code has this digest. */
export function buildWith(firedrill: string, code: string | undefined): Build {
  const own = ownBuild(firedrill);
  return code === undefined ? own : { firedrill, build: `${own.build}.${code}` };
}

function digestOfSources(): string {
  const hash = createHash('sha256');
  digest(hash, ROOT, '', /\.([jt]s|[ch])$/);
  for (const path of DATA)
    digest(hash, fileURLToPath(new URL('../../../../', import.meta.url)), path, /\.(ya?ml|json)$/);
  return hash.digest('hex').slice(0, 16);
}

function digest(hash: ReturnType<typeof createHash>, root: string, path: string, wanted: RegExp): void {
  if (ASIDE.includes(path.slice(0, -1))) return;
  if (path !== '' && !path.endsWith('/')) {
    if (!wanted.test(path) || path.endsWith('.d.ts')) return;
    hash
      .update(`${path}\0`)
      .update(readFileSync(root + path))
      .update('\0');
    return;
  }
  const entries = readdirSync(root + path, { withFileTypes: true });
  const names = entries.map((entry) => (entry.isDirectory() ? `${entry.name}/` : entry.name));
  for (const name of names.sort((left, right) => (left < right ? -1 : left > right ? 1 : 0))) {
    digest(hash, root, path + name, wanted);
  }
}
