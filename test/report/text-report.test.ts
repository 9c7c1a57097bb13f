import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { recipeOf } from '../../src/replicated/explain/listings/standard-tools.ts';
import { projectOf } from '../programs/linux/code/kit.ts';
import { compiled } from '../programs/linux/kit.ts';
import { lightKvStore } from '../programs/linux/kv-store.ts';
import { firedrill } from '../support/firedrill.ts';
import { inProcess } from '../support/in-process.ts';
import { enterRecords } from './screens/records.ts';

const builds = compiled({ adapter: ['kv-adapter.c'], kv: ['-g', '-DSKIPS=8', 'kv.c'] });

it('has the steps of the terminal, the requests, and a fault for which there is no tool', async () => {
  const project = projectOf({ ...lightKvStore('.', 'kv'), faults: ['host.power-loss'] });
  for (const name of ['kv', 'adapter']) copyFileSync(join(builds, name), join(project, name));
  const run = await inProcess(project, ...'run kv-swarm --seed 1 --jobs 1 --bundle'.split(' '));
  const { code, out, err } = await inProcess(project, 'report', '--format', 'text');
  expect(code, err).toBe(0);
  const steps = run.out.match(/^ +\d+\.\d{3} s .*\n/gm)!;
  expect(out).toContain(`\nSteps\n${steps.join('')}`);
  expect(out).toMatch(/\nThe requests: \d+ of \d+.*\n {2}\d\.\d{3} s {2}workload-1: /);
  expect(out).toContain('No standard tool does this to a process');
  expect(out).not.toMatch(/libc\.so|too old/);
  // How many faults are listed depends on how many further runs there was time for.
  const [faults] = /^The faults, with standard tools\n.*?\n\n/ms.exec(out)!;
  expect(out.replace(faults, '').split('\n').length).toBeLessThan(60);
});

it('gives a kill as a command, and says that it was not run', async () => {
  const script = 'test -e started && exit 3; : > started; while :; do read line || sleep 1; done';
  const strikes = [{ fault: 'process.crash', host: 'n1', atMs: 100 }];
  const services = { n1: { command: ['/bin/sh', '-c', script] } };
  const project = projectOf({ name: 'once', services, faults: [], strikes, requireWork: false });
  const run = await inProcess(project, ...'run once-swarm --seed 1 --jobs 1 --bundle'.split(' '));
  expect(run.code, run.out + run.err).toBe(1);
  const { out } = await inProcess(project, 'report', '--format', 'text');
  expect(out.replace(/\s+/g, ' ')).toMatch(
    /This recipe was not run.* is killed.* It may not be needed\. \$ kill -9 \$PID /,
  );
});

it('rejects a source that is not one failure', async () => {
  enterRecords();
  const { code, err } = await firedrill(...'report night-failed/campaigns.db --format text --no-config'.split(' '));
  expect([code, err]).toEqual([64, expect.stringContaining('use --format markdown')]);
});

it.each([
  ['process.crash-in-call', { call: 'fsync' }, 'inject=fsync,fdatasync:signal=KILL'],
  ['process.crash-in-call', { call: 'fsync', when: 'after' }, 'delay_exit'],
  ['disk.error-in-call', { call: 'write' }, 'pwritev:error=EIO'],
  ['net.degrade', { lossPer65536: 16_384, latencyUsMean: 900 }, 'loss 25.0% delay 900us'],
  ['clock.step', { ms: -1_500 }, 'now -1.5 seconds'],
])('the commands for %s follow the parameters %j', (kind, params, words) => {
  expect(recipeOf({ kind, params }).commands.join('\n')).toContain(words);
});

it.each([
  [{ shape: 'one-way', direction: 'in' }, ['saddr']],
  [{ shape: 'one-way', direction: 'both' }, ['daddr']],
  [{ shape: 'symmetric', direction: 'in' }, ['saddr', 'daddr']],
])('the partition %j drops packets by %j', (params, addresses) => {
  expect(
    recipeOf({ kind: 'net.partition', params })
      .commands.join()
      .match(/[sd]addr/g),
  ).toEqual(addresses);
});

it.each([
  ['disk.bit-rot', {}],
  ['host.power-loss-in-call', { call: 'fsync' }],
  ['process.crash-in-call', { when: 'between-pages' }],
])('%s with %j says that it has no command', (kind, params) => {
  expect(recipeOf({ kind, params })).toEqual({ commands: [], note: expect.stringMatching(/no standard tool/i) });
});
