import { mixString } from '../../../../sim/mix.ts';
import { SECOND, type Us } from '../../../../sim/time.ts';
import { type Container, isRunning, RESTART_POLICY } from '../../container.ts';
import type { Docker } from '../../docker.ts';
import { type Call, fail, gap, type Steps } from '../../tool.ts';
import { serviceUnit } from '../services/units.ts';

export const STOP_TIMEOUT_US: Us = 10 * SECOND;

export const idOf = (name: string): string =>
  [1, 2].map((half) => (mixString(half, name) >>> 8).toString(16).padStart(6, '0')).join('');

export const daemonError = (text: string): never => fail(1, `Error response from daemon: ${text}`);

/** A command, or a pipeline that deploys. */
type Caller = Pick<Call, 'fleet' | 'machine'> & { readonly args: { readonly name: string } };

export const dockerOf = ({ fleet, machine }: Caller): Docker => fleet.docker.get(machine) as Docker;
export const placesOf = (call: Call): readonly Container[] =>
  dockerOf(call).containers ?? gap(call.args, 'a container on this host');
export const containersOf = (call: Call): Container[] =>
  placesOf(call).filter((each) => each.isRemoved !== true || isRunning(each));

/** By its name or the beginning of its id. */
export function containerOf(call: Call, word = call.args.operands[0] ?? ''): Container {
  const isMeant = ({ name, machine }: Container) =>
    name === word || (word !== '' && idOf(machine.name).startsWith(word));
  return containersOf(call).find(isMeant) ?? daemonError(`No such container: ${word}`);
}

type Changes = { readonly [Name in 'name' | 'image' | 'env' | 'restart']?: Container[Name] | undefined };

export function start({ args, fleet }: Caller, container: Container): void {
  // A real container keeps its image; here every start takes the one that the unit names.
  if ((container.nextImage?.() ?? container.image) !== container.image)
    gap(args, 'a container whose unit names another image');
  (container.program ?? serviceUnit(fleet, container.machine)).start();
  container.livesAtStart = container.machine.incarnation;
}

export function* stop(
  { args, fleet }: Caller,
  { program, machine }: Container,
  timeoutUs = STOP_TIMEOUT_US,
): Steps<void> {
  if (program === undefined) yield* serviceUnit(fleet, machine, timeoutUs).stop(args.name);
  else program.stop();
}

export function differs({ image, env = new Map() }: Container, changes: Changes): boolean {
  const plain = (name: string): string => name.replace(/.*\//, '');
  return plain(changes.image ?? image) !== plain(image) || `${[...(changes.env ?? env)]}` !== `${[...env]}`;
}

export function setRestart({ args }: Caller, container: Container, policy: string): void {
  if (!RESTART_POLICY.test(policy)) daemonError(`invalid restart policy: unknown policy '${policy}'`);
  if (container.restart !== undefined) container.restart = policy;
  else if (policy.includes(':')) gap(args, `--restart ${policy}`);
  else container.machine.supervisor.policy = policy === 'no' || policy === 'on-failure' ? policy : 'always';
}

/** Makes a container in a free place, or anew in its own. It then has the files of its image, and its alias. */
export function create(
  call: Caller,
  container: Container,
  changes: Changes,
  mounted = new Map<string, string>(),
): void {
  const { runtime } = call.fleet;
  const { compose, images } = dockerOf(call);
  const { machine, service } = container;
  const { image = container.image, env = container.env ?? new Map() } = changes;
  const isChanged = differs(container, changes);
  if (isChanged && runtime.install === undefined) gap(call.args, `another image or environment for ${container.name}`);
  if (changes.name !== undefined) container.name = changes.name;
  if (isChanged) Object.assign(container, { image, env });
  if (changes.restart !== undefined) setRestart(call, container, changes.restart);
  container.isRemoved = false;
  container.livesBefore = machine.incarnation;
  images.add(image);
  runtime.install?.(machine, { image, env });
  compose?.disconnect(machine);
  compose?.connect(machine, service === undefined ? [] : [service]);
  container.created?.(mounted);
}

export const repositoryOf = (image: string): string => image.replace(/:[^:/]*$/, '');
/** Without its registry. */
export const shortName = (image: string): string => repositoryOf(image).replace(/.*\//, '');
export const tagged = (image: string): string => (repositoryOf(image) === image ? `${image}:latest` : image);

/** Ends the command unless the host or the registry has an image. */
export function demandImage(call: Call, image: string, code = 1, container?: Container): void {
  const { images } = dockerOf(call);
  const repository = repositoryOf(image);
  const { exists = () => images.has(image) || gap(call.args, `the image ${image}`) } = call.fleet.runtime;
  if (exists(image, container?.machine)) return;
  const isKnown = [...images].some((each) => repositoryOf(each) === repository);
  fail(
    code,
    `Error response from daemon: ${isKnown ? `manifest for ${image} not found` : `pull access denied for ${repository}`}`,
  );
}

export const EXIT_CODES = {
  '': 0,
  stop: 0,
  exit: 0,
  crash: 1,
  assertion: 1,
  'oom-kill': 137,
  'power-loss': 255,
} as const;

function spanText(us: Us): string {
  const [seconds, minutes, hours] = [
    Math.floor(us / SECOND),
    Math.floor(us / SECOND / 60),
    Math.floor(us / SECOND / 3_600 + 0.5),
  ];
  if (minutes < 1) return ['Less than a second', '1 second'][seconds] ?? `${seconds} seconds`;
  if (minutes < 60) return minutes === 1 ? 'About a minute' : `${minutes} minutes`;
  return hours === 1 ? 'About an hour' : `${hours} hours`;
}

/** As `docker ps` words it. */
export function statusOf({ fleet }: Call, container: Container): Record<'state' | 'status' | 'span' | 'ports', string> {
  const { machine } = container;
  const span = spanText(fleet.world.nowUs - machine.startedUs);
  const code = EXIT_CODES[machine.stopCause];
  const ports = (container.ports?.() ?? []).map((port) => `0.0.0.0:${port}->${port}/tcp`).join(', ');
  if (isRunning(container)) return { state: 'running', status: `Up ${span}`, span, ports };
  if (serviceUnit(fleet, machine).state === 'activating')
    return { state: 'restarting', status: `Restarting (${code}) ${span} ago`, span, ports };
  return { state: 'exited', status: `Exited (${code})`, span, ports };
}
