import { Connection } from '../../../../src/cluster/infrastructure/postgres/client.ts';
import type { PostgresOptions } from '../../../../src/cluster/infrastructure/postgres/options.ts';
import { PROMOTE } from '../../../../src/cluster/infrastructure/postgres/protocol.ts';
import type { RedisOptions } from '../../../../src/cluster/infrastructure/redis/options.ts';
import { COMMAND } from '../../../../src/cluster/infrastructure/redis/protocol.ts';
import type { Service } from '../../../../src/cluster/infrastructure/runtime/service.ts';
import type { Task } from '../../../../src/cluster/infrastructure/runtime/tasks.ts';
import { SECOND } from '../../../../src/sim/time.ts';
import { postgres, postgresPair, redis } from '../rig.ts';
import type { Store } from './kit.ts';

const TIMEOUT_US = 3 * SECOND;

function* inTransaction<Outcome>(client: Service, server: number, body: (connection: Connection) => Task<Outcome>) {
  const connection = new Connection(client, { user: 'app', server: () => server, timeoutUs: TIMEOUT_US });
  try {
    return yield* connection.transaction(body);
  } finally {
    connection.close();
  }
}

/** All numbers stand in one row, so that writers need its lock. */
const schema = "CREATE TABLE list (numbers text); INSERT INTO list VALUES ('')";

export function postgresAlone(options: Partial<PostgresOptions> = {}): Store {
  return {
    servers: [postgres({ schema, ...options })],
    write: (client, numbers) =>
      inTransaction(client, 0, function* (connection) {
        for (const number of numbers)
          yield* connection.query("UPDATE list SET numbers = numbers || ' ' || $1", [number]);
      }),
    *read(client, server) {
      const { rows } = yield* inTransaction(client, server, (connection) => connection.query('SELECT * FROM list'));
      return String(rows[0]?.[0]).split(' ').slice(1).map(Number);
    },
  };
}

/** The standby has received more than it has replayed when it is promoted. */
export function postgresPromoted(options: Partial<PostgresOptions>): Store {
  return {
    ...postgresAlone(),
    servers: postgresPair({ schema, sendDelayUs: SECOND / 20, ...options }),
    prepare: (client) => inTransaction(client, 1, (connection) => connection.query('SELECT pg_wal_replay_pause()')),
    failOver: (client) => client.call(1, PROMOTE, null, TIMEOUT_US),
  };
}

export function redisList(options: Partial<RedisOptions>): Store {
  return {
    servers: [redis(options)],
    write: (client, numbers) => client.call(0, COMMAND, ['rpush', 'list', ...numbers.map(String)], TIMEOUT_US),
    *read(client, server) {
      return ((yield* client.call(server, COMMAND, ['lrange', 'list', '0', '-1'], TIMEOUT_US)) as string[]).map(Number);
    },
  };
}

/** The replica stores all that it gets; `options` are the master's. */
export function redisPromoted(options: Partial<RedisOptions>): Store {
  return {
    ...redisList(options),
    servers: [redis(options), redis({ persistence: 'aof-always', replicaOf: 0 })],
    failOver: (client) => client.call(1, COMMAND, ['replicaof', 'no', 'one'], TIMEOUT_US),
  };
}
