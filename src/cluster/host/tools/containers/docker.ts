import { mixString } from '../../../../sim/mix.ts';
import { MS, SECOND, type Us } from '../../../../sim/time.ts';
import { tabbed } from '../../columns.ts';
import { type CommandResult, failed, ok } from '../../command.ts';
import { type Document, documentText, valueAt } from '../../documents.ts';
import { type Docker, ownMachine } from '../../host-fleet.ts';
import { type Call, fail, gap, lines, type Steps, sleep, suite, type Tool, type ToolSpec, tool } from '../../tool.ts';
import { isoText } from '../../wall-time.ts';
import { MIB, memoryOf, serverPid, serverProcess } from '../processes/process-table.ts';
import { serviceUnit } from '../services/units.ts';
import { execIn } from './exec.ts';
import { containerLogs } from './logs.ts';

const PULL_US: Us = 8 * SECOND;
const EXIT_CODES = { '': 0, stop: 0, exit: 0, crash: 1, assertion: 1, 'oom-kill': 137, 'power-loss': 255 } as const;

const dockerOf = ({ fleet }: Call): Docker => fleet.docker as Docker;
const tagsOf = (call: Call): Set<string> => dockerOf(call).tags.get(call.machine.id) as Set<string>;
const imageOf = (call: Call): string => `${dockerOf(call).image}:${dockerOf(call).runningTag(call.machine.id)}`;
const idOf = (name: string): string =>
  [1, 2].map((half) => (mixString(half, name) >>> 8).toString(16).padStart(6, '0')).join('');
const stateOf = ({ machine }: Call): string => (machine.isUp ? 'running' : 'exited');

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

/** A Go template, as far as it names fields: `{{.State.Status}}`, `{{json .State}}`. */
function fill({ args }: Call, template: string, document: Document): string {
  return template.replace(/\{\{ *(.*?) *\}\}/g, (all, action: string) => {
    const [, json, path = ''] = /^(json )?\.([\w.]*)$/.exec(action) ?? gap(args, all);
    const value = valueAt(document, ...path.split('.').filter((name) => name !== '')) ?? gap(args, all);
    if (json !== undefined) return JSON.stringify(value);
    return typeof value === 'object' ? gap(args, all) : String(value);
  });
}

/** Rows by `--format`, or as a table of the `usual` fields. */
function listing(call: Call, titles: Document, usual: string, rows: readonly Document[]): CommandResult {
  const { args } = call;
  const format = args.has('-q')
    ? '{{.ID}}'
    : (args.text('--format')?.replaceAll('\\t', '\t') ?? `table {{.${usual.replaceAll(' ', '}}\t{{.')}}}`);
  if (!format.startsWith('table ')) return ok(lines(rows.map((row) => fill(call, format, row))));
  return ok(
    tabbed(
      [titles, ...rows].map((row) => fill(call, format.slice('table '.length), row).split('\t')),
      10,
    ),
  );
}

function ps(call: Call): CommandResult {
  const { args, fleet, machine } = call;
  const passes = args.all('-f').every((filter) => {
    const [, name, value = ''] = /^(name|status)=([\w-]+)$/.exec(filter) ?? gap(args, `the filter ${filter}`);
    return name === 'name' ? fleet.unit.includes(value) : value === stateOf(call);
  });
  const span = spanText(fleet.world.nowUs - machine.startedUs);
  const row = {
    ID: idOf(machine.name),
    Image: imageOf(call),
    Command: `"${fleet.program}"`,
    RunningFor: `${span} ago`,
    Status: machine.isUp ? `Up ${span}` : `Exited (${EXIT_CODES[machine.stopCause]})`,
    State: stateOf(call),
    Ports: '',
    Names: fleet.unit,
  };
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
  const shown = passes && (machine.isUp || args.has('-a') || args.all('-f').includes('status=exited'));
  return listing(call, titles, 'ID Image Command RunningFor Status Ports Names', shown ? [row] : []);
}

/** Age and size of an image are nominal. */
function images(call: Call): CommandResult {
  const { image } = dockerOf(call);
  const tags = [...tagsOf(call)].filter((tag) => [undefined, image, `${image}:${tag}`].includes(call.args.operands[0]));
  const rows = tags
    .reverse()
    .map((tag) => ({ Repository: image, Tag: tag, ID: idOf(tag), CreatedSince: '3 weeks ago', Size: '120MB' }));
  return listing(
    call,
    { Repository: 'REPOSITORY', Tag: 'TAG', ID: 'IMAGE ID', CreatedSince: 'CREATED', Size: 'SIZE' },
    'Repository Tag ID CreatedSince Size',
    rows,
  );
}

function* pull(call: Call): Steps {
  const [name = ''] = call.args.operands;
  const [image, tag = 'latest'] = name.split(':');
  if (image !== dockerOf(call).image) return failed(1, `Error response from daemon: pull access denied for ${image}\n`);
  if (!/^v\d+\.\d+\.\d+$/.test(tag))
    return failed(1, `Error response from daemon: manifest for ${image}:${tag} not found\n`);
  const known = tagsOf(call).has(tag);
  yield sleep(known ? SECOND : PULL_US);
  tagsOf(call).add(tag);
  return ok(
    lines([
      `${tag}: Pulling from ${image}`,
      `Status: ${known ? 'Image is up to date' : 'Downloaded newer image'} for ${name}`,
      `docker.io/${name}`,
    ]),
  );
}

function inspect(call: Call): CommandResult {
  const { args, fleet, machine } = call;
  const state = {
    Status: stateOf(call),
    Running: machine.isUp,
    OOMKilled: machine.stopCause === 'oom-kill',
    Pid: machine.isUp ? serverPid(machine) : 0,
    ExitCode: EXIT_CODES[machine.stopCause],
    StartedAt: isoText(fleet.startWallMs + machine.startedWallUs / MS),
  };
  const document = { Id: idOf(machine.name), State: state, Name: `/${fleet.unit}`, Config: { Image: imageOf(call) } };
  const format = args.text('-f');
  return ok(format === undefined ? documentText([document]) : `${fill(call, format, document)}\n`);
}

/** Traffic and threads are not accounted by container. */
function* stats(call: Call): Steps {
  const { args, fleet, machine } = call;
  if (!args.has('--no-stream')) gap(args, 'a screen without --no-stream');
  const beforeUs = serverProcess(fleet, machine)?.cpuUs ?? 0;
  yield sleep(SECOND);
  const { cpuUs = 0, bytes = 0 } = serverProcess(fleet, machine) ?? {};
  const { total } = memoryOf(machine);
  const size = (count: number): string =>
    count < 1_024 * MIB
      ? `${Number((count / MIB).toPrecision(4))}MiB`
      : `${Number((count / MIB / 1_024).toPrecision(4))}GiB`;
  const percent = (share: number): string => `${Math.max(0, share * 100).toFixed(2)}%`;
  const row = {
    ID: idOf(machine.name),
    Name: fleet.unit,
    CPUPerc: percent((cpuUs - beforeUs) / SECOND),
    MemUsage: `${size(bytes)} / ${size(total)}`,
    MemPerc: percent(bytes / total),
    NetIO: '--',
    BlockIO: '--',
    PIDs: '--',
  };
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
    machine.isUp || args.operands.length > 0 ? [row] : [],
  );
}

function* control(call: Call): Steps {
  const { args, fleet, machine } = call;
  const starts = args.name !== 'docker stop';
  const { runningTag, nextTag } = dockerOf(call);
  // A real container keeps its image; here every start takes the one that the unit names.
  if (starts && runningTag(machine.id) !== nextTag(machine.id)) gap(args, 'a container whose unit names another image');
  const unit = serviceUnit(fleet, machine, (args.number('-t') ?? 10) * SECOND);
  if (args.name !== 'docker start') yield* unit.stop(args.name);
  if (starts) unit.start();
  return ok(lines(args.operands));
}

function exec(call: Call): CommandResult {
  const [name, ...argv] = call.args.operands;
  return call.machine.isUp
    ? execIn(call, call.machine, argv)
    : failed(1, `Error response from daemon: Container ${name} is not running\n`);
}

/** A subcommand. Its first operand, where that is a CONTAINER, must be the one that the host has. */
function verb(spec: ToolSpec, body: (call: Call) => Steps | CommandResult): readonly [string, Tool] {
  const command = tool({ ...spec, name: `docker ${spec.name}` }, (call) => {
    const name = spec.operands?.includes('CONTAINER') === true ? call.args.operands[0] : undefined;
    const known =
      name === undefined || name === call.fleet.unit || (name !== '' && idOf(call.machine.name).startsWith(name));
    return known ? body(call) : fail(1, `Error response from daemon: No such container: ${name}`);
  });
  return [spec.name, command];
}

const client = suite('docker', '', [
  verb(
    { name: 'ps', about: 'The container of the service.', options: '-a,--all -q,--quiet -f,--filter= --format=' },
    ps,
  ),
  verb(
    { name: 'images', about: 'The images on this host.', options: '-q,--quiet --format=', operands: '[IMAGE]' },
    images,
  ),
  verb({ name: 'pull', about: 'Fetches an image and changes nothing that runs.', operands: 'IMAGE' }, pull),
  verb(
    { name: 'inspect', about: 'State and image of the container.', options: '-f,--format=', operands: 'CONTAINER' },
    inspect,
  ),
  verb(
    {
      name: 'stats',
      about: 'CPU and memory, over a second.',
      options: '--no-stream --format=',
      operands: '[CONTAINER]',
    },
    stats,
  ),
  verb({ name: 'start', about: 'Starts the server.', operands: 'CONTAINER' }, control),
  verb({ name: 'stop', about: 'Stops the server.', options: '-t,--time=', operands: 'CONTAINER' }, control),
  verb(
    { name: 'restart', about: 'Stops and starts the server.', options: '-t,--time=', operands: 'CONTAINER' },
    control,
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
    (call) => containerLogs(call, call.machine, () => true),
  ),
]);

/** Installed where the plan lets Docker run the servers. */
export const docker: Tool = function* (argv, stdin, ctx) {
  const installed = ctx.fleet.docker?.tags.has(ownMachine(ctx.fleet, ctx.onHost).id) === true;
  if (installed || argv.slice(0, 2).includes('--help')) return yield* client(argv, stdin, ctx);
  return { ...failed(127, 'docker: command not found\n'), complaint: 'unknown-command' };
};
