/** `init` for a project whose own config has a workload or runs Linux programs. It needs only a policy and the files for CI. */

import { defaultJobs } from '../../campaign/workers/default-jobs.ts';
import { ignoreUserError, UserError } from '../../plan/user-error.ts';
import { hasImage } from '../../system/definition/image-programs.ts';
import type { SystemDefinition } from '../../system/definition/programs.ts';
import { Files, mayWrite } from '../../system/project/files.ts';
import { CONFIG, commandOf, POLICY } from '../../system/project/names.ts';
import { ciOf, type InitOptions } from '../../system/project/options.ts';
import { toolingOf } from '../../system/project/package.ts';
import { usualBuild } from './build-files.ts';
import { FETCH_SCRIPT } from './ci-files.ts';
import { BUILD_SCRIPT, clusterJobs, INSTALL_SCRIPT } from './cluster-jobs.ts';
import { policyOf } from './cluster-policy.ts';
import { typesNotes, writeTypes } from './editor-types.ts';
import { firstRun } from './first-run.ts';
import { gateSize, measuredRunMs } from './gate-size.ts';
import { ownTest } from './own-tests.ts';
import { textOf } from './toolchains.ts';

const sized = (policy: string, runs: number): string =>
  policy.replace('seeds: 300', `runs: ${runs}`).replace('seeds: 5', 'seeds: 1');

export function buildScript(lines: readonly string[]): string {
  const about = `# CI runs this once, to build the programs that the config names into this folder.\n# Packages that they need go into ${INSTALL_SCRIPT}, which every job runs if it exists.`;
  return [about, 'set -e', ...lines, ''].join('\n');
}

/** The executables and images that a definition names. There are none if one of its services is a Node program. */
export function executablesOf({ services = {}, operations }: SystemDefinition): string[] {
  const programs = Object.values(services)
    .flat()
    .map(Object)
    .filter((part) => !('server' in part));
  if (programs.length === 0 || !programs.every(({ command, image }) => image || Array.isArray(command))) return [];
  const ofServices = programs.flatMap(({ command, image, tools = [] }) => [String(image ?? command[0]), ...tools]);
  return [...new Set([...ofServices, ...(operations?.tools ?? [])])];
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
  const isCluster = workload !== undefined;
  const run = await firstRun(config);
  const policy = policyOf(definition, run);
  // A workload has had its writes acknowledged, although no route shows a change.
  const verdict = run.verdict === 'no write' && definition.workload ? 'passed' : run.verdict;
  const isTimed = isCluster && verdict === 'passed' && mayWrite(POLICY);
  const size = gateSize(isTimed ? await measuredRunMs(config).catch(ignoreUserError) : undefined, defaultJobs());
  files.write(POLICY, isCluster ? sized(policy, size.runs) : policy);
  writeTypes(files, tooling);
  const test = ownTest(config, tooling);
  for (const [path, text] of test.texts) files.write(path, text);
  if (ci !== 'none' || test.texts.length > 0)
    files.write(BUILD_SCRIPT, buildScript(usualBuild(executablesOf(definition))));
  const jobs = clusterJobs(definition, { ci, tooling }, config);
  for (const [path, text] of jobs.texts) files.write(path, text.replaceAll(CONFIG, config));
  const { written, kept } = files;
  const missing = verdict === 'passed' ? [] : [...run.problems];
  if (written.includes(BUILD_SCRIPT) && executables !== '')
    missing.push(
      `Make sure that ${BUILD_SCRIPT} builds ${executables}, or that ${INSTALL_SCRIPT} installs what is not built. Committed files need nothing.${jobs.packages.length === 0 ? '' : ` The jobs install ${jobs.packages.join(', ')} with apt-get.`}`,
    );
  if (/^address=""$/m.test(textOf(FETCH_SCRIPT)))
    missing.push(
      `Put firedrill's release and its .sha256 file where CI can fetch them, and write that address into ${FETCH_SCRIPT}.`,
    );
  if (options.workload !== undefined && options.workload !== workload?.kind)
    missing.push(`--workload does not change a config. Write kind: '${options.workload}' in ${config} yourself.`);
  missing.push(...jobs.missing);
  const next = `${commandOf({ tooling })} ${verdict === 'passed' ? `gate --policy ${POLICY}` : 'init'}`;
  const found = { programs: executables || Object.keys(services).join(', ') };
  return {
    found,
    written,
    kept,
    changes: [],
    routes: [],
    firstRun: verdict,
    writes: [],
    missing,
    notes: [
      ...run.notes,
      ...jobs.notes,
      ...typesNotes(files, config),
      ...(test.texts.some(([path]) => kept.includes(path)) ? [] : test.notes),
      ...(isCluster && written.includes(POLICY) ? [size.note] : []),
    ],
    next,
  };
}
