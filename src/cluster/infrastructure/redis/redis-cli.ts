import type { Arguments } from '../../../platform/host/arguments.ts';
import { ok, readingInput } from '../../../platform/host/command.ts';
import { CONNECT_TIMEOUT_US } from '../../../platform/host/host-fleet.ts';
import { fail, gap, lines, type Tool, tool } from '../../../platform/host/tool.ts';
import { Failure, NOT_MODELLED } from '../runtime/failure.ts';
import { runTask } from '../runtime/sockets.ts';
import type { Task } from '../runtime/tasks.ts';
import { RedisClient } from './client.ts';
import { REDIS_PORT, type Reply } from './protocol.ts';

const redisCli = tool(
  {
    name: 'redis-cli',
    about: 'sends one command, and prints as it does into a pipe. The server takes any password',
    options: '-h= -p= -a= -u= -n= -e --raw --no-auth-warning --scan --pattern= --bigkeys',
    operands: '[COMMAND...]',
    stops: true,
  },
  function* ({ args, fleet, machine, onHost, stdin }) {
    const walks = args.has('--scan', '--bigkeys');
    if ((args.text('-n') ?? '0') !== '0') gap(args, 'a database other than 0');
    const [, named, at] = /^redis:\/\/(?:.*@)?([\w.-]+)(?::(\d+))?(?:\/0?)?$/.exec(args.text('-u') ?? '') ?? [];
    if (args.has('-u') && named === undefined) gap(args, 'this URL');
    const [name, port] = [named ?? args.text('-h'), Number(at ?? args.number('-p') ?? REDIS_PORT)];
    const unreachable = (why: string) =>
      fail(1, `Could not connect to Redis at ${name ?? '127.0.0.1'}:${port}: ${why}`);
    const { id } =
      name === undefined ? machine : (fleet.machineOf(name, onHost) ?? unreachable('Name or service not known'));
    const options = { server: () => (port === REDIS_PORT ? id : -1), timeoutUs: CONNECT_TIMEOUT_US };
    const outcome = yield* runTask(machine, (service) => work(new RedisClient(service, options), args, stdin));
    if (!(outcome instanceof Failure)) return ok(outcome);
    if (outcome.code === NOT_MODELLED) gap(args, outcome.message);
    if (outcome.isOfNetwork) unreachable(outcome.message);
    // An error of the server is an answer like any other: scripts that go by the exit code miss it.
    return walks || args.has('-e') ? fail(1, outcome.message) : ok(`${outcome.message}\n\n`);
  },
);

export const REDIS_TOOLS: readonly (readonly [string, Tool])[] = [
  [
    'redis-cli',
    readingInput(redisCli, (argv) =>
      argv.every((word, at) => /^-[^-]/.test(word) || /^-[hpanu]$/.test(argv[at - 1] ?? '')),
    ),
  ],
];

function* work(client: RedisClient, args: Arguments, stdin: string): Task<string> {
  if (!args.has('--scan', '--bigkeys')) {
    const typed = (stdin.match(/\S.*/g) ?? []).map(
      (line) => line.match(/"[^"]*"|\S+/g)?.map((word) => word.replaceAll('"', '')) ?? [],
    );
    let text = '';
    for (const words of args.operands.length > 0 ? [args.operands] : typed)
      text += textOf(yield* client.command(...words)) + (/^info$/i.test(words[0] ?? '') ? '' : '\n');
    return text;
  }
  const [, keys] = (yield* client.command('scan', 0, 'match', args.text('--pattern') ?? '*')) as [string, string[]];
  return lines(args.has('--scan') ? keys : yield* bigKeys(client, keys));
}

function textOf(reply: Reply): string {
  return typeof reply === 'object' ? (reply ?? []).map(textOf).join('\n') : String(reply);
}

const MEASURES = [
  ['string', 'strlen', 'bytes'],
  ['list', 'llen', 'items'],
  ['set', 'scard', 'members'],
  ['hash', 'hlen', 'fields'],
  ['zset', 'zcard', 'members'],
] as const;

function* bigKeys(client: RedisClient, keys: readonly string[]): Task<string[]> {
  const biggest = new Map<Reply, { size: number; line: string }>();
  for (const key of keys) {
    const type = yield* client.command('type', key);
    const [name, command, unit] = MEASURES.find(([each]) => each === type) ?? MEASURES[0];
    const size = Number(yield* client.command(command, key));
    const line = `Biggest ${name.padStart(6)} found '"${key}"' has ${size} ${unit}`;
    if (size > (biggest.get(type)?.size ?? 0)) biggest.set(type, { size, line });
  }
  const head = ['', '-------- summary -------', '', `Sampled ${keys.length} keys in the keyspace!`, ''];
  return [...head, ...[...biggest.values()].map(({ line }) => line)];
}
