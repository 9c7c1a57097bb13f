import { spawn, spawnSync } from 'node:child_process';
import { appendFileSync, chmodSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { CALL_NUMBERS } from '../../../../src/programs/linux/tracing/call-names.ts';
import { inProcess } from '../../../support/in-process.ts';
import { sweep } from '../../../support/sweep.ts';
import { userProject } from '../../../support/user-project.ts';
import { compiled } from '../kit.ts';

const tools = compiled({ forbid: ['forbid.c'], cases: ['cases.c'] });
const MAIN = join(import.meta.dirname, '../../../../src/cli/main.ts');

function project(server: string, more = ''): string {
  const folder = userProject({
    'server.sh': `#!/bin/sh\n${server}\nexec sleep infinity\n`,
    changing: '0000',
    'firedrill.config.js': `import { writeFileSync } from 'node:fs';
      import { defineSystem } from 'firedrill/node';
      let runs = 1000;
      export default defineSystem({ services: { db: { command: ['./server.sh'], mounts: ['${tools}'] } }, durationMs: 2000, ${more} });`,
  });
  chmodSync(join(folder, 'server.sh'), 0o755);
  return folder;
}

it('a replay prints system calls, exports files at a moment, and names a changed executable', async () => {
  const folder = project(
    'cat changing >copy; echo early >data; sleep 1; echo late >data',
    "faults: [], atEnd: ({ fail }) => fail('always')",
  );
  const found = await inProcess(folder, 'explore', '--reports', 'reports', '--json');
  expect(found.code).toBe(1);
  const { out } = await inProcess(folder, 'replay', '--strace', '--until', '500ms', '--export', 'reports/files');
  expect(out).toMatch(/^0\.\d{6} db \[1000\] write\(1<\/app\/data>, "early\\n", 6\) = 6$/m);
  expect(out).not.toContain('"late\\n"');
  expect(out).toContain('STOPPED at 0.500000 s');
  expect(readFileSync(join(folder, 'reports/files/db/app/data'), 'utf8')).toBe('early\n');
  expect((await inProcess(folder, 'replay', '--export', 'reports/files')).code).toBe(64);
  appendFileSync(join(folder, 'changing'), '1');
  expect((await inProcess(folder, 'replay')).err).toContain(
    "/app/changing, which the bundle's run has read, has other contents",
  );
  appendFileSync(join(folder, 'server.sh'), '# changed\n');
  expect((await inProcess(folder, 'replay')).err).toMatch(
    /\/app\/server\.sh differs from the bundle's: it was sha256:/,
  );
});

it('a failure that does not replay exits with 3, and shows the first differing call', async () => {
  const folder = project(
    'head changing',
    "faults: [], atEnd({ fail }) { writeFileSync('changing', String(runs++)); fail('always'); }",
  );
  const { code, out, err } = await inProcess(folder, 'explore');
  expect(out + err).toMatch(/first differ at system call \d+:\n.* read\(3<\/app\/changing>, "100\d"/);
  expect(code).toBe(3);
});

function without(call: string, server = '') {
  const words = [`${CALL_NUMBERS.get(call)}`, process.execPath, MAIN, 'explore', '--seeds', '1', '--jobs', '1'];
  const env = { ...process.env, FIREDRILL_EMULATE: '0' };
  return spawnSync(join(tools, 'forbid'), words, { cwd: project(server), env, encoding: 'utf8' });
}

it.each(sweep(['ptrace', 'bind'], ['ptrace', 'bind', 'memfd_create', 'process_vm_readv']))(
  'where %s is forbidden, the exit code is 64 with the remedy',
  (call) => {
    const { status, stderr } = without(call);
    expect(stderr).toMatch(new RegExp(`${call}.*seccomp=unconfined`, 's'));
    expect(status).toBe(64);
  },
);

it.each([
  ['does not need it runs', '', 0],
  ['dies of it has no verdict', 'echo error: io_uring is not available; exit 1', 64],
])('where io_uring is forbidden, a program that %s', (_, server, code) => {
  const { status, stderr } = without('io_uring_setup', server);
  expect(stderr).toMatch(/takes away io_uring_setup\..*seccomp=unconfined/s);
  expect(status, stderr).toBe(code);
});

it('no program outlives a firedrill that is killed', async () => {
  // Every real process has the same command line, so they are known by what they have mapped.
  const running = () =>
    spawnSync('sh', ['-c', `grep -ls ${tools}/cases /proc/[0-9]*/maps`], { encoding: 'utf8' }).stdout.split('\n')
      .length - 1;
  const cwd = project(`${tools}/cases append_for_ever & sleep 1; ${tools}/cases spin`);
  const child = spawn(process.execPath, [MAIN, 'explore'], { cwd, stdio: 'ignore' });
  onTestFinished(() => void child.kill('SIGKILL'));
  await expect.poll(running, { timeout: 120_000, interval: 200 }).toBe(2);
  child.kill('SIGKILL');
  await expect.poll(running, { timeout: 60_000 }).toBe(0);
});
