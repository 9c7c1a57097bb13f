import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { chmodSync, readFileSync } from 'node:fs';
import { basename, delimiter, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { UserError } from '../../plan/user-error.ts';
import { findBinary, searchedFolders, type Wanted } from './binaries.ts';
import { keepCached, restoreCached } from './cached.ts';
import { watchSpace } from './space.ts';

const COMPILER: Wanted = {
  title: 'A C compiler',
  names: ['cc', 'gcc', 'clang'],
  variable: 'FIREDRILL_CC',
  packages: { apt: 'gcc libc6-dev', dnf: 'gcc', brew: 'gcc', conda: 'c-compiler' },
};

/**
 * Compiles C files into one shared library, once for each text and platform, and puts a copy into a server's folder. The
 * server may run as a user who cannot read the cache. Headers are listed too, so that a change of one compiles again.
 */
export function compileLibrary(sources: readonly URL[], folder: string, options: readonly string[] = ['-ldl']): string {
  const paths = sources.map((source) => fileURLToPath(source));
  const key = hash('sha256', [process.platform, process.arch, ...paths.map((path) => readFileSync(path))].join('\0'));
  const name = `${basename(paths[0]!, '.c')}-${key.slice(0, 16)}.so`;
  const library = join(folder, name);
  watchSpace(folder);
  if (!restoreCached(`library-${name}`, library)) {
    compile(paths, library, options);
    keepCached(`library-${name}`, library);
  }
  chmodSync(library, 0o755);
  return library;
}

function compile(paths: readonly string[], library: string, options: readonly string[]): void {
  const compiler = findBinary(COMPILER);
  const flags = ['-O2', '-shared', '-fPIC', '-U_FORTIFY_SOURCE', '-o', library];
  const scripts = paths.flatMap((path) => (path.endsWith('.lds') ? ['-T', path] : []));
  // GCC looks for its assembler and linker in PATH, which need not have the folder in which it was found.
  const PATH = [...searchedFolders(COMPILER), dirname(compiler)].join(delimiter);
  try {
    execFileSync(compiler, [...flags, ...paths.filter((path) => path.endsWith('.c')), ...scripts, ...options], {
      stdio: 'pipe',
      env: { ...process.env, PATH },
    });
  } catch (error) {
    const lines = String(Object(error).stderr ?? error).split('\n');
    throw new UserError(
      `${compiler} cannot compile ${basename(paths[0]!)}:\n${lines.slice(0, 5).join('\n')}`,
      "install binutils and the C library's headers (on Debian: libc6-dev), or name another compiler in FIREDRILL_CC",
    );
  }
}
