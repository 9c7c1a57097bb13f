import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { inProcess } from '../../support/in-process.ts';
import { userProject } from '../../support/user-project.ts';

const CONFIG = `import { defineSystem } from 'firedrill/node';
export default defineSystem({
  services: { n1: new URL('./server.js', import.meta.url) },
  faults: [], strikes: [{ fault: 'process.crash', host: 'n1', atMs: 50 }],
  durationMs: 500, requireWork: false, finalRestart: false,
});`;

it('gate --verify compares the tracked files that no run has read', async () => {
  const cwd = userProject({
    'firedrill.config.js': CONFIG,
    'server.js': 'setInterval(() => {}, 1000);',
    'firedrill.gate.yaml': 'version: 1\nname: x\nrandom: { seeds: 1 }\n',
    'unread.conf': 'a',
  });
  const git = (line: string) => execFileSync('git', line.split(' '), { cwd, stdio: 'pipe' });
  const write = (name: string, text: string) => writeFileSync(join(cwd, name), text);
  const verify = () => inProcess(cwd, 'gate', '--verify', 'reports/gate/attestation.json');
  git('init -q');
  git('add server.js unread.conf');
  git('-c user.name=a -c user.email=a@example.invalid -c commit.gpgsign=false commit -qm one');
  const gate = await inProcess(cwd, 'gate', '--jobs', '1');
  expect(gate.code, gate.out).toBe(0);
  git('add reports/gate/attestation.json');
  expect((await verify()).code).toBe(0);

  write('unread.conf', 'b');
  expect(await verify()).toMatchObject({ code: 1, out: expect.stringMatching(/git tracks have changed.*unread.conf/) });
  write('unread.conf', 'a');
  chmodSync(join(cwd, 'unread.conf'), 0o755);
  expect((await verify()).code).toBe(1);
  chmodSync(join(cwd, 'unread.conf'), 0o644);
  mkdirSync(join(cwd, 'settings'));
  write('settings/prod.json', '{}');
  expect((await verify()).code).toBe(0);
  git('add settings');
  expect((await verify()).code).toBe(1);
  rmSync(join(cwd, '.git'), { recursive: true });
  expect(await verify()).toMatchObject({ code: 1, out: expect.stringContaining('cannot be compared') });
});
