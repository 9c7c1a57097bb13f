import { choice, type FaultKind, number } from '../../../faults/kind.ts';
import { type ModelKind, modelKind } from '../../../faults/own-kind.ts';
import { fired, type InjectionResult, later, type Strike } from '../../../faults/strike.ts';
import type { Machine } from '../../../sim/host/machine.ts';
import { HOUR, MINUTE, SECOND } from '../../../sim/time.ts';
import { Postgres } from '../../infrastructure/postgres/server.ts';
import { COMMAND } from '../../infrastructure/redis/protocol.ts';
import { Redis } from '../../infrastructure/redis/server.ts';
import type { Service } from '../../infrastructure/runtime/service.ts';
import { attempt, sleep, type Task } from '../../infrastructure/runtime/tasks.ts';
import { MIB } from '../deployment/charts.ts';
import { serving } from '../outages.ts';
import { DATABASE_SLOTS, type Platform, REDIS_BYTES, REDIS_CLIENTS } from '../platform.ts';

/** A lasting kind that strikes the server on its first target, from within that process. */
function serverKind<Server extends Postgres | Redis>(
  sort: new (...args: never[]) => Server,
  about: Pick<ModelKind<Platform>, 'kind' | 'words' | 'params'>,
  act: (server: Server, strike: Strike, platform: Platform) => () => void,
): FaultKind {
  return modelKind<Platform>({
    ...about,
    lasts: 'lasting',
    strike(strike, platform): InjectionResult {
      const machine = strike.machine(strike.hosts[0] as number);
      const server = serving(machine, sort);
      if (server === null) return later('no such server runs there');
      let end = (): void => {};
      machine.act(() => {
        end = act(server, strike, platform);
      });
      return fired(() => machine.process === server && machine.act(end));
    },
  });
}

const BIG_KEY = 'report:usage';

const neighbourOf = (platform: Platform): Machine => platform.machinesOf('reporting')[0] as Machine;

function* readForEver(reader: Service, server: number): Task {
  while ((yield* attempt(reader.call(server, COMMAND, ['EXISTS', BIG_KEY], MINUTE))) !== 0) {
    yield* attempt(reader.call(server, COMMAND, ['HGETALL', BIG_KEY], MINUTE));
    yield* sleep(SECOND / 2);
  }
}

const FILLING_KEYS = 8;

export const STORE_FAULTS: readonly FaultKind[] = [
  serverKind(
    Postgres,
    {
      kind: 'database.sessions-leak',
      words: 'sessions that nobody closes take every connection, also those that pools recycle',
      params: [choice('state', ['idle', 'idle-in-transaction'], 'idle-in-transaction')],
    },
    (server, strike) => {
      for (const session of [...server.sessions.values()]) session.terminate();
      const work = strike.choice('state') === 'idle' ? {} : { sql: 'BEGIN' };
      return server.occupy({ count: DATABASE_SLOTS, application: 'reporting', ageUs: 2 * HOUR, ...work });
    },
  ),
  serverKind(
    Postgres,
    { kind: 'database.long-query', words: 'a report that has run for minutes locks the table of jobs' },
    (server) =>
      server.occupy({
        count: 1,
        application: 'reporting',
        ageUs: 6 * MINUTE,
        sql: 'LOCK TABLE jobs; SELECT pg_sleep(1800)',
      }),
  ),
  modelKind<Platform>({
    kind: 'database.replica-lags',
    words: 'the WAL reaches the replica late, until it is restarted or promoted',
    lasts: 'lasting',
    params: [number('lagUs', 1, HOUR, 10 * SECOND)],
    strike(strike, platform) {
      const machine = strike.machine(strike.hosts[0] as number);
      const server = serving(machine, Postgres);
      if (server?.isPrimary !== false) return later('no replica runs there');
      let lagUs = strike.number('lagUs');
      platform.walDelayUs = () => (machine.process === server && !server.isPrimary ? lagUs : 0);
      return fired(() => {
        lagUs = 0;
      });
    },
  }),
  serverKind(
    Redis,
    {
      kind: 'redis.cache-fills',
      words: 'cached values fill the memory of Redis',
      params: [number('ttlUs', SECOND, 24 * HOUR, 24 * HOUR)],
    },
    (server, strike) => {
      const value = {
        type: 'string',
        elements: 1,
        bytes: REDIS_BYTES / FILLING_KEYS,
        ttlUs: strike.number('ttlUs'),
      } as const;
      for (let nth = 0; nth < FILLING_KEYS; nth++) server.plant(`cache:proofs:${nth}`, value);
      return () => {};
    },
  ),
  serverKind(
    Redis,
    {
      kind: 'redis.big-key',
      words: 'a neighbour reads a huge hash whole, again and again',
      params: [number('elements', 1, 100_000_000, 10_000_000)],
    },
    (server, strike, platform) => {
      server.plant(BIG_KEY, { type: 'hash', elements: strike.number('elements'), bytes: 120 * MIB });
      const neighbour = neighbourOf(platform);
      const reader = neighbour.process as Service;
      neighbour.act(() => reader.spawn(readForEver(reader, server.host.id)));
      return () => {};
    },
  ),
  modelKind<Platform>({
    kind: 'redis.clients-leak',
    words: 'a neighbour takes every free connection of Redis for as long as it lives',
    lasts: 'lasting',
    strike(strike, platform) {
      const [machine, neighbour] = [strike.machine(strike.hosts[0] as number), neighbourOf(platform)];
      const life = neighbour.process;
      if (life === null || serving(machine, Redis) === null) return later('no process runs there');
      const held: (() => void)[] = [];
      const release = (): void => {
        for (const end of held.splice(0)) machine.act(end);
      };
      return fired(release, -1, () => {
        release();
        const server = serving(machine, Redis);
        if (server !== null && neighbour.process === life) machine.act(() => held.push(server.occupy(REDIS_CLIENTS)));
        return SECOND;
      });
    },
  }),
];
