/** How a Maven or Gradle project puts its classes and their dependencies into one folder, which is the class path of nodes and adapter. */
import { join } from 'node:path';
import { shellWord } from '../../plan/shell-word.ts';
import { isFile } from '../../web/init/project.ts';
import { buildFile } from './build-files.ts';

export interface JvmBuild {
  /** The folder of the JAR files. It is among the build's own outputs, which git ignores already. */
  readonly folder: string;
  readonly lines: readonly string[];
  /** The templates in examples/adapters/java that those lines need. */
  readonly files: readonly string[];
}

const GRADLE_FILES = ['build.gradle', 'build.gradle.kts', 'settings.gradle', 'settings.gradle.kts'];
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
    '# To build one of several modules, add: -pl MODULE -am',
    `${tool} --batch-mode -DskipTests package dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$lib"`,
    'mkdir -p "$lib"',
    '# The JAR files in target may be shaded, or left from another version, so the classes are packed anew.',
    `find ${shellWord(project === '.' ? '.' : `./${project}`)} -name node_modules -prune -o -path '*/target/classes' -print | while read -r classes; do`,
    '  jar --create --file "$lib/own$(echo "$classes" | tr ./ --).jar" -C "$classes" .',
    'done',
  ];
  return { folder, lines, files: [] };
}

function gradle(project: string, adapterFolder: string): JvmBuild {
  const folder = join(project, 'build/firedrill/lib');
  const tool = toolIn(project, 'gradle') + (project === '.' ? '' : ` --project-dir ${shellWord(`./${project}`)}`);
  const build = `${tool} firedrillClassPath --init-script "$PWD/${adapterFolder}/${GRADLE_SCRIPT}"`;
  return { folder, lines: [`rm -rf ${shellWord(`./${folder}`)}`, build], files: [GRADLE_SCRIPT] };
}

/** Undefined for any other project. */
export function jvmBuild(adapterFolder: string): JvmBuild | undefined {
  const [pom, script] = [buildFile('pom.xml'), GRADLE_FILES.map(buildFile).find(isFile)];
  if (isFile(pom)) return maven(join(pom, '..'));
  return script === undefined ? undefined : gradle(join(script, '..'), adapterFolder);
}
