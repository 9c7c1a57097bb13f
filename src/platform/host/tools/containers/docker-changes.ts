import { SECOND, type Us } from '../../../../sim/time.ts';
import { type CommandResult, ok } from '../../command.ts';
import { isRunning } from '../../container.ts';
import type { Unused } from '../../docker.ts';
import { type Call, fail, gap, lines, type Steps, sleep, type Tool, type ToolSpec, tool } from '../../tool.ts';
import { parseDurationUs } from '../../wall-time.ts';
import {
  containerOf,
  containersOf,
  create,
  daemonError,
  demandImage,
  dockerOf,
  idOf,
  placesOf,
  repositoryOf,
  STOP_TIMEOUT_US,
  shortName,
  start,
  statusOf,
  stop,
  tagged,
} from './docker-containers.ts';

const PULL_US: Us = 8 * SECOND;

export type Verb = readonly [string, Tool];

export function verb(spec: ToolSpec, body: (call: Call) => Steps | CommandResult): Verb {
  return [spec.name.replace(/.* /, ''), tool({ ...spec, name: `docker ${spec.name}` }, body)];
}

function* pull(call: Call): Steps {
  const image = tagged(call.args.operands[0] ?? '');
  const { images } = dockerOf(call);
  demandImage(call, image);
  const status = images.has(image) ? 'Image is up to date' : 'Downloaded newer image';
  yield sleep(images.has(image) ? SECOND : PULL_US);
  images.add(image);
  return ok(
    lines([
      `${image.split(':').at(-1)}: Pulling from ${repositoryOf(image)}`,
      `Status: ${status} for ${image}`,
      `docker.io/${image}`,
    ]),
  );
}

function* control(call: Call): Steps {
  const { args } = call;
  for (const container of args.operands.map((word) => containerOf(call, word))) {
    if (args.name === 'docker kill') container.machine.stop('stop');
    if (args.name !== 'docker start')
      yield* stop(call, container, (args.number('-t') ?? STOP_TIMEOUT_US / SECOND) * SECOND);
    if (args.name.endsWith('start')) start(call, container);
  }
  return ok(lines(args.operands));
}

function* remove(call: Call): Steps {
  yield sleep(SECOND);
  for (const container of call.args.operands.map((word) => containerOf(call, word))) {
    if (isRunning(container) && !call.args.has('-f')) daemonError('You cannot remove a running container');
    yield* stop(call, container, 0);
    container.isRemoved = true;
  }
  return ok(lines(call.args.operands));
}

function* run(call: Call): Steps {
  const { args, readFile } = call;
  const [word = '', command] = args.operands;
  const [image, name] = [tagged(word), args.text('--name')];
  if (!args.has('-d') || command !== undefined)
    gap(args, 'a container in the foreground, or with a command of its own,');
  yield sleep(SECOND);
  const existing = containersOf(call);
  if (existing.some((each) => each.name === name))
    fail(125, `docker: Error response from daemon: Conflict. The container name "/${name}" is already in use.`);
  const free = placesOf(call).filter((each) => !existing.includes(each) && shortName(each.image) === shortName(image));
  const container = free.find((each) => each.name === name) ?? free[0] ?? gap(args, `a further container of ${image}`);
  demandImage(call, image, 125, container);
  const env = new Map(
    args.all('-e').map((pair) => [pair.replace(/=.*/s, ''), /=(.*)/s.exec(pair)?.[1] ?? call.env.get(pair) ?? '']),
  );
  const mounts = args.all('-v').map((mount) => mount.split(':'));
  create(
    call,
    container,
    { image, env, name: name ?? container.name, restart: args.text('--restart') ?? 'no' },
    new Map(mounts.map(([outside = '', inside = '']) => [inside, readFile(outside) ?? ''])),
  );
  start(call, container);
  return ok(`${idOf(container.machine.name)}\n`);
}

/** Where they take no room. A stopped container that goes cannot be started again. */
function removeUnused(call: Call, { images, containers, untilUs }: Unused): { id: string; bytes: number }[] {
  const stopped = containersOf(call).filter(
    (each) => containers && statusOf(call, each).state === 'exited' && each.machine.startedUs < untilUs,
  );
  for (const container of stopped) container.isRemoved = true;
  const unused = [...dockerOf(call).images].filter(
    (image) => images && containersOf(call).every((each) => each.image !== image),
  );
  for (const image of unused) dockerOf(call).images.delete(image);
  return [...stopped.map(({ machine }) => machine.name), ...unused].map((name) => ({ id: idOf(name), bytes: 0 }));
}

function prune(call: Call): CommandResult {
  const { args, fleet } = call;
  if (!args.has('-f')) gap(args, 'the question that it asks without -f');
  const filter = args.text('--filter') ?? 'until=0s';
  const untilUs =
    fleet.world.nowUs - (parseDurationUs(filter.replace(/^until=/, '')) ?? gap(args, `the filter ${filter}`));
  const what = {
    images: args.has('-a') && /system|image/.test(args.name),
    containers: /system|container/.test(args.name),
    untilUs,
  };
  const gone = dockerOf(call).prune?.(what) ?? removeUnused(call, what);
  const gigabytes = gone.reduce((sum, { bytes }) => sum + bytes, 0) / 1e9;
  return ok(lines([...gone.map(({ id }) => `deleted: ${id}`), `Total reclaimed space: ${gigabytes.toFixed(2)}GB`]));
}

const operands = 'CONTAINER...';

/** The subcommands that change containers and images. */
export const CHANGES: readonly Verb[] = [
  verb({ name: 'pull', about: 'Fetches an image and changes nothing that runs.', operands: 'IMAGE' }, pull),
  verb({ name: 'start', about: 'Starts containers.', operands }, control),
  verb({ name: 'stop', about: 'Stops containers.', options: '-t,--time=', operands }, control),
  verb({ name: 'restart', about: 'Stops and starts containers.', options: '-t,--time=', operands }, control),
  verb({ name: 'rm', about: 'Removes containers.', options: '-f,--force', operands }, remove),
  verb(
    {
      name: 'run',
      about: 'Makes a container in the place of a removed one, with the same ports and network.',
      options: '-d,--detach --name= --network= -p,--publish= -v,--volume= -e,--env= --restart=',
      operands: 'IMAGE [COMMAND...]',
      stops: true,
    },
    run,
  ),
  verb({ name: 'kill', about: 'Kills containers.', operands }, control),
];

export const pruning = (group: string): Verb =>
  verb({ name: `${group} prune`, about: 'Removes what is unused.', options: '-a,--all -f,--force --filter=' }, prune);
