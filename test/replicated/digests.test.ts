import { expect, it } from 'vitest';
import { runSeed, systemOf } from '../../src/commands/explore/seeds.ts';
import { defineProtocol, type Host, type NodeState } from '../../src/library/firedrill.ts';
import { endings } from './runs.ts';
import type { Json } from './stores.ts';

const NAME = 'equal commits have equal digests';

interface Counter {
  readonly id: number;
  readonly life: number;
  readonly count: number;
}

/** Two nodes that count to five in each of their lives, `b` at half the pace of `a`. Every run ends with a restart. */
function counting(state: (counter: Counter) => NodeState, more: object = {}) {
  const node = (host: Host) => ({
    id: host.id,
    life: host.incarnation,
    count: 0,
    onStart: () => host.setTimer(0, 50_000 << host.id, 50_000 << host.id, 0),
    onTimer() {
      if (++this.count < 5) this.onStart();
    },
  });
  return defineProtocol({ services: { a: node, b: node }, state, faults: ['process.crash'], ...more });
}

it.each<[string, (counter: Counter) => NodeState]>([
  [
    'on two nodes, for one entry',
    ({ id, count }) => ({ commit_number: count, digest: count === 2 ? `x${id}` : count }),
  ],
  ['after a restart', ({ life, count }) => ({ commit_number: count, digest: `${count} ${life}` })],
  [
    'because a node has skipped an entry',
    ({ id, count }) => ({ applied_number: count, digest: id === 1 && count === 3 ? 2 : count }),
  ],
])('digests that differ %s fail the run, unless that is switched off', async (_, state) => {
  expect(await endings(counting(state), 1)).toEqual([NAME]);
  expect(await endings(counting(state, { properties: { [NAME]: false } }), 1)).toEqual(['passed']);
});

it.each<[string, (counter: Counter) => NodeState]>([
  ['is behind', ({ count }) => ({ commit_number: count, digest: `d${count}` })],
  [
    'says how far it has applied',
    ({ id, count }) => ({ commit_number: 5, applied_number: Math.min(count + id, 5), digest: Math.min(count + id, 5) }),
  ],
  [
    'has an earlier digest for a while',
    ({ id, count }) => ({ commit_number: count, digest: id && count === 3 ? 2 : count }),
  ],
  [
    'has loaded its data, and knows no commit yet',
    ({ life, count }) => ({ commit_number: count, digest: count || -life }),
  ],
])('a node that %s does not differ', async (_, state) => {
  expect(await endings(counting(state), 3)).toEqual(['passed']);
});

it('a digest that stays behind fails the last checks, also without a workload', async () => {
  const system = counting(({ id, count }) => ({ commit_number: count, digest: Math.max(1, count - id) }));
  expect(await endings(system, 1)).toEqual(['committed entries are applied']);
});

it('the finding names both reports, and the remedy for a digest that lags', async () => {
  const system = counting(({ id, count }) => ({ commit_number: count, digest: `${'ab'[id]}${count}` }));
  const { findings } = (await runSeed(await systemOf(system), 1, false)).result;
  expect(findings[0]!.args).toMatchObject({ on: 'b', position: 1, is: 'b1', other: 'a', was: 'a1' });
  expect(findings[0]!.args['hint']).toMatch(/report applied_number .*set properties/);
});

it.each<[string, (counter: Counter) => Json]>([
  ['digest: expected a string or a number', () => ({ commit_number: 1, digest: [1, 2] })],
  ['digest: expected a string or a number', ({ count }) => ({ commit_number: 1, digest: count > 2 ? {} : undefined })],
  ['digest: it needs commit_number or applied_number', () => ({ term: 1, digest: 'd' })],
  ['its commit_number stayed 5', ({ count }) => ({ commit_number: 5, digest: count })],
  ['applied_number: ', () => ({ applied_number: '1', digest: 'd' })],
])('a wrong digest is bad input: %s', async (problem, state) => {
  await expect(endings(counting(state), 1)).rejects.toMatchObject({
    code: 'bad-input',
    problem: expect.stringContaining(problem),
  });
});
