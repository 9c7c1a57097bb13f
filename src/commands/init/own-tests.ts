/** The test with which the project's own test runner runs the quick forms of the corpus. It is a template of examples/tests. */
import { globSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import type { Answers } from '../../web/init/answers.ts';
import { isFile } from '../../web/init/project.ts';
import { commandOf } from '../../web/init/templates.ts';
import { buildFile } from './build-files.ts';
import { textOf } from './toolchains.ts';

export interface OwnTest {
  readonly texts: readonly (readonly [path: string, text: string])[];
  /** What the user should know when these files are new, or why there are none. */
  readonly notes: readonly string[];
}

/** Returns a template's text, for a test that runs in `folder`. */
type Fill = (template: string, folder: string) => string;

const NONE: OwnTest = { texts: [], notes: [] };
const NOT_OWN = ['**/{node_modules,firedrill-adapter,target,build,examples,buildSrc}'];
const JUNIT_5 = /junit[.-]jupiter|useJUnitJupiter/i;
const GRADLE_INPUTS =
  'Gradle skips tests that it takes for up to date. Let it see the corpus: tasks.test { inputs.files(fileTree("$rootDir/corpus")) }';

const about = (command: string): string =>
  `${command} now also runs the quick form of each fixed bug in corpus. That needs Node and firedrill wherever the tests run.`;

/** The class must compile, or it would break the build. So it goes beside tests of JUnit 5, or into a lone module that depends on it. */
function junitModule(project: string, buildText: string): string | undefined {
  const tests = globSync('{,*/,*/*/}src/test/{java,kotlin}/**/*.{java,kt}', { cwd: project, exclude: NOT_OWN });
  const sibling = tests.sort().find((path) => JUNIT_5.test(textOf(join(project, path))));
  if (sibling !== undefined) return join(project, sibling.slice(0, sibling.indexOf('src/test/')));
  const isParent = /<modules>|\b(sub|all)projects\b/.test(buildText);
  return JUNIT_5.test(buildText) && !isParent ? project : undefined;
}

function ofJvm(file: string, fill: Fill): OwnTest {
  const folder = junitModule(dirname(file), textOf(file));
  if (folder === undefined)
    return {
      texts: [],
      notes: ['No module with JUnit 5 was found. With one, init writes a test that runs the fixed bugs in your build.'],
    };
  const path = join(folder, 'src/test/java/firedrill/FixedBugsTest.java');
  const notes = file.endsWith('pom.xml') ? [about('mvn verify')] : [about('gradle test'), GRADLE_INPUTS];
  return { texts: [[path, fill('FixedBugsTest.java', folder)]], notes };
}

function ofGo(file: string, fill: Fill): OwnTest {
  const folder = join(dirname(file), 'firedrill-tests');
  const texts = [
    [join(folder, 'fixed_bugs_test.go'), fill('fixed_bugs_test.go', folder)],
    [join(folder, '.gitignore'), '/.last-run\n'],
  ] as const;
  return { texts, notes: [about('go test ./...')] };
}

/** A workspace without a package of its own has no tests, so its first member gets the file. */
function ofCargo(file: string, fill: Fill): OwnTest {
  const members = /^members\s*=\s*\[([^\]]*)\]/m.exec(textOf(file))?.[1]?.match(/(?<=")[^"\s,]+(?=")/g) ?? [];
  const folders = ['.', ...members.flatMap((member) => globSync(member, { cwd: dirname(file) }).sort())];
  const folder = folders
    .map((each) => join(dirname(file), each))
    .find((each) => /^\[package\]/m.test(textOf(join(each, 'Cargo.toml'))));
  if (folder === undefined) return NONE;
  const path = join(folder, 'tests/fixed_bugs.rs');
  const harness = `To see each bug as a test of its own, copy three lines from the top of ${path} into Cargo.toml.`;
  return { texts: [[path, fill('fixed_bugs.rs', folder)]], notes: [about('cargo test'), harness] };
}

const RUNNERS = [
  ['go.mod', ofGo],
  ['Cargo.toml', ofCargo],
  ['pom.xml', ofJvm],
  ['build.gradle', ofJvm],
  ['build.gradle.kts', ofJvm],
  ['settings.gradle', ofJvm],
  ['settings.gradle.kts', ofJvm],
] as const;

export function ownTest(config: string, tooling: Answers['tooling']): OwnTest {
  // Without this flag, npx would fetch whatever package has that name where firedrill is not installed.
  const command = commandOf({ tooling }).replace(/^npx/, 'npx --no-install');
  const fill: Fill = (template, folder) =>
    readFileSync(new URL(`../../../examples/tests/${template}`, import.meta.url), 'utf8')
      .replace('$ROOT', relative(folder, '.') || '.')
      .replace('$CONFIG', config)
      .replace('$FIREDRILL corpus', `${command} corpus`);
  const [name, write] = RUNNERS.find(([each]) => isFile(buildFile(each))) ?? [];
  return name === undefined || write === undefined ? NONE : write(buildFile(name), fill);
}
