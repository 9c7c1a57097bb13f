import { realpathSync, statSync } from 'node:fs';
import { basename, posix } from 'node:path';
import { systemReason, UserError } from '../../../plan/user-error.ts';
import { HOME } from '../../kernel/calls.ts';
import { Code } from '../loading/code.ts';
import { rootOf } from '../loading/mounts.ts';
import { Project } from '../loading/project.ts';
import { Resolver } from '../loading/resolver.ts';
import type { HttpKind } from '../syscalls.ts';
import { loadGuest } from './guest-script.ts';
import type { Image } from './image.ts';

/** How the programs of one system find their modules. All paths are real and absolute. */
export interface Loading {
  readonly substitutes: Readonly<Record<string, string>>;
  /** Paths and glob patterns, from the root, that programs do not see. */
  readonly exclude?: readonly string[] | undefined;
  readonly keep?: readonly string[] | undefined;
  readonly isStrict?: boolean | undefined;
}

/** Programs of one system and one root share what has been read and resolved. */
const projects = new WeakMap<Loading, Map<string, readonly [Project, Resolver]>>();

function realOf(path: string, kind: 'file' | 'folder', what: string, remedy: string): string {
  let problem = `it is not a ${kind}`;
  try {
    if (statSync(path).isDirectory() === (kind === 'folder')) return realpathSync.native(path);
  } catch (error) {
    problem = systemReason(error);
  }
  throw new UserError(`cannot read ${what} ${path}: ${problem}`, remedy);
}

const realRootOf = (folder: string): string =>
  realOf(folder, 'folder', 'the root', "name a folder as new URL('..', import.meta.url)");

function projectAt(root: string, loading: Loading): readonly [Project, Resolver] {
  if (!projects.has(loading)) projects.set(loading, new Map());
  const byRoot = projects.get(loading)!;
  if (!byRoot.has(root)) {
    const remedy = "name a file as new URL('./stand-in.ts', import.meta.url)";
    const substitutes = Object.entries(loading.substitutes).map(
      ([name, path]) => [name, realOf(path, 'file', `the substitute for ${name},`, remedy)] as const,
    );
    const project = new Project(root, loading.exclude ?? []);
    byRoot.set(root, [project, new Resolver(project, new Map(substitutes))]);
  }
  return byRoot.get(root)!;
}

/** Nothing is read or compiled until a life asks for it. `folder` appears at /app; it is the program's own package unless given. */
export async function compile(
  file: string,
  folder: string | undefined,
  loading: Loading,
  http: HttpKind,
): Promise<Image> {
  const entry = realOf(file, 'file', 'the program', "name its entry file as new URL('./service.ts', import.meta.url)");
  const root = folder === undefined ? rootOf(file, entry) : realRootOf(folder);
  const [project] = projectAt(root, loading);
  const path = project.mounts.virtual(entry) ?? project.mounts.link(entry);
  if (project.at(path) === null) {
    throw new UserError(
      `the program ${posix.relative(HOME, path)} is hidden from itself`,
      'take it out of `exclude`, and keep it out of folders that are always hidden, such as .firedrill',
    );
  }
  return imageAt(basename(entry), path, root, loading, http);
}

/** For a Linux program, which sees the project and loads none of it as JavaScript. */
export function imageWithoutEntry(name: string, folder: string, loading: Loading): Promise<Image> {
  return imageAt(name, posix.join(HOME, name), realRootOf(folder), loading, 'node');
}

async function imageAt(name: string, path: string, root: string, loading: Loading, http: HttpKind): Promise<Image> {
  const [project, resolver] = projectAt(root, loading);
  const code = new Code(project, resolver, path, loading.isStrict === true);
  return {
    name,
    path,
    folder: HOME,
    project,
    code,
    keep: loading.keep ?? [],
    get digest() {
      return code.digest();
    },
    guest: await loadGuest(),
    http,
    locate: (script, line, column) => code.locate(script, line, column),
  };
}
