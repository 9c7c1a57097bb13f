import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { readConfig } from '../../../src/campaign/config.ts';
import { explore } from '../../../src/library/node.ts';
import { POSTGRES } from '../../../src/servers/postgres/install.ts';
import { REDIS } from '../../../src/servers/redis/server.ts';
import { Jobs } from '../../../src/services/run/jobs.ts';
import { resultOfSeed, systemOf } from '../../../src/services/run/seeds.ts';
import { folder } from '../../node/programs.ts';
import { skipWithout } from '../../support/servers.ts';

const at = (path: string) => join(import.meta.dirname, '../../..', path);
const CONFIG = at('test/fixtures/snapshots/firedrill.config.mjs');
const canCopy =
  process.platform === 'linux' && spawnSync(process.env['FIREDRILL_CC'] || 'cc', ['--version']).status === 0;

function node(args: string[], env: Record<string, string>, cwd = folder()) {
  const { stdout, stderr } = spawnSync(process.execPath, args, {
    cwd,
    env: { ...process.env, ...env },
    encoding: 'utf8',
  });
  expect(stdout, stderr).toMatch(/^\{/);
  return JSON.parse(stdout);
}

const compared = (seeds: string, env: Record<string, string>) =>
  node(['--single-threaded', at('scripts/measure/snapshots.mjs'), CONFIG, '--sources', '--seeds', seeds], env);

describe.runIf(canCopy)('with real servers', () => {
  skipWithout(POSTGRES);
  skipWithout(REDIS);

  it('a copy has the result of a run from the start, and the sessions of the boot', () => {
    expect(compared('1..20', { CASE: 'stores' })).toEqual({
      seeds: 20,
      differing: [],
      failures: {},
      copies: { finished: expect.toSatisfy((count) => count >= 16), failed: 0 },
    });
  });

  it('trials in copies find the races that the memory of a service hides', () => {
    const search = (more: object) => {
      const args = ['--single-threaded', at('test/fixtures/snapshots/search.mjs'), JSON.stringify(more)];
      const { findings, copies } = node(args, {});
      expect(copies.failed).toBe(0);
      return { routes: findings.map(({ site }) => /\/\w+/.exec(site)![0]).sort(), copies: copies.finished };
    };
    const [large, isolated] = [search({ shareBoots: true }), search({ races: { isolate: true } })];
    expect(search({})).toEqual({ routes: ['/welcome'], copies: 0 });
    expect(large).toEqual({ routes: ['/welcome'], copies: expect.toSatisfy((count) => count > 0) });
    expect(isolated).toEqual({
      routes: ['/count', '/welcome'],
      copies: expect.toSatisfy((count) => count > large.copies),
    });
  });
});

describe.runIf(canCopy)('copies', () => {
  it('give the same failures and branches, and change to the next boot', () => {
    const { differing, failures, copies } = compared('110..140', { CASE: 'forgets' });
    expect([differing, Object.keys(failures), copies.failed]).toEqual([[], ['a number comes twice'], 0]);
    expect(copies.finished).toBeGreaterThan(20);
  });

  it('leave an endless loop to the watchdog of a run from the start', () => {
    const { failures, copies } = compared('2..3', { CASE: 'loops', FIREDRILL_TURN_SECONDS: '2' });
    expect(failures).toEqual({ 'endless-loop: api': [2, 3] });
    expect(copies).toEqual({ finished: 0, failed: 1 });
  });

  it.each([
    ['when they are switched off', { FIREDRILL_SNAPSHOTS: '0' }],
    ['if atEnd changes a variable of the config', { CASE: 'counts' }],
    ['without a compiler', { FIREDRILL_CC: '/no/compiler' }],
  ])('are not made %s', (_, env) => {
    expect(compared('2..4', { CASE: 'plain', FIREDRILL_CACHE: folder(), ...env })).toMatchObject({
      differing: [],
      copies: { finished: 0, failed: 0 },
    });
  });

  it('end when their parent is killed', async () => {
    const args = ['--single-threaded', at('test/fixtures/snapshots/spinning-copy.mjs')];
    const parent = spawn(process.execPath, args, { env: { ...process.env, FIREDRILL_TURN_SECONDS: '1000' } });
    const copy = Number(String((await once(parent.stdout, 'data'))[0]));
    const runs = () => existsSync(`/proc/${copy}`) && !/\) Z /.test(statusOf(copy));
    expect([copy === parent.pid, runs()]).toEqual([false, true]);
    parent.kill('SIGKILL');
    while (runs()) await sleep(20);
  });
});

function statusOf(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/stat`, 'utf8');
  } catch {
    return ') Z ';
  }
}

it('explore, shrinking and why say the same with any number of jobs, with and without snapshots', () => {
  const outputs = [
    ['1', '0'],
    ['2', ''],
  ].map(([jobs, FIREDRILL_SNAPSHOTS]) => {
    const cwd = folder();
    const firedrill = (...args: string[]) =>
      node(
        [at('src/cli/main.ts'), ...args, '--config', CONFIG, '--json'],
        { CASE: 'forgets', FIREDRILL_SNAPSHOTS },
        cwd,
      );
    const [explored] = firedrill('explore', '--jobs', jobs, '--shrink-for', '1h').systems;
    const { explanation } = firedrill('why', explored.failures[0].bundle, '--runs', '30', '--for', '1h');
    return { explored, explanation };
  });
  expect(outputs[0].explored).toMatchObject({ verdict: 'failed', failure: 'a number comes twice' });
  expect(outputs[1]).toEqual(outputs[0]);
});

describe('jobs', () => {
  it('hand out the results of all processes in the order of the seeds', async () => {
    process.env['CASE'] = 'plain';
    const system = await systemOf((await readConfig(CONFIG))[0]);
    const jobs = new Jobs(system, CONFIG, { firstSeed: 62, seeds: 14, timeMs: Infinity, isReplay: false });
    try {
      await jobs.start(2);
      for (let seed = 62; seed < 76; seed++) expect(await jobs.next()).toEqual(await resultOfSeed(system, seed));
      expect(jobs.fromOthers).toBeGreaterThan(0);
    } finally {
      jobs.stop();
      delete process.env['CASE'];
    }
  });

  it('need a config', async () => {
    await expect(explore({ name: 'none' }, { jobs: 2 })).rejects.toThrow(/does not come from a config/);
  });
});
