/** What commands say while they run, when they end, and that they claim only what they have seen. */
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { SecondRuns } from '../../src/campaign/second-run.ts';
import { register } from '../../src/cluster/registry/registry.ts';
import type { RunResult } from '../../src/plan/result.ts';
import { runTitle } from '../../src/plan/run-name.ts';
import { needs } from '../linux/kit.ts';
import { firedrill } from '../support/firedrill.ts';
import { userProject } from '../support/user-project.ts';

afterAll(() => register());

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

it('runs are named in plain words', () => {
  const run = { scenario: 'jraft-swarm', variant: 'swarm', seed: 7 };
  expect(runTitle(run)).toBe('jraft with random faults, seed 7');
  expect(runTitle({ ...run, seed: 0, isBaseline: true })).toBe('jraft without faults');
  expect(runTitle({ ...run, scenario: 'clock-skew', variant: 'safe' })).toBe('clock-skew safe seed 7');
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
      /the run without faults fails: .*always.*fix it first.*failure in app with random faults, seed 1: .*replay .*running 2\/2/s,
    );
  });
});
