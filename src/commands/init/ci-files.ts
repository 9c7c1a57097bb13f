/** The CI jobs that `init` writes, for clusters and for web services. */

import { readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { shellWord } from '../../plan/shell-word.ts';
import { packagedCommand, usesPackage } from '../../system/project/names.ts';
import type { CiSetting } from '../../system/project/options.ts';
import { near, type Tooling } from '../../system/project/package.ts';
import { aptStep, type CiStep } from './toolchains.ts';

export const FETCH_SCRIPT = 'firedrill.fetch.sh';

export const example = (name: string): string =>
  readFileSync(new URL(`../../../examples/ci/${name}`, import.meta.url), 'utf8');

type CiFile = readonly [path: string, text: string];

/** What the jobs of a cluster do before they run firedrill. */
interface ClusterBuild {
  /** What every job does before it installs anything. */
  readonly first: readonly CiStep[];
  /** What every job installs, and what only the job that builds does. */
  readonly steps: readonly CiStep[];
  readonly compilers: readonly CiStep[];
  /** The jobs on GitHub then need the runner's Docker, and the nodes bring their own libraries. */
  readonly hasImages: boolean;
}

const workflow = (name: string): CiFile => [`github-${name}.yml`, `.github/workflows/firedrill-${name}.yml`];

/** The names of the templates, with the paths of their copies. */
const OF_SERVICE = {
  github: ['nightly', 'gate'].map(workflow),
  gitlab: [['gitlab.yml', 'firedrill.gitlab-ci.yml'] as const],
  none: [],
};
const OF_CLUSTER = {
  ...OF_SERVICE,
  github: [
    ...['nightly', 'gate', 'pull-request', 'build'].map(workflow),
    ['github-action.yml', '.github/actions/firedrill/action.yml'] as const,
  ],
};

/** What precedes the command of a step: a dash, with `run` in a workflow, and with `shell` too in an action. */
const HEAD = String.raw`^( *- (?:shell: bash\n *)?(?:run: )?)`;

/** Removes these keys and steps of GitHub's files, each with its comment and the lines that are indented below it. */
const withoutContainer = (text: string): string =>
  text.replace(/^( +#.*\n)?( +)(container:|outputs:|- id: image|- if: job\.container).*\n(\2 .*\n)*/gm, '');

const folderInRepository = ({ root }: Tooling): string => posix.relative(posix.resolve(root), posix.resolve('.'));

/** Actions name files from the root of the repository, where the project is in `folder`. */
function stepText(step: CiStep, head: string, folder: string): string {
  if (typeof step === 'string') return head + step;
  const indent = head.replace(/-.*/s, '');
  const inputs = Object.entries(step.inputs).map(
    ([key, value]) => `${key}: ${JSON.stringify(/-(file|path)$/.test(key) ? posix.join(folder, value) : value)}`,
  );
  return `${indent}- uses: ${step.uses}\n${indent}  with: {${inputs.join(', ')}}`;
}

/** Replaces the step whose command matches. `steps` gets that command. */
function withSteps(text: string, command: RegExp, folder: string, steps: (own: string) => readonly CiStep[]): string {
  return text.replace(new RegExp(`${HEAD}(${command.source})$`, 'gm'), (_, head, own) =>
    steps(own)
      .map((step) => stepText(step, head, folder))
      .join('\n'),
  );
}

function installStep({ manager, isModernYarn, installIn }: Tooling): string {
  const frozen = manager === 'yarn' && isModernYarn ? '--immutable' : '--frozen-lockfile';
  const plain = manager === 'npm' ? 'npm ci' : `corepack enable && ${manager} install ${frozen}`;
  return installIn === '.' ? plain : `(cd ${shellWord(installIn)} && ${plain})`;
}

/** Caches and artifacts are named from the root of the repository, and commands run in the project's folder. */
function inFolder(text: string, folder: string): string {
  if (folder === '') return text;
  const quoted = JSON.stringify(folder);
  return text
    .replace(/^jobs:/m, () => `defaults:\n  run:\n    working-directory: ${quoted}\njobs:`)
    .replace(
      /^( +[- ] )shell: \w+$/gm,
      (line, head) => `${line}\n${' '.repeat(head.length)}working-directory: ${quoted}`,
    )
    .replace(/^( +(?:path: |junit: |dotenv: |- )?)(reports\/\S*)$/gm, (_, head, path) => `${head}${folder}/${path}`)
    .replace(/(?<=^ +with: \{.*\bpath: )(reports[^,}]*)/gm, (path) => JSON.stringify(`${folder}/${path}`))
    .replace(/^( +)(?:before|after)_script:\n/gm, (line, indent) => `${line}${indent}  - cd ${shellWord(folder)}\n`);
}

function copies(names: readonly CiFile[], tooling: Tooling, textOf: (name: string) => string): CiFile[] {
  return names.map(([name, path]) => [
    near(posix.join(tooling.root, path)),
    inFolder(textOf(name), folderInRepository(tooling)),
  ]);
}

/** The files of examples/ci, with this web service's package manager, servers and folder. */
export function ciFiles(
  answers: CiSetting & Partial<Record<'postgres' | 'redis' | 'mongodb' | 'mysql', boolean>>,
): CiFile[] {
  const { ci, tooling, postgres, redis, mongodb, mysql } = answers;
  const servers = [...(postgres ? ['postgresql'] : []), ...(redis ? ['redis-server'] : [])];
  const sudo = ci === 'github' ? 'sudo ' : '';
  const fromConda = (folder: string, name: string, program: string): string =>
    `conda create -y -p /tmp/${folder} -c conda-forge ${name} && ${sudo}ln -s /tmp/${folder}/bin/${program} /usr/local/bin`;
  const steps = [
    installStep(tooling),
    ...(servers.length === 0 ? [] : [aptStep(ci === 'github', ['gcc', ...servers])]),
    ...(mongodb ? [fromConda('mongodb', 'mongodb', 'mongod')] : []),
    ...(mysql ? [fromConda('mysql', 'mysql-server', 'mysqld')] : []),
  ];
  return copies(OF_SERVICE[ci], tooling, (name) =>
    withSteps(example(name), /npm ci/, '', () => steps).replaceAll('npx firedrill', packagedCommand(tooling)),
  );
}

/** Another Node may give other runs, and the merge refuses shards that differ in it. So all jobs get the one of this machine. */
function nodeStep({ manager, installIn }: Tooling): CiStep {
  const cache = { cache: 'npm', 'cache-dependency-path': `${installIn}/package-lock.json` };
  const inputs = { 'node-version': process.versions.node, ...(manager === 'npm' && cache) };
  return { uses: 'actions/setup-node@v7', inputs };
}

/** The templates fetch the release. This makes them install the project's packages, and use the firedrill among those. */
function withPackage(text: string, { ci, tooling }: CiSetting): string {
  const steps = [...(ci === 'github' ? [nodeStep(tooling)] : []), installStep(tooling)];
  return withSteps(text, /sh firedrill\.fetch\.sh .*/, folderInRepository(tooling), () => steps)
    .replace(/^.*export PATH="\$HOME\/\.firedrill.*\n/gm, '')
    .replace('buildpack-deps:trixie', 'node:26')
    .replace(/(?<=\s)firedrill(?= (fuzz|gate|report|corpus) \S)/g, packagedCommand(tooling));
}

/** The files of examples/ci/cluster, with this cluster's toolchains and folder. */
export function clusterCiFiles(answers: CiSetting, { first, steps, compilers, hasImages }: ClusterBuild): CiFile[] {
  const { ci, tooling } = answers;
  const [folder, hasPackage] = [folderInRepository(tooling), usesPackage(tooling)];
  const jobs = copies(OF_CLUSTER[ci], tooling, (name) => {
    let text = example(`cluster/${name}`);
    if (ci === 'github' && hasImages) text = withoutContainer(text);
    text = withSteps(text, /sh firedrill\.fetch\.sh .*/, folder, (own) => [...first, own]);
    text = withSteps(text, /test ! -e firedrill\.install\.sh .*/, folder, (own) => [...steps, own]);
    text = withSteps(text, /mkdir .*build-start.*/, folder, (own) => [...compilers, own]);
    return hasPackage ? withPackage(text, answers) : text;
  });
  return hasPackage || ci === 'none' ? jobs : [...jobs, [FETCH_SCRIPT, example(`cluster/${FETCH_SCRIPT}`)]];
}
