/** A published plan has no scripts. A run takes them from the project, and notices when they have changed. */
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { firedrillIn } from '../../support/firedrill.ts';
import { userProject } from '../../support/user-project.ts';

const PINS = /84629173|55501234/;
const CONFIG = `import { defineSystem } from 'firedrill/node';
  export default defineSystem({
    name: 'app', services: { n1: { entry: new URL('./server.mjs', import.meta.url) } },
    faults: [], finalRestart: false, requireWork: false, durationMs: 200,
  });`;

const scenarioOf = (steps: string): string => `id: sign-in
system: app
severity: P2
why: The runbook must work.
title: The operator signs in
inject: [{ label: oops, fault: operator.mistake, target: n1, at: 500ms, params: { script: 'echo 55501234' } }]
operator: { start: 1s, reaction: 1s }
resolve: [${steps}]`;

it('a bundle from CI has no script, and replays as the scenario is now', () => {
  vi.stubEnv('CI', 'true').stubEnv('FIREDRILL_PUBLISH_TEXT', '').stubEnv('FIREDRILL_REPORTS', 'reports');
  onTestFinished(() => void vi.unstubAllEnvs());
  const cwd = userProject({
    'firedrill.config.mjs': CONFIG,
    'server.mjs': 'setInterval(() => {}, 1_000);',
    'sign-in.yaml': scenarioOf("{ id: start, run: 'PIN=84629173; false' }"),
  });
  const ran = firedrillIn(cwd, 'run', 'sign-in.yaml', '--seed', '1', '--jobs', '1', '--verbose');
  expect(ran.code, ran.err).toBe(1);
  const [bundle = ''] = globSync('reports/runs/*.json', { cwd });
  const report = firedrillIn(cwd, 'report', bundle, '--format', 'json', '--out', 'reports/one.json');
  const files = [bundle, 'reports/one.json'].map((name) => readFileSync(join(cwd, name), 'utf8'));
  for (const text of [ran.out, ran.err, report.out, ...files]) expect(text).not.toMatch(PINS);
  expect(firedrillIn(cwd, 'replay', bundle).out).toContain('exactly reproduced');

  // The command that fails has moved to a new step, which fixes nothing.
  const split = "{ id: start, run: 'PIN=84629173; sleep 1' }, { id: login, run: 'false' }";
  writeFileSync(join(cwd, 'sign-in.yaml'), scenarioOf(split));
  const { code, out, err } = firedrillIn(cwd, 'replay', bundle, '--jobs', '1', '--runs', '2');
  expect(code, out + err).toBe(1);
  expect(out + err).toContain('the steps of the scenario have changed');
});
