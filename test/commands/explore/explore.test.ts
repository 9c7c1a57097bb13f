// @module-tag always

import { createHash } from 'node:crypto';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { addedSystem } from '../../../src/cluster/registry/registry.ts';
import { defineProtocol, type Host, type Property } from '../../../src/library/firedrill.ts';
import {
  always,
  checkHistory,
  defineSystem,
  explore,
  operation,
  replay,
  type SystemDefinition,
} from '../../../src/library/node.ts';
import { program, runAlone } from '../../programs/node/programs.ts';
import { inProcess } from '../../support/in-process.ts';
import { userProject } from '../../support/user-project.ts';

const PROBES = `import { always, sometimes } from 'firedrill/node';`;

describe('a run fails', () => {
  it.each([
    ['\nPromise.reject(new Error("lost"))', 'crash at main.mjs:2 (on: c, error: Error: lost)'],
    ['import assert from "node:assert";\nassert.equal(1, 2)', 'crash at main.mjs:2'],
    ['process.exitCode = 3', 'main.mjs exits with 3'],
    ['await new Promise(() => {})', 'main.mjs exits with 13'],
    ['setInterval(() => {}, 60_000)', 'client-does-not-end'],
    [`${PROBES}\nalways('balanced', false, { cents: 1 })`, 'balanced (on: c, at: main.mjs:2, detail: {"cents":1})'],
  ])('by %j', async (source, reason) => {
    expect(await runAlone(program(source))).toMatchObject({
      verdict: 'failed',
      reason: expect.stringContaining(reason),
    });
  });

  it('by a service that crashes, or never stays up', async () => {
    const services = { s: program('null.x') };
    expect((await runAlone(program(''), { services })).reason).toContain('crash at main.mjs:1');
    expect((await runAlone(program(''), { services, failOnCrash: 'none', timeoutMs: 1_000 })).reason).toContain(
      'service-stays-down',
    );
  });

  it('by what atEnd throws', async () => {
    expect((await runAlone(program(''), { atEnd: () => expect(1).toBe(2) })).reason).toContain('expected 1 to be 2');
  });

  it('by an exception of a state machine', async () => {
    const throwing = defineProtocol({ services: { s: () => ({ onStart: () => JSON.parse('') }) } });
    await expect(explore(throwing)).rejects.toThrow(/crash at explore.test.ts:\d+.*SyntaxError/);
  });
});

describe('a state machine that counts seconds', () => {
  function counter(host: Host) {
    const wait = () => host.setTimer(0, 1_000_000, 1_000_000, 0);
    return {
      seconds: 0,
      onStart: wait,
      onTimer() {
        this.seconds++;
        wait();
      },
    };
  }
  const judged = (when: Property<never>['when'], fact: (seconds: number, nowUs: number) => boolean, more = {}) =>
    explore(
      defineProtocol({
        services: { s: counter },
        faults: [],
        timeoutMs: 20_000,
        ...more,
        properties: { claim: { when, holds: (up, { nowUs }) => fact(up.get('s')?.seconds ?? 0, nowUs) } },
      }),
      { seeds: 1 },
    );

  it.each([
    ['always', (seconds: number) => seconds < 11, (seconds: number) => seconds < 5, 'fails: claim'],
    ['eventually', (seconds: number) => seconds > 25, (seconds: number) => seconds > 35, 'fails: claim'],
    ['sometimes', (seconds: number) => seconds === 5, (seconds: number) => seconds === 25, 'reached "claim"'],
  ] as const)('is judged %s', async (when, right, wrong, message) => {
    expect((await judged(when, right)).passed).toBe(1);
    await expect(judged(when, wrong)).rejects.toThrow(message);
  });

  it('is struck when the definition says', async () => {
    const strikes = [{ fault: 'process.crash', host: 's', atMs: 3_500 }];
    const keepsUp = (seconds: number, nowUs: number) => nowUs > 9e6 || seconds >= nowUs / 1e6 - 1;
    await judged('always', keepsUp);
    await expect(judged('always', keepsUp, { strikes })).rejects.toThrow('fault process.crash');
  });
});

it('a seed whose clients end before its faults gets earlier ones', async () => {
  const c = program('setTimeout(() => {}, 1 + 1e5 * Math.random() ** 4)');
  const system = defineSystem({ services: { s: program('') }, clients: { c }, faults: ['process.crash'] });
  expect(await explore(system, { seeds: 20 })).toMatchObject({ passed: 20, vacuous: 0 });
});

it('a case that no run reaches is no success', async () => {
  const system = defineSystem({ services: { s: program(`${PROBES} sometimes('met'); sometimes('rare', false)`) } });
  await expect(explore(system, { seeds: 2, mustReach: ['met', 'dead'] })).rejects.toThrow(
    'none of 2 runs reached "dead", "rare"',
  );
});

it('nor are runs in which no fault strikes', async () => {
  await expect(
    explore(defineSystem({ services: { s: program('') }, faults: ['disk.read-error'] }), { seeds: 2 }),
  ).rejects.toThrow('no fault took effect');
});

it('the command counts the seeds without a fault apart from those that passed', async () => {
  const cwd = userProject({
    'server.js': `import fs from 'node:fs';
      fs.writeFileSync('data', 'x', { flush: true });
      if (Math.random() < 0.5) setInterval(() => fs.readFile('data', () => {}), 10);`,
    'firedrill.config.js': `import { defineSystem } from 'firedrill/node';
      const services = { s: new URL('./server.js', import.meta.url) };
      export default defineSystem({ services, faults: ['disk.read-error'], finalRestart: false, durationMs: 1000 });`,
  });
  const { code, out } = await inProcess(cwd, 'explore', '--seeds', '12', '--jobs', '1');
  const [, passed, idle] = /(\d+) seeds? passed; (\d+) more proved nothing/.exec(out) ?? [];
  expect([code, Number(passed) + Number(idle)], out).toEqual([0, 12]);
});

it.each<[object, RegExp]>([
  [{ client: {} }, /Unrecognized key: "client"/],
  [{ services: {} }, /there is no service/],
  [{ services: { c: 'a.ts', My_Bank: 'a.ts' } }, /My_Bank is not a host name.*two hosts are called c/s],
  [{ services: { s: { entry: 'a.ts', env: { PORT: 1 } } } }, /services.s.0.env.PORT/],
  [{ services: { s: 'missing.ts' } }, /missing.ts: there is no such file/],
  [{ strikes: [{ fault: 'host.down', host: 'c', atMs: 1 }] }, /c is not a service/],
  [
    { services: { s: { entry: new URL(import.meta.url), files: { a: new URL('absent', import.meta.url) } } } },
    /cannot copy .*absent to a/,
  ],
  [{ faults: ['fire'] }, /faults.0: .*net.partition/],
  [{ atEnd: async ({ touched }) => touched('x') } satisfies Partial<SystemDefinition>, /has no host x/],
  [{ atEnd: ({ logs }) => logs('nobody') } satisfies Partial<SystemDefinition>, /no host nobody/],
  [{ atEnd: ({ check, history }) => check(history) } satisfies Partial<SystemDefinition>, /history is empty/],
])('tells the mistake in %j', (more, message) => expect(runAlone(program(''), more)).rejects.toThrow(message));

it('a system that has run is not taken for that of --config', async () => {
  await runAlone(program(''));
  expect(addedSystem()).toBeUndefined();
});

it('probes do nothing in production', async () => {
  always('false', false);
  expect(await operation('input', async () => 7)).toBe(7);
});

it('an operation with an unknown outcome may take effect late', () => {
  const history = (returnSeq: number) => [
    { input: { op: 'cas', from: null, to: 1 }, output: undefined, callSeq: 0, returnSeq },
    { input: { op: 'get' }, output: null, callSeq: 2, returnSeq: 3 },
    { input: { op: 'get' }, output: 1, callSeq: 4, returnSeq: 5 },
  ];
  expect([Infinity, 1].map((end) => checkHistory(history(end)).verdict)).toEqual(['linearizable', 'illegal']);
});

it.each([
  ['portable', 8],
  ['node', 3],
] as const)('runs with http: %s are the same in used and new realms, recorded or not', async (http, seeds) => {
  const file = (name: string) => join(import.meta.dirname, '../../../examples/shop', name);
  const shop = () =>
    defineSystem({ http, services: { bank: file('bank-corrected.ts') }, clients: { alice: file('alice.ts') } });
  const hash = createHash('sha256');
  for (let seed = 1; seed <= seeds; seed++) hash.update((await replay(shop(), seed)).hash);
  expect((await explore(shop(), { seeds })).hash).toBe(hash.digest('hex').slice(0, 16));
});
