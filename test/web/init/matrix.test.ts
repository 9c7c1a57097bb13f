import { execSync, spawnSync } from 'node:child_process';
import { chmodSync, cpSync, globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { example } from '../../../src/commands/init/ci-files.ts';
import { needs } from '../../programs/linux/kit.ts';
import { kvStore } from '../../programs/linux/kv-store.ts';
import { firedrillIn } from '../../support/firedrill.ts';
import { scratch } from '../../support/scratch.ts';
import { REPETITION } from '../../support/sweep.ts';
import { ROOT } from '../../tidy/source.ts';
import { CiRunner, releaseAddress } from './ci-runner.ts';

needs();

/** The checkout of a small store after `init`. With SKIPS=8, its build does not sync. */
function initialised(ci: string): string {
  const store = kvStore('', 'bin/kv');
  const workload = { ...store.workload, clients: 1, burstMax: 3, everyMs: 500, adapter: { command: ['bin/adapter'] } };
  const definition = JSON.stringify({ ...store, root: undefined, workload, faultMsMax: 100 });
  const cwd = scratch({
    'firedrill.config.mjs': `import { defineSystem } from 'firedrill/node';\nexport default defineSystem(${definition});`,
    'firedrill.build.sh': 'mkdir bin\ncc -g -DSKIPS=$SKIPS -o bin/kv c/kv.c\ncc -o bin/adapter c/kv-adapter.c',
    '.github/workflows/deploy.yml': example('cluster/github-deploy.yml'),
    'deploy.sh': 'echo deployed',
  });
  chmodSync(join(cwd, 'deploy.sh'), 0o755);
  cpSync(join(ROOT, 'test/fixtures/linux/c'), join(cwd, 'c'), { recursive: true });
  execSync('SKIPS=0 sh firedrill.build.sh', { cwd });
  expect(firedrillIn(cwd, 'init', '--ci', ci).out).toMatch(/One\s+run\s+took/);
  expect(readFileSync(join(cwd, 'firedrill.gate.yaml'), 'utf8')).toMatch(/^ {2}runs: \d+0$/m);
  writeFileSync(join(cwd, 'firedrill.gate.yaml'), 'version: 1\nname: x\nrandom: {seeds: 2, strategies: [swarm]}\n');
  const fetch = join(cwd, 'firedrill.fetch.sh');
  writeFileSync(fetch, readFileSync(fetch, 'utf8').replace('address=""', `address="${releaseAddress()}"`));
  rmSync(join(cwd, 'bin'), { recursive: true });
  return cwd;
}

it('on GitHub, a deploy calls the sharded gate and verifies it, and a failed night has its bundle', REPETITION, () => {
  const project = initialised('github');
  const lint = spawnSync('sh', ['-c', 'git init -q && actionlint'], { cwd: project, encoding: 'utf8' });
  // CI has it where it tries the real release.
  if (process.env['FIREDRILL_RELEASE'] || lint.status !== 127) expect(lint.status, lint.stdout).toBe(0);
  const release = new CiRunner(project, { SKIPS: '0', GITHUB_SHA: 'abc' });
  expect(release.github('.github/workflows/deploy.yml'), release.log).toEqual([]);
  expect(release.log).toMatch(/gate PASSED.*\ndeployed/s);
  expect(release.log).not.toContain('reached 0 of');
  expect(release.github('.github/workflows/firedrill-pull-request.yml'), release.log).toEqual([]);
  const night = new CiRunner(project, { SKIPS: '8', GITHUB_RUN_ID: '7' });
  expect(night.github('.github/workflows/firedrill-nightly.yml'), night.log).toEqual(['shard', 'campaign']);
  expect(globSync('firedrill-nightly/runs/*.json', { cwd: night.artifacts }), night.log).not.toEqual([]);
  expect(readFileSync(join(night.artifacts, 'summary.md'), 'utf8')).toContain('INV-WORKLOAD');
  expect(night.has('firedrill-nightly/runs/pack')).toBe(true);
});

it('on GitLab, both merges fail for a bug, and keep their bundles if the pack is too large', REPETITION, () => {
  const variables = { SKIPS: '8', CI_COMMIT_SHA: 'abc', CI_PIPELINE_ID: '7', ARTIFACT_MB: '0' };
  const runner = new CiRunner(initialised('gitlab'), variables);
  expect(runner.gitlab('firedrill.gitlab-ci.yml'), runner.log).toEqual([
    'firedrill-nightly-shard',
    'firedrill-nightly',
    'firedrill-gate-shard',
    'firedrill-gate',
  ]);
  for (const folder of ['firedrill-nightly/reports', 'firedrill-gate/reports/gate']) {
    expect([runner.has(`${folder}/summary.md`), runner.has(`${folder}/runs/pack`)], runner.log).toEqual([true, false]);
    expect(globSync(`${folder}/runs/*.json`, { cwd: runner.artifacts })).not.toEqual([]);
  }
});
