/** Runs show only the files that they have read. Any other file of the repository may matter to a run that was not made. */
import { execFileSync } from 'node:child_process';
import { createHash, hash } from 'node:crypto';
import { lstatSync, readFileSync, readlinkSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { activeConfig } from '../../campaign/active-config.ts';
import { attempt } from '../../plan/attempt.ts';
import { fewText } from '../../plan/count-text.ts';

/** A project may commit the attestation itself, as the baseline of its next gate. */
const ATTESTATION = /^\{\s*"format": "firedrill-attestation"/;
const NAMES_MAX = 5;

const folder = (): string => dirname(activeConfig()?.file ?? '.');

/** Undefined without git or a repository. */
function namesFromGit(...words: string[]): string[] | undefined {
  const options = { cwd: folder(), encoding: 'utf8', maxBuffer: Infinity, stdio: 'pipe' } as const;
  return attempt(() => execFileSync('git', words, options).split('\0').slice(0, -1), undefined);
}

function stateOf(path: string): string | undefined {
  const status = lstatSync(path);
  if (status.isSymbolicLink()) return `link to ${readlinkSync(path)}`;
  if (!status.isFile()) return 'no file';
  const bytes = readFileSync(path);
  return ATTESTATION.test(bytes.toString('utf8', 0, 64))
    ? undefined
    : `${status.mode & 0o100} ${hash('sha256', bytes)}`;
}

/** Covers the names, contents and permissions to execute, as they are on the disk, in the whole repository of the config. */
export function trackedDigest(): string | undefined {
  const names = namesFromGit('ls-files', '-z', '--recurse-submodules', ':/');
  if (names === undefined) return undefined;
  const digest = createHash('sha256');
  for (const name of names) {
    const state = attempt(() => stateOf(join(folder(), name)), 'missing');
    if (state !== undefined) digest.update(`${name}\0${state}\0`);
  }
  return digest.digest('hex');
}

/** How the tracked files differ from those of a gate, which has run on `commit`. */
export function trackedDifferences(was: string, commit: string): string[] {
  const now = trackedDigest();
  if (now === was) return [];
  if (now === undefined) return ['the tracked files cannot be compared; verify in a checkout, with git installed'];
  const names = namesFromGit('diff', '-z', '--name-only', '--no-relative', '--end-of-options', commit, '--') ?? [];
  const examples = names.length === 0 ? '' : `; since its commit: ${fewText(names, NAMES_MAX)}`;
  return [`the files that git tracks have changed${examples}`];
}
