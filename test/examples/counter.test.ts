// @module-tag rare

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { REPETITION } from '../support/sweep.ts';
import { ROOT } from '../tidy/source.ts';

const EXAMPLE = join(ROOT, 'examples/counter');
const MAIN = 'src/cli/main.ts';
const SUBJECT = "firedrill's example counter, profile intended";
const MEANING = 'a server came back without a count';
/** Lets pipes pass for a terminal. */
const TERMINAL = `data:text/javascript,
  Object.assign(process.stdin, { isTTY: true, setRawMode() {} });
  Object.assign(process.stdout, { isTTY: true, columns: 100, rows: 30 });`;

const cwd = mkdtempSync(join(tmpdir(), 'firedrill-counter-'));
const env = { ...process.env, NO_COLOR: '1', TERM: 'xterm', NODE_COMPILE_CACHE: join(cwd, '.cache') };

function edit(path: string, old: string, text: string): void {
  const before = readFileSync(join(cwd, path), 'utf8');
  expect(before).toContain(old);
  writeFileSync(join(cwd, path), before.replace(old, text));
}

function firedrill(line: string, code = 0): string {
  const { status, stdout, stderr } = spawnSync(process.execPath, [MAIN, ...line.split(' ')], {
    cwd,
    env,
    encoding: 'utf8',
  });
  expect(status, stdout + stderr).toBe(code);
  return code === 64 ? stdout + stderr : stdout;
}

// A copy of the project, with the example put in as its README says.
beforeAll(() => {
  for (const path of ['src', 'package.json']) cpSync(join(ROOT, path), join(cwd, path), { recursive: true });
  for (const path of ['node_modules', 'docs']) symlinkSync(join(ROOT, path), join(cwd, path));
  cpSync(EXAMPLE, cwd, { recursive: true });
  const line = /```ts\n(.*)\n```/.exec(readFileSync(join(EXAMPLE, 'README.md'), 'utf8'))?.[1];
  edit('src/cluster/registry/registry.ts', '\n];', `\n${line}\n];`);
});
afterAll(() => rmSync(cwd, { recursive: true, force: true }));

describe('the example system', { timeout: 180_000 }, () => {
  it('explain', REPETITION, () => {
    const page = firedrill('explain counter-mirror-down');
    for (const part of [SUBJECT, 'counter-1: ', 'ALERT-COUNTER-STANDS', 'systemctl restart counter'])
      expect(page).toContain(part);
    expect(page).not.toMatch(/kimberlite|leader/i);
  });

  it('run', () => {
    const { runs } = JSON.parse(firedrill('run --system counter --jobs 1 --json'));
    expect(runs).toMatchObject([{ system: 'counter', verdict: 'passed' }]);
    expect(runs[0].reached).toEqual(expect.arrayContaining(['alert:ALERT-COUNTER-STANDS', 'operator:restart']));
  });

  it('drill', REPETITION, () => {
    const { drills } = JSON.parse(firedrill('drill counter-mirror-down --seed 1 --runs 40 --jobs 1 --json'));
    expect(drills).toMatchObject([
      { isComplete: true, lost: [], steps: [{ role: 'no effect seen' }, { role: 'necessary' }] },
    ]);
  });

  it('gate, with rehearsals, drawn plans and the planted bug', REPETITION, () => {
    const text = firedrill('gate --verbose --policy gate.yaml --commit 0123abc --jobs 1');
    expect(text).toContain(SUBJECT);
    expect(text).not.toMatch(/kimberlite/i);
  });

  it('a setting that it does not have is refused', () => {
    cpSync(join(cwd, 'scenarios/counter/counter-mirror-down.yaml'), join(cwd, 'wrong.yaml'));
    edit('wrong.yaml', 'lingerUs', 'lingrUs');
    expect(firedrill('run wrong.yaml', 64)).toMatch(/wrong.yaml:11:.*setting lingrUs is not known[\s\S]*lingerUs/);
  });
});

describe('the example system without its fsync', { timeout: 180_000 }, () => {
  let found = '';
  let bundle = '';
  beforeAll(() => {
    edit('src/cluster/counter/server.ts', 'this.options.syncsBeforeAnswer()', 'false');
    found = firedrill('fuzz --verbose --system counter --seeds 1..10 --jobs 1', 1);
    bundle = `reports/runs/${readdirSync(join(cwd, 'reports/runs'))[0]}`;
  }, 180_000);

  it('fuzz', () => {
    expect(found).toContain('INV-COUNT-KEPT @ opened-without');
    expect(found).toContain(SUBJECT);
  });

  it('replay', () => {
    expect(firedrill(`replay --verbose ${bundle}`, 1)).toMatch(
      new RegExp(`${MEANING}[^]*counter-1[^]*reproduced: hash`),
    );
  });

  it('shrink', REPETITION, () => {
    const { original, minimal } = JSON.parse(firedrill(`shrink ${bundle} --json`));
    expect(original.operations).toBeGreaterThan(50);
    expect(minimal.operations).toBeLessThan(10);
  });

  it('report', REPETITION, () => {
    firedrill(`report ${bundle} --format json --out report.json`);
    const { subject, signatures } = JSON.parse(readFileSync(join(cwd, 'report.json'), 'utf8'));
    expect(subject).toContain(SUBJECT);
    expect(signatures[0].meaning).toContain(MEANING);
    expect(signatures[0].detail.trace.states).toContainEqual(expect.objectContaining({ status: 'down' }));
  });

  it('tui', REPETITION, async () => {
    const child = spawn(process.execPath, ['--import', TERMINAL, MAIN, 'tui', bundle], { cwd, env });
    let screen = '';
    child.stdout.on('data', (bytes) => {
      screen += bytes;
      if (screen.includes('q quit') && child.stdin.writable) child.stdin.end('q');
    });
    expect(await once(child, 'close')).toEqual([0, null]);
    expect(screen).toMatch(/INV-COUNT-KEPT[\s\S]*count stored[\s\S]*counter-1/);
  });
});
