/** Finds what a Compose project asks for and firedrill does not simulate. An unknown key counts as such. */
import { statSync } from 'node:fs';
import { relative, resolve } from 'node:path';
import type { Mistake, Path } from '../../../plan/input/diagnostics.ts';
import type { Service, ServiceVolume } from './form.ts';
import { isTable } from './merge.ts';
import type { ComposeProject } from './project.ts';

// biome-ignore format: a table
const SIMULATED = [
  'image', 'command', 'entrypoint', 'environment', 'env_file', 'user', 'working_dir', 'hostname', 'container_name', 'links',
  'depends_on', 'healthcheck', 'volumes', 'tmpfs', 'configs', 'secrets', 'init', 'read_only', 'stop_signal', 'profiles',
  'networks.*.aliases', 'networks.*.ipv4_address', 'deploy.restart_policy.condition',
];
/** These concern the machine around the containers, or only Swarm. */
// biome-ignore format: a table
const WITHOUT_EFFECT = [
  'build', 'ports', 'expose', 'labels', 'label_file', 'annotations', 'logging', 'pull_policy', 'attach', 'develop',
  'deploy.labels', 'deploy.placement', 'deploy.update_config', 'deploy.rollback_config', 'ulimits.core',
];
/** No run comes near such a limit. */
const HIGH_LIMIT = /^(-1|\d{5,})$/;
/** With these values, a key asks for what the simulation does anyway. */
const USUAL_VALUES = new Map([
  ['restart', /^[a-z-]*$/],
  ['scale', /^1$/],
  ['deploy.replicas', /^1$/],
  ['deploy.mode', /^replicated$/],
  ['platform', /^linux(\/(amd64|x86_64))?$/],
  ['privileged', /^false$/],
  ['tty', /^false$/],
  ['stdin_open', /^false$/],
  ['stop_grace_period', /^10s$/],
  ['cap_add', /^(CAP_)?(IPC_LOCK|NET_BIND_SERVICE)$/],
  ['security_opt', /^(seccomp|apparmor)[=:]unconfined$|^label[=:]disable$/],
  ['ulimits.memlock', /^-1$/],
  ['ulimits.nofile', HIGH_LIMIT],
  ['ulimits.nproc', HIGH_LIMIT],
]);
const TABLES = ['deploy', 'deploy.restart_policy', 'networks', 'networks.*', 'ulimits'];
const TOP_LEVEL = /^(version|name|services|networks|volumes|configs|secrets|x-.*)$/;
const HEALTH_KEYS = /^(test|disable|interval|timeout|retries|start_period|start_interval)$/;
/** The form adds `isAbsolute`. */
const VOLUME_KEYS = /^(type|source|target|read_only|bind|volume|tmpfs|image|consistency|isAbsolute)$/;
const NETWORK_KEYS = /^(name|labels|driver|external|internal|attachable|ipam)$/;
/** A subnet only says where addresses come from. */
const IPAM_KEYS = /^(driver|config)$/;
const CONTENT_KEYS = /^(name|labels|file|content|environment|external)$/;
/** Simulated clocks are in UTC. */
const TIME_ZONE = /^\/etc\/(localtime|timezone)$/;

/** `key` is the word that accepts it under `ignore`. */
export type Refusal = Mistake & { readonly key: string };

const isWithin = (path: string, folder: string): boolean => `${path}/`.startsWith(`${folder}/`);
const ignoring = (key: string): string => `add '${key}' to \`ignore\` of compose() in the config`;

function notSimulated(path: Path, key = String(path.at(-1))): Refusal {
  return { path, key, problem: `${key} is not simulated`, remedy: `remove it, or run without it: ${ignoring(key)}` };
}

function* otherKeys(table: object | undefined, known: RegExp, path: Path): Generator<Refusal> {
  for (const [key, value] of Object.entries(table ?? {}))
    if (!known.test(key) && !key.startsWith('x-') && value !== 'false') yield notSimulated([...path, key]);
}

function* refusedKeys(table: object, path: Path, prefix = ''): Generator<Refusal> {
  for (const [key, value] of Object.entries(table)) {
    const name = prefix + (prefix === 'networks.' ? '*' : key);
    if (value === null || key.startsWith('x-') || SIMULATED.includes(name) || WITHOUT_EFFECT.includes(name)) continue;
    const values: unknown[] = typeof value === 'object' ? Object.values(value) : [value];
    if (TABLES.includes(name) && isTable(value)) yield* refusedKeys(value, [...path, key], `${name}.`);
    else if (!values.every((each) => USUAL_VALUES.get(name)?.test(String(each)))) {
      const refusal = notSimulated([...path, key]);
      yield USUAL_VALUES.has(name) ? { ...refusal, problem: `${key} is not simulated with this value` } : refusal;
    }
  }
}

export const isOfMachine = ({ folder }: ComposeProject, { isAbsolute, source }: ServiceVolume): boolean =>
  isAbsolute && !isWithin(source!, folder);

export const isMountedFile = ({ type, source }: ServiceVolume): boolean =>
  type === 'bind' && statSync(source!, { throwIfNoEntry: false })?.isFile() === true;

/** The other services that would see what a service writes to this volume. */
export function sharersOf(project: ComposeProject, name: string, volume: ServiceVolume): string[] {
  const placeOf = ({ source, volume: options }: ServiceVolume): string =>
    [project.whole.volumes?.[source!]?.name ?? source, options?.subpath ?? []].flat().join('/');
  const overlaps = (other: ServiceVolume): boolean =>
    other.source !== undefined &&
    !isOfMachine(project, other) &&
    (isWithin(placeOf(other), placeOf(volume)) || isWithin(placeOf(volume), placeOf(other)));
  if (volume.read_only || volume.source === undefined) return [];
  return [...project.services].flatMap(([other, { volumes }]) =>
    other !== name && volumes?.some(overlaps) ? other : [],
  );
}

function* refusedVolume(project: ComposeProject, name: string, volume: ServiceVolume, path: Path): Generator<Refusal> {
  const { type, source = '', target } = volume;
  if (!/^(bind|volume|tmpfs)$/.test(type)) yield notSimulated([...path, 'type'], type);
  yield* otherKeys(volume, VOLUME_KEYS, path);
  const own = project.services.get(name)!.volumes!;
  const twin = own.find(
    (other) => other.source === source && other.target !== target && other.volume?.subpath === volume.volume?.subpath,
  );
  if (type === 'volume' && twin !== undefined && !volume.read_only) {
    const problem = `the volume ${source} is also mounted at ${twin.target}, and one volume in two places is not simulated`;
    yield { path, key: target, problem, remedy: `mount it once, or run with separate folders: ${ignoring(target)}` };
  }
  if (volume.volume?.nocopy) yield notSimulated(path, 'nocopy');
  if (isOfMachine(project, volume)) {
    const remedy = `mount a copy that is in the project, or, if it is a folder that may start empty, ${ignoring(target)}`;
    if (!isTimeZone(volume))
      yield { path, key: target, problem: `${source} is a part of this machine, which must not enter a run`, remedy };
    return;
  }
  const sharers = sharersOf(project, name, volume);
  // A file of settings is often mounted without :ro. A write to one is reported when it happens.
  if (sharers.length > 0 && !isMountedFile(volume)) {
    const title = type === 'bind' ? `./${relative(project.folder, source)}` : source;
    const problem = `the writable volume ${title} is also in ${sharers.join(', ')}, and a disk that hosts share is not simulated`;
    yield { path, key: target, problem, remedy: `mount it with :ro, or give each service a copy: ${ignoring(target)}` };
  }
  for (const [key, value] of Object.entries((type === 'volume' && project.whole.volumes?.[source]) || {}))
    if (!/^(name|labels|x-.*)$/.test(key) && value !== 'local' && value !== 'false')
      yield notSimulated(['volumes', source, key]);
}

export const isTimeZone = ({ source = '' }: ServiceVolume): boolean => TIME_ZONE.test(source);

export const fixedAddressesOf = ({ networks = {} }: Service): string[] =>
  Object.values(networks).flatMap(({ ipv4_address }) => ipv4_address ?? []);

const networksOf = ({ networks = {} }: Service): string[] =>
  Object.keys(networks).length > 0 ? Object.keys(networks) : ['default'];

/** `docker compose up` would read these files, so a run without them would test another cluster. */
function* unreadFiles({ variables, folder, paths }: ComposeProject): Generator<Refusal> {
  const key = 'COMPOSE_FILE';
  const listed = variables.get(key)?.split(variables.get('COMPOSE_PATH_SEPARATOR') || ':') ?? [];
  const unread = listed.filter((file) => file !== '' && !paths.includes(resolve(folder, file)));
  const problem = `${key} names ${unread.join(', ')}, which compose() was not given`;
  if (unread.length > 0) yield { path: [], key, problem, remedy: `give it a list of all files, or ${ignoring(key)}` };
}

/** Looks at the networks, configs and secrets that services use. */
function* refusedDeclarations({ services, whole }: ComposeProject): Generator<Refusal> {
  const all = [...services.values()];
  for (const name of new Set(all.flatMap(networksOf))) {
    yield* otherKeys(whole.networks?.[name], NETWORK_KEYS, ['networks', name]);
    for (const refusal of otherKeys(Object(whole.networks?.[name]?.['ipam']), IPAM_KEYS, ['networks', name, 'ipam']))
      yield { ...notSimulated(refusal.path, 'ipam'), problem: refusal.problem };
  }
  for (const kind of ['configs', 'secrets'] as const) {
    const names = all.flatMap((service) => service[kind] ?? []).map(({ source }) => source);
    for (const name of new Set(names)) yield* otherKeys(whole[kind]?.[name], CONTENT_KEYS, [kind, name]);
  }
}

export function* refusalsOf(project: ComposeProject): Generator<Refusal> {
  yield* unreadFiles(project);
  yield* refusedDeclarations(project);
  for (const key of Object.keys(project.whole)) if (!TOP_LEVEL.test(key)) yield notSimulated([key]);
  for (const [name, service] of project.services) {
    const path = ['services', name];
    yield* refusedKeys(service, path);
    yield* otherKeys(service.healthcheck, HEALTH_KEYS, [...path, 'healthcheck']);
    for (const [at, volume] of (service.volumes ?? []).entries())
      yield* refusedVolume(project, name, volume, [...path, 'volumes', at]);
    if (fixedAddressesOf(service).length > 1) {
      const problem = `${name} has several fixed addresses, and a host with more than one is not simulated`;
      yield { ...notSimulated([...path, 'networks'], 'ipv4_address'), problem };
    }
    const isReached = (other: Service): boolean => networksOf(other).some((each) => networksOf(service).includes(each));
    const apart = [...project.services].find(([, other]) => other !== service && !isReached(other))?.[0];
    if (apart === undefined || service.networks === undefined) continue;
    const problem = `${name} shares no network with ${apart}, and separate networks are not simulated`;
    yield { ...notSimulated([...path, 'networks']), problem };
  }
}

/** The nodes of a cluster usually have the same keys, so each refusal is reported once, with the other services' names. */
export function withoutRepeats(refusals: readonly Refusal[]): Refusal[] {
  const groups = Map.groupBy(refusals, ({ path, remedy }) =>
    JSON.stringify([path[0] === 'services' ? path.slice(2) : path, remedy]),
  );
  return [...groups.values()].map((group) => {
    const first = group[0]!;
    const others = group.map(({ path }) => path[1]).filter((service) => service !== first.path[1]);
    return others.length === 0 ? first : { ...first, problem: `${first.problem} (likewise in ${others.join(', ')})` };
  });
}
