import { expect, it } from 'vitest';
import { leaderlessUsMax, silenceUsMax } from '../../../../src/cluster/vsr/properties/availability/bounds.ts';
import type { Health } from '../../../../src/engine/checkers/healthy-majorities.ts';
import { SECOND } from '../../../../src/sim/time.ts';
import { type Case, corpus, type Stage } from './stage.ts';

const TIMING = { electionTimeoutUs: SECOND, abdicateUs: 3 * SECOND, clockUs: 4 * SECOND, commitUs: SECOND / 2 };
const CLIENT_HOST = 3;

/** Replicas 1 and 2 are well; 0, which leads at first, is not. */
function world(changes: Partial<Health> = {}): NonNullable<Case['options']> {
  const health: Health = {
    isHealthy: (replica) => replica > 0,
    areInTouch: () => true,
    electoratesOf: () => [{ voters: [0, 1, 2] }],
    wholeSinceUs: () => 0,
    ...changes,
  };
  return { service: { health, timing: () => TIMING } };
}

function pass(
  s: Stage,
  seconds: number,
  { led = false, asked = [] as number[], answered = false, other = '' } = {},
): void {
  for (let step = 0; step < 4 * seconds; step++) {
    s.nowUs += SECOND / 4;
    s.send('ping', 1);
    if (led) s.send('heartbeatAck', 1).send('heartbeatAck', 2);
    for (const replica of asked) s.set.onSend(CLIENT_HOST, replica, s.message('request', CLIENT_HOST));
    if (answered) s.set.onSend(0, CLIENT_HOST, s.message('eviction', 0));
    if (other === 'reply' || other === 'eviction') s.set.onSend(0, CLIENT_HOST + 1, s.message(other, 0));
  }
}

/** Two good seconds, then so many of another kind. */
const outage = (seconds: number, how?: Parameters<typeof pass>[2]) => (s: Stage) => {
  pass(s, 2, { led: true });
  pass(s, seconds, how);
};
const IN_VAIN = { led: true, asked: [1, 2] };
const JOINT = [{ voters: [0, 1, 2] }, { voters: [2, 4, 5] }];

/** A minute with a leader and these voters; then the usual ones, and so many seconds without a leader. */
function afterChange(former: typeof JOINT, seconds: number): Pick<Case, 'options' | 'play'> {
  let electorates = former;
  return {
    options: world({ electoratesOf: () => electorates }),
    play: (s) => {
      electorates = former;
      pass(s, 60, { led: true });
      electorates = [{ voters: [0, 1, 2] }];
      pass(s, seconds);
    },
  };
}

it('bounds grow with each absent voter and with what went before', () => {
  expect([0, 1, 2].map((absent) => leaderlessUsMax(TIMING, absent, true) / SECOND)).toEqual([4.5, 7.5, 13.5]);
  expect(leaderlessUsMax(TIMING, 1, false)).toBe(39 * SECOND);
  expect(silenceUsMax(TIMING, 1, true)).toBe(14.5 * SECOND);
});

corpus('INV-AVAILABLE', [
  { name: 'a failover within its bound', options: world(), play: outage(7) },
  { name: 'a failover beyond it', options: world(), play: outage(8), site: 'no-leader' },
  { name: 'those who had no leader may have backed off', options: world(), play: (s) => pass(s, 39) },
  { name: 'but not for ever', options: world(), play: (s) => pass(s, 40), site: 'no-leader' },
  { name: 'one is no majority', options: world({ isHealthy: (replica) => replica === 1 }), play: outage(60) },
  { name: 'nor are two that are cut apart', options: world({ areInTouch: () => false }), play: outage(60) },
  { name: 'nor the old voters of a joint change', options: world({ electoratesOf: () => JOINT }), play: outage(60) },
  { name: 'their time begins when a change makes them a majority', ...afterChange(JOINT, 39) },
  { name: 'and that time ends, too', ...afterChange(JOINT, 40), site: 'no-leader' },
  {
    name: 'a majority before and after a change gains no time',
    ...afterChange([{ voters: [1, 2] }], 8),
    site: 'no-leader',
  },
  { name: 'their disks lack something', options: world({ wholeSinceUs: () => -1 }), play: outage(60) },
  {
    name: 'a restart between two looks begins the time anew',
    options: world(),
    play: (s) => {
      outage(7)(s);
      pass(s.restart(1), 7);
    },
  },
  {
    name: 'that of a replica which nobody needs does not',
    options: world(),
    play: (s) => {
      outage(7)(s);
      pass(s.restart(0), 1);
    },
    site: 'no-leader',
  },
  { name: 'a silence within its bound', options: world(), play: outage(14, IN_VAIN) },
  { name: 'a leader that only heartbeats', options: world(), play: outage(17, IN_VAIN), site: 'no-answer' },
  { name: 'clients are answered', options: world(), play: outage(60, { ...IN_VAIN, answered: true }) },
  {
    name: 'another is evicted',
    options: world(),
    play: outage(17, { ...IN_VAIN, other: 'eviction' }),
    site: 'no-answer',
  },
  { name: 'another is served first', options: world(), play: outage(14, { ...IN_VAIN, other: 'reply' }) },
  {
    name: 'only another is served',
    options: world(),
    play: outage(18, { ...IN_VAIN, other: 'reply' }),
    site: 'client-starves',
  },
  { name: 'clients ask the wrong replica', options: world(), play: outage(60, { led: true, asked: [0] }) },
  {
    name: 'clients are cut off',
    options: world({ areInTouch: (one) => one !== CLIENT_HOST }),
    play: outage(60, IN_VAIN),
  },
]);
