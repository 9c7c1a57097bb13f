import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { appendFileSync, cpSync, globSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished, vi } from 'vitest';
import { inProcess } from '../../support/in-process.ts';
import { userProject } from '../../support/user-project.ts';
import { FIXTURE, needsNamespaces, repeat } from './kit.ts';

needsNamespaces();

const PASSWORD = 'Zq7-hunter-Xk29pLw';

it('confirms a lost write, tells the text report, and leaves a folder that needs no firedrill', {
  timeout: 600_000,
}, async () => {
  const project = userProject();
  cpSync(FIXTURE, project, { recursive: true });
  vi.stubEnv('SYNC', 'no');
  vi.stubEnv('STORE_PASSWORD', PASSWORD);
  onTestFinished(() => void vi.unstubAllEnvs());
  expect((await inProcess(project, 'run', 'one-set-swarm', '--seed', '1')).code).toBe(1);
  const report = async (): Promise<string> => (await inProcess(project, 'report', '--format', 'text')).out;
  expect(await report()).toMatch(
    /has not tried this failure on real processes.*npx firedrill confirm \S+ --out FOLDER/s,
  );

  const words = 'confirm --runs 1 --controls 1 --disk model --out repeat --json'.split(' ');
  const { code, out, err } = await inProcess(project, ...words);

  expect(code, out + err).toBe(1);
  expect(JSON.parse(out)).toMatchObject({
    isConfirmed: true,
    disk: 'model',
    notPlayed: [expect.stringMatching(/^\d+ of the plan's \d+ faults, without which/)],
    runs: { count: 1, same: 1 },
    controls: { count: 1, same: 0, other: 0 },
  });
  expect(await report()).toMatch(
    /was a model.*1 of 1 real run had the same failure.*CONFIRMED.*The folder repeat repeats/s,
  );
  expect((await inProcess(project, ...words)).err).toContain('--out repeat is not empty');
  const files = globSync(join(project, 'repeat/**')).filter((path) => statSync(path).isFile());
  const published = files.map((path) => readFileSync(path, 'utf8')).join('');
  expect(published).toContain('"lastCall":"write of values"');
  for (const secret of [PASSWORD, 'unlisted-argument', project]) expect(published).not.toContain(secret);

  // A changed program gives another run, which is played. Ctrl-C ends the runs, and gives no verdict.
  appendFileSync(join(project, 'server.mjs'), "setTimeout(() => console.log('rebuilt'), 1);\n");
  const temporary = join(project, 'temporary');
  mkdirSync(temporary);
  const main = join(import.meta.dirname, '../../../src/cli/main.ts');
  const child = spawn(process.execPath, [main, 'confirm', '--runs', '99', '--disk', 'model'], {
    cwd: project,
    env: { ...process.env, TMPDIR: temporary },
  });
  onTestFinished(() => void child.kill('SIGKILL'));
  await once(child.stdout, 'readable');
  child.kill('SIGINT');
  const [printed, told, [exitCode]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]);
  expect(told).toMatch(/one-set has changed.*It still violates INV-WORKLOAD.*The real runs play this new run/s);
  expect(told).not.toContain('does not reproduce');
  expect([exitCode, printed.includes('CONFIRMED')]).toEqual([130, false]);
  expect(readdirSync(temporary).filter((name) => name.startsWith('firedrill-confirm'))).toEqual([]);

  // The same steps on a store that syncs.
  rmSync(join(project, 'node_modules'), { recursive: true });
  const fixed = await repeat(project, ['--disk', 'model'], { env: { SYNC: 'yes', STORE_PASSWORD: 'other' } }).ended;
  expect(fixed.out).toContain('0 of 1 real run had the same failure.\n');
  expect(fixed.out).not.toMatch(/refuted|fixed/i);
  expect(fixed.code).toBe(2);
});
