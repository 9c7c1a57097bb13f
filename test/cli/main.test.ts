import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { bugReport, dispatch } from '../../src/cli/dispatch.ts';
import { worstExit } from '../../src/plan/exit-codes.ts';
import { NODE_MIN, requireCurrentNode } from '../../src/system/prepare/node-version.ts';
import { listen } from './kit.ts';

const ROOT = fileURLToPath(new URL('../../', import.meta.url));
const MAIN = join(ROOT, 'src/cli/main.ts');

let folder = '';
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'firedrill-main-'));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** The command as a process of its own. Node strips the types, so no build is needed. */
function firedrill(...argv: string[]) {
  const { status, stdout, stderr } = spawnSync(process.execPath, [MAIN, ...argv], { encoding: 'utf8', cwd: folder });
  return { status, stdout, stderr };
}

describe('the command', () => {
  it('knows its version and its help', () => {
    const { version } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
    expect(firedrill('--version')).toEqual({ status: 0, stdout: `${version}\n`, stderr: '' });
    expect(firedrill('run', '--help')).toMatchObject({ status: 0, stderr: '' });
  });

  it.each([
    [['rnu'], /there is no command rnu\n {2}remedy: did you mean run\?/],
    [['run', '--seed', 'x'], /--seed "x" is not a whole number/],
    [['check-history', 'absent.log', '--model', 'register'], /there is no such file/],
    [['replay', 'absent.json'], /cannot read the bundle absent.json: there is no such file/],
    [['run', '--plan', 'absent.json'], /cannot read the plan absent.json/],
  ])('%j exits 64 and says why on stderr only', (argv, message) => {
    expect(firedrill(...argv)).toMatchObject({ status: 64, stdout: '', stderr: expect.stringMatching(message) });
  });

  it('judges a history', () => {
    writeFileSync(
      join(folder, 'h.log'),
      ['invoke', 'ok'].map((event) => `INFO  jepsen.util - 0\t:${event}\t:write\t3\n`).join(''),
    );
    const { status, stdout } = firedrill('check-history', 'h.log', '--model', 'register', '--json');
    expect(status).toBe(0);
    expect(JSON.parse(stdout)).toMatchObject({ linearizable: true });
  });

  it('a full disk behind standard output is no error of ours, a reader that is gone none at all', () => {
    const sh = (line: string) =>
      spawnSync('bash', ['-c', line, process.execPath, MAIN], { encoding: 'utf8', cwd: folder });
    expect(sh('"$0" "$1" --help > /dev/full')).toMatchObject({
      status: 64,
      stderr: expect.stringMatching(
        /^firedrill: cannot write to standard output: no space[^\n]*\n {2}remedy: [^\n]*\n$/,
      ),
    });
    writeFileSync(
      join(folder, 'bad.log'),
      'INFO  jepsen.util - 0\t:invoke\t:read\tnil\nINFO  jepsen.util - 0\t:ok\t:read\t3\n',
    );
    // The command goes on to its own exit code: 1, not linearizable.
    const line = '("$0" "$1" check-history bad.log --model register; echo $? >&2) | exec true';
    expect(sh(line).stderr).toBe('1\n');
  });

  it('survives a reader that closes early', () => {
    const line = `"${process.execPath}" "${MAIN}" run --help | true`;
    expect(execFileSync('sh', ['-c', line], { encoding: 'utf8', stdio: 'pipe' })).toBe('');
  });
});

describe('the version gate', () => {
  const source = stripTypeScriptTypes(readFileSync(MAIN, 'utf8'));
  const started = (version: string) => {
    const text = source.replace('process.versions.node', JSON.stringify(version));
    expect(text).not.toBe(source);
    const file = join(folder, 'main.mjs');
    writeFileSync(file, text);
    return spawnSync(process.execPath, [file, '--version'], { encoding: 'utf8' });
  };

  it.each(['8.17.0', '24.21.0', '25.9.0', '26.9.0'])(
    'refuses Node %s with 64 and says how to get the right one',
    (version) => {
      const { status, stdout, stderr } = started(version);
      expect([status, stdout]).toEqual([64, '']);
      expect(stderr).toMatch(new RegExp(`Node ${version} is too old, at least 26.10.0 is needed\n {2}remedy: npm ci`));
    },
  );

  it.each(['26.10.0', '26.100.0', '27.1.0'])('lets Node %s pass', (version) => {
    // It then looks for the rest of the program, which does not stand beside this copy: an error of ours.
    expect(started(version)).toMatchObject({ status: 70, stderr: expect.stringContaining('ERR_MODULE_NOT_FOUND') });
  });

  it('asks for what package.json asks for, and loads nothing before', () => {
    const { engines } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
    const [, oldest] = /NODE_MIN = '(.*)'/.exec(source) ?? [];
    expect(engines.node).toBe(`>=${oldest}`);
    expect(source).not.toMatch(/^\s*import\s+[^(]/m);
    expect(NODE_MIN).toBe(oldest);
  });

  it('holds for the library too', () => {
    for (const version of ['25.11.0', '26.9.0']) expect(() => requireCurrentNode(version)).toThrow('is too old');
    for (const version of ['26.10.0', '27.0.0']) expect(() => requireCurrentNode(version)).not.toThrow();
  });
});

describe('what is ours', () => {
  it('becomes a report that only has to be sent', () => {
    const text = bugReport(new Error('the queue is upside down'), ['run', '--seed', '3'], {
      firedrill: '1.2.3',
      node: 'v24.0.0',
    });
    expect(text).toMatch(/says nothing about the system under test/);
    expect(text).toContain('firedrill 1.2.3, Node v24.0.0');
    expect(text).toContain('arguments: ["run","--seed","3"]');
    expect(text).toMatch(/the queue is upside down\n +at /);
  });

  it('dispatches help without loading anything else', async () => {
    const heard = listen();
    expect(await dispatch(['--help', '--all'], heard)).toBe(0);
    expect(heard.out).toContain('  check-history ');
  });

  it.each([
    [[], 0],
    [[0, 0], 0],
    [[0, 2], 2],
    [[2, 1, 0], 1],
    [[1, 3, 2], 3],
    [[3, 64, 1], 64],
    [[64, 70, 3], 70],
  ])('the exit code of %j is %d', (codes, code) => {
    expect(worstExit(codes)).toBe(code);
  });
});
