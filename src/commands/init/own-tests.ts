/** The test with which the project's own test runner runs the quick forms of the corpus. It is a template of examples/tests. */
import { globSync, readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { parse } from 'smol-toml';
import { attempt } from '../../plan/attempt.ts';
import { packagedCommand, usesPackage } from '../../system/project/names.ts';
import { isFile, type Tooling } from '../../system/project/package.ts';
import { buildFile } from './build-files.ts';
import { GRADLE_FILES } from './jvm-build.ts';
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
const BUILD_SCRIPTS = ['build.gradle', 'build.gradle.kts'];
/** Gradle cannot see what the nodes depend on, and would show an old pass again. */
const NEVER_UP_TO_DATE = 'tasks.test { doNotTrackState("firedrill tests the whole build") }';

const about = (command: string): string =>
  `${command} now also runs the quick form of each fixed bug in corpus. That needs firedrill wherever the tests run.`;

const without = (note: string): OwnTest => ({ texts: [], notes: [note] });

/** The folders that a plain `mvn verify` builds. A module that only a profile names is left out. */
function mavenModules(folder: string): string[] {
  const text = textOf(join(folder, 'pom.xml')).replace(/<!--.*?-->|<profiles>.*?<\/profiles>/gs, '');
  const names = Array.from(text.matchAll(/<module>\s*([^<]*?)\/?\s*<\/module>/g), ([, name]) => name!);
  const below = names.map((name) => join(folder, name)).filter((each) => /^[^.]/.test(relative(folder, each)));
  return [folder, ...below.flatMap(mavenModules)];
}

/** The class must compile, or it would break the build. So it goes beside tests of JUnit 5, or into a lone module that depends on it. */
function junitModules(project: string, buildText: string): string[] {
  const tests = globSync('{,*/,*/*/}src/test/{java,kotlin}/**/*.{java,kt}', { cwd: project, exclude: NOT_OWN });
  const siblings = tests.sort().filter((path) => JUNIT_5.test(textOf(join(project, path))));
  if (siblings.length > 0) return siblings.map((path) => join(project, path.slice(0, path.indexOf('src/test/')), '.'));
  const isParent = /<modules>|\b(sub|all)projects\b/.test(buildText);
  return JUNIT_5.test(buildText) && !isParent ? [project] : [];
}

function inJunitModule(folder: string | undefined, command: string, fill: Fill): OwnTest {
  if (folder === undefined)
    return without(
      'No module with JUnit 5 was found. With one, init writes a test that runs the fixed bugs in your build.',
    );
  const path = join(folder, 'src/test/java/firedrill/FixedBugsTest.java');
  return { texts: [[path, fill('FixedBugsTest.java', folder)]], notes: [about(command)] };
}

function ofMaven(file: string, fill: Fill): OwnTest {
  const built = mavenModules(dirname(file));
  const folder = junitModules(dirname(file), textOf(file)).find((each) => built.includes(each));
  return inJunitModule(folder, 'mvn verify', fill);
}

function ofGradle(file: string, fill: Fill): OwnTest {
  const modules = junitModules(dirname(file), textOf(file));
  const folder = modules.find((each) =>
    BUILD_SCRIPTS.some((name) => /^[^/\n]*doNotTrackState/m.test(textOf(join(each, name)))),
  );
  if (folder !== undefined || modules.length === 0) return inJunitModule(folder, 'gradle test', fill);
  return without(
    `Gradle skips tests that it takes for up to date. For a test that runs the fixed bugs, add this line to the build script in ${modules[0]}, and run init again: ${NEVER_UP_TO_DATE}`,
  );
}

function ofGo(file: string, fill: Fill): OwnTest {
  const folder = join(dirname(file), 'firedrill-tests');
  const texts = [
    [join(folder, 'fixed_bugs_test.go'), fill('fixed_bugs_test.go', folder)],
    [join(folder, '.gitignore'), '/.last-run\n'],
  ] as const;
  return { texts, notes: [about('go test ./...')] };
}

interface Manifest {
  readonly package?: { readonly autotests?: boolean };
  readonly workspace?: Readonly<Partial<Record<'members' | 'default-members' | 'exclude', readonly string[]>>>;
}

/** Cargo reports a broken manifest better, and builds nothing with it. */
function manifestOf(folder: string): Manifest {
  return attempt(() => parse(textOf(join(folder, 'Cargo.toml'))), {});
}

/** The file goes into the first package that a plain `cargo test` builds, and in which it looks for tests. */
function ofCargo(file: string, fill: Fill): OwnTest {
  const root = dirname(file);
  const { package: own, workspace = {} } = manifestOf(root);
  const { members = [], exclude = [], 'default-members': built = own ? ['.'] : members } = workspace;
  const folder = built
    .flatMap((member) => globSync(join(member, 'Cargo.toml'), { cwd: root }).sort().map(dirname))
    .filter((each) => !exclude.some((other) => relative(other, each) === ''))
    .map((each) => join(root, each))
    .find((each) => manifestOf(each).package !== undefined && manifestOf(each).package?.autotests !== false);
  if (folder === undefined)
    return without('cargo test looks for tests in no package here, so init writes no test that runs the fixed bugs.');
  const path = join(folder, 'tests/fixed_bugs.rs');
  const harness = `To see each bug as a test of its own, copy three lines from the top of ${path} into Cargo.toml.`;
  return { texts: [[path, fill('fixed_bugs.rs', folder)]], notes: [about('cargo test'), harness] };
}

const RUNNERS = [
  ['go.mod', ofGo],
  ['Cargo.toml', ofCargo],
  ['pom.xml', ofMaven],
  ...GRADLE_FILES.map((name) => [name, ofGradle] as const),
] as const;

export function ownTest(config: string, tooling: Tooling): OwnTest {
  // Without this flag, npx would fetch whatever package has that name where firedrill is not installed.
  const command = usesPackage(tooling) ? packagedCommand(tooling).replace(/^npx/, 'npx --no-install') : 'firedrill';
  const fill: Fill = (template, folder) =>
    readFileSync(new URL(`../../../examples/tests/${template}`, import.meta.url), 'utf8')
      .replace('$ROOT', relative(folder, '.') || '.')
      .replace('$CONFIG', config)
      .replace('$FIREDRILL corpus', `${command} corpus`);
  const [name, write] = RUNNERS.find(([each]) => isFile(buildFile(each))) ?? [];
  return name === undefined || write === undefined ? NONE : write(buildFile(name), fill);
}
