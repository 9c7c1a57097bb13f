/** What commands say while they run, when they end, and that they claim only what they have seen. */

import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, afterEach, describe, expect, it, vi } from 'vitest';
import { SecondRuns } from '../../src/campaign/settle/second-run.ts';
import { bundleOf, writeBundle } from '../../src/campaign/storage/bundles/bundle.ts';
import { hasRecording } from '../../src/campaign/storage/bundles/recording-file.ts';
import { cutOffAt } from '../../src/campaign/time-limit.ts';
import { dispatch } from '../../src/cli/dispatch.ts';
import { register, systemOf } from '../../src/cluster/registry/registry.ts';
import type { RunOptions } from '../../src/engine/run.ts';
import { planOfSeed } from '../../src/engine/systems/generators.ts';
import { attempt } from '../../src/plan/attempt.ts';
import type { RunResult } from '../../src/plan/result.ts';
import { runTitle } from '../../src/plan/run-name.ts';
import { needs } from '../programs/linux/kit.ts';
import { firedrill } from '../support/firedrill.ts';
import { failedResult } from '../support/sample-plan.ts';
import { userProject } from '../support/user-project.ts';
import { listen } from './kit.ts';

afterAll(() => register());
afterEach(() => void vi.restoreAllMocks().unstubAllGlobals().unstubAllEnvs());

function commandsOn(script: string, more = '') {
  const folder = userProject({
    'firedrill.config.js': `import { defineSystem } from 'firedrill/node';
      export default defineSystem({ durationMs: 1000, faults: [], finalRestart: false, requireWork: false,
        services: { n1: { command: ['sh', '-c', ${JSON.stringify(script)}] } }, ${more} });`,
  });
  const config = ['--config', join(folder, 'firedrill.config.js')];
  const places = ['--reports', join(folder, 'reports'), '--jobs', '1', ...config];
  return { folder, config, places, db: ['--db', join(folder, 'campaigns.db')] };
}

const STRIKE = "strikes: [{ fault: 'host.power-loss', host: 'n1', atMs: 500 }]";
const CRASHES_AT_RESTART = '[ -e seen ] && kill -ABRT $$; touch seen; sync; exec sleep 999';
const PATIENTLY = { timeout: 120_000 };

/** Moves the clock of this process, so that no test depends on the speed of the machine. */
function letTwoHoursPass(): void {
  const now = Performance.prototype.now.bind(performance);
  vi.spyOn(performance, 'now').mockImplementation(() => now() + 7_200_000);
}

/** Runs a command whose time ends when it prints a failure. */
async function untilFailure(...argv: string[]): Promise<{ code: number; out: string }> {
  const heard = listen();
  const watching = (print: (text: string) => void) => (text: string) => {
    if (text.includes('  replay: ')) letTwoHoursPass();
    print(text);
  };
  const out = {
    ...heard,
    stdout: watching((text) => heard.stdout(text)),
    stderr: watching((text) => heard.stderr(text)),
  };
  return { code: await dispatch(argv, out), out: heard.out };
}

/** A zombie has ended, and only waits for a parent to hear of that. */
function isAlive(pid: number | string): boolean {
  return attempt(() => !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8')), false);
}

it('a run is cut off when the time ends, and none begins after that', async () => {
  const run = vi.fn(async (_: string, { mustStop }: RunOptions) => {
    const before = mustStop!();
    letTwoHoursPass();
    return [before, mustStop!()];
  });
  const limited = cutOffAt(performance.now() + 3_600_000, run, 'this run');
  await expect(limited('', { recording: false })).rejects.toThrow('ended during this run');
  await expect(limited('', { recording: false })).rejects.toThrow('ended during this run');
  expect(run.mock.settledResults).toEqual([{ type: 'fulfilled', value: [false, true] }]);
});

it.each(['shrink', 'why'])('%s --for also holds for the run of the bundle', async (command) => {
  const path = join(userProject(), 'bundle.json');
  const plan = planOfSeed(systemOf('kimberlite'), 1);
  writeBundle(path, bundleOf(failedResult(['INV-PREFIX'], { plan }), { firedrill: '0', node: '0' }));
  const running = firedrill(command, path, '--for', '1h', '--no-config');
  // Each look at the clock takes two hours.
  const clock = vi.spyOn(performance, 'now');
  clock.mockImplementation(() => (clock.mock.calls.length - 1) * 7_200_000);
  const { code, err } = await running;
  expect([code, err]).toEqual([2, expect.stringContaining('the time of --for ended during the run of the bundle')]);
});

it('runs are named in plain words', () => {
  const run = { scenario: 'jraft-swarm', variant: 'swarm', seed: 7 };
  expect(runTitle(run)).toBe('jraft with random faults, seed 7');
  expect(runTitle({ ...run, seed: 0, isBaseline: true })).toBe('jraft without faults');
  expect(runTitle({ ...run, scenario: 'clock-skew', variant: 'safe' })).toBe('scenario clock-skew, seed 7');
});

it('the first run of each failure is repeated, and a tenth of the others', () => {
  const plan = { system: 'absent', scenario: 'a', expectedFailure: null };
  const failure = (site: string) =>
    ({
      plan,
      verdict: 'failed',
      reason: '',
      property: 'P',
      findings: [{ property: 'P', site, args: {} }],
    }) as never as RunResult;
  const seconds = new SecondRuns();
  const reasons = Array.from({ length: 200 }, (_, at) => seconds.reasonFor(at + 5, failure('x')));
  expect(reasons.filter((reason) => reason === 'first')).toEqual([reasons[0]]);
  expect(reasons.filter((reason) => reason === 'sample').length).toBeCloseTo(20, -1);
  expect(seconds.reasonFor(300, failure('y'))).toBe('first');
  // Reports show the run with the lowest index, whenever its worker answers.
  expect(seconds.reasonFor(1, failure('x'))).toBe('first');
});

describe.skipIf(!needs())('on Linux programs', () => {
  it('boot does not call nodes up that listen on no port', async () => {
    const { code, out } = await firedrill('boot', ...commandsOn('exec sleep 999').config);
    expect([code, out]).toEqual([2, expect.stringMatching(/^n1 listens on no TCP port\nNothing shows that app works/)]);
  });

  it('run reports a failed run without faults first, and each failure when it is found', async () => {
    const { places } = commandsOn('exec sleep 999', "atEnd: ({ fail }) => fail('always')");
    const { err } = await firedrill('run', '--seeds', '1..2', ...places);
    expect(err).toMatch(
      /the run without faults fails: .*always.*fix it first.*failure in app with random faults, seed 1: .*replay /s,
    );
  });

  it('fuzz prints a failure once, records it in its second run, and begins its summary with it', async () => {
    const { folder, places, db } = commandsOn(CRASHES_AT_RESTART, STRIKE);
    const { code, out, err } = await firedrill('fuzz', '--seeds', '1..3', ...places, ...db);
    expect(code, err).toBe(1);
    expect(err.match(/^failure in .*\n {2}replay: .*/gm)).toEqual([
      expect.stringMatching(/seed 1: its account follows/),
    ]);
    // On a slow machine the shrinking is put off, and is then the next command.
    expect(out).toMatch(
      /^campaign 1: .*\nNEW .*n1\s+crashed.*\nNext .* (replay|shrink) .*\nfuzz FAILED: 1 new failure\n$/s,
    );
    const [bundle] = globSync(join(folder, 'reports/runs/*.json'));
    // The worker that explains the failure has made no run without faults, and must still know the system's libraries.
    expect(JSON.stringify(JSON.parse(readFileSync(bundle!, 'utf8')).account.listings)).toContain('libc.so');
    expect(globSync(join(folder, 'reports/runs/*.recording'))).toHaveLength(1);
  });

  it('fuzz --for cuts off a run that never ends, counts it for nothing, and leaves no process', async () => {
    const hang = `atEnd() { if (!process.argv[1].includes('worker-entry')) return;
      process.getBuiltinModule('fs').writeFileSync(new URL('pid', import.meta.url), String(process.pid));
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0); }`;
    const { folder, places, db } = commandsOn('exec sleep 999', `${STRIKE}, ${hang}`);
    const running = firedrill('fuzz', '--for', '1h', '--json', ...places, ...db);
    const pidFile = join(folder, 'pid');
    const worker = await vi.waitFor(() => Number(readFileSync(pidFile, 'utf8')) || expect.unreachable(), PATIENTLY);
    const traced = readFileSync(`/proc/${worker}/task/${worker}/children`, 'utf8').split(' ').filter(Boolean);
    letTwoHoursPass();
    const { code, out } = await running;
    expect(code).toBe(2);
    expect(JSON.parse(out)).toMatchObject({
      campaign: { state: 'finished' },
      summary: { runs: 0 },
      lost: [],
      nothingTested: expect.stringContaining('the time of --for ended during the first runs'),
    });
    expect(traced).not.toEqual([]);
    await vi.waitFor(() => expect([worker, ...traced].filter(isAlive)).toEqual([]), PATIENTLY);
  });

  it('fuzz --for keeps a failure whose second run is cut off', async () => {
    const failsOnce = `atEnd({ fail }) { if (!process.argv[1].includes('worker-entry')) return;
      if (globalThis.hasFailed && !process.env.FIREDRILL_TEST_GOES_ON) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
      globalThis.hasFailed = true; fail('lost'); }`;
    const { places, db } = commandsOn('exec sleep 999', `${STRIKE}, ${failsOnce}`);
    const { code, out } = await untilFailure('fuzz', '--verbose', '--for', '1h', ...places, ...db);
    expect(code).toBe(1);
    expect(out).toMatch(/^new: .*lost.*\n {2}replay: [\s\S]*^fuzz FAILED: 1 new failure$/m);
    expect(out).toMatch(
      /^1 run: 0 passed, 1 failed.*\n(runs that were cut off.*\n)?failed runs that were not repeated.*--resume --for 10m/m,
    );
    const bundle = /make its recording: .* replay (\S+).* --record/.exec(out)![1]!;
    vi.restoreAllMocks().stubEnv('FIREDRILL_TEST_GOES_ON', '1');
    const resumed = await firedrill('fuzz', '--verbose', '--resume', '--for', '10m', '--fail-fast', ...places, ...db);
    expect(resumed.out).not.toMatch(/not repeated|make its recording/);
    expect([resumed.code, hasRecording(bundle)]).toEqual([1, true]);
  });

  it('explore --for keeps a failure that there is no time to shrink', async () => {
    const { code, out } = await untilFailure(
      'explore',
      '--for',
      '1h',
      ...commandsOn(CRASHES_AT_RESTART, STRIKE).places,
    );
    expect(code).toBe(1);
    expect(out).toMatch(/fails: .*\nSaved as .*\n {2}replay: .*The time of --for was over .*Replay it: /s);
  });

  it.each([
    ['fuzz', { outOfTime: 'the time of --for ended during the run without faults' }],
    ['explore', { systems: [{ verdict: 'inconclusive', message: expect.stringContaining('run without faults') }] }],
  ])('%s --for cuts off the run without faults', async (command, document) => {
    const { places } = commandsOn('exec sleep 999', '...globalThis.letTwoHoursPass()');
    vi.stubGlobal('letTwoHoursPass', letTwoHoursPass);
    const { code, out } = await firedrill(command, '--for', '1h', '--json', ...places);
    expect([code, JSON.parse(out)]).toMatchObject([2, document]);
  });
});
