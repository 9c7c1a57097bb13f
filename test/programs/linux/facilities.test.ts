import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { defineSystem, replay } from '../../../src/library/node.ts';
import { scratch } from '../../support/scratch.ts';
import { compiled, IDLE } from './kit.ts';

const root = compiled({ facilities: ['facilities.c'] });
const inC = (name) => ({ command: ['./facilities', name] });
const bash = (text) => ({ command: ['bash', '-c', text] });
const system = (db, more = {}) => defineSystem({ root, services: { db }, faults: [], durationMs: 100, ...more });
const asClient = (test) => replay(system(IDLE, { clients: { test } }), 1);

it.each(['watches', 'splices', 'datagrams', 'listed', 'destroyed_context', 'heap'])(
  '%s prints the same on real Linux and in the simulation',
  async (name) => {
    const real = execFileSync(join(root, 'facilities'), [name], { cwd: scratch(), encoding: 'utf8' });
    expect((await asClient(inC(name))).logs('test')).toEqual(real.trimEnd().split('\n'));
  },
);

it('a sleep is very late only in a thread that watches the others, and only while none waits for the disk', async () => {
  const simulatedUs = (await asClient(inC('sleeps'))).logs('test').map(Number);
  expect(simulatedUs.map((us) => us > 2_000)).toEqual([true, false, false, false]);
});

it('the disk is not persistent memory, and not the device of /dev/shm', async () => {
  expect((await asClient(inC('devices'))).logs('test')).toEqual(['0', '0', '1']);
});

it('what is refused is given by its name', async () => {
  expect((await asClient(inC('refused'))).unsupported.map(({ what }) => what).sort()).toEqual([
    'a socket of the family AF_PACKET',
    'fcntl with F_GETLEASE',
    'ioctl with SIOCATMARK',
    'prctl with PR_GET_TSC',
    'renameat2 with RENAME_WHITEOUT',
    'the socket option SO_ZEROCOPY',
  ]);
});

it.each([
  ['host.power-loss', false],
  ['process.crash', true],
])('whether the monotonic clock goes on after %s: %s', async (fault, goesOn) => {
  const more = { strikes: [{ fault, host: 'db', atMs: 100_000 }], durationMs: 200_000, finalRestart: false };
  const [first, second] = (await replay(system(inC('uptime'), more), 1)).logs('db').map(Number);
  expect(Math.floor((second - first) / 90)).toBe(goesOn ? 1 : 0);
});

it('a request is sometimes there at accept, and sometimes not', async () => {
  const clients = { test: bash('for i in {1..20}; do echo >/dev/tcp/db/80; done') };
  const run = await replay(system(inC('server'), { clients, bootMs: 100 }), 1);
  expect(new Set(run.logs('db'))).toEqual(new Set(['there', 'later']));
});

it('a paused host accepts connections in some seeds, and its program gets them', async () => {
  const clients = { test: bash('sleep 1; echo >/dev/tcp/db/80; [ $SECONDS -lt 4 ] && echo during || echo after') };
  const strikes = [{ fault: 'process.pause', host: 'db', atMs: 500, forMs: 5_000 }];
  const defined = system(inC('server'), { clients, strikes, durationMs: 8_000 });
  const answers = new Set();
  for (let seed = 1; seed <= 8; seed++) {
    const run = await replay(defined, seed);
    expect(run.logs('db')).toHaveLength(1);
    answers.add(run.logs('test')[0]);
  }
  expect(answers).toEqual(new Set(['during', 'after']));
});
