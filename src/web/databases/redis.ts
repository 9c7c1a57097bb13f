import type { RedisOptions } from '../../programs/servers/redis/options.ts';
import { isServerPart, type ServerPart } from '../../system/definition/servers.ts';

export type { RedisOptions };

interface RedisPart extends ServerPart {
  readonly options: RedisOptions;
}

const isRedis = (part: unknown): part is RedisPart => isServerPart(part) && part.server === 'redis';

/** A real Redis or Valkey as an entry of `services`. Programs reach it at `redis://NAME`. */
export function redis(options: RedisOptions = {}): ServerPart {
  const part: RedisPart = {
    server: 'redis',
    options,
    async prepare(host, services) {
      const { RedisServer } = await import('../../programs/servers/redis/server.ts');
      const peers = Object.entries(services).flatMap(([name, each]) =>
        isRedis(each) ? [[name, each.options] as const] : [],
      );
      return new RedisServer(host, new Map(peers), services);
    },
  };
  return part;
}
