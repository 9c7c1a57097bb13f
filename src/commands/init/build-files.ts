/** Where a project is built, and with which command. */
import { existsSync, globSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { shellWord } from '../../plan/shell-word.ts';

/** The usual build command of a project that has this file. The first match counts. */
const BUILDS = [
  ['Makefile', 'make'],
  ['go.mod', 'go build -o . ./...'],
  // Without debug information, the steps of a failure have no source lines.
  ['Cargo.toml', 'CARGO_PROFILE_RELEASE_DEBUG=true cargo build --release'],
  ['pom.xml', 'mvn --batch-mode -DskipTests package'],
  ['gradlew', './gradlew assemble'],
  ['build.gradle', 'gradle assemble'],
  ['build.gradle.kts', 'gradle assemble'],
  ['CMakeLists.txt', 'cmake -B build -DCMAKE_BUILD_TYPE=RelWithDebInfo && cmake --build build'],
  ['meson.build', 'meson setup build && meson compile -C build'],
  ['configure.ac', 'autoreconf --install && ./configure && make'],
] as const;

/** Build files in these folders are rarely those of the server. */
const OTHER_CODE = ['**/{node_modules,firedrill-adapter,vendor,third_party,examples,doc,docs,test,tests}'];
/** pip builds the native parts of such a project by itself. */
const PYTHON_PACKAGE = ['pyproject.toml', 'setup.py'];

/** The root if it has a build file, or else the highest subfolders that have one. */
export function buildFolders(): string[] {
  const names = BUILDS.map(([name]) => name);
  if (names.some((name) => existsSync(name))) return ['.'];
  if (PYTHON_PACKAGE.some((name) => existsSync(name))) return [];
  for (const depth of ['*', '*/*']) {
    const files = globSync(`${depth}/{${names.join()}}`, { exclude: OTHER_CODE });
    if (files.length > 0) return [...new Set(files.map((file) => dirname(file)))].sort();
  }
  return [];
}

/** Nothing shows which of several subfolders has the server, so none of them is chosen. */
function buildFolder(): string {
  const [first = '.', ...others] = buildFolders();
  return others.length === 0 ? first : '.';
}

/** The path of such a file at the root, or else in the folder that is built. */
export const buildFile = (name: string): string => (existsSync(name) ? name : join(buildFolder(), name));

/** The project's usual build command, if it has one. Go puts its binaries where `programs` are. */
export function usualBuild(programs: readonly string[]): string[] {
  const folder = buildFolder();
  const build = BUILDS.find(([name]) => existsSync(join(folder, name)))?.[1];
  if (build === undefined) return [];
  const places = programs.map((path) => join(dirname(path)));
  const place = ['bin', join(folder, 'bin'), folder].find((each) => places.includes(each)) ?? '.';
  const line = place === folder ? build : build.replace('-o . ', `-o ${relative(folder, place)}/ `);
  // `set -e` ignores a failure before `&&`, and the tests would then run on an old binary. It does see a subshell fail.
  return folder === '.' ? line.split(' && ') : [`(cd ${shellWord(`./${folder}`)} && ${line})`];
}
