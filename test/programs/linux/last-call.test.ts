import { execFileSync } from 'node:child_process';
import { copyFileSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { firedrillIn } from '../../support/firedrill.ts';
import { projectOf } from './code/kit.ts';
import { compiled } from './kit.ts';
import { lightKvStore } from './kv-store.ts';

const builds = compiled({ adapter: ['kv-adapter.c'] });

it('the log of CI has a failed start once, with its status and the call that has failed', { timeout: 300_000 }, () => {
  const whole = readFileSync(new URL('../../fixtures/linux/c/kv.c', import.meta.url), 'utf8');
  const source = whole
    .replace(/setsockopt\(.*SO_REUSEADDR.*/, '')
    .replace('listen(listener, 64)) return 1', 'listen(listener, 64)) return perror("zorblax"), 1');
  const strikes = [{ fault: 'process.crash', host: 'n1', atMs: 100 }];
  const project = projectOf(
    { ...lightKvStore('.', 'kv'), faults: [], strikes, finalRestart: false },
    { 'kv.c': source },
  );
  execFileSync('cc', ['-g', '-DSKIPS=0', '-o', 'kv', 'kv.c'], { cwd: project });
  copyFileSync(join(builds, 'adapter'), join(project, 'adapter'));
  vi.stubEnv('CI', 'true').stubEnv('FIREDRILL_PUBLISH_TEXT', undefined);
  onTestFinished(() => void vi.unstubAllEnvs());
  const { code, out, err } = firedrillIn(project, 'run', 'kv-swarm', '--seed', '1', '--jobs', '1');
  expect(code, out + err).toBe(1);
  expect(out).toMatch(
    /n1 +bind fails: EADDRINUSE, .*SO_REUSEADDR.*kv\.c:\d+\n.*n1 +fails with exit code 1: "\[withheld\]"/s,
  );
  expect((out + err).match(/n1 failed|n1 exited|did not come back/g)).toHaveLength(1);
  expect(out + err).not.toContain('zorblax');
});
