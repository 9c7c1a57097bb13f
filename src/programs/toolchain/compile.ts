import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { chmodSync, readFileSync } from 'node:fs';
import { basename, delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { UserError } from '../../plan/user-error.ts';
import { findBinary, searchedFolders, type Wanted } from './binaries.ts';
import { keepCached, restoreCached, restoreReleased } from './cached.ts';
import { NATIVE_PARTS, type NativePart, type PartName, PRELOAD_FLAGS, sourcesOf } from './native-parts.ts';
import { watchSpace } from './space.ts';

const COMPILER: Wanted = {
  title: 'A C compiler',
  names: ['cc', 'gcc', 'clang'],
  variable: 'FIREDRILL_CC',
  packages: { apt: 'gcc libc6-dev', dnf: 'gcc', brew: 'gcc', conda: 'c-compiler' },
};

const CROSS_COMPILER: Wanted = {
  title: 'A C compiler for x86-64',
  names: ['x86_64-linux-gnu-gcc'],
  variable: 'FIREDRILL_CROSS_CC',
  packages: { apt: 'gcc-x86-64-linux-gnu libc6-dev-amd64-cross' },
};

/** Puts a copy of the part into a folder, because a server may run as a user who can read neither the cache nor the release. */
export function nativePart(name: PartName, folder: string): string {
  const part: NativePart = NATIVE_PARTS[name];
  const wanted = part.isForPrograms && process.arch !== 'x64' ? CROSS_COMPILER : COMPILER;
  return compileOnce(sourcesOf(part), folder, part.flags, wanted);
}

/** Compiles C files into one file in `folder`, once for each text and platform. */
export function compileOnce(
  sources: readonly URL[],
  folder: string,
  options: readonly string[] = PRELOAD_FLAGS,
  wanted = COMPILER,
): string {
  const paths = sources.map((source) => fileURLToPath(source));
  const key = hash('sha256', [process.platform, process.arch, ...paths.map((path) => readFileSync(path))].join('\0'));
  const name = `${basename(paths[0]!, '.c')}-${key.slice(0, 16)}${options.includes('-shared') ? '.so' : ''}`;
  const library = join(folder, name);
  watchSpace(folder);
  if (!restoreReleased(name, library) && !restoreCached(`library-${name}`, library)) {
    compile(wanted, paths, library, options);
    keepCached(`library-${name}`, library);
  }
  chmodSync(library, 0o755);
  return library;
}

function compile(wanted: Wanted, paths: readonly string[], library: string, options: readonly string[]): void {
  const compiler = findBinary(wanted);
  // This is C23, under the name that the compilers of common CI images know too.
  const flags = ['-std=gnu2x', '-O2', '-U_FORTIFY_SOURCE', '-o', library];
  const scripts = paths.flatMap((path) => (path.endsWith('.lds') ? ['-T', path] : []));
  // GCC looks for its assembler and linker in PATH, which need not have the folder in which it was found.
  const PATH = [...searchedFolders(wanted), dirname(compiler)].join(delimiter);
  try {
    execFileSync(compiler, [...flags, ...paths.filter((path) => path.endsWith('.c')), ...scripts, ...options], {
      stdio: 'pipe',
      env: { ...process.env, PATH },
    });
  } catch (error) {
    const lines = String(Object(error).stderr ?? error).split('\n');
    throw new UserError(
      `${compiler} cannot compile ${basename(paths[0]!)}:\n${lines.slice(0, 5).join('\n')}`,
      `install binutils and the C library's headers (on Debian: ${wanted.packages.apt}), or name another compiler in ${wanted.variable}`,
    );
  }
}
