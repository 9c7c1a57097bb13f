import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { attempt } from '../plan/attempt.ts';

/** A commit, and whether tracked files differ from it. */
export interface Commit {
  readonly commit: string;
  readonly dirty: boolean;
}

/** In the place of a commit where there is none to name. */
export const UNKNOWN_COMMIT = 'unknown';

const NONE: Commit = { commit: UNKNOWN_COMMIT, dirty: false };

/** The commit of the repository that a folder lies in; unknown where git or the repository is missing. */
export function commitAround(cwd: string): Commit {
  const git = (...words: string[]): string =>
    execFileSync('git', words, { cwd, encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore'] }).trim();
  const isDirty = (): boolean => git('status', '--porcelain', '--untracked-files=no') !== '';
  return attempt(() => ({ commit: git('rev-parse', 'HEAD'), dirty: isDirty() }), NONE);
}

/** Asked once: the code that a process has loaded stays the same whatever becomes of the checkout. */
const asked = new Map<string, Commit>();

/** The commit of firedrill's own checkout. An installed package has none: the repository around it is somebody else's. */
export function ownCommit(root: string = fileURLToPath(new URL('../../', import.meta.url))): Commit {
  const commit = asked.get(root) ?? (existsSync(join(root, '.git')) ? commitAround(root) : NONE);
  asked.set(root, commit);
  return commit;
}
