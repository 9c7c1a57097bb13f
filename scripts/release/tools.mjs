// The compilers of the release. They come from conda-forge, which has them for a glibc as old as the one that Node needs.
import { execFileSync } from 'node:child_process';
import { existsSync, globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

export const GLIBC = '2.28';
const PACKAGES = [
  'gxx_impl_linux-64=16',
  `sysroot_linux-64=${GLIBC}`,
  'binutils_impl_linux-64',
  'libstdcxx',
  'patchelf',
];

export const TOOLS = join(process.env.XDG_CACHE_HOME || join(homedir(), '.cache'), 'firedrill-ci/release-tools');

export const tool = (name) => join(TOOLS, `bin/x86_64-conda-linux-gnu-${name}`);

export const run = (program, words, options) =>
  execFileSync(program, words, {
    encoding: 'utf8',
    maxBuffer: 2 ** 28,
    stdio: ['ignore', 'pipe', 'inherit'],
    ...options,
  });

export function installTools() {
  const done = join(TOOLS, 'installed');
  if (existsSync(done) && readFileSync(done, 'utf8') === PACKAGES.join()) return;
  rmSync(TOOLS, { recursive: true, force: true });
  try {
    run('micromamba', ['create', '-q', '-y', '-p', TOOLS, '-c', 'conda-forge', ...PACKAGES]);
  } catch (cause) {
    throw new Error('the release needs micromamba in PATH, which fetches its compilers from conda-forge', { cause });
  }
  // The compiler would make each binary look for libraries in its folder, where another machine may have anything.
  const [specs] = globSync(join(TOOLS, 'lib/gcc/*/*/specs'));
  const text = readFileSync(specs, 'utf8').replace(/%\{!static:-rpath [^}]*}/, '');
  // The file may be a hard link into micromamba's cache.
  rmSync(specs);
  writeFileSync(specs, text);
  writeFileSync(done, PACKAGES.join());
}

/** The licences of a package of conda-forge, and where its sources are. */
export function toolNotice(name, sources) {
  const [record] = globSync(join(TOOLS, `conda-meta/${name}-[0-9]*.json`));
  const { version, license, link, files } = JSON.parse(readFileSync(record, 'utf8'));
  const installed = files.filter((path) => path.startsWith('share/licenses/')).map((path) => join(TOOLS, path));
  const paths = [...installed, ...globSync(join(link.source, 'info/licenses/*')).sort()];
  if (paths.length === 0) throw new Error(`${link.source} has no licences: remove ${TOOLS}, and build again`);
  const texts = paths.map((path) => readFileSync(path, 'utf8'));
  return [`== ${name} ${version} (${license}), as conda-forge builds it. Its sources are at ${sources}`, ...texts].join(
    '\n\n',
  );
}
