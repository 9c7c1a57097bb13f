import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { bench } from '../../src/cli/bench/bench.ts';
import { childrenSeconds, type Timed } from '../../src/cli/bench/campaign.ts';
import { commandCosts } from '../../src/cli/bench/commands.ts';
import { needs } from '../programs/linux/kit.ts';
import { firedrill, firedrillIn } from '../support/firedrill.ts';
import { REPETITION } from '../support/sweep.ts';
import { userProject } from '../support/user-project.ts';
import { listen } from './kit.ts';

it('an unknown workload is refused before anything is measured, with the names that there are', async () => {
  const out = listen();
  await expect(bench({ workloads: ['vsr-swarm', 'fast'], json: false }, out)).rejects.toThrow(
    /there is no workload fast\n {2}remedy: name some of vsr-healthy, vsr-swarm, vsr-day, .*campaign/,
  );
  expect(out.out + out.err).toBe('');
});

it('reads the CPU time of children as dash and bash print it', () => {
  expect(childrenSeconds('5m1.0s left\n0m0.010000s 0m0.000000s\n1m2.500000s 0m3.250000s\n')).toBe(65.75);
  expect(childrenSeconds('0m0,002s 0m0,001s\n0m41,100s 0m1,200s\n')).toBe(42.3);
});

it('whole commands are compared by their events in a CPU second, without a slow first start', async () => {
  let starts = 0;
  const time = async ([side, command]: readonly string[]): Promise<Timed> => {
    const events = side === 'own' ? 100 : 200;
    const printed = command === 'fuzz' ? { summary: { events: 2 * events } } : { runs: [{ events }, { events }] };
    return { stdout: JSON.stringify(printed), cpuSeconds: starts++ < 2 ? 50 : 400 / events, wallSeconds: 1 };
  };
  const cost = { cpuSeconds: 4, eventsPerCpuSecond: 50, otherCpuSeconds: 2, ratio: 0.25 };
  expect(await commandCosts(['own'], ['other'], () => {}, time)).toMatchObject([cost, cost, cost]);
});

it('another installation that cannot run a command is bad input', async () => {
  const broken = ['sh', '-c', 'echo no such module >&2; exit 1'];
  await expect(commandCosts(['true'], broken, () => {})).rejects.toThrow(/cannot run .*: no such module\n {2}remedy/);
});

it.each([
  ['commands --against /nowhere', /not installed in \/nowhere/],
  ['commands --against . --seeds 3', /has its own seeds/],
  ['--seeds 3', /choose what --against compares/],
  ['vsr-swarm --against .', /leave out vsr-swarm/],
  ['--against . --seeds 3 --plans a.json --plans b.json', /exclude each other/],
  ['--against /nowhere', /\/nowhere has no config/],
])('bench %s is refused', async (words, message) => {
  expect(await firedrill('bench', ...words.split(' '))).toMatchObject({
    code: 64,
    err: expect.stringMatching(message),
  });
});

describe('--against', () => {
  needs();
  const project = (more: string) =>
    userProject({
      'firedrill.config.js': `import { defineSystem } from 'firedrill/node';
        console.log('a config may print');
        export default defineSystem({ name: 'idle', services: { a: { command: ['sleep', '999'] } }, requireWork: false,
          durationMs: 2000, faults: [], strikes: [{ fault: 'process.crash', host: 'a', atMs: 500 }], ${more} });`,
    });

  it('runs the same plans in both projects', () => {
    const other = project('');
    const { code, out, err } = firedrillIn(
      project('writeBack: true'),
      'bench',
      '--against',
      other,
      '--seeds',
      '2..3',
      '--json',
    );
    expect(code, err).toBe(0);
    const [here, there] = JSON.parse(out).paired;
    expect([here, there]).toMatchObject([
      { name: '.', runs: 2, faults: 2 },
      { name: other, runs: 2, faults: 2 },
    ]);
    expect(here.ratio).toBeCloseTo(there.cpuSeconds / here.cpuSeconds);
  });

  it('does not count a setting as a fault', REPETITION, () => {
    const folder = project('');
    const draw = `import definition from './firedrill.config.js';
      import { systemOf } from './node_modules/firedrill/src/commands/explore/seeds.ts';
      console.log(JSON.stringify((await systemOf(definition)).draw(2)));
      process.exit();`;
    const printed = execFileSync(process.execPath, ['-e', draw], { cwd: folder, encoding: 'utf8' });
    const plan = JSON.parse(printed.slice(printed.indexOf('{')));
    const setting = { ...plan.faults[0], label: 'crash', purpose: 'setting' };
    writeFileSync(join(folder, 'fault.json'), JSON.stringify(plan));
    writeFileSync(join(folder, 'setting.json'), JSON.stringify({ ...plan, faults: [setting] }));
    const plans = ['--plans', 'fault.json', '--plans', 'setting.json'];
    const { code, out, err } = firedrillIn(folder, 'bench', '--against', folder, ...plans, '--json');
    expect(code, err).toBe(0);
    expect(JSON.parse(out).paired[0]).toMatchObject({ runs: 2, faults: 1 });
  });
});
