/** The CI jobs of a cluster. One builds it, a matrix of shards tests that build, and the last merges their results. */

import { dirname, resolve } from 'node:path';
import { isChart, isKustomization } from '../../programs/containers/kubernetes/tools.ts';
import type { SystemDefinition } from '../../system/definition/programs.ts';
import { usesPackage } from '../../system/project/names.ts';
import type { CiSetting } from '../../system/project/options.ts';
import { buildFolders } from './build-files.ts';
import { downloadCaches, ownCache } from './ci-caches.ts';
import { clusterCiFiles } from './ci-files.ts';
import { packagesOf } from './packages.ts';
import { aptStep, helmStep, textOf, toolchainSteps } from './toolchains.ts';

export const BUILD_SCRIPT = 'firedrill.build.sh';
export const IMAGES_ARCHIVE = 'reports/images.tar';
export const INSTALL_SCRIPT = 'firedrill.install.sh';

interface Launched {
  readonly command?: readonly string[];
  readonly image?: string | URL;
  readonly tools?: readonly string[];
}

/** The programs of an image come with it. */
const namesIn = ({ command, image, tools = [] }: Launched): readonly string[] =>
  image ? [] : [...(Array.isArray(command) ? command.slice(0, 1) : []), ...tools];

/** A definition has only the rendered pods, so the text of the config must show what renders them. */
function renderersOf(config: string): string[] {
  const text = textOf(config);
  if (!/\bkubernetes\(/.test(text)) return [];
  const paths = [...text.matchAll(/['"`]([^'"`\n]+)['"`]/g)].map(([, path]) => resolve(dirname(config), path!));
  return [
    ...(paths.some(isChart) || /^\s*(release|values):/m.test(text) ? ['helm'] : []),
    ...(paths.some(isKustomization) ? ['kustomize'] : []),
  ];
}

/** What a build leaves outside the project does not reach the other jobs. */
function handOverProblems(script: string): string[] {
  const problems: string[] = [];
  if (/\b(apt(-get)?|dnf|pip3?|make|go|cargo|conda) (-\S+ )*install\b/.test(script))
    problems.push(
      `Only one job runs ${BUILD_SCRIPT}. If it installs something that the nodes need, move that to ${INSTALL_SCRIPT}, which every job runs.`,
    );
  if (/\bdocker .*\bbuild\b/.test(script) && !script.includes('docker save'))
    problems.push(
      `End ${BUILD_SCRIPT} with docker save -o ${IMAGES_ARCHIVE} IMAGE, so that the other jobs get your images.`,
    );
  return problems;
}

function noToolchainNote(): string {
  const folders = buildFolders().filter((folder) => folder !== '.');
  const seen = folders.length === 0 ? '' : ` There are build files in ${folders.join(', ')}.`;
  return `No toolchain was found at the root or in ${BUILD_SCRIPT}, so the CI jobs install none.${seen} If CI must build your programs, put the commands into that script, delete the jobs and run init again.`;
}

/** The files of the jobs, and what the user must still arrange for them. */
export function clusterJobs(
  { services, workload, clients = {}, operations }: SystemDefinition,
  answers: CiSetting,
  config = '',
) {
  const isGithub = answers.ci === 'github';
  const programs: Launched[] = [...Object.values(services).flat(), workload?.adapter].map(Object);
  const script = textOf(BUILD_SCRIPT).replace(/^\s*#.*/gm, '');
  const lines = programs.flatMap(({ command, image }) => (Array.isArray(command) && !image ? command.join(' ') : []));
  const { runtimes: steps, compilers } = toolchainSteps(isGithub, [script, ...lines].join('\n'));
  const lacksToolchain = answers.ci !== 'none' && lines.length > 0 && steps.length + compilers.length === 0;
  const hasImages = programs.some(({ image }) => image);
  // GitHub's runners have Docker, helm and kustomize.
  if (!isGithub && hasImages) steps.push(aptStep(isGithub, ['skopeo']));
  const missing = answers.ci === 'none' ? [] : handOverProblems(script);
  const launched: Launched[] = [
    ...programs,
    ...Object.values(clients).flat().map(Object),
    { tools: operations?.tools ?? [] },
  ];
  const { packages, unknown } = packagesOf(answers.ci === 'none' ? [] : launched.flatMap(namesIn));
  if (packages.length > 0) steps.push(aptStep(isGithub, packages));
  if (unknown.length > 0)
    missing.push(
      `The jobs do not install ${unknown.join(', ')}, for which this machine knows no Debian package. Do that in ${INSTALL_SCRIPT}.`,
    );
  if (answers.ci === 'gitlab') {
    const renderers = renderersOf(config);
    if (renderers.includes('helm') || /\bhelm /.test(script)) steps.push(helmStep());
    if (renderers.includes('kustomize'))
      missing.push(
        `${config} needs kustomize, which the image of the GitLab jobs lacks. Install it in ${INSTALL_SCRIPT}.`,
      );
    missing.push(
      "The build reaches the other jobs as an artifact. If it exceeds GitLab's limit, by default 100 MB, raise that limit.",
    );
    missing.push(
      'The corpus runs in branch pipelines. If your own tests run in merge request pipelines, set the variable FIREDRILL_PIPELINE to "merge-request" in .gitlab-ci.yml.',
    );
    missing.push('A runner in Docker needs security_opt = ["seccomp=unconfined"].');
    for (const tool of new Set(script.match(/\b(docker|gradle)(?= )/g)))
      missing.push(`${BUILD_SCRIPT} runs ${tool}, which the image of the GitLab jobs lacks. Add it to the jobs.`);
  }
  return {
    packages,
    texts: clusterCiFiles(answers, {
      first: isGithub ? [] : ownCache(usesPackage(answers.tooling), hasImages),
      steps,
      compilers: [...compilers, ...downloadCaches(isGithub, script)],
      hasImages,
    }),
    missing,
    notes: lacksToolchain ? [noToolchainNote()] : [],
  };
}
