import { describe, expect, it } from 'vitest';
import { Failure } from '../../../../src/cluster/infrastructure/runtime/failure.ts';
import { attempt, retry } from '../../../../src/cluster/infrastructure/runtime/tasks.ts';
import { SECOND } from '../../../../src/sim/time.ts';
import { sweep } from '../../../support/sweep.ts';
import { clickhouseTable, icebergTable, objects } from './analytic-stores.ts';
import { FAULTS, type Fault } from './faults.ts';
import { type Breach, type Store, trial } from './kit.ts';
import { postgresAlone, postgresPromoted, redisList, redisPromoted } from './stores.ts';
import { flowRuns, sparkJobs } from './workers.ts';

const casesOf = (seeds: number) =>
  Array.from({ length: seeds }, (_, at) =>
    Object.entries(FAULTS).map(([name, fault]) => ({ name, fault, seed: at + 1 })),
  ).flat();

const no = (): boolean => false;
const list = redisList({ persistence: 'aof-always' });

describe('an acknowledged write is there once and whole after each fault', () => {
  it.each<[string, Store]>([
    ['PostgreSQL', postgresAlone()],
    ['a promoted synchronous standby', postgresPromoted({ synchronous: true })],
    ['a promoted asynchronous standby, but for its lag', { ...postgresPromoted({}), forgetsUs: 5.1 * SECOND }],
    ['Redis with appendfsync always', list],
    ['Redis with appendfsync everysec, but for a second', { ...redisList({ persistence: 'aof' }), forgetsUs: SECOND }],
    ['Redis, up to its snapshot', { ...redisList({ persistence: 'rdb', saveUs: 2 * SECOND }), forgetsUs: 2 * SECOND }],
    [
      'a promoted Redis replica, but for its lag',
      { ...redisPromoted({ persistence: 'aof-always' }), forgetsUs: 5.1 * SECOND },
    ],
    ['ClickHouse', clickhouseTable()],
    ['the object store', objects()],
    ['an Iceberg table', icebergTable()],
    ['Spark', sparkJobs('service')],
    ['Spark, when its warehouse is struck', sparkJobs('store')],
    ['Prefect', flowRuns('service')],
    ['Prefect, when its database is struck', flowRuns('store')],
  ])('%s', (_store, store) => {
    // Half of a fail-over's writes go to a dead server, so it takes more seeds for as many answers.
    const seeds = Number(process.env['CONFORMANCE_SEEDS'] ?? (store.failOver === undefined ? sweep(1, 3) : 3));
    const outcomes = casesOf(seeds).flatMap(({ name, fault, seed }) => {
      const { breaches, writes } = trial(store, fault, seed);
      expect(breaches, `${name}, seed ${seed}`).toEqual([]);
      return writes.map(({ outcome }) => outcome);
    });
    expect(outcomes.filter((each) => each === 'acknowledged').length).toBeGreaterThan(outcomes.length / 2);
    expect(outcomes).toContain('unknown');
  });
});

it('a flow run starts although the server has lost power while its worker was idle', () => {
  expect(trial(flowRuns('service'), FAULTS['power loss'] as Fault, 5).breaches).toEqual([]);
});

describe('the kit catches', () => {
  const retrying: Store['write'] = (client, numbers) =>
    retry({ attempts: 2, pauseUs: 0 }, () => list.write(client, numbers));
  const oneByOne: Store['write'] = function* (client, numbers) {
    for (const number of numbers) yield* list.write(client, [number]);
  };
  const denying: Store['write'] = function* (client, numbers) {
    if ((yield* attempt(list.write(client, numbers))) instanceof Failure) throw new Failure('ERR', 'not stored');
  };

  it.each<[string, Breach, Store]>([
    ['a WAL without fsync', 'lost', postgresAlone({ rules: { syncsWal: no } })],
    ['an update without its lock', 'lost', postgresAlone({ rules: { locksRows: no } })],
    ['a commit ahead of its standby', 'lost', postgresPromoted({ synchronous: true, rules: { waitsForStandby: no } })],
    [
      'a promotion before replay',
      'lost',
      postgresPromoted({ synchronous: true, rules: { replaysBeforePromotion: no } }),
    ],
    ['an AOF without fsync', 'lost', redisList({ persistence: 'aof-always', rules: { syncs: no } })],
    ['everysec taken for always', 'lost', redisList({ persistence: 'aof' })],
    ['snapshots that are rarer than promised', 'lost', { ...redisList({ persistence: 'rdb' }), forgetsUs: 2 * SECOND }],
    ['an insert without fsync', 'lost', clickhouseTable({ syncs: no })],
    ['a commit by a rename that overwrites', 'lost', icebergTable({ syncs: () => true, refusesTakenKey: no })],
    ['a Redis replica taken for synchronous', 'lost', redisPromoted({ persistence: 'aof-always' })],
    ['the files of lost tasks in a commit', 'twice', sparkJobs('service', 'written')],
    ['flow runs in a database without fsync', 'lost', flowRuns('store', { rules: { syncsWal: no } })],
    ['a blind retry', 'twice', { ...list, write: retrying }],
    ['a write in two parts', 'half', { ...list, write: oneByOne }],
    ['a timeout told as a refusal', 'refused but there', { ...list, write: denying }],
    ['a server that stays loading', 'unavailable', redisList({ startUs: 999 * SECOND })],
  ])('%s: %s', (_bug, breach, store) => {
    expect(casesOf(10).some(({ fault, seed }) => trial(store, fault, seed).breaches.includes(breach))).toBe(true);
  });
});
