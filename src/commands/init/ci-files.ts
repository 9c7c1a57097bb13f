/** The CI jobs that `init` writes, for clusters and for web services. */

import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { shellWord } from '../../plan/shell-word.ts';
import { commandOf } from '../../system/project/names.ts';
import type { CiSetting } from '../../system/project/options.ts';
import { near } from '../../system/project/package.ts';
import { aptStep, type CiStep } from './toolchains.ts';

export const example = (name: string): string =>
  readFileSync(new URL(`../../../examples/ci/${name}`, import.meta.url), 'utf8');

/** What the jobs of a cluster do before they run firedrill, and which further files they keep. */
interface ClusterBuild {
  /** What every job does before it installs anything. */
  readonly first: readonly CiStep[];
  /** What every job installs, and what only the job that builds does. */
  readonly steps: readonly CiStep[];
  readonly compilers: readonly CiStep[];
  /** The jobs on GitHub then need the runner's Docker, and the nodes bring their own libraries. */
  readonly hasImages: boolean;
}

/** Removes these keys and steps of a workflow of GitHub, each with the lines that are indented below it. */
const withoutContainer = (workflow: string): string =>
  workflow
    .replace(/^( +)(container:|image:|- name: prepare the container).*\n(\1 .*\n)*/gm, '')
    .replace(/^( +#.*\n)?.*(FIREDRILL_IMAGE|"image=).*\n/gm, '');

/** `head` begins the line of a step. Actions name files from the root of the repository, where this is `folder`. */
function stepText(step: CiStep, head: string, folder: string): string {
  if (typeof step === 'string') return head + step;
  const indent = head.replace(/-.*/, '');
  const inputs = Object.entries(step.inputs).map(
    ([key, value]) => `    ${key}: ${JSON.stringify(key.endsWith('-file') ? posix.join(folder, value) : value)}`,
  );
  return [`- uses: ${step.uses}`, '  with:', ...inputs].map((line) => indent + line).join('\n');
}

/** The files of examples/ci, with this project's package manager, servers and folder. */
export function ciFiles(
  answers: CiSetting & Partial<Record<'postgres' | 'redis' | 'mongodb' | 'mysql', boolean>>,
  cluster?: ClusterBuild,
): (readonly [path: string, text: string])[] {
  const { ci, tooling, postgres, redis, mongodb, mysql } = answers;
  const names = {
    github: [
      ['github-nightly.yml', '.github/workflows/firedrill-nightly.yml'],
      ['github-gate.yml', '.github/workflows/firedrill-gate.yml'],
      ...(cluster ? [['github-pull-request.yml', '.github/workflows/firedrill-pull-request.yml']] : []),
    ],
    gitlab: [['gitlab.yml', 'firedrill.gitlab-ci.yml']],
    none: [],
  }[ci];
  const fromRoot = (path: string): string => posix.relative(posix.resolve(tooling.root), posix.resolve(path));
  const frozen = tooling.manager === 'yarn' && tooling.isModernYarn ? '--immutable' : '--frozen-lockfile';
  const plain = tooling.manager === 'npm' ? 'npm ci' : `corepack enable && ${tooling.manager} install ${frozen}`;
  const servers = [...(postgres ? ['postgresql'] : []), ...(redis ? ['redis-server'] : [])];
  const sudo = ci === 'github' ? 'sudo ' : '';
  const fromConda = (folder: string, name: string, program: string): string =>
    `conda create -y -p /tmp/${folder} -c conda-forge ${name} && ${sudo}ln -s /tmp/${folder}/bin/${program} /usr/local/bin`;
  const [here, isBelow] = [fromRoot('.'), fromRoot('.') !== ''];
  const steps = [
    ...(ci === 'gitlab' && isBelow ? [`cd ${shellWord(here)}`] : []),
    ...(cluster?.first ?? []),
    tooling.installIn === '.' ? plain : `(cd ${shellWord(tooling.installIn)} && ${plain})`,
    ...(servers.length === 0 ? [] : [aptStep(ci === 'github', ['gcc', ...servers])]),
    ...(mongodb ? [fromConda('mongodb', 'mongodb', 'mongod')] : []),
    ...(mysql ? [fromConda('mysql', 'mysql-server', 'mysqld')] : []),
    ...(cluster?.steps ?? []),
  ];
  const adapted = (text: string): string => {
    const linesOf = (all: readonly CiStep[], head: string): string =>
      all.map((step) => stepText(step, head, here)).join('\n');
    const own = (ci === 'github' && cluster?.hasImages ? withoutContainer(text) : text)
      .replace(/^(.*)npm ci$/gm, (_, head) => linesOf(steps, head))
      .replace(/^(.*)(mkdir .*build-start|sh firedrill\.build\.sh)$/m, (_, head, line) =>
        linesOf([...cluster!.compilers, line], head),
      )
      .replaceAll('npx firedrill', commandOf(answers));
    if (!isBelow) return own;
    // Caches and artifacts are named from the root of the repository, commands from this folder.
    return own
      .replace(/^jobs:/m, () => `defaults:\n  run:\n    working-directory: ${JSON.stringify(here)}\njobs:`)
      .replace(/^( +(?:path: |junit: |dotenv: |- )?)(reports\/\S*)$/gm, (_, head, path) => `${head}${here}/${path}`)
      .replace(/^( +)after_script:\n/gm, (line, indent) => `${line}${indent}  - cd ${shellWord(here)}\n`);
  };
  return names.map(([from, to]) => [
    near(posix.join(tooling.root, to!)),
    adapted(example(cluster ? `cluster/${from}` : from!)),
  ]);
}
