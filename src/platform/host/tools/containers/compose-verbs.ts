import { SECOND, type Us } from '../../../../sim/time.ts';
import { type CommandResult, failed, ok } from '../../command.ts';
import type { ComposeService } from '../../compose.ts';
import { isRunning } from '../../container.ts';
import {
  type Call,
  fail,
  gap,
  lines,
  rewording,
  type Steps,
  sleep,
  suite,
  type Tool,
  type ToolSpec,
} from '../../tool.ts';
import { yamlText } from '../../yaml-documents.ts';
import { verb } from './docker-changes.ts';
import { composeOf } from './docker-compose.ts';
import {
  containersOf,
  create,
  demandImage,
  differs,
  dockerOf,
  EXIT_CODES,
  idOf,
  STOP_TIMEOUT_US,
  start,
  statusOf,
  stop,
  tagged,
} from './docker-containers.ts';
import { listing } from './docker-format.ts';
import { execIn } from './exec.ts';
import { containerLogs } from './logs.ts';

/** Our own round figure. */
const BUILD_US: Us = 180 * SECOND;
const SHARED = '--file= --env-file= -p,--project-name=';

/** The places of the named services, or of all. Some of them may be free. */
function placesOf(call: Call, names: readonly string[] = call.args.operands): ComposeService[] {
  const { services } = composeOf(call);
  for (const name of names) if (services.every(({ service }) => service !== name)) fail(1, `no such service: ${name}`);
  return services.filter(({ service }) => names.length === 0 || names.includes(service));
}

const fileOf = (call: Call) =>
  composeOf(call).read?.({ ...call, files: call.args.all('--file'), envFile: call.args.text('--env-file') });
const existing = (call: Call, names?: readonly string[]): ComposeService[] =>
  placesOf(call, names).filter((each) => containersOf(call).includes(each));
const timeoutUsOf = ({ args }: Call): Us => (args.number('--timeout') ?? STOP_TIMEOUT_US / SECOND) * SECOND;
/** Compose reports its progress on stderr. */
const progress = (done: readonly (readonly [ComposeService, string])[]): CommandResult =>
  failed(0, lines(done.map(([{ name }, word]) => ` Container ${name}  ${word}`)));

function* build(call: Call): Steps {
  placesOf(call);
  call.mayDiffer?.('a build, which takes time and gives the same release here,');
  yield sleep(BUILD_US);
  return ok('');
}

/** Brings each service to the image, the variables and the number of containers that the file and `--scale` ask for. */
function* up(call: Call): Steps {
  const { args } = call;
  const isScale = args.name.endsWith('scale');
  if (!isScale && !args.has('-d', '--wait')) gap(args, 'up without -d');
  const scales = new Map(
    (isScale ? args.operands : args.all('--scale')).map((word) => {
      const [, name = '', count] =
        /^(.+)=(\d+)$/.exec(word) ?? fail(1, `invalid --scale option "${word}". Should be SERVICE=NUM`);
      return [placesOf(call, [name])[0]!.service, Number(count)];
    }),
  );
  const file = fileOf(call);
  const named = new Set(isScale ? scales.keys() : args.operands);
  if (!args.has('--no-deps'))
    for (const name of named) for (const each of file?.get(name)?.dependsOn ?? []) named.add(each);
  const places = placesOf(call, [...named]);
  const plans = places.map((container) => {
    const { service } = container;
    const { image, env, restart, replicas = 1 } = file?.get(service) ?? {};
    const own = places.filter((each) => each.service === service);
    const count = scales.get(service) ?? replicas;
    if (count > own.length) gap(args, `more than ${own.length} containers of ${service}`);
    if (image !== undefined) demandImage(call, tagged(image), 1, container);
    const changes = { image: image && tagged(image), env, restart };
    return { container, changes, isWanted: own.indexOf(container) < count };
  });
  if (args.has('--build')) yield* build(call);
  const done: [ComposeService, string][] = [];
  for (const { container, changes, isWanted } of plans) {
    const exists = containersOf(call).includes(container);
    const isChanged = differs(container, changes) || (changes.restart ?? container.restart) !== container.restart;
    const isNew = !exists || args.has('--force-recreate') || (isChanged && !args.has('--no-recreate'));
    if (exists || isWanted)
      done.push([container, !isWanted ? 'Removed' : isNew || !isRunning(container) ? 'Started' : 'Running']);
    if (exists && (isNew || !isWanted)) yield* stop(call, container, timeoutUsOf(call));
    container.isRemoved = !isWanted;
    if (isWanted && isNew) create(call, container, changes);
    if (isWanted) start(call, container);
  }
  if (!args.has('--wait')) return progress(done);
  call.mayDiffer?.('up --wait, which runs no health check here,');
  yield sleep(SECOND);
  const dead = plans.find(({ container, isWanted }) => isWanted && !isRunning(container))?.container;
  if (dead === undefined) return progress(done);
  return failed(1, `${progress(done).stderr}container ${dead.name} exited (${EXIT_CODES[dead.machine.stopCause]})\n`);
}

const WORDS: ReadonlyMap<string, string> = new Map([
  ['start', 'Started'],
  ['restart', 'Started'],
  ['stop', 'Stopped'],
  ['kill', 'Killed'],
  ['down', 'Removed'],
  ['rm', 'Removed'],
]);

function* control(call: Call): Steps {
  const action = call.args.name.replace(/.* /, '');
  const word = WORDS.get(action) as string;
  const containers = existing(call).filter((each) => action !== 'rm' || call.args.has('-s') || !isRunning(each));
  const gone = call.args.operands.find((name) => containers.every(({ service }) => service !== name));
  if (action === 'start' && gone !== undefined) fail(1, `service "${gone}" has no container to start`);
  for (const container of containers) {
    if (action === 'kill') container.machine.stop('stop');
    if (action !== 'start') yield* stop(call, container, timeoutUsOf(call));
    if (word === 'Started') start(call, container);
    container.isRemoved = word === 'Removed';
  }
  return progress(containers.map((each) => [each, word]));
}

function ps(call: Call): CommandResult {
  const { args } = call;
  const shown = existing(call).filter((each) => args.has('-a') || statusOf(call, each).state !== 'exited');
  if (args.has('--services')) return ok(lines([...new Set(shown.map(({ service }) => service))]));
  const rows = shown.map((each) => {
    const { span, status, state, ports } = statusOf(call, each);
    const { name, image, command, service, machine } = each;
    return {
      ID: idOf(machine.name),
      Name: name,
      Image: image,
      Command: `"${command}"`,
      Service: service,
      RunningFor: `${span} ago`,
      State: state,
      Status: status,
      Ports: ports,
    };
  });
  const usual = 'Name Image Command Service RunningFor Status Ports';
  const titles = `${usual} ID State`
    .split(' ')
    .map((field) => [field, field === 'RunningFor' ? 'CREATED' : field.toUpperCase()]);
  return listing(call, Object.fromEntries(titles), usual, rows);
}

/** One container after the other, not in the order of time. With `--follow`, they take turns. */
function* logs(call: Call): Steps {
  const containers = existing(call);
  const width = Math.max(...containers.map(({ name }) => name.length));
  let readers = containers.map(({ name, machine, livesBefore = 0 }) => {
    const prefix = call.args.has('--no-log-prefix') ? '' : `${name.padEnd(width)}  | `;
    const print = (text: string): void => call.print(text.replace(/.*\n/g, (line) => prefix + line));
    return containerLogs({ ...call, print }, machine, (life) => life > livesBefore);
  });
  for (;;) {
    readers = readers.filter((reader) => reader.next(true).done !== true);
    if (readers.length === 0) return ok('');
    yield sleep(SECOND);
  }
}

function config(call: Call): CommandResult {
  const file = fileOf(call) ?? gap(call.args, 'the file of this project');
  if (call.args.has('-q', '--services')) return ok(call.args.has('-q') ? '' : lines([...file.keys()]));
  call.mayDiffer?.('docker compose config, which has only images, replicas and changed variables,');
  const services = [...file].map(([name, { image, env, replicas }]) => [
    name,
    { image, environment: Object.fromEntries(env), deploy: { replicas } },
  ]);
  return ok(yamlText({ services: Object.fromEntries(services) }));
}

function exec(call: Call): CommandResult {
  const [name = '', ...argv] = call.args.operands;
  const container = existing(call, [name]).filter(isRunning)[(call.args.number('--index') ?? 1) - 1];
  return execIn(call, (container ?? fail(1, `service "${name}" is not running`)).machine, argv);
}

function* pull(call: Call): Steps {
  const file = fileOf(call);
  for (const container of placesOf(call)) {
    const image = tagged(file?.get(container.service)?.image ?? container.image);
    demandImage(call, image, 1, container);
    dockerOf(call).images.add(image);
  }
  yield sleep(SECOND);
  return ok('');
}

function composeVerb(spec: ToolSpec, body: (call: Call) => Steps | CommandResult): readonly [string, Tool] {
  return verb(
    { operands: '[SERVICE...]', ...spec, name: `compose ${spec.name}`, options: `${spec.options ?? ''} ${SHARED}` },
    body,
  );
}

const verbs = suite('docker compose', SHARED, [
  composeVerb(
    {
      name: 'up',
      about: 'Starts services. A container is made anew where its image or its variables have changed.',
      options:
        '-d,--detach --wait --build --no-build --force-recreate --no-recreate --no-deps --remove-orphans --scale= -t,--timeout=',
    },
    up,
  ),
  composeVerb(
    { name: 'scale', about: 'Sets the numbers of containers.', options: '--no-deps', operands: 'SERVICE=NUM...' },
    up,
  ),
  ...[...WORDS].map(([name, word]) =>
    composeVerb(
      {
        name,
        about: `Containers are ${word.toLowerCase()}.`,
        options: name === 'rm' ? '-f,--force -s,--stop' : '-t,--timeout= --no-deps --remove-orphans',
      },
      control,
    ),
  ),
  composeVerb({ name: 'ps', about: 'Lists containers.', options: '-a,--all -q,--quiet --services --format=' }, ps),
  composeVerb({ name: 'build', about: 'Takes time and changes nothing.', options: '--no-cache --pull' }, build),
  composeVerb({ name: 'config', about: 'Shows what is read of the file.', options: '-q,--quiet --services' }, config),
  composeVerb({ name: 'pull', about: 'Fetches the images that the file names.', options: '-q,--quiet' }, pull),
  composeVerb(
    {
      name: 'logs',
      about: 'What the containers wrote.',
      options: '-n,--tail= --since= -t,--timestamps -f,--follow --no-color --no-log-prefix',
    },
    logs,
  ),
  composeVerb(
    {
      name: 'exec',
      about: 'Runs a command in a container.',
      options: '-T,--no-TTY -i,--interactive -t,--tty --index=',
      operands: 'SERVICE COMMAND...',
      stops: true,
    },
    exec,
  ),
]);

/** Before the subcommand `-f` is the file, and behind `logs` it means to follow. */
export const compose = rewording(
  (argv) =>
    argv.map((word, at) =>
      word === '-f' && argv.slice(0, at).every((each, nth) => each.startsWith('-') || argv[nth - 1]?.startsWith('-'))
        ? '--file'
        : word,
    ),
  verbs,
);
