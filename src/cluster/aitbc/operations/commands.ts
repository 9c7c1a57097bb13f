import { type CommandResult, failed, type OperatorCommand, ok } from '../../../platform/host/command.ts';
import { ownMachine } from '../../../platform/host/host-fleet.ts';
import { PEOPLE } from '../../../platform/host/people.ts';
import { gap, tool } from '../../../platform/host/tool.ts';
import { HOST_TOOLS } from '../../../platform/host/tools/table.ts';
import { SECOND } from '../../../sim/time.ts';
import { Connection } from '../../infrastructure/postgres/client.ts';
import { POSTGRES_TOOLS } from '../../infrastructure/postgres/tools/table.ts';
import { REDIS_TOOLS } from '../../infrastructure/redis/redis-cli.ts';
import { Failure } from '../../infrastructure/runtime/failure.ts';
import { runTask } from '../../infrastructure/runtime/sockets.ts';
import type { Purpose } from '../layout.ts';
import type { Platform } from '../platform.ts';
import type { PlatformFleet } from './fleet.ts';
import { git, pgBasebackup } from './host-commands.ts';

type Command = OperatorCommand<PlatformFleet>;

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

/** What the images and the security context of the charts leave of a command, without `pod-tools`. */
const LACKING: readonly (readonly [name: string, Purpose, CommandResult])[] = [
  ['redis-cli', 'coordinator', failed(126, 'exec: "redis-cli": executable file not found in $PATH\n')],
  ['python', 'coordinator', failed(1, "ModuleNotFoundError: No module named 'psycopg2'\n")],
  ['iptables', 'blockchain-node', failed(4, 'iptables: Permission denied (you must be root)\n')],
];

export function commandsOf(platform: Platform): Map<string, Command> {
  const { kubernetes } = platform;
  const commands = new Map<string, Command>([
    ...HOST_TOOLS,
    ...PEOPLE,
    ...POSTGRES_TOOLS,
    ...REDIS_TOOLS,
    ['python', python],
  ]);
  if (kubernetes === null) commands.delete('kubectl');
  if (kubernetes === null) return commands.set('git', git).set('pg_basebackup', pgBasebackup);
  for (const [name, purpose, result] of platform.guards.has('pod-tools') ? [] : LACKING) {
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
