import { MS, SECOND } from '../../../../sim/time.ts';
import { tabbed } from '../../columns.ts';
import { type CommandResult, failed, ok } from '../../command.ts';
import { type Container, isRunning } from '../../container.ts';
import { type Document, documentText } from '../../documents.ts';
import { ownMachine } from '../../host-fleet.ts';
import type { Amounts } from '../../runtime.ts';
import { type Call, gap, lines, rewording, type Steps, sleep, suite, type Tool } from '../../tool.ts';
import { isoText } from '../../wall-time.ts';
import { MIB, memoryOf, serverPid, usageFromNow } from '../processes/process-table.ts';
import { compose } from './compose-verbs.ts';
import { CHANGES, pruning, type Verb, verb } from './docker-changes.ts';
import { COMPOSE_VERBS } from './docker-compose.ts';
import {
  containerOf,
  containersOf,
  daemonError,
  dockerOf,
  EXIT_CODES,
  idOf,
  repositoryOf,
  statusOf,
} from './docker-containers.ts';
import { fill, listing } from './docker-format.ts';
import { execIn } from './exec.ts';
import { containerLogs } from './logs.ts';

function psRow(call: Call, container: Container): Document {
  const { machine } = container;
  const { span, state, status, ports } = statusOf(call, container);
  return {
    ID: idOf(machine.name),
    Image: container.image,
    Command: `"${container.command}"`,
    RunningFor: `${span} ago`,
    Status: status,
    State: state,
    Ports: ports,
    Names: container.name,
  };
}

function ps(call: Call): CommandResult {
  const { args } = call;
  const filters = args
    .all('-f')
    .map((filter) => /^(name|status)=([\w.-]+)$/.exec(filter) ?? gap(args, `the filter ${filter}`));
  const showsAll = args.has('-a') || args.all('-f').includes('status=exited');
  const shown = containersOf(call).filter(
    (each) =>
      (statusOf(call, each).state !== 'exited' || showsAll) &&
      filters.every(([, key, value = '']) =>
        key === 'name' ? each.name.includes(value) : value === statusOf(call, each).state,
      ),
  );
  const titles = {
    ID: 'CONTAINER ID',
    Image: 'IMAGE',
    Command: 'COMMAND',
    RunningFor: 'CREATED',
    Status: 'STATUS',
    State: 'STATE',
    Ports: 'PORTS',
    Names: 'NAMES',
  };
  return listing(
    call,
    titles,
    'ID Image Command RunningFor Status Ports Names',
    shown.map((each) => psRow(call, each)),
  );
}

/** Age and size of an image are nominal. */
function images(call: Call): CommandResult {
  if (dockerOf(call).containers === null) gap(call.args, 'an image on this host');
  const [wanted] = call.args.operands;
  const rows = [...dockerOf(call).images]
    .filter((image) => [undefined, image, repositoryOf(image)].includes(wanted))
    .reverse()
    .map((image) => ({
      Repository: repositoryOf(image),
      Tag: image.split(':')[1] ?? 'latest',
      ID: idOf(image),
      CreatedSince: '3 weeks ago',
      Size: '120MB',
    }));
  return listing(
    call,
    { Repository: 'REPOSITORY', Tag: 'TAG', ID: 'IMAGE ID', CreatedSince: 'CREATED', Size: 'SIZE' },
    'Repository Tag ID CreatedSince Size',
    rows,
  );
}

function room(call: Call): CommandResult {
  const containers = containersOf(call);
  const counts = [
    ['Images', dockerOf(call).images.size, new Set(containers.map(({ image }) => image)).size],
    ['Containers', containers.length, containers.filter(isRunning).length],
  ];
  call.mayDiffer?.('docker system df, for which images and containers take no room here,');
  return ok(
    tabbed(
      [['TYPE', 'TOTAL', 'ACTIVE', 'SIZE', 'RECLAIMABLE'], ...counts.map((row) => [...row.map(String), '0B', '0B'])],
      10,
    ),
  );
}

function documentOf(call: Call, container: Container): Document {
  const { fleet } = call;
  const { machine, name, image, limits } = container;
  const state = {
    Status: statusOf(call, container).state,
    Running: isRunning(container),
    Restarting: statusOf(call, container).state === 'restarting',
    Error: '',
    OOMKilled: machine.stopCause === 'oom-kill',
    Pid: machine.isUp ? serverPid(machine) : 0,
    ExitCode: EXIT_CODES[machine.stopCause],
    StartedAt: isoText(fleet.startWallMs + machine.startedWallUs / MS),
  };
  return {
    Id: idOf(machine.name),
    State: state,
    Name: `/${name}`,
    RestartCount: Math.max(0, machine.incarnation - (container.livesAtStart ?? 1)),
    Config: { Image: image, Env: container.variables?.().map((pair) => pair.join('=')) },
    HostConfig: {
      Memory: limits?.memoryBytes ?? 0,
      NanoCpus: (limits?.cpus ?? 0) * 1e9,
      CpuPeriod: 0,
      CpuQuota: 0,
      RestartPolicy: { Name: container.restart?.replace(/:.*/, '') ?? machine.supervisor.policy },
    },
  };
}

function inspect(call: Call): CommandResult {
  const documents = call.args.operands.map((word) => documentOf(call, containerOf(call, word)));
  const format = call.args.text('-f');
  if (format !== undefined) return ok(lines(documents.map((each) => fill(call, format, each))));
  call.mayDiffer?.('docker inspect, which has only the fields that are modelled,');
  return ok(documentText(documents));
}

/** Traffic and threads are not accounted by container. */
function statsRow({ name, machine, limits }: Container, { bytes, milliCpu }: Amounts): Document {
  const total = limits?.memoryBytes ?? memoryOf(machine).total;
  const size = (count: number): string =>
    count < 1_024 * MIB
      ? `${Number((count / MIB).toPrecision(4))}MiB`
      : `${Number((count / MIB / 1_024).toPrecision(4))}GiB`;
  const percent = (share: number): string => `${Math.max(0, share * 100).toFixed(2)}%`;
  return {
    ID: idOf(machine.name),
    Name: name,
    CPUPerc: percent(milliCpu / 1_000),
    MemUsage: `${size(bytes)} / ${size(total)}`,
    MemPerc: percent(bytes / total),
    NetIO: '--',
    BlockIO: '--',
    PIDs: '--',
  };
}

function* stats(call: Call): Steps {
  while (!call.args.has('--no-stream')) call.print((yield* statsOnce(call)).stdout);
  return yield* statsOnce(call);
}

function* statsOnce(call: Call): Steps {
  const { args, fleet } = call;
  const named = args.operands.map((word) => containerOf(call, word));
  const shown = named.length > 0 ? named : containersOf(call).filter(isRunning);
  const measured = shown.map((each) => [each, usageFromNow(fleet, each.machine)] as const);
  yield sleep(SECOND);
  const titles = {
    ID: 'CONTAINER ID',
    Name: 'NAME',
    CPUPerc: 'CPU %',
    MemUsage: 'MEM USAGE / LIMIT',
    MemPerc: 'MEM %',
    NetIO: 'NET I/O',
    BlockIO: 'BLOCK I/O',
    PIDs: 'PIDS',
  };
  return listing(
    call,
    titles,
    'ID Name CPUPerc MemUsage MemPerc NetIO BlockIO PIDs',
    measured.map(([each, usage]) => statsRow(each, usage())),
  );
}

function exec(call: Call): CommandResult {
  const [name, ...argv] = call.args.operands;
  const { machine } = containerOf(call);
  if (!machine.isUp) daemonError(`Container ${name} is not running`);
  const result = execIn(call, machine, argv);
  return result.exec === undefined
    ? result
    : { ...result, exec: { ...result.exec, withoutInput: !call.args.has('-i') } };
}

const VERBS: readonly Verb[] = [
  verb(
    { name: 'ps', about: 'The containers of this host.', options: '-a,--all -q,--quiet -f,--filter= --format=' },
    ps,
  ),
  verb(
    { name: 'images', about: 'The images on this host.', options: '-q,--quiet --format=', operands: '[IMAGE]' },
    images,
  ),
  verb(
    { name: 'inspect', about: 'State and image of the container.', options: '-f,--format=', operands: 'CONTAINER...' },
    inspect,
  ),
  verb(
    {
      name: 'stats',
      about: 'CPU and memory, over a second.',
      options: '--no-stream --format=',
      operands: '[CONTAINER...]',
    },
    stats,
  ),
  verb(
    {
      name: 'exec',
      about: 'Runs a command in the container, which sees what its host sees.',
      options: '-i,--interactive -t,--tty',
      operands: 'CONTAINER COMMAND...',
      stops: true,
    },
    exec,
  ),
  verb(
    {
      name: 'logs',
      about: 'What the server wrote.',
      options: '-n,--tail= --since= -t,--timestamps -f,--follow',
      operands: 'CONTAINER',
    },
    (call) => containerLogs(call, containerOf(call).machine, (life) => life > (containerOf(call).livesBefore ?? 0)),
  ),
  ...CHANGES,
  ...COMPOSE_VERBS,
  ['compose', compose],
];

/** Subcommands under their group's name, such as `docker container ls` for `docker ps`. */
function group(name: string, same: string, own: readonly Verb[]): Verb {
  const others = [...same.matchAll(/(\w+)(?:=(\w+))?/g)].map(
    ([, word = '', usual = word]): Verb => [word, new Map(VERBS).get(usual) as Tool],
  );
  return [name, suite(`docker ${name}`, '', [...others, ...own])];
}

const client = suite('docker', '', [
  ...VERBS,
  group('container', 'ls=ps ps inspect stats exec logs start stop restart kill rm run update', [pruning('container')]),
  group('image', 'ls=images pull', [pruning('image')]),
  group('builder', '', [pruning('builder')]),
  group('system', '', [pruning('system'), verb({ name: 'system df', about: 'Counts images and containers.' }, room)]),
]);

/** Installed where the plan lets Docker run the servers. */
const whereInstalled: Tool = function* (argv, stdin, ctx) {
  const installed = ctx.fleet.docker.has(ownMachine(ctx.fleet, ctx.onHost));
  if (installed || argv.slice(0, 2).includes('--help')) return yield* client(argv, stdin, ctx);
  return { ...failed(127, 'docker: command not found\n'), complaint: 'unknown-command' };
};

export const docker: Tool = Object.assign(whereInstalled, client);
/** The older name of `docker compose`. */
export const dockerCompose = rewording((argv) => ['compose', ...argv], docker);
