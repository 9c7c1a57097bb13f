/** Makes the worktree of a bisection into a project in which the user's config can run. */
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, lstatSync, mkdirSync, readdirSync, realpathSync, symlinkSync } from 'node:fs';
import { dirname, isAbsolute, join, relative } from 'node:path';
import { git } from './bisect.ts';

/** All paths but the first are relative to the top of the repository. */
export interface UsersProject {
  readonly repository: string;
  /** Where the command was typed. The build runs in the same folder of the worktree. */
  readonly folder: string;
  /** Absolute if it is outside the repository. The build must then put the programs where it expects them. */
  readonly config: string;
  /** A shell command, or '' for programs that need no build. */
  readonly build: string;
  /** What every commit gets from the user's checkout, before it is built. */
  readonly copied: readonly string[];
}

const isThere = (path: string): boolean => lstatSync(path, { throwIfNoEntry: false }) !== undefined;

/** Builds the commit that is checked out in `tree`, and returns whether that worked. */
export function buildProject(tree: string, { repository, folder, config, build, copied }: UsersProject): boolean {
  const copy = (path: string): void => cpSync(join(repository, path), join(tree, path), { recursive: true });
  for (const path of copied) copy(path);
  const cwd = join(tree, folder);
  mkdirSync(cwd, { recursive: true });
  if (build !== '' && spawnSync(build, { cwd, shell: true, stdio: 'inherit' }).status !== 0) return false;
  if (isAbsolute(config)) return true;
  // A commit may be older than the config and its adapter. They come after the build, which newer sources would disturb.
  if (!isThere(join(tree, config))) {
    const beside = git(repository, 'ls-files', '-zco', '--exclude-standard', '-x', 'node_modules', dirname(config));
    for (const path of [config, ...beside.split('\0')])
      if (isThere(join(repository, path)) && !isThere(join(tree, path))) copy(path);
  }
  linkPackages(tree, repository, config);
  return true;
}

/** A package of a workspace is a link into the repository. It must lead to the commit's own files, and not to the user's. */
function linkEach(installed: string, place: string, repository: string, tree: string): void {
  mkdirSync(place, { recursive: true });
  for (const entry of readdirSync(installed, { withFileTypes: true })) {
    const [from, to] = [join(installed, entry.name), join(place, entry.name)];
    const path =
      entry.isSymbolicLink() && existsSync(from) ? relative(realpathSync(repository), realpathSync(from)) : '..';
    const isOwn = !path.startsWith('..') && !path.split('/').includes('node_modules') && entry.name !== 'firedrill';
    if (entry.isDirectory() && entry.name.startsWith('@')) linkEach(from, to, repository, tree);
    else symlinkSync(isOwn ? join(tree, path) : from, to);
    // pnpm gives each package of a workspace its own dependencies.
    const [nested, nestedPlace] = [join(from, 'node_modules'), join(tree, path, 'node_modules')];
    if (isOwn && existsSync(nested) && isThere(join(tree, path)) && !isThere(nestedPlace))
      linkEach(nested, nestedPlace, repository, tree);
  }
}

/** This follows the build, because an `npm ci` in it would empty the user's own packages through the link. */
function linkPackages(tree: string, repository: string, config: string): void {
  const link = (from: string, to: string): void => {
    const [installed, place] = [join(from, 'node_modules'), join(to, 'node_modules')];
    if (existsSync(installed) && !isThere(place)) linkEach(installed, place, repository, tree);
  };
  for (let path = config; path !== '.'; path = dirname(path))
    link(join(repository, dirname(path)), join(tree, dirname(path)));
  // The commit's own packages may lack firedrill. Node then finds it above the worktree.
  for (let folder = dirname(join(repository, config)); folder !== dirname(folder); folder = dirname(folder))
    if (existsSync(join(folder, 'node_modules/firedrill'))) link(folder, dirname(tree));
}

/** Leaves nothing of one commit for the next, which might otherwise run a stale executable. */
export function cleanProject(tree: string): void {
  git(tree, 'reset', '--hard', '--quiet');
  git(tree, 'clean', '-ffdxq');
}
