/** `init` for a cluster that a Compose file describes. The config reads that file at every run. */

import { isSecretSetting, secretSpans } from '../../plan/secrets/names.ts';
import { shellWord } from '../../plan/shell-word.ts';
import { unlessUserError } from '../../plan/user-error.ts';
import type { Service } from '../../programs/containers/compose/form.ts';
import type { ComposeProject } from '../../programs/containers/compose/project.ts';
import { FILE_NAMES } from '../../programs/containers/compose/texts.ts';
import { composed, hostOf, imageOf, isAwaitedJob, projectOf } from '../../system/definition/compose.ts';
import { quoted } from '../../system/project/names.ts';
import { type InitOptions, nameOf } from '../../system/project/options.ts';
import { isFile } from '../../system/project/package.ts';
import { IMAGES_ARCHIVE } from './cluster-jobs.ts';
import { initialiseDescribed, quotedPath } from './described-cluster.ts';
import { hasNodeService, languageOf } from './languages.ts';

const JOB_NAME = /(^|[-_.])(init|setup|bootstrap|create|creator|seed|migrate|format|job)([-_.\d]|$)/i;

/** A Compose file does not say which services end. So this is a guess, which the config shows. */
function looksLikeJob({ services }: ComposeProject, name: string): boolean {
  const { restart = 'no', depends_on, ports, expose, healthcheck } = services.get(name)!;
  if (/^(always|unless-stopped)$/.test(restart) || ports || expose || healthcheck?.test) return false;
  const hasSiblings = [...services.keys()].some((other) => other !== name && stemOf(other) === stemOf(name));
  const isNeeded = [...services.values()].some((other) => other.depends_on?.[name]);
  const staysDown = services.get(name)!.restart === 'no' && !hasSiblings;
  return depends_on !== undefined && !isNeeded && (JOB_NAME.test(name) || staysDown);
}

const holdsSecret = (name: string, value: string): boolean =>
  isSecretSetting(name, value) || secretSpans(value).length > 0;
const stemOf = (name: string): string => name.replace(/\d+/g, '');
const originOf = ({ image, build }: Service): string => image ?? JSON.stringify(build);

/** The largest group of services that run the same image. Numbered names tell nodes from a client in that image. */
function nodesOf(project: ComposeProject, names: readonly string[]): string[] {
  const largest = (among: readonly string[], keyOf: (name: string) => string): string[] =>
    [...Map.groupBy(among, keyOf).values()].sort((one, other) => other.length - one.length)[0] ?? [];
  const alike = largest(names, (name) => originOf(project.services.get(name)!));
  const numbered = largest(alike, stemOf);
  return numbered.length >= 3 ? numbered : alike;
}

/** In a project with sources, a Compose file often starts only a database for development. That is no cluster to test. */
export function composeFileOf(options: InitOptions): string | undefined {
  if (options.compose !== undefined) return options.compose === 'none' ? undefined : options.compose;
  const file = FILE_NAMES.find(isFile);
  if (file === undefined || (options.entry ?? options.package) !== undefined || hasNodeService()) return undefined;
  if (languageOf({ ...options, language: undefined }) === undefined) return file;
  const project = unlessUserError(() => projectOf(file, { env: options.env ?? {} }), undefined);
  return project && nodesOf(project, [...project.services.keys()]).length >= 3 ? file : undefined;
}

/** The lines that build the project's own images. A CI job keeps those, because a replay needs them. */
function imageBuild(project: ComposeProject, file: string): string[] {
  const built = [...project.services].flatMap(([name, { build }]) => (build ? imageOf(project, name) : []));
  if (built.length === 0) return [];
  return [
    // With -f, Compose would not read the override file.
    file === FILE_NAMES.find(isFile) ? 'docker compose build' : `docker compose -f ${shellWord(file)} build`,
    `if [ -n "$CI" ]; then mkdir -p reports && docker save -o ${IMAGES_ARCHIVE} ${[...new Set(built)].map(shellWord).join(' ')}; fi`,
  ];
}

export function initialiseCompose(file: string, options: InitOptions) {
  const { env = {} } = options;
  const project = projectOf(file, { env });
  const secrets = Object.keys(env).filter((name) => holdsSecret(name, env[name]!));
  const names = [...project.services.keys()];
  const guessed = names.filter((name) => looksLikeJob(project, name));
  const services = names.filter((name) => !guessed.includes(name) && !isAwaitedJob(project, name));
  const nodes = nodesOf(project, services);
  const listed = (words: readonly string[]): string => words.map(quoted).join(', ');
  const values = {
    NAME: quoted(nameOf(options.name, project.name)),
    FILE: quotedPath(file),
    ENV: JSON.stringify(Object.fromEntries(Object.entries(env).filter(([name]) => !secrets.includes(name)))),
    JOBS: listed(guessed),
    // Without a list, a node that is added to the file is tested too.
    NODES: nodes.length === services.length ? 'Object.keys(services)' : `[${listed(nodes.map(hostOf))}]`,
  };
  const jobs = names.filter((name) => !services.includes(name));
  const images = [...new Set(names.map((name) => imageOf(project, name)))];
  const isBuilt = [...project.services.values()].some(({ build }) => build);
  const cluster = {
    template: 'compose.template',
    values,
    build: imageBuild(project, file),
    found: {
      compose: file,
      images: images.join(', '),
      nodes: nodes.join(', '),
      ...(jobs.length > 0 && { jobs: jobs.join(', ') }),
    },
    notes: guessed.map((name) => `${name} looks like a one-time job. If it keeps running, take it out of \`jobs\`.`),
    missing: [
      ...(isBuilt ? ['Build the images with docker compose build. firedrill does not build them.'] : []),
      ...secrets.map(
        (name) => `Set ${name} in .env or in your shell. It looks secret, so the config does not have it.`,
      ),
    ],
    check: () => composed(project, {}),
  };
  return initialiseDescribed(cluster, options);
}
