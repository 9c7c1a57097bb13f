import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { readAttestation } from '../../src/commands/gate/attestation.ts';
import { REPETITION, sweep } from '../support/sweep.ts';
import { ROOT } from '../tidy/source.ts';

interface Step {
  readonly run?: string;
  readonly name?: string;
}

interface Workflow {
  readonly jobs: Readonly<Record<string, { readonly steps: readonly Step[] }>>;
}

const yaml = (name: string): unknown => parse(readFileSync(join(ROOT, 'examples/ci', name), 'utf8'));

/** A gate small enough for a test; the commands are those of the examples. */
const SMALL = `version: 1
name: a small gate
random: {seeds: 20}
inconclusive_max: 100%
`;

/**
 * `--for` begins at a random seed, and how many seeds fit into a time depends on the machine. One inconclusive run among
 * a few is more than a campaign allows, so the tests name their seeds.
 */
function withSeeds(script: string, seeds: string): string {
  return script.replace('--for "$FIREDRILL_FOR"', `--seeds ${seeds}`);
}

describe('examples/ci in a project that only depends on firedrill', () => {
  let project = '';

  beforeAll(() => {
    project = join(mkdtempSync(join(tmpdir(), 'firedrill-ci-')), 'project');
    // What npm would install: the files that package.json lists, as they are built, and the dependencies.
    const installed = join(project, 'node_modules/firedrill');
    const { files } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')) as { files: string[] };
    for (const name of ['package.json', ...files]) cpSync(join(ROOT, name), join(installed, name), { recursive: true });
    symlinkSync(join(ROOT, 'node_modules'), join(installed, 'node_modules'));
    writeFileSync(join(project, 'small.yaml'), SMALL);
    writeFileSync(join(project, 'package.json'), '{"type": "module"}');
    cpSync(join(ROOT, 'examples/shop'), project, { recursive: true });
    cpSync(join(ROOT, 'examples/ci/firedrill.gate.yaml'), join(project, 'firedrill.gate.yaml'));
  }, 900_000);

  afterAll(() => rmSync(dirname(project), { recursive: true, force: true }));

  /** Runs a script as CI does, with `npx firedrill` being the installed one; returns what it printed. */
  function run(script: string, env: Readonly<Record<string, string>>, code = 0): string {
    // One worker: the other cores belong to the other tests.
    const jobs = 'case $1 in fuzz | gate) set -- "$@" --jobs 1 ;; esac';
    const own = `npx() { shift; ${jobs}; "${process.execPath}" node_modules/firedrill/dist/cli/main.js "$@"; }\n`;
    const options = {
      cwd: project,
      encoding: 'utf8',
      env: { ...process.env, BANK: './bank-corrected.ts', ...env },
    } as const;
    const { status, stdout, stderr } = spawnSync('bash', ['-e', '-c', own + script], options);
    expect(status, `${script}\n${stdout}\n${stderr}`).toBe(code);
    return stdout;
  }

  const scripts = (workflow: Workflow): string[] =>
    Object.values(workflow.jobs).flatMap(({ steps }) =>
      steps.flatMap(({ run: script }) => (script === undefined || script === 'npm ci' ? [] : [script])),
    );

  it('has the policy that the workflows name', () => {
    const { env } = yaml('github-gate.yml') as { env: Record<string, string> };
    expect(run('npx firedrill lint "$POLICY"', env)).toContain('no errors (policy)');
  }, 900_000);

  it('the nightly workflow of GitHub', { ...REPETITION, timeout: 900_000 }, () => {
    const summary = join(project, 'step-summary.md');
    const env = { GITHUB_STEP_SUMMARY: summary };
    const wanted = scripts(yaml('github-nightly.yml') as Workflow);
    expect(wanted).toHaveLength(5);
    for (const script of wanted) run(withSeeds(script, '1..10'), env);
    expect(readFileSync(summary, 'utf8')).toContain('campaign 1 of reports/campaigns.db');
    for (const file of ['junit.xml', 'report.json']) expect(existsSync(join(project, 'reports', file))).toBe(true);
    // A night that cannot start must not report the one before.
    run(withSeeds(wanted[0]!, 'none'), env, 64);
    run(wanted[1]!, env, 1);
  });

  it('the gate of GitHub', () => {
    const summary = join(project, 'gate-summary.md');
    const sha = '0123abcd'.repeat(5);
    const env = { POLICY: 'small.yaml', BASELINE: '', GITHUB_SHA: sha, GITHUB_STEP_SUMMARY: summary };
    for (const script of scripts(yaml('github-gate.yml') as Workflow)) run(script, env);
    expect(readFileSync(summary, 'utf8')).toContain('## Gate: passed');
    expect(readAttestation(join(project, 'reports/gate/attestation.json'))).toMatchObject({
      verdict: 'passed',
      commit: sha,
    });
  }, 900_000);

  it('both workflows end red for the bank that charges twice', { ...REPETITION, timeout: 900_000 }, () => {
    const env = { BANK: './bank.ts', POLICY: 'fewer.yaml', BASELINE: '', GITHUB_SHA: 'abc' };
    const policy = readFileSync(join(project, 'firedrill.gate.yaml'), 'utf8');
    writeFileSync(join(project, env.POLICY), sweep(policy.replace('seeds: 300', 'seeds: 40'), policy));
    for (const name of ['github-nightly.yml', 'github-gate.yml']) {
      const script = withSeeds(scripts(yaml(name) as Workflow)[0]!, sweep('1..10', '1..100'));
      expect(run(script, env, 1)).toMatch(/charged\s+twice/);
    }
  });

  it('both jobs of GitLab', { ...REPETITION, timeout: 900_000 }, () => {
    type Job = { readonly script?: readonly string[]; readonly after_script?: readonly string[] };
    const jobs = yaml('gitlab.yml') as Readonly<Record<string, Job>>;
    const sha = '0123abcd'.repeat(5);
    const env = { POLICY: 'small.yaml', CI_COMMIT_SHA: sha };
    for (const name of ['firedrill-nightly', 'firedrill-gate']) {
      const { script = [], after_script: after = [] } = jobs[name] ?? {};
      expect(script.length).toBeGreaterThan(0);
      for (const line of [...script, ...after]) run(withSeeds(line, '1..10'), env);
    }
  });
});
