import { execFileSync } from 'node:child_process';
import { appendFileSync, chmodSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { entryText } from '../../../../src/campaign/known-failures/corpus.ts';
import { missChance } from '../../../../src/campaign/reduce/retest/chance.ts';
import { sha256 } from '../../../../src/commands/gate/attestation.ts';
import { canaryLines } from '../../../../src/commands/gate/canaries.ts';
import { firedrill, firedrillIn } from '../../../support/firedrill.ts';
import { inProcess } from '../../../support/in-process.ts';
import { samplePlan } from '../../../support/sample-plan.ts';
import { scratch } from '../../../support/scratch.ts';
import { REPETITION } from '../../../support/sweep.ts';
import { userProject } from '../../../support/user-project.ts';
import { needs } from '../kit.ts';

needs('git');

const inProject = (folder: string, ...words: string[]) =>
  inProcess('.', ...words, '--config', join(folder, 'firedrill.config.js'));
/** For the tests in which a worker must tell the gate what a run has read. */
const withWorkers = (folder: string, ...words: string[]) =>
  firedrill(...words, '--config', join(folder, 'firedrill.config.js'));

function gateIn(folder: string, run = inProject) {
  const places = ['--policy', join(folder, 'gate.yaml'), '--reports', join(folder, 'reports')];
  return run(folder, 'gate', '--verbose', ...places, '--commit', 'a', '--jobs', '1');
}

/** Only a node that has crashed reads recover.sh, so the run without faults does not. */
const SERVER = '[ -e once ] && . ./recover.sh; : >once; exec sleep 999\n';
const RECOVER = '[ -n "$BUG" ] && echo panic: bad log\n';
const SHARED = `import { defineSystem } from 'firedrill/node';
  const shared = { faults: [], finalRestart: false, durationMs: 500, requireWork: false };
  const strikes = [{ fault: 'process.crash', host: 'a', atMs: 200 }];`;

function gatedProject(policy: string, more = ''): string {
  return userProject({
    'a/server.sh': SERVER,
    'a/recover.sh': RECOVER,
    'b/server.sh': SERVER,
    'gate.yaml': `version: 1\nname: test\n${policy}`,
    'firedrill.config.js': `${SHARED}
      const from = (folder) => ({ root: new URL(folder, import.meta.url), command: ['sh', 'server.sh'] });
      const services = { a: from('a'), b: from('b') };
      const operations = { releases: { buggy: { env: { BUG: '1' } }, sound: { args: ['--verbose'] }, dead: { command: ['false'] } } };
      export const log = defineSystem({ ...shared, name: 'log', services, strikes, operations, ${more} });
      export const other = defineSystem({ ...shared, name: 'other', services });`,
  });
}

it('a gate counts each plan once, finds its own canary, and attests the files of every host and run', async () => {
  const folder = gatedProject(
    'random: {system: log, seeds: 2, strategies: [portfolio, swarm]}\ncanaries: {releases: [buggy]}',
  );
  const { code, out, err } = await gateIn(folder, withWorkers);
  expect(code, out + err).toBe(0);
  expect(out).toMatch(
    /\n2 runs: 2 passed.*\nTested: .*(\n.*)*\nCanaries: found 1 of 1(.*\n)+2 more plans equal.*\n1 of 1 canary found in log\n {2}buggy: .*crash at/,
  );
  const verify = () => withWorkers(folder, 'gate', '--verify', join(folder, 'reports/attestation.json'), '--json');
  expect(JSON.parse((await verify()).out)).toMatchObject({ holds: true, covered: ['log'], notCovered: ['other'] });
  for (const file of ['a/recover.sh', 'b/server.sh']) appendFileSync(join(folder, file), '# changed\n');
  const changed = await verify();
  expect([changed.code, ...JSON.parse(changed.out).problems]).toEqual([
    1,
    'log: /app/recover.sh on a: changed',
    'log: /app/server.sh on b: changed',
  ]);
});

it('a gate names the corpus entries that it leaves out, and rejects one of an unknown system', async () => {
  const corpus = scratch();
  const folder = gatedProject(`random: {system: log, seeds: 1}\ncorpus: ${corpus}`);
  const head = { version: 1, expect: 'passes', note: 'known', property: 'INV-RECOVERS', site: '', needs: [] } as const;
  const keep = (system: string) =>
    writeFileSync(join(corpus, `${system}.json`), entryText({ ...head, plan: samplePlan({ system }) }));
  keep('other');
  const line = 'not retested, because the gate has no run of other: corpus file other.json';
  expect(await gateIn(folder)).toMatchObject({ code: 0, out: expect.stringContaining(line) });
  keep('renamed');
  const error = expect.stringMatching(/renamed\.json: plan: system: the config has no system renamed/);
  expect(await gateIn(folder)).toMatchObject({ code: 64, err: error });
});

it('a canary that cannot start is not found', async () => {
  const policy = 'random: {system: log, seeds: 1}\ncanaries: {releases: [dead]}';
  const { code, out } = await gateIn(gatedProject(policy, 'timeoutMs: 2000'));
  expect([code, out]).toEqual([1, expect.stringContaining('even without faults')]);
});

it('an attestation covers the values of settings, the steps of the setup, and a file that a node moves', async () => {
  const projectWith = (sync: string) =>
    userProject({
      conf: sync,
      'gate.yaml': 'version: 1\nname: test\nrandom: {seeds: 1}',
      'firedrill.config.js': `${SHARED}
        const a = { command: ['sh', '-c', 'mv conf used; exec sleep 999', '{{sync}}'] };
        const [settings, setup] = [{ sync: ['${sync}'] }, { command: ['echo', '${sync}'] }];
        export default defineSystem({ ...shared, services: { a }, strikes, settings, setup });`,
    });
  const folder = projectWith('always');
  await gateIn(folder);
  const attestation = join(folder, 'reports/attestation.json');
  const { out } = await inProject(projectWith('never'), 'gate', '--verify', attestation, '--json');
  expect(JSON.parse(out).problems).toEqual([
    'app: /app/conf on a: changed',
    'app: the arguments, variables and files of step 1 (setup): changed',
    'app: the setting sync: changed',
  ]);
});

it('an attestation covers the mode of a tool that only a recovery starts', async () => {
  const projectWith = (mode: number) => {
    const folder = userProject({
      'tools/repair': '#!/bin/sh\n',
      'gate.yaml': 'version: 1\nname: test\nrandom: {seeds: 1}',
      'firedrill.config.js': `${SHARED}
        const a = { command: ['sh', '-c', '[ -e once ] && tools/repair; : >once; exec sleep 999'] };
        export default defineSystem({ ...shared, services: { a }, strikes });`,
    });
    chmodSync(join(folder, 'tools/repair'), mode);
    return folder;
  };
  const folder = projectWith(0o755);
  await gateIn(folder);
  const path = join(folder, 'reports/attestation.json');
  const problemsWith = async (mode: number) =>
    JSON.parse((await inProject(projectWith(mode), 'gate', '--verify', path, '--json')).out).problems;
  expect(await problemsWith(0o755)).toEqual([]);
  expect(await problemsWith(0o644)).toEqual([expect.stringMatching(/tools\/repair .*mode 755.*mode 644/)]);
});

it('an attestation does not hold if the run without faults fails a check', async () => {
  const projectWith = (limit: string) =>
    userProject({
      limit,
      'gate.yaml': 'version: 1\nname: test\nrandom: {seeds: 1}',
      'firedrill.config.js': `import { readFileSync } from 'node:fs';${SHARED}
        const limit = readFileSync(new URL('limit', import.meta.url), 'utf8');
        const atEnd = () => { if (limit === 'low') throw new Error('above the limit'); };
        export default defineSystem({ ...shared, services: { a: { command: ['sleep', '999'] } }, strikes, atEnd });`,
    });
  const folder = projectWith('high');
  expect((await gateIn(folder)).code).toBe(0);
  const { code, out } = await inProject(
    projectWith('low'),
    'gate',
    '--verify',
    join(folder, 'reports/attestation.json'),
  );
  expect([code, out]).toEqual([1, expect.stringContaining('app: the run without faults fails: ')]);
});

it('--verify keeps the attestation if the config cannot be loaded', async () => {
  const path = 'reports/gate/attestation.json';
  const folder = userProject({
    [path]: '"firedrill-attestation"',
    'firedrill.config.js': 'throw new Error("broken");',
  });
  expect((await inProcess(folder, 'gate', '--verify', path, '--config', 'firedrill.config.js')).code).toBe(64);
  expect(readFileSync(join(folder, path), 'utf8')).toBe('"firedrill-attestation"');
});

const LOOKING = {
  'look.sh':
    '[ -e once ] && { [ -e conf/fast ]; [ -e safe ]; [ -d no/such ]; echo flags/* *; }; : >once; exec sleep 999',
  'look.js': `import { existsSync, readdirSync } from 'node:fs';
    ['conf/fast', 'safe', 'no/such'].map(existsSync);
    for (const folder of ['flags', '.']) readdirSync(folder);
    setInterval(() => {}, 1000);`,
};

describe.each([
  ['look.sh', "{ command: ['sh', 'look.sh'] }"],
  ['look.js', "new URL('look.js', import.meta.url)"],
] as const)('the build of %s', (file, program) => {
  const options = file === 'look.js' ? REPETITION : {};
  const projectWith = (names: string[], more = '') =>
    userProject({
      ...Object.fromEntries(['conf/other', 'flags/one', ...names].map((name) => [name, ''])),
      [file]: LOOKING[file],
      'gate.yaml': 'version: 1\nname: test\nrandom: {seeds: 1}',
      'firedrill.config.js': `import { appendFileSync } from 'node:fs';${SHARED}
        export default defineSystem({ ...shared, services: { a: ${program} }, strikes, ${more} });`,
    });

  it('includes what it has looked for and listed, but no output of the job', options, async () => {
    const folder = projectWith(['safe', 'gate.log']);
    expect((await gateIn(folder, withWorkers)).code).toBe(0);
    const problemsWith = async (...names: string[]) => {
      const { out } = await inProject(
        projectWith(names),
        'gate',
        '--verify',
        join(folder, 'reports/attestation.json'),
        '--json',
      );
      return JSON.parse(out).problems.sort();
    };
    expect(await problemsWith('safe', 'verify.log', 'out/attestation.json', 'conf/unrelated')).toEqual([]);
    expect(await problemsWith('conf/fast', 'flags/two', 'no/such/file')).toEqual([
      'app: /app (listed) on a: changed',
      'app: /app/conf/fast (looked for) on a: new',
      'app: /app/flags (listed) on a: changed',
      'app: /app/no (looked for) on a: new',
      'app: /app/safe (looked for) on a: missing',
    ]);
    const path = join(folder, 'reports/attestation.json');
    const { sha256: _, ...attestation } = JSON.parse(readFileSync(path, 'utf8'));
    Object.assign(attestation.builds[0].files.a, {
      '/app/conf/other': '0',
      '/app/conf/other (looked for)': 'file of 9 bytes',
    });
    writeFileSync(path, JSON.stringify({ ...attestation, sha256: sha256(JSON.stringify(attestation)) }));
    expect(await problemsWith('safe')).toEqual(['app: /app/conf/other on a: changed']);
  });

  it('does not pass if it changes while the gate runs', options, async () => {
    const change = `appendFileSync(new URL('${file}', import.meta.url), ' ')`;
    const folder = projectWith([], `atEnd: ({ touched }) => void (touched('a') && ${change})`);
    const { code, out } = await gateIn(folder, withWorkers);
    expect([code, out]).toEqual([
      2,
      expect.stringMatching(`\n  build-changed: /app/${file} changed[^]*gate INCONCLUSIVE`),
    ]);
  });
});

it("a gate fails with a surviving canary or a failed run without faults, and sets a model's canary apart", async () => {
  const folder = gatedProject(
    'random: {system: log, seeds: 1}\ncanaries: {releases: [sound]}',
    "atEnd: ({ touched, fail }) => touched('a') || fail('only without faults')",
  );
  const { code, out } = await gateIn(folder);
  expect(out).toContain('canary-survived: the release sound was not found');
  expect(canaryLines([{ id: 'ack-before-sync', system: 'kimberlite', killed: true, status: 'killed' }])).toEqual([
    '1 of 1 canary found in the built-in model kimberlite, which says nothing about your system',
  ]);
  expect(out).toMatch(
    /Without any injected fault[\s\S]*unexpected-failure: .*only without faults.*\n +npx firedrill replay/,
  );
  const campaign = await inProject(
    folder,
    'fuzz',
    '--reports',
    join(folder, 'reports'),
    '--system',
    'log',
    '--seeds',
    '1..1',
    '--jobs',
    '1',
  );
  expect([code, campaign.code]).toEqual([1, 1]);
});

it("bisect builds the commits of a user's repository, which are older than its config", async () => {
  const folder = userProject({
    'server.sh': SERVER,
    'recover.sh': 'echo panic: bad log\n',
    'firedrill.config.js': `${SHARED}
      export default defineSystem({ ...shared, services: { a: { command: ['sh', 'server.sh'] } }, strikes });`,
  });
  const identity = ['-c', 'user.name=test', '-c', 'user.email=test@example.invalid', '-c', 'commit.gpgsign=false'];
  const git = (...words: string[]) => execFileSync('git', [...identity, ...words], { cwd: folder, stdio: 'pipe' });
  git('init');
  for (const [at, text] of [':', 'echo panic: bad log', 'echo panic: bad log # again'].entries()) {
    writeFileSync(join(folder, 'source'), text);
    git('add', 'source');
    git('commit', '-m', `commit ${at}`);
  }
  const found = await inProject(folder, 'explore', '--seed', '1', '--json', '--reports', join(folder, 'reports'));
  const [{ bundle }] = JSON.parse(found.out).systems[0].failures;
  const options = ['--good', 'HEAD~2', '--build', 'cp source recover.sh', '--config', 'firedrill.config.js'];
  const { code, out, err } = firedrillIn(folder, 'bisect', bundle, ...options, '--runs', '6');
  expect(out, err).toMatch(/^first bad commit: \w+ commit 1\nAt the bad revision 6 of 6 runs.*\n.*below 1 %/);
  expect([code, readFileSync(join(folder, 'recover.sh'), 'utf8')]).toEqual([0, 'echo panic: bad log\n']);
});

it("bisect is not sure of a failure that only the bundle's own plan has", REPETITION, () => {
  expect(missChance({ runs: 29, failing: [] }, 30)).toBeCloseTo(0.5);
});
