/** Says whether a stored run is of another build than the present one. It loads no config, and runs nothing. */
import { dirname, join } from 'node:path';
import { activeConfig } from '../../campaign/active-config.ts';
import { UNKNOWN_COMMIT } from '../../campaign/commit.ts';
import { findConfig } from '../../campaign/config.ts';
import { projectOf, variablesChange } from '../../campaign/project.ts';
import type { BundleContent } from '../../campaign/storage/bundle-form.ts';
import { builtBy } from '../../campaign/storage/bundles/built-by.ts';
import type { Versions } from '../../campaign/storage/bundles/versions.ts';
import { seenTreesOf } from '../../campaign/storage/pack/seen-form.ts';
import { attempt } from '../../plan/attempt.ts';
import { fewText } from '../../plan/count-text.ts';
import type { SeenTree } from '../../plan/real-files.ts';
import { digestOf } from '../../system/programs/digests.ts';

const NAMED_MAX = 3;
const PROJECT = '/app/';

/** The project's files and the commands that have other contents here. A missing file is no other build. */
function changedIn({ root, files, commands, image }: SeenTree, folder: string): string[] {
  if (image !== undefined) return [];
  return Object.entries(files).flatMap(([path, { digest }]) => {
    const isOfProject = path.startsWith(PROJECT);
    if (digest === undefined || !(isOfProject || commands.some(([, each]) => each === path))) return [];
    const real = isOfProject ? join(folder, root, path.slice(PROJECT.length)) : path;
    const now = attempt(() => digestOf(real), digest);
    return now === digest || now === 'missing' ? [] : [real];
  });
}

function changesOfProject({ files = [], project }: BundleContent, config: string): string[] {
  const trees = attempt(() => seenTreesOf(files, ''), []);
  const ofConfig = Object.entries(project?.configFiles ?? {}).flatMap(([name, digest]) => {
    const path = join(dirname(config), name);
    const now = attempt(() => digestOf(path), 'missing');
    return now === 'missing' || now.startsWith(digest) ? [] : [path];
  });
  const changed = [...new Set([...trees.flatMap((tree) => changedIn(tree, dirname(config))), ...ofConfig])];
  if (changed.length > 0)
    return [`${fewText(changed, NAMED_MAX)} ${changed.length > 1 ? 'have' : 'has'} changed since`];
  const [was, is] = [project?.commit ?? UNKNOWN_COMMIT, projectOf().commit];
  const isOther = was !== is && ![was, is].includes(UNKNOWN_COMMIT);
  return isOther ? [`it ran at commit ${was.slice(0, 12)}, and the project is at ${is.slice(0, 12)}`] : [];
}

/** One sentence, or undefined where no difference is known. */
export function otherBuildOf(bundle: BundleContent, versions: Versions): string | undefined {
  const config = activeConfig()?.file ?? attempt(() => findConfig(), undefined);
  const changes = config === undefined ? [] : changesOfProject(bundle, config);
  const variables = variablesChange(bundle.project, config);
  if (variables !== undefined) changes.push(variables);
  if (!bundle.firedrill.startsWith(builtBy(versions, '')))
    changes.push(`firedrill ${bundle.firedrill.replace(/(\+\w+)\..*/, '$1')} made it, which is not this one`);
  return changes.length === 0 ? undefined : `This recording is of another build: ${changes.join('; ')}.`;
}
