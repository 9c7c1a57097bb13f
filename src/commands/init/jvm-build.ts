/** How a Maven or Gradle project gathers its classes and their dependencies, which are the class path of nodes and adapter. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { shellWord } from '../../plan/shell-word.ts';
import { isFile } from '../../system/project/package.ts';
import { buildFile } from './build-files.ts';

export interface JvmBuild {
  /** Its folders are among the build's own outputs, which git ignores already. */
  readonly classPath: string;
  readonly lines: readonly string[];
  /** The templates in examples/adapters/java that those lines need. */
  readonly files: readonly string[];
}

export const GRADLE_FILES = ['build.gradle', 'build.gradle.kts', 'settings.gradle', 'settings.gradle.kts'];
const GRADLE_SCRIPT = 'class-path.gradle';

/** A project's wrapper pins the version of its tool. */
const toolIn = (project: string, tool: string): string =>
  isFile(join(project, `${tool}w`)) ? shellWord(`./${join(project, `${tool}w`)}`) : tool;

function maven(project: string): JvmBuild {
  const folder = join(project, 'target/firedrill/lib');
  const tool = toolIn(project, 'mvn') + (project === '.' ? '' : ` --file ${shellWord(`./${project}`)}`);
  const lines = [
    `lib="$PWD"/${shellWord(folder)}`,
    'rm -rf "$lib"',
    `${tool} --batch-mode -DskipTests package dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$lib"`,
    'mkdir -p "$lib"',
  ];
  // After a change of a JAR file, firedrill must make the class archive again. A change in a folder leaves it valid.
  if (!readFileSync(join(project, 'pom.xml'), 'utf8').includes('<modules>'))
    return { classPath: `${join(project, 'target/classes')}:${folder}/*`, lines, files: [] };
  const packing = [
    '# To build only one module, add to the command above: -pl MODULE -am',
    '# The JAR files in target may be shaded, or left from another version, so the classes are packed anew.',
    `find ${shellWord(project === '.' ? '.' : `./${project}`)} -name node_modules -prune -o -path '*/target/classes' -print | while read -r classes; do`,
    '  jar --create --file "$lib/own$(echo "$classes" | tr ./ --).jar" -C "$classes" .',
    'done',
  ];
  return { classPath: `${folder}/*`, lines: [...lines, ...packing], files: [] };
}

function gradle(project: string, adapterFolder: string): JvmBuild {
  const folder = join(project, 'build/firedrill/lib');
  const tool = toolIn(project, 'gradle') + (project === '.' ? '' : ` --project-dir ${shellWord(`./${project}`)}`);
  const build = `${tool} firedrillClassPath --init-script "$PWD/${adapterFolder}/${GRADLE_SCRIPT}"`;
  return { classPath: `${folder}/*`, lines: [`rm -rf ${shellWord(`./${folder}`)}`, build], files: [GRADLE_SCRIPT] };
}

/** Undefined for any other project. */
export function jvmBuild(adapterFolder: string): JvmBuild | undefined {
  const [pom, script] = [buildFile('pom.xml'), GRADLE_FILES.map(buildFile).find(isFile)];
  if (isFile(pom)) return maven(join(pom, '..'));
  return script === undefined ? undefined : gradle(join(script, '..'), adapterFolder);
}
