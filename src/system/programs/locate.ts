/** Where the executables and folders that a definition names are on this machine. */
import { existsSync, realpathSync, statSync } from 'node:fs';
import { homedir, tmpdir } from 'node:os';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { UserError } from '../../plan/user-error.ts';
import { HOME } from '../../programs/kernel/calls.ts';
import { isWithin } from '../../programs/node/loading/mounts.ts';
import { isExecutable } from '../../programs/toolchain/binaries.ts';
import type { Program } from '../definition/programs.ts';

export const SYSTEM_PATH = ['/usr/local/sbin', '/usr/local/bin', '/usr/sbin', '/usr/bin', '/sbin', '/bin'];

/** Where a program sees an executable, and the real folders that it needs. */
export interface Located {
  readonly path: string;
  readonly mounts: readonly string[];
}

/** Software in PREFIX/bin has its libraries elsewhere in PREFIX. A home or temporary folder holds much else. */
function installationOf(file: string): string {
  const folder = dirname(file);
  const candidates = /^s?bin$/.test(basename(folder)) ? [dirname(folder), folder] : [folder];
  return (
    candidates.find(
      (each) => ![homedir(), tmpdir(), '/tmp', '/var/tmp'].some((shared) => each === '/' || isWithin(shared, each)),
    ) ?? file
  );
}

export function locate(name: string, root: string, { files = {} }: Pick<Program, 'files'>): Located {
  const inSimulation = resolve(HOME, name);
  if (name.includes('/') && Object.keys(files).some((given) => isWithin(inSimulation, resolve(HOME, given))))
    return { path: inSimulation, mounts: [] };
  const folders = [...(process.env['PATH'] ?? '').split(':').filter(Boolean), ...SYSTEM_PATH, root];
  const fromRoot = isWithin(name, HOME) ? join(root, relative(HOME, name)) : resolve(root, name);
  const found = (name.includes('/') ? [fromRoot] : folders.map((folder) => resolve(folder, name))).find(isExecutable);
  if (found === undefined && existsSync(fromRoot) && statSync(fromRoot).isFile())
    throw new UserError(`the command ${name} is not executable`, `run chmod +x ${fromRoot}`);
  // A whole command line in one word may have a password.
  const withoutArguments = (text: string): string => text.replace(/\s[^/]*$|\s-.*/s, ' ...');
  if (found === undefined)
    throw new UserError(
      `the command ${withoutArguments(name)} is not ${name.includes('/') ? `at ${withoutArguments(fromRoot)}` : `in PATH, and not in ${root}`}`,
      /\s/.test(name)
        ? "give each argument as a word of its own, as in ['etcd', '--name', 'n1']"
        : 'install or build it, or give its path from the root',
    );
  const real = realpathSync(found);
  if (isWithin(real, root)) return { path: join(HOME, relative(root, real)), mounts: [] };
  const path = isWithin(found, root) ? real : join(realpathSync(dirname(found)), basename(found));
  return { path, mounts: [path, real].map(installationOf) };
}

export function mountOf(path: string): string[] {
  if (existsSync(path)) return [resolve(path), realpathSync(path)];
  throw new UserError(`mounts: there is nothing at ${path}`, 'name a real folder or file by its absolute path');
}

/** The variables that programs get by default, if these executables are among those of their host. */
export function usualVariables(paths: readonly string[]): Record<string, string> {
  const ownFolders = paths.map((path) => dirname(path)).filter((folder) => !SYSTEM_PATH.includes(folder));
  return { PATH: [...new Set(ownFolders), ...SYSTEM_PATH].join(':'), HOME: '/home/user' };
}
