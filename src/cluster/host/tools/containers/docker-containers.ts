import { mixString } from '../../../../sim/mix.ts';
import { SECOND, type Us } from '../../../../sim/time.ts';
import { type Container, isRunning } from '../../container.ts';
import type { Docker } from '../../docker.ts';
import { type Call, fail, gap, type Steps } from '../../tool.ts';
import { serviceUnit } from '../services/units.ts';

export const STOP_TIMEOUT_US: Us = 10 * SECOND;

export const idOf = (name: string): string =>
  [1, 2].map((half) => (mixString(half, name) >>> 8).toString(16).padStart(6, '0')).join('');

export const daemonError = (text: string): never => fail(1, `Error response from daemon: ${text}`);

export const dockerOf = ({ fleet, machine }: Call): Docker => fleet.docker.get(machine) as Docker;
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

export function start({ args, fleet }: Call, container: Container): void {
  // A real container keeps its image; here every start takes the one that the unit names.
  if ((container.nextImage?.() ?? container.image) !== container.image)
    gap(args, 'a container whose unit names another image');
  (container.program ?? serviceUnit(fleet, container.machine)).start();
}

export function* stop(
  { args, fleet }: Call,
  { program, machine }: Container,
  timeoutUs = STOP_TIMEOUT_US,
): Steps<void> {
  if (program === undefined) yield* serviceUnit(fleet, machine, timeoutUs).stop(args.name);
  else program.stop();
}

/** Makes a container in a free place, or anew in its own. It then has the files of its image, and its alias. */
export function create(
  call: Call,
  container: Container,
  changes: Partial<Container>,
  mounted = new Map<string, string>(),
): void {
  const { runtime } = call.fleet;
  const { compose, images } = dockerOf(call);
  const { machine, service } = container;
  const { image = container.image, env = container.env ?? new Map() } = changes;
  const isChanged = image !== container.image || `${[...env]}` !== `${[...(container.env ?? [])]}`;
  if (isChanged && runtime.install === undefined) gap(call.args, `another image or environment for ${container.name}`);
  if (changes.name !== undefined) container.name = changes.name;
  if (isChanged) Object.assign(container, { image, env });
  container.isRemoved = false;
  images.add(image);
  runtime.install?.(machine, { image, env });
  compose?.disconnect(machine);
  compose?.connect(machine, service === undefined ? [] : [service]);
  container.created?.(mounted);
}

export const repositoryOf = (image: string): string => image.replace(/:[^:/]*$/, '');
export const tagged = (image: string): string => (repositoryOf(image) === image ? `${image}:latest` : image);

/** Ends the command unless the host or the registry has an image. */
export function demandImage(call: Call, image: string, code = 1): void {
  const { images } = dockerOf(call);
  const repository = repositoryOf(image);
  if (images.has(image) || (call.fleet.runtime.exists ?? gap(call.args, `the image ${image}`))(image)) return;
  const isKnown = [...images].some((each) => repositoryOf(each) === repository);
  fail(
    code,
    `Error response from daemon: ${isKnown ? `manifest for ${image} not found` : `pull access denied for ${repository}`}`,
  );
}
