/** `init` for a project whose own config runs Linux programs. It needs only a policy and the files for CI. */
import { existsSync } from 'node:fs';
import { UserError } from '../../plan/user-error.ts';
import { hasImage } from '../../system/definition/image-programs.ts';
import type { SystemDefinition } from '../../system/definition/programs.ts';
import { ciOf, type InitOptions } from './answers.ts';
import { Files } from './files.ts';
import { firstRun } from './first-run.ts';
import { toolingOf } from './project.ts';
import { CONFIG, ciFiles, commandOf, example, POLICY } from './templates.ts';

export const BUILD_SCRIPT = 'firedrill.build.sh';

/** The usual build command of a project that has this file. The first match counts. */
const BUILDS = [
  ['Makefile', 'make'],
  ['go.mod', 'go build -o . ./...'],
  ['Cargo.toml', 'cargo build --release'],
  ['pom.xml', 'mvn --batch-mode -DskipTests package'],
  ['gradlew', './gradlew assemble'],
  ['CMakeLists.txt', 'cmake -B build && cmake --build build'],
] as const;

const INCIDENTS = `rehearsals:
  scenarios: [quorum-loss, clock-skew, torn-writes, disk-full]
  seeds: 5
# With the last release under operations.releases, this rolls the candidate out and back:
# upgrade: {from: last, rollback: true}
`;

/** `more` are the lines that follow the project's usual build. Go puts its binaries where `programs` are. */
export function buildScript(more: readonly string[], programs: readonly string[]): string {
  const about = '# CI runs this before firedrill. It must build or install the programs that the config names.';
  const build = BUILDS.find(([sign]) => existsSync(sign))?.[1];
  const usual = programs.some((path) => /^(\.\/)?bin\//.test(path)) ? build?.replace('-o . ', '-o bin/ ') : build;
  return [about, 'set -e', ...(usual ? [usual] : []), ...more, ''].join('\n');
}

/** The executables and images that a definition names. There are none if one of its services is a Node program. */
export function executablesOf({ services = {}, operations }: SystemDefinition): string[] {
  const programs = Object.values(services)
    .flat()
    .map(Object)
    .filter((part) => !('server' in part));
  if (programs.length === 0 || !programs.every(({ command, image }) => image || Array.isArray(command))) return [];
  return [
    ...new Set([...programs.map(({ command, image }) => String(image ?? command[0])), ...(operations?.tools ?? [])]),
  ];
}

export async function initialiseLinux(definition: SystemDefinition, config: string, options: InitOptions) {
  const { services, workload, clients, journeys } = definition;
  // A policy that is written now would lack the incidents, and a later `init` would keep it.
  if (Object.values(services).some(hasImage) && !(workload ?? clients ?? journeys))
    throw new UserError(`${config} has no workload yet`, 'write the adapter, turn `workload` on, and run init again');
  const tooling = toolingOf(options.manager);
  const ci = ciOf(options, tooling);
  const executables = executablesOf(definition).join(', ');
  const files = new Files();
  files.write(POLICY, example(POLICY) + (definition.workload ? INCIDENTS : ''));
  if (ci !== 'none') files.write(BUILD_SCRIPT, buildScript([], executablesOf(definition)));
  for (const [path, text] of ciFiles({ ci, tooling }, [`sh ${BUILD_SCRIPT}`]))
    files.write(path, text.replaceAll(CONFIG, config));
  const run = await firstRun(config);
  const { written, kept } = files;
  // A workload has had its writes acknowledged, although no route shows a change.
  const verdict = run.verdict === 'no write' && definition.workload ? 'passed' : run.verdict;
  const missing = verdict === 'passed' ? [] : [...run.problems];
  if (written.includes(BUILD_SCRIPT)) missing.push(`Make sure that ${BUILD_SCRIPT} builds or installs ${executables}.`);
  if (ci !== 'none' && !existsSync(`${tooling.installIn}/package.json`))
    missing.push('CI installs firedrill from a package.json and its lock file. Add firedrill to one, and commit both.');
  if (ci === 'gitlab') missing.push('A runner in Docker needs security_opt = ["seccomp=unconfined"].');
  const next = `${commandOf({ tooling })} ${verdict === 'passed' ? `gate --policy ${POLICY}` : 'init'}`;
  const found = { programs: executables };
  return {
    found,
    written,
    kept,
    changes: [],
    routes: [],
    firstRun: verdict,
    writes: [],
    missing,
    notes: run.notes,
    next,
  };
}
