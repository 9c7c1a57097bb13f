/** Turns a Compose project into the services and jobs of a definition. docs/reference/images.md lists the keys. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { posix, resolve } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { z } from 'zod';
import { declareSecret } from '../../plan/secrets/masking.ts';
import type { Service } from '../../programs/containers/compose/form.ts';
import { ComposeProject, withOverride } from '../../programs/containers/compose/project.ts';
import {
  fixedAddressesOf,
  isMountedFile,
  isOfMachine,
  isTimeZone,
  refusalsOf,
  sharersOf,
  withoutRepeats,
} from '../../programs/containers/compose/refusals.ts';
import { restartOfPolicy } from '../../programs/containers/compose/texts.ts';
import { healthCommand } from '../../programs/containers/images/image.ts';
import { checkForm, requireKnown } from './form.ts';
import type { Volume } from './image-programs.ts';
import type { Entry, ImageProgram } from './programs.ts';
import { DISKS, ENTRY } from './programs-form.ts';

/** Services are named here as they are in the Compose file. */
export interface ComposeOptions {
  /** Images to use in the place of the file's, by the name of an image or of a service. */
  readonly images?: Readonly<Record<string, Entry>>;
  /** Values for the file's variables. They win over the real environment and over `.env`. */
  readonly env?: Readonly<Record<string, string>>;
  readonly profiles?: readonly string[];
  /** Services that run once and end, beside those whose completion another service waits for. */
  readonly jobs?: readonly string[];
  /** Services to leave out, such as a dashboard. */
  readonly without?: readonly string[];
  /** Volumes that are disks of their own, by their names or their paths in the containers. */
  readonly disks?: ImageProgram['disks'];
  /** Keys to run without, although they change behaviour. Each refusal names the word to list. */
  readonly ignore?: readonly string[];
}

/** The part of a definition that a Compose file or Kubernetes manifests give, by the names of the hosts. */
export interface Composed {
  readonly services: Record<string, ImageProgram>;
  readonly jobs: Record<string, ImageProgram>;
}

const NAMES = z.array(z.string());
const ARGUMENTS = z.strictObject({
  files: z.array(ENTRY).min(1),
  images: z.record(z.string(), ENTRY).optional(),
  env: z.record(z.string(), z.string()).optional(),
  profiles: NAMES.optional(),
  jobs: NAMES.optional(),
  without: NAMES.optional(),
  ignore: NAMES.optional(),
  disks: DISKS.optional(),
});
const CONDITIONS = {
  service_started: 'started',
  service_healthy: 'healthy',
  service_completed_successfully: 'completed',
} as const;

/** Host names are narrower than the names of services. The service's own name stays as an alias. */
export const hostOf = (service: string): string => service.toLowerCase().replaceAll('_', '-').replace(/^\d/, 'host-$&');

export const isAwaitedJob = ({ services }: ComposeProject, name: string): boolean =>
  [...services.values()].some(({ depends_on }) => depends_on?.[name]?.condition === 'service_completed_successfully');

const hasNoReplica = ({ deploy, scale }: Service): boolean => (deploy?.replicas ?? scale) === '0';

/** Compose calls an image that it builds after the project and the service. */
export const imageOf = (project: ComposeProject, name: string): string =>
  project.whole.services![name]!.image || `${project.name}-${name}`;

function reject(project: ComposeProject, path: readonly string[], problem: string, remedy: string): never {
  throw project.error([{ path: ['services', ...path], problem, remedy }]);
}

function aliasesOf(project: ComposeProject, name: string): string[] {
  const { container_name = `${project.name}-${name}-1`, networks = {} } = project.services.get(name)!;
  const links = [...project.services.values()].flatMap((other) => other.links ?? []);
  const linked = links.filter((link) => link.startsWith(`${name}:`)).map((link) => link.slice(name.length + 1));
  const all = [name, container_name, ...Object.values(networks).flatMap(({ aliases = [] }) => aliases), ...linked];
  return [...new Set(all)].filter((alias) => alias !== hostOf(name) && !alias.startsWith('-'));
}

function dependenciesOf(project: ComposeProject, name: string, options: ComposeOptions): ImageProgram['dependsOn'] {
  const { depends_on, links = [] } = project.services.get(name)!;
  const linked = Object.fromEntries(links.map((link) => [link.split(':')[0], { condition: 'service_started' }]));
  const all: NonNullable<Service['depends_on']> = { ...linked, ...depends_on };
  const needs = Object.entries(all).flatMap(([other, { condition, required = true }]) => {
    const isIgnored = condition === 'service_healthy' && options.ignore?.includes('healthcheck');
    if (project.services.has(other)) return [[hostOf(other), isIgnored ? 'started' : CONDITIONS[condition]]];
    if (!required || options.without?.includes(other) || hasNoReplica(project.whole.services![other] ?? {})) return [];
    return reject(project, [name, 'depends_on'], `there is no service ${other}`, 'add it, or turn its profile on');
  });
  return needs.length === 0 ? undefined : Object.fromEntries(needs);
}

function tmpfsOf(text: string): Volume {
  const [target = '', flags = ''] = text.split(':');
  return { target, tmpfs: true, ...(flags.split(',').includes('ro') && { readOnly: true }) };
}

function volumesOf(project: ComposeProject, name: string): Volume[] {
  const { volumes = [], tmpfs = [] } = project.services.get(name)!;
  // Of several volumes at one target, Compose takes the last.
  const mounted = [...new Map(volumes.map((volume) => [volume.target, volume])).values()]
    .filter((volume) => !isTimeZone(volume))
    .map(
      (volume): Volume => ({
        target: volume.target,
        ...(volume.type === 'bind' && !isOfMachine(project, volume) && { source: pathToFileURL(volume.source!) }),
        ...(volume.type === 'tmpfs' && { tmpfs: true }),
        ...(volume.read_only && { readOnly: true }),
        ...(isMountedFile(volume) && sharersOf(project, name, volume).length > 0 && { shared: true }),
      }),
    );
  return [...mounted, ...tmpfs.map(tmpfsOf)];
}

function disksOf({ volumes = [] }: Service, { disks = {} }: ComposeOptions): ImageProgram['disks'] {
  const own = volumes.flatMap(({ source = '', target }) => {
    const key = [source, target].find((each) => Object.hasOwn(disks, each));
    return key === undefined ? [] : [[target, disks[key]!]];
  });
  return own.length === 0 ? undefined : Object.fromEntries(own);
}

/** The `configs` and `secrets` of a service. */
function filesOf(project: ComposeProject, name: string): ImageProgram['files'] {
  const files: Record<string, string | URL> = {};
  for (const kind of ['configs', 'secrets'] as const) {
    for (const { source, target = source } of project.services.get(name)![kind] ?? []) {
      const { file, content, environment = '' } = project.whole[kind]?.[source] ?? {};
      const given = file && existsSync(file) ? pathToFileURL(file) : (content ?? project.variables.get(environment));
      if (given === undefined)
        reject(project, [name, kind], `${source} has no contents`, `give it a file or a variable under ${kind}`);
      files[posix.resolve(kind === 'secrets' ? '/run/secrets' : '/', target)] = given;
      if (kind === 'secrets' && (typeof given === 'string' || statSync(given).isFile()))
        declareSecret(source, (typeof given === 'string' ? given : readFileSync(given, 'utf8')).trim());
    }
  }
  return Object.keys(files).length === 0 ? undefined : files;
}

/** Undefined where the file says nothing. A crash test needs nodes that come back, so the usual default then holds. */
function restartOf({ restart, deploy }: Service): ImageProgram['restart'] {
  const policy = deploy?.restart_policy ? restartOfPolicy(deploy.restart_policy.condition) : restart;
  if (!policy) return undefined;
  if (policy.startsWith('on-failure')) return 'on-failure';
  return policy === 'always' || policy === 'unless-stopped' ? 'always' : 'no';
}

function programOf(project: ComposeProject, name: string, options: ComposeOptions): ImageProgram {
  const service = project.services.get(name)!;
  if (!service.image && service['build'] === undefined)
    reject(project, [name], 'it has neither image nor build', 'add one of them');
  const image = imageOf(project, name);
  const images = new Map(Object.entries(options.images ?? {}));
  const { test, disable } = service.healthcheck ?? {};
  const unset = project.unsetIn(name);
  const optional = {
    entrypoint: service.entrypoint,
    command: service.command,
    user: service.user,
    workingDir: service.working_dir,
    hostname: service.hostname,
    readOnly: service.read_only,
    init: service.init,
    stopSignal: service.stop_signal,
    restart: restartOf(service),
    healthCheck: disable || options.ignore?.includes('healthcheck') ? [] : test && healthCommand(test),
    dependsOn: dependenciesOf(project, name, options),
    files: filesOf(project, name),
    unset: unset.length > 0 && unset,
    address: !options.ignore?.includes('ipv4_address') && fixedAddressesOf(service)[0],
    disks: disksOf(service, options),
  };
  return {
    image: images.get(name) ?? images.get(image) ?? image,
    env: project.environmentOf(name),
    aliases: aliasesOf(project, name),
    volumes: volumesOf(project, name),
    ...Object.fromEntries(Object.entries(optional).filter(([, value]) => value)),
  };
}

/** A misspelt name under `images` would let another image be tested than the user believes. */
function requireKnownNames(project: ComposeProject, options: ComposeOptions): void {
  const { jobs = [], without = [], images = {}, disks = {} } = options;
  const services = Object.keys(project.whole.services ?? {});
  const volumes = Object.values(project.whole.services ?? {}).flatMap((service) => service.volumes ?? []);
  const mounted = volumes.flatMap(({ type, source, target }) =>
    type === 'volume' && source ? [source, target] : [target],
  );
  requireKnown('compose: jobs: the file', jobs, services);
  requireKnown('compose: without: the file', without, services);
  requireKnown('compose: images: the file', Object.keys(images), [
    ...services,
    ...services.map((name) => imageOf(project, name)),
  ]);
  requireKnown('compose: disks: the file', Object.keys(disks), mounted);
}

/** A single file is followed by its override file. A list is taken as it is. */
export function projectOf(given: Entry | readonly Entry[], options: ComposeOptions): ComposeProject {
  checkForm('compose', ARGUMENTS, { ...options, files: [given].flat() });
  const paths = [given].flat().map((file) => (file instanceof URL ? fileURLToPath(file) : resolve(file)));
  const shell = new Map(Object.entries({ ...process.env, ...options.env }) as [string, string][]);
  const project = new ComposeProject(Array.isArray(given) ? paths : withOverride(paths[0]!), shell, options.profiles);
  requireKnownNames(project, options);
  for (const [name, service] of project.services)
    if (options.without?.includes(name) || hasNoReplica(service)) project.services.delete(name);
  return project;
}

export function composed(project: ComposeProject, options: ComposeOptions): Composed {
  const refusals = [...refusalsOf(project)].filter(({ key }) => !options.ignore?.includes(key));
  if (refusals.length > 0) throw project.error(withoutRepeats(refusals));
  if (project.services.size === 0) reject(project, [], 'there is no service', 'add one, or turn a profile on');
  const result: Composed = { services: {}, jobs: {} };
  for (const name of project.services.keys()) {
    const twin = [...project.services.keys()].find((other) => other !== name && hostOf(other) === hostOf(name));
    if (twin !== undefined)
      reject(project, [name], `it would have the same host name as ${twin}`, 'rename one of them');
    const isJob = options.jobs?.includes(name) || isAwaitedJob(project, name);
    result[isJob ? 'jobs' : 'services'][hostOf(name)] = programOf(project, name, options);
  }
  return result;
}
