/** The CI jobs of a cluster. They install its toolchain, build it, and keep the binaries that a replay needs. */
import type { SystemDefinition } from '../../system/definition/programs.ts';
import type { Answers } from './answers.ts';
import { ciFiles } from './templates.ts';
import { aptStep, textOf, toolchainSteps } from './toolchains.ts';

export const BUILD_SCRIPT = 'firedrill.build.sh';
export const IMAGES_ARCHIVE = 'reports/images.tar';
/** An archive keeps the permission to execute, which GitHub's artifacts lose. */
const BINARIES_ARCHIVE = 'reports/binaries.tar.gz';
const BUILD_START = 'reports/build-start';

/** A config may name only a start script, so the job takes what the build has made, without Cargo's intermediate files. */
const KEEP_BINARIES = [
  `find . -not -type d -cnewer ${BUILD_START}`,
  String.raw`\( -perm -u+x -o -name '*.so*' -o -name '*.jar' -o -name '*.class' \)`,
  "-not -path '*/target/*/deps/*' -not -path '*/target/*/build/*/build[-_]script*'",
  `-print0 | tar -czf ${BINARIES_ARCHIVE} --null -T -`,
].join(' ');

interface Launched {
  readonly command?: readonly string[];
  readonly image?: string | URL;
}

/** The files of the jobs, and what the user must still arrange for them. */
export function clusterJobs({ services, workload }: SystemDefinition, answers: Pick<Answers, 'ci' | 'tooling'>) {
  const isGithub = answers.ci === 'github';
  const programs: Launched[] = [...Object.values(services).flat(), workload?.adapter].map(Object);
  const script = textOf(BUILD_SCRIPT).replace(/^\s*#.*/gm, '');
  const lines = programs.flatMap(({ command, image }) => (Array.isArray(command) && !image ? command.join(' ') : []));
  const steps = toolchainSteps(isGithub, [script, ...lines].join('\n'));
  // GitHub's runners have Docker.
  if (!isGithub && programs.some(({ image }) => image)) steps.push(aptStep(isGithub, ['skopeo']));
  steps.push(`mkdir -p reports && touch ${BUILD_START}`, `sh ${BUILD_SCRIPT}`, KEEP_BINARIES);
  const artifacts = [BINARIES_ARCHIVE, ...(script.includes(IMAGES_ARCHIVE) ? [IMAGES_ARCHIVE] : [])];
  const missing: string[] = [];
  if (answers.ci === 'gitlab') {
    missing.push('A runner in Docker needs security_opt = ["seccomp=unconfined"].');
    for (const tool of new Set(script.match(/\b(docker|gradle)(?= )/g)))
      missing.push(`${BUILD_SCRIPT} runs ${tool}, which the image of the GitLab jobs lacks. Add it to the jobs.`);
  }
  return { texts: ciFiles(answers, { steps, artifacts }), missing };
}
