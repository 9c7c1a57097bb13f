import { SECOND } from '../../../sim/time.ts';
import { type CommandResult, failed, type OperatorCommand, ok } from '../../host/command.ts';
import { ownMachine } from '../../host/host-fleet.ts';
import { PEOPLE } from '../../host/people.ts';
import { gap, lines, tool } from '../../host/tool.ts';
import { HOST_TOOLS } from '../../host/tools/table.ts';
import { parseDurationUs } from '../../host/wall-time.ts';
import { Connection } from '../../services/postgres/client.ts';
import { POSTGRES_TOOLS } from '../../services/postgres/tools/table.ts';
import { REDIS_TOOLS } from '../../services/redis/redis-cli.ts';
import { Failure } from '../../services/runtime/failure.ts';
import { runTask } from '../../services/runtime/sockets.ts';
import type { Purpose } from '../layout.ts';
import type { Platform } from '../platform.ts';
import type { PlatformFleet } from './fleet.ts';
import { git, pgBasebackup } from './host-commands.ts';

type Command = OperatorCommand<PlatformFleet>;

/** They act on a data disk of a shape that no host here has; the shell's own do the work. */
const LEFT_OUT: readonly string[] = ['cp', 'du', 'ls', 'rm', 'tar'];

const PSYCOPG =
  /^import psycopg2; conn = psycopg2\.connect\('postgresql:\/\/(\w+):\w*@([\w-]+):5432\/(\w+)'\); print\('(\w+)'\)$/;

const python = tool<PlatformFleet>(
  { name: 'python', about: "The runbook's one-line test of a connection.", options: '-c=!' },
  function* ({ args, fleet, machine, onHost }) {
    const [, user = '', name = '', database = '', word] =
      PSYCOPG.exec(args.text('-c') ?? '') ?? gap(args, 'this program');
    const options = { user, database, server: () => fleet.machineOf(name, onHost)?.id ?? -1, timeoutUs: 127 * SECOND };
    const outcome = yield* runTask(machine, (service) => new Connection(service, options).query('SELECT 1'));
    return outcome instanceof Failure ? failed(1, `psycopg2.OperationalError: ${outcome.message}\n`) : ok(`${word}\n`);
  },
);

/** Kubernetes runs the containers, so all that is left for Docker is to free room. */
const prune = tool<PlatformFleet>(
  {
    name: 'docker',
    about: '`system prune` and `image prune` on a node.',
    options: '-a,--all -f,--force --filter=',
    operands: 'WORD...',
  },
  ({ args, fleet, machine }) => {
    const words = args.operands.join(' ');
    if (words !== 'system prune' && words !== 'image prune') gap(args, words);
    if (!args.has('-f')) gap(args, 'the question that it asks without -f');
    const filter = args.text('--filter') ?? 'until=0s';
    const untilUs =
      fleet.world.nowUs - (parseDurationUs(filter.replace(/^until=/, '')) ?? gap(args, `the filter ${filter}`));
    const folders = [...(args.has('-a') ? ['overlay2'] : []), ...(words === 'system prune' ? ['containers'] : [])];
    const disk = fleet.platform.rootDisk(machine);
    const going = [...disk.files].filter(
      ([path, { modifiedUs }]) =>
        modifiedUs < untilUs && folders.some((folder) => path.startsWith(`/var/lib/docker/${folder}/`)),
    );
    for (const [path] of going) disk.remove(path);
    const bytes = going.reduce((sum, [, file]) => sum + file.bytes, 0);
    return ok(
      lines([
        ...going.map(([path]) => `deleted: ${path.split('/')[5]}`),
        `Total reclaimed space: ${(bytes / 1e9).toFixed(2)}GB`,
      ]),
    );
  },
);

/** What the images and the security context of the charts leave of a command, without `pod-tools`. */
const LACKING: readonly (readonly [name: string, Purpose, CommandResult])[] = [
  ['redis-cli', 'coordinator', failed(126, 'exec: "redis-cli": executable file not found in $PATH\n')],
  ['python', 'coordinator', failed(1, "ModuleNotFoundError: No module named 'psycopg2'\n")],
  ['iptables', 'blockchain-node', failed(4, 'iptables: Permission denied (you must be root)\n')],
];

export function commandsOf(platform: Platform): Map<string, Command> {
  const { kubernetes } = platform;
  const usual = HOST_TOOLS.filter(([name]) => !LEFT_OUT.includes(name));
  const commands = new Map<string, Command>([
    ...usual,
    ...PEOPLE,
    ...POSTGRES_TOOLS,
    ...REDIS_TOOLS,
    ['python', python],
    ['docker', prune],
  ]);
  commands.delete(kubernetes === null ? 'kubectl' : 'systemctl');
  if (kubernetes === null) return commands.set('git', git).set('pg_basebackup', pgBasebackup);
  for (const [name, purpose, result] of platform.holds('pod-tools') ? [] : LACKING) {
    const whole = commands.get(name) as Command;
    const lacking: Command = function* (argv, stdin, ctx) {
      return platform.purposeOf(ownMachine(ctx.fleet, ctx.onHost)) === purpose
        ? result
        : yield* whole(argv, stdin, ctx);
    };
    commands.set(name, Object.assign(lacking, whole));
  }
  return commands;
}
