import { spawnSync } from 'node:child_process';
import { cpSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { CampaignStore } from '../../../../src/campaign/storage/database/campaign-store.ts';
import { firedrillIn } from '../../../support/firedrill.ts';
import { inProcess } from '../../../support/in-process.ts';
import { scratch } from '../../../support/scratch.ts';
import { REPETITION } from '../../../support/sweep.ts';
import { IDLE, needs } from '../kit.ts';
import { ledgerFolder, lineOf, projectOf } from './kit.ts';

const root = ledgerFolder();
const line = (comment: string): number => lineOf('c/ledger.c', `// ${comment}`);
const APPENDING = {
  services: { db: { command: ['sh', '-c', 'exec ./ledger append'] }, bare: { command: ['./stripped', 'append'] } },
  faults: ['process.crash', 'thread.delay'],
};

const project = (definition: object): string => projectOf({ root, ...definition });

it('coverage follows exec, fork and libraries, survives crashes, and does not change a run', () => {
  const folder = project(APPENDING);
  const fuzz = (...more: string[]) =>
    firedrillIn(folder, 'fuzz', '--seeds', '1..4', '--jobs', '1', '--reports', 'reports', ...more);
  const { out, err } = fuzz('--coverage');
  expect(out, err).toMatch(
    /reached 4 of 8 functions and \d+ of \d+ lines of \S+\/ledger\.\n.*\n {2}snapshots +install_snapshot /,
  );
  expect(err).not.toContain('another copy');
  expect(out).toMatch(/reached 1 of 1 function .*libchecksum\.so/);
  expect(out).toMatch(/No functions of \S+\/stripped are known\. It has no symbols/);
  expect(readFileSync(join(folder, 'reports/lcov.info'), 'utf8').split('\n')).toEqual(
    expect.arrayContaining(['FNDA:1,announce', 'FNDA:1,in_child', `DA:${line('sync')},1`, `DA:${line('never')},0`]),
  );
  fuzz();
  const store = CampaignStore.read(join(folder, 'reports/campaigns.db'));
  const [covered, plain] = [1, 2].map((id) => store.runs(id, 0, 3).map(({ traceHash }) => traceHash));
  expect(store.binariesOf(1)[0]!.growth.at(-1)).toEqual({ runs: store.totals(1).runs, functions: 4 });
  store.close();
  expect(covered).toHaveLength(4);
  expect(covered).toEqual(plain);
});

it('a policy can demand functions', REPETITION, () => {
  const folder = project(APPENDING);
  const gate = (functions: string) => {
    const policy = `version: 1\nname: test\nrandom: {seeds: 2}\ncoverage: {functions: [${functions}]}\n`;
    writeFileSync(join(folder, 'policy.yaml'), policy);
    return firedrillIn(folder, 'gate', '--verbose', '--policy', 'policy.yaml', '--jobs', '1');
  };
  const { code, out, err } = gate('append, install_snapshot');
  expect(out.match(/coverage-too-low: .*/g), err).toEqual(['coverage-too-low: no run reached install_snapshot']);
  expect([code, out]).toEqual([1, expect.stringContaining('report.html lists the largest untested functions')]);
  expect(gate('apend')).toMatchObject({
    code: 64,
    err: expect.stringMatching(/policy.yaml:4.*nearest names are append/s),
  });
});

it('a function counts only if a run that reached it was not cut short', async () => {
  const script =
    'if [ -e started ]; then ./ledger install x & sleep 0.1; kill -SEGV $$; fi; : > started; exec ./ledger append';
  const db = { command: ['bash', '-c', script], tools: ['./ledger', 'sleep'] };
  const folder = project({
    services: { db },
    faults: [],
    strikes: [{ fault: 'process.crash', host: 'db', atMs: 300 }],
    finalRestart: false,
  });
  writeFileSync(
    join(folder, 'policy.yaml'),
    'version: 1\nname: test\nrandom: {seeds: 1}\ncoverage: {functions: [install_snapshot]}\n',
  );
  const { out, err } = await inProcess(folder, 'gate', '--verbose', '--policy', 'policy.yaml', '--jobs', '1');
  expect(out, err).toContain('coverage-too-low: install_snapshot was reached only in runs that failed before');
});

it('a scenario triggers a fault at a call, and rejects an unknown function', REPETITION, () => {
  const run = (call: string) => {
    const inject = [{ label: 'crash', fault: 'process.crash', target: 'db', on: { mark: `call:${call}`, nth: 3 } }];
    const scenario = { id: 'at-call', system: 'app', inject, must_reach: ['fault:process.crash'] };
    const definition = { root, services: { db: { command: ['./ledger', 'append'] } }, operations: {} };
    const folder = projectOf(definition, { 'scenarios/app/at-call.yaml': JSON.stringify(scenario) });
    return firedrillIn(folder, 'run', 'at-call', '--seed', '1', '--jobs', '1');
  };
  expect(run('append')).toMatchObject({ code: 0, out: expect.stringContaining('1 passed') });
  expect(run('apend')).toMatchObject({ code: 64, err: expect.stringMatching(/at-call.yaml:1.*names are append/s) });
});

describe('a core file', () => {
  needs('gdb');

  it('shows gdb all threads and the variables', async () => {
    const folder = project({
      services: { idle: IDLE },
      clients: { user: { command: ['./ledger', 'deadlock'] } },
      faults: [],
    });
    await inProcess(folder, 'explore', '--reports', 'reports', '--shrink-for', '1s');
    const dump = (...more: string[]) => inProcess(folder, 'replay', '--node', 'user', '--core', 'core', ...more);
    expect(await dump('--until', '1ms')).toMatchObject({
      code: 64,
      err: expect.stringContaining('no Linux program runs on user'),
    });
    const { out, err } = await dump();
    expect(out, err).toContain('with 2 threads to core');
    const commands = ['-nx', '-batch', '-ex', 'thread apply all bt', '-ex', 'print entries'];
    const { stdout } = spawnSync('gdb', [...commands, join(root, 'ledger'), 'core'], { cwd: folder, encoding: 'utf8' });
    expect(stdout.match(new RegExp(`in cross .*ledger.c:${line('deadlock')}`, 'g')), stdout).toHaveLength(2);
    expect(stdout).toContain('$1 = 42');
  });
});

it('a config that imports another copy of firedrill gets its coverage, and a warning', REPETITION, () => {
  const [folder, copy, own] = [project(APPENDING), scratch(), join(import.meta.dirname, '../../../..')];
  for (const name of ['src', 'scenarios', 'package.json'])
    cpSync(join(own, name), join(copy, name), { recursive: true });
  symlinkSync(join(own, 'node_modules'), join(copy, 'node_modules'));
  rmSync(join(folder, 'node_modules/firedrill/src'));
  symlinkSync(join(copy, 'src'), join(folder, 'node_modules/firedrill/src'));
  const { out, err } = firedrillIn(folder, 'fuzz', '--seeds', '1', '--jobs', '1', '--coverage');
  expect(out, err).toMatch(/reached [1-4] of 8 functions/);
  expect(err).toContain('imports another copy of firedrill');
});
