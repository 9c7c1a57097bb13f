// @module-tag rare

import { setTimeout as sleep } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { defineSystem, redis, replay } from '../../../src/library/node.ts';
import { Daemon, type Link } from '../../../src/programs/servers/daemon.ts';
import { serverFolder } from '../../../src/programs/servers/folder.ts';
import { decode, encode, endOfReply } from '../../../src/programs/servers/redis/resp.ts';
import { REDIS } from '../../../src/programs/servers/redis/server.ts';
import { findBinary } from '../../../src/programs/toolchain/binaries.ts';
import { type Stream, stream } from '../../../src/sim/random.ts';
import { skipWithout } from '../../support/servers.ts';

skipWithout(REDIS);

/** K is a key, V a value, N a small number, I the id of a stream's entry, and T a time to live that outlasts the test. */
const TEMPLATES =
  `SET K V; SET K V NX EX T; SET K V KEEPTTL GET; GET K; GETEX K EX T; GETDEL K; APPEND K V; INCRBY K N; INCRBYFLOAT K 0.1
  MGET K K; SETRANGE K N V; DEL K; UNLINK K K; TYPE K; RENAME K K; COPY K K; EXISTS K K; DBSIZE; KEYS *; SELECT N; MOVE K 1
  EXPIRE K T; EXPIRE K T NX; EXPIRE K -1; PERSIST K; TTL K; PEXPIREAT K 1; LPUSH K V V; RPOP K; LRANGE K 0 -1; LMOVE K K LEFT RIGHT
  SORT K ALPHA; HSET K V V; HINCRBY K V N; HGETALL K; HDEL K V; SADD K V V; SMEMBERS K; SUNION K K; SINTERCARD 2 K K; ZADD K N V
  ZRANGE K 0 -1 WITHSCORES; ZPOPMIN K; ZUNIONSTORE K 2 K K; PFADD K V; BITCOUNT K; XADD K I V V; XADD K MAXLEN 3 I V V; XRANGE K - +
  XGROUP CREATE K g 0 MKSTREAM; XREADGROUP GROUP g V COUNT 1 STREAMS K >; XPENDING K g; XAUTOCLAIM K g V 0 0 JUSTID; XACK K g I
  WATCH K; UNWATCH; PUBLISH K V; HELLO 3; HELLO 2; NOSUCH K; GET; EVALSHA ffffffffffffffffffffffffffffffffffffffff 0
  EVAL return(redis.call('INCR',KEYS[1])) 1 K; EVAL return{redis.pcall('SET',KEYS[1],ARGV[1],'EX',9e5),1.5,cjson.encode(ARGV)} 1 K V`
    .split(/[;\n]\s*/)
    .map((template) => template.split(' '));

type Step = number | { client: number; words: string[] };

function stepsOf(random: Stream, count: number): Step[] {
  const fill = new Map<string, () => unknown>([
    ['K', () => `k${random.int(0, 11)}`],
    ['V', () => random.pick(['a', 'b', '7', '', 'ÿ\r\n'])],
    ['N', () => random.int(0, 1)],
    ['I', () => `${random.int(1, 50)}-1`],
    ['T', () => random.int(1, 9) * 100_000],
  ]);
  const step = (client: number, words: string[]): Step => ({
    client,
    words: words.map((word) => `${fill.get(word)?.() ?? word}`),
  });
  return Array.from({ length: count }, (_, at): Step[] => {
    const client = random.int(0, 1);
    // These two take real time on the plain server, so they are rare.
    if (at % 500 === 250) return [step(client, ['PEXPIRE', 'K', '5']), 250];
    if (at % 500 === 499) return [step(client, ['BLPOP', 'K', 'K', '0.01'])];
    if (!random.chance(1, 15)) return [step(client, random.pick(TEMPLATES))];
    const queued = () =>
      step(client, random.pick(TEMPLATES.filter(([name]) => !/KEYS|SMEMBERS|SUNION|TTL|HELLO/.test(name!))));
    return [step(client, ['MULTI']), queued(), step(1 - client, ['SET', 'K', 'V']), queued(), step(client, ['EXEC'])];
  }).flat();
}

/** Two runs of a plain server differ in these ways too. */
function comparable({ words }: Exclude<Step, number>, reply: string): string {
  const value = decode(reply);
  const [name] = words;
  if (/^(KEYS|SMEMBERS|SUNION)$/.test(name!) && Array.isArray(value)) return reply[0] + JSON.stringify(value.sort());
  if (name === 'TTL' && Number(value) > 0) return `${Math.ceil(Number(value) / 100_000)}`;
  return `${words.join(' ')}: ${name === 'HELLO' ? reply.replace(/id\r\n:\d+/, '') : reply}`;
}

async function plainReplies(steps: readonly Step[]): Promise<string[]> {
  const command = [findBinary(REDIS), '--port', '0', '--unixsocket', 'socket', '--save', '', '--pidfile', 'ready'];
  const daemon = new Daemon({ title: 'Redis', folder: serverFolder(), command, readyFiles: ['socket', 'ready'] });
  const ask = (link: Link, words: string[]): string => {
    link.write(Buffer.from(encode(words), 'latin1'));
    let reply = '';
    while (endOfReply(reply, 0) < 0) reply += link.read(() => words.join(' ')).toString('latin1');
    return reply;
  };
  daemon.start();
  try {
    // Valkey makes its socket and its pid file just before it listens.
    await sleep(200);
    const links = [daemon.connect('socket'), daemon.connect('socket')];
    const replies: string[] = [];
    for (const step of steps) {
      if (typeof step === 'number') await sleep(step);
      else replies.push(ask(links[step.client]!, step.words));
    }
    return replies;
  } finally {
    daemon.stop();
  }
}

it.each([1, 2])('answers random commands as a plain server does (seed %i)', async (seed) => {
  const steps = stepsOf(stream(seed, 'redis'), 1_500);
  const client = {
    entry: new URL('../../fixtures/redis/sequence.ts', import.meta.url),
    files: { 'steps.json': JSON.stringify(steps) },
  };
  const { logs } = await replay(defineSystem({ services: { cache: redis() }, clients: { client }, faults: [] }), seed);
  const commands = steps.filter((step) => typeof step !== 'number');
  const simulated = logs('client').map((line, at) => comparable(commands[at]!, JSON.parse(line)));
  expect(simulated).toEqual((await plainReplies(steps)).map((reply, at) => comparable(commands[at]!, reply)));
  expect(simulated.filter((reply) => !reply.includes(': -')).length).toBeGreaterThan(commands.length / 2);
});
