/** Which compilers and runtimes a project needs, and the steps with which a CI job installs them. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { isFile } from '../../system/project/package.ts';
import { buildFile } from './build-files.ts';

export type Toolchain = 'go' | 'rust' | 'java' | 'cpp' | 'python';

/** A line for the shell, or an action of GitHub with its inputs. */
export type CiStep = string | { readonly uses: string; readonly inputs: Readonly<Record<string, string>> };

export const SYSTEM_PYTHON = '/usr/bin/python3';
export const OWN_PYTHON = '.venv/bin/python';

/** One of these files is at the root of such a project, or in the folder that is built. */
const SIGNS: Readonly<Record<Toolchain, readonly string[]>> = {
  go: ['go.mod', 'go.work'],
  rust: ['Cargo.toml'],
  java: ['pom.xml', 'build.gradle', 'build.gradle.kts', 'settings.gradle', 'settings.gradle.kts'],
  python: ['pyproject.toml', 'setup.py', 'requirements.txt'],
  // It comes last, because a project in any other language may have a native part.
  cpp: ['CMakeLists.txt', 'meson.build', 'configure.ac'],
};

/** An adapter or a subfolder can be in another language than the root of the project. Its commands then show that. */
const COMMANDS: Readonly<Record<Toolchain, RegExp>> = {
  go: /\bgo (-C \S+ )?(build|install)\b/,
  rust: /\bcargo /,
  java: /\b(javac?|mvnw?|gradlew?) /,
  cpp: /(^|\s)(c?make|meson|g?cc|[cg]\+\+)[\s)]/,
  python: /\bpython[\d.]* /,
};

const TOOLCHAINS = Object.keys(SIGNS) as Toolchain[];
/** These are for projects that name no version. */
const USUAL_GO = '1.27.0';
const USUAL_JAVA = '25';
const USUAL_HELM = 'v4.2.0';

export const textOf = (path: string): string => (isFile(path) ? readFileSync(path, 'utf8') : '');

export const rootToolchain = (): Toolchain | undefined => TOOLCHAINS.find((name) => SIGNS[name].some(isFile));

/** The toolchains that the project's files show, and those that these lines of commands use. */
function toolchainsOf(commands: string): Toolchain[] {
  return TOOLCHAINS.filter((name) => SIGNS[name].map(buildFile).some(isFile) || COMMANDS[name].test(commands));
}

/** From 1.21 on, Go fetches a newer toolchain when go.mod asks for one. So the job keeps working when that file changes. */
function goVersion(): string {
  const [, minor, patch = '0'] = /^go 1\.(\d+)(?:\.(\d+))?/m.exec(SIGNS.go.map(buildFile).map(textOf).join('\n')) ?? [];
  return Number(minor) >= 21 ? `1.${minor}.${patch}` : USUAL_GO;
}

/** A JDK also compiles for older releases, and the template of the adapter needs a recent one. */
function javaVersion(): string {
  const setting =
    /(?:compiler\.(?:release|source)>|<release>|java\.version>|LanguageVersion\.of\(|jvmToolchain\(|VERSION_)(\d+)/;
  const version = setting.exec(SIGNS.java.map(buildFile).map(textOf).join('\n'))?.[1];
  return version === undefined ? USUAL_JAVA : String(Math.max(11, Number(version)));
}

export function aptStep(isGithub: boolean, packages: readonly string[]): string {
  const sudo = isGithub ? 'sudo ' : '';
  return `${sudo}apt-get update && ${sudo}apt-get install -y ${packages.join(' ')}`;
}

function goSteps(isGithub: boolean): CiStep[] {
  const file = SIGNS.go.map(buildFile).find(isFile);
  if (isGithub)
    return [{ uses: 'actions/setup-go@v7', inputs: file ? { 'go-version-file': file } : { 'go-version': USUAL_GO } }];
  return [
    `curl -fsSL https://go.dev/dl/go${goVersion()}.linux-amd64.tar.gz | tar -xz -C /usr/local`,
    'export PATH="/usr/local/go/bin:$PATH"',
  ];
}

/** GitHub's runners have rustup, which follows rust-toolchain.toml when it is given no version. */
function rustSteps(isGithub: boolean): CiStep[] {
  const isPinned = ['rust-toolchain.toml', 'rust-toolchain'].some(isFile);
  const install = isPinned ? 'rustup toolchain install' : 'rustup toolchain install stable && rustup default stable';
  if (isGithub) return [install];
  return [
    'curl -fsSL https://sh.rustup.rs | sh -s -- -y --profile minimal --default-toolchain none',
    'export PATH="$HOME/.cargo/bin:$PATH"',
    install,
  ];
}

function javaSteps(isGithub: boolean): CiStep[] {
  const version = javaVersion();
  if (isGithub)
    return [{ uses: 'actions/setup-java@v6', inputs: { distribution: 'temurin', 'java-version': version } }];
  const archive = `https://api.adoptium.net/v3/binary/latest/${version}/ga/linux/x64/jdk/hotspot/normal/eclipse`;
  return [
    ...(isFile(buildFile('pom.xml')) ? [aptStep(isGithub, ['maven'])] : []),
    `mkdir -p /opt/jdk && curl -fsSL ${archive} | tar -xz --strip-components=1 -C /opt/jdk`,
    'export JAVA_HOME=/opt/jdk PATH="/opt/jdk/bin:$PATH"',
  ];
}

function cppSteps(isGithub: boolean): CiStep[] {
  const packages = ['build-essential', 'cmake', 'pkg-config'];
  if (isFile(buildFile('meson.build'))) packages.push('meson');
  if (isFile(buildFile('configure.ac'))) packages.push('autoconf', 'automake', 'libtool');
  return [aptStep(isGithub, packages)];
}

/** The packages must be installed for the very interpreter that the config names. */
function pythonSteps(isGithub: boolean, commands: string): CiStep[] {
  const steps = [aptStep(isGithub, ['python3-dev', 'python3-pip', 'python3-venv'])];
  const hasOwn = commands.includes(OWN_PYTHON);
  if (hasOwn) steps.push(`${SYSTEM_PYTHON} -m venv .venv`);
  const pip = hasOwn
    ? `${OWN_PYTHON} -m pip install`
    : `${isGithub ? 'sudo ' : ''}${SYSTEM_PYTHON} -m pip install --break-system-packages --ignore-installed`;
  if (isFile('requirements.txt')) steps.push(`${pip} -r requirements.txt`);
  else if (isFile('setup.py') || /^\[(project|build-system)]/m.test(textOf('pyproject.toml'))) steps.push(`${pip} .`);
  return steps;
}

const STEPS = { go: goSteps, rust: rustSteps, java: javaSteps, cpp: cppSteps, python: pythonSteps };

/** `commands` are the lines of the build script and the command lines of the config. */
export function toolchainSteps(isGithub: boolean, commands: string): { runtimes: CiStep[]; compilers: CiStep[] } {
  const isRuntime = (name: Toolchain): boolean => name === 'java' || name === 'python';
  const stepsOf = (name: Toolchain): CiStep[] => STEPS[name](isGithub, commands);
  const all = toolchainsOf(commands);
  return {
    runtimes: all.filter(isRuntime).flatMap(stepsOf),
    compilers: all.filter((name) => !isRuntime(name)).flatMap(stepsOf),
  };
}

/** Another version may render a chart differently, so the jobs get the one of this machine. */
export function helmStep(): string {
  const { stdout } = spawnSync('helm', ['version', '--short'], { encoding: 'utf8', timeout: 30_000 });
  const version = /^v\d+\.\d+\.\d+/.exec(stdout ?? '')?.[0] ?? USUAL_HELM;
  return `curl -fsSL https://get.helm.sh/helm-${version}-linux-amd64.tar.gz | tar -xz --strip-components=1 -C /usr/local/bin linux-amd64/helm`;
}
