/** Sets firedrill up for a project: finds out which kind it is, and hands it to the `init` of that kind. */

import { dirname } from 'node:path';
import { findConfig, readConfig } from '../../campaign/config.ts';
import { UserError } from '../../plan/user-error.ts';
import { mayWrite } from '../../system/project/files.ts';
import { CONFIG } from '../../system/project/names.ts';
import type { Ask, InitOptions } from '../../system/project/options.ts';
import { composeFileOf, initialiseCompose } from './compose-project.ts';
import { definitionIn } from './first-run.ts';
import { initialiseKubernetes, manifestPathsOf } from './kubernetes-project.ts';
import { CLUSTER_CONFIG, hasNodeService, lacksNodeCode, languageOf, writeTemplates } from './languages.ts';
import { executablesOf, initialiseLinux } from './linux-project.ts';
import type { InitReport, Tell } from './report.ts';

export async function initialise(given: InitOptions, ask: Ask, tell: Tell): Promise<InitReport> {
  const present = findConfig();
  const config = present !== undefined && dirname(present) === '.' ? present : CONFIG;
  const hasConfig = config === present;
  if (hasConfig && (given.compose ?? 'none') !== 'none')
    throw new UserError(
      `--compose writes a config, and there is ${config} already`,
      'remove it, or call compose() in it',
    );
  const namesManifests = given.kubernetes?.some((path) => path !== 'none') === true;
  if (namesManifests && (given.compose ?? 'none') !== 'none')
    throw new UserError('--compose and --kubernetes each describe the cluster', 'give one of them');
  if (hasConfig && namesManifests)
    throw new UserError(
      `--kubernetes writes a config, and there is ${config} already`,
      'remove it, or call kubernetes() in it',
    );
  const composeFile = hasConfig || namesManifests ? undefined : composeFileOf(given);
  if (composeFile !== undefined) return initialiseCompose(composeFile, given);
  const manifests = hasConfig ? undefined : manifestPathsOf(given);
  if (manifests !== undefined) return initialiseKubernetes(manifests, given);
  const isCluster = !hasConfig && (given.workload !== undefined || lacksNodeCode(given));
  const language = languageOf(given) ?? (isCluster ? 'javascript' : undefined);
  if (language !== undefined && (!hasConfig || given.language !== undefined))
    return writeTemplates(language, hasConfig ? config : undefined, given);
  // Such a project's broken config is the error to report, not its lack of a Node service.
  if ((language !== undefined || (config === CLUSTER_CONFIG && !hasNodeService())) && !mayWrite(config))
    await readConfig(config);
  const own = mayWrite(config) ? undefined : await definitionIn(config);
  if (own !== undefined && (own.workload !== undefined || executablesOf(own).length > 0))
    return initialiseLinux(own, config, given);
  return (await import('./node-service.ts')).initialiseNode(config, given, ask, tell);
}
