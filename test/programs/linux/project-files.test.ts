import { execFileSync } from 'node:child_process';
import { chmodSync, globSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { register } from '../../../src/cluster/registry/registry.ts';
import { defineSystem, replay } from '../../../src/library/node.ts';
import { firedrill } from '../../support/firedrill.ts';
import { scratch } from '../../support/scratch.ts';
import { IDLE, needs } from './kit.ts';

needs();
afterAll(() => register());

async function printedIn(root: string, script: string): Promise<readonly string[]> {
  const clients = { test: { command: ['sh', '-c', script] } };
  const run = await replay(
    defineSystem({ root, services: { idle: IDLE }, clients, faults: [], finalRestart: false }),
    1,
  );
  return run.logs('test');
}

it('a private file stays private, and the umask leaves no trace in the others', async () => {
  const modes = { key: 0o600, fixed: 0o400, loose: 0o664, tight: 0o640, tool: 0o750, secrets: 0o700, shared: 0o775 };
  const root = scratch({ key: '', fixed: '', loose: '', tight: '', tool: '', 'secrets/a': '', 'shared/a': '' });
  for (const [name, mode] of Object.entries(modes)) chmodSync(join(root, name), mode);
  const printed = await printedIn(root, `stat -c %a . ${Object.keys(modes).join(' ')}`);
  expect(printed.join(' ')).toBe('755 600 400 644 644 755 700 755');
});

it('a link stays a link, without the real place of the project', async () => {
  const root = scratch({ 'v1/file': 'one\n' });
  symlinkSync('v1', join(root, 'current'));
  symlinkSync(join(root, 'v1/file'), join(root, 'absolute'));
  const script = 'readlink current absolute; echo two >>absolute; mv current former; readlink former; cat former/file';
  expect(await printedIn(root, script)).toEqual(['v1', '/app/v1/file', 'v1', 'one', 'two']);
});

it('a bundle brings its modes and links to a checkout that lacks them', async () => {
  const library = JSON.stringify(join(import.meta.dirname, '../../../src/library/node.ts'));
  const definition = { services: { n1: { command: ['./node'] } }, faults: [], finalRestart: false, requireWork: false };
  const root = scratch({
    'secrets/key': '',
    'node.c': `#include <sys/stat.h>
      int is_private(char *path) { struct stat status; return !stat(path, &status) && !(status.st_mode & 077); }
      int main(void) {
        char text[99];
        usleep(700000);
        if (is_private("secrets") && is_private("secrets/key") && readlink("current", text, 99) > 0) abort();
        pause();
      }`,
  });
  const config = join(root, 'firedrill.config.mjs');
  writeFileSync(
    config,
    `import { defineSystem } from ${library}; export default defineSystem(${JSON.stringify(definition)});`,
  );
  execFileSync('cc', ['-w', '-include', 'stdlib.h', '-include', 'unistd.h', '-o', 'node', 'node.c'], { cwd: root });
  chmodSync(join(root, 'secrets'), 0o700);
  chmodSync(join(root, 'secrets/key'), 0o600);
  symlinkSync('secrets', join(root, 'current'));
  const words = ['--seeds', '1', '--jobs', '1', '--reports', join(root, 'reports'), '--bundle', '--config', config];
  const ran = await firedrill('run', ...words);
  const [bundle] = globSync(join(root, 'reports/runs/*.json'));
  expect(bundle, ran.out + ran.err).toBeDefined();
  chmodSync(join(root, 'secrets'), 0o755);
  chmodSync(join(root, 'secrets/key'), 0o644);
  rmSync(join(root, 'current'));
  const { code, out, err } = await firedrill('replay', bundle!, '--config', config);
  expect([code, out], err).toEqual([1, expect.stringContaining('exactly reproduced')]);
});
