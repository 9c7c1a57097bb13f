import type { Arguments } from '../../host/arguments.ts';
import { ok } from '../../host/command.ts';
import { CONNECT_TIMEOUT_US } from '../../host/host-fleet.ts';
import { fail, gap, lines, type Tool, tool } from '../../host/tool.ts';
import { Failure, NOT_MODELLED } from '../runtime/failure.ts';
import { runTask } from '../runtime/sockets.ts';
import type { Task } from '../runtime/tasks.ts';
import { RedisClient } from './client.ts';
import { REDIS_PORT, type Reply } from './protocol.ts';

const redisCli = tool(
  {
    name: 'redis-cli',
    about: 'sends one command, and prints as it does into a pipe',
    options: '-h= -p= -e --raw --scan --pattern= --bigkeys',
    operands: '[COMMAND...]',
    stops: true,
  },
  function* ({ args, fleet, machine, onHost }) {
    const walks = args.has('--scan', '--bigkeys');
    if (!walks && args.operands.length === 0) gap(args, 'a session without a command');
    const [name, port] = [args.text('-h'), args.number('-p') ?? REDIS_PORT];
    const unreachable = (why: string) =>
      fail(1, `Could not connect to Redis at ${name ?? '127.0.0.1'}:${port}: ${why}`);
    const { id } =
      name === undefined ? machine : (fleet.machineOf(name, onHost) ?? unreachable('Name or service not known'));
    const options = { server: () => (port === REDIS_PORT ? id : -1), timeoutUs: CONNECT_TIMEOUT_US };
    const outcome = yield* runTask(machine, (service) => work(new RedisClient(service, options), args));
    if (!(outcome instanceof Failure)) return ok(outcome);
    if (outcome.code === NOT_MODELLED) gap(args, outcome.message);
    if (outcome.isOfNetwork) unreachable(outcome.message);
    // An error of the server is an answer like any other: scripts that go by the exit code miss it.
    return walks || args.has('-e') ? fail(1, outcome.message) : ok(`${outcome.message}\n\n`);
  },
);

export const REDIS_TOOLS: readonly (readonly [string, Tool])[] = [['redis-cli', redisCli]];

function* work(client: RedisClient, args: Arguments): Task<string> {
  if (!args.has('--scan', '--bigkeys')) {
    const text = textOf(yield* client.command(...args.operands));
    return /^info$/i.test(args.operands[0] ?? '') ? text : `${text}\n`;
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
