// A program that prints the keys of a Redis as the commands that would create them, one JSON array a line. It only reads.
// Its standard input holds the options of the connection. The hook runs it, because the hook itself cannot wait.
import { json } from 'node:stream/consumers';
import { Redis, type RedisOptions } from 'ioredis';

const options = (await json(process.stdin)) as RedisOptions;
const redis = new Redis({ ...(options as object), lazyConnect: true, retryStrategy: () => null, protocol: 2 });
redis.on('error', () => {});

async function commandsOf(key: string): Promise<(string | number)[][]> {
  const type = await redis.type(key);
  if (type === 'string') return [['SET', key, (await redis.get(key)) ?? '']];
  if (type === 'hash') return [['HSET', key, ...Object.entries(await redis.hgetall(key)).flat()]];
  if (type === 'list') return [['RPUSH', key, ...(await redis.lrange(key, 0, -1))]];
  if (type === 'set') return [['SADD', key, ...(await redis.smembers(key)).sort()]];
  if (type === 'stream') return (await redis.xrange(key, '-', '+')).map(([id, fields]) => ['XADD', key, id, ...fields]);
  if (type === 'zset') {
    const pairs = (await redis.call('ZRANGE', key, 0, -1, 'WITHSCORES')) as string[];
    return [['ZADD', key, ...pairs.map((_, at) => pairs[at ^ 1]!)]];
  }
  if (type !== 'none') console.error(`keys of the type ${type} are left out`);
  return [];
}

try {
  await redis.connect();
  if (options.db) console.log(JSON.stringify(['SELECT', String(options.db)]));
  for await (const keys of redis.scanStream({ count: 1_000 })) {
    for (const key of (keys as string[]).sort()) {
      const [commands, ttlMs] = await Promise.all([commandsOf(key), redis.pttl(key)]);
      if (ttlMs > 0) commands.push(['PEXPIRE', key, ttlMs]);
      const lines = commands.map((words) => JSON.stringify(words.map(String))).join('\n');
      if (lines.includes('\ufffd')) console.error('keys with binary values are left out');
      else if (lines !== '') console.log(lines);
    }
  }
} catch (error) {
  console.error(String(error));
  process.exitCode = 1;
}
redis.disconnect();
