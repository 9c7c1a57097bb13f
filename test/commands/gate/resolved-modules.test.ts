/** `gate --verify` asks again what each request for a module leads to. No loaded file changes in any of these cases. */
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { sha256 } from '../../../src/commands/gate/attestation.ts';
import { inProcess } from '../../support/in-process.ts';
import { scratch } from '../../support/scratch.ts';
import { userProject } from '../../support/user-project.ts';

const FILES = {
  'src/store.cjs': `const fs = require('node:fs');
    require('early');
    if (fs.existsSync('started')) {
      for (const name of ['optional', './local', 'near', 'exported', './limits.json', './current.cjs', 'linked'])
        try { require(name); } catch {}
      import('imported').catch(() => {});
      fs.existsSync('/app/node_modules/marker');
    }
    fs.writeFileSync('started', '');
    setInterval(() => {}, 1000);`,
  'src/limits.json': '1',
  'src/one.cjs': '',
  'src/two.cjs': '',
  'node_modules/early/index.js':
    "require('./a'); require('./b'); require('#chosen'); try { require('extra'); } catch {}",
  'node_modules/early/package.json': '{"imports": {"#chosen": "./a.js"}}',
  'node_modules/early/a.js': '',
  'node_modules/early/b.js': '',
  'node_modules/near/index.js': '',
  'node_modules/exported/package.json': '{"exports": "./a.js"}',
  'node_modules/exported/a.js': '',
  'node_modules/exported/b.js': '',
  'firedrill.gate.yaml': 'version: 1\nname: g\nrandom: { runs: 1 }\n',
  'firedrill.config.js': `import { defineSystem } from 'firedrill/node';
    export default defineSystem({
      services: { a: new URL('./src/store.cjs', import.meta.url) },
      strikes: [{ fault: 'process.crash', host: 'a', atMs: 100 }],
      faults: [], durationMs: 500, timeoutMs: 3_000, requireWork: false, finalRestart: false,
    });`,
};

function projectWith(more: Record<string, string> = {}, current = 'one.cjs'): string {
  const folder = userProject({ ...FILES, ...more });
  symlinkSync(current, join(folder, 'src/current.cjs'));
  const linked = scratch({ 'package.json': '{"name": "linked"}', 'index.js': "require('./inner')", 'inner.js': '' });
  symlinkSync(linked, join(folder, 'node_modules/linked'));
  return folder;
}

it('an attestation does not hold once a module resolves to other code', { timeout: 300_000 }, async () => {
  const cwd = projectWith();
  const gate = await inProcess(cwd, ...'gate --commit a --jobs 1'.split(' '));
  expect(gate.code, gate.out + gate.err).toBe(0);
  const path = join(cwd, 'reports/gate/attestation.json');
  const problemsIn = async (folder: string): Promise<string[]> =>
    JSON.parse((await inProcess(folder, 'gate', '--verify', path, '--json')).out).problems.sort();
  expect(await problemsIn(projectWith({ 'node_modules/unrelated/index.js': '' }))).toEqual([]);
  const late = {
    'node_modules/optional/index.js': '',
    'node_modules/imported/index.js': '',
    'node_modules/marker': '',
    'node_modules/exported/package.json': '{"exports": "./b.js"}',
    'src/node_modules/near/index.js': '',
    'src/local.js': '',
    'src/limits.json': '2',
  };
  const problems = await problemsIn(projectWith(late, 'two.cjs'));
  expect(problems.map((text) => text.split(' ')[1])).toEqual([
    './current.cjs',
    './limits.json',
    './local',
    '/app/node_modules/marker',
    'exported',
    'imported',
    'near',
    'optional',
  ]);
  expect(problems.at(-1)).toBe('app: optional (require in /app/src/store.cjs) (resolved) on a: new');
  const early = { 'node_modules/early/package.json': '{"imports": {"#chosen": "./b.js"}}' };
  expect(await problemsIn(projectWith(early))).toEqual(['app: the resolved modules of a: changed']);

  const { sha256: _, ...older } = JSON.parse(readFileSync(path, 'utf8'), (key, value) =>
    /resolved|hasModules|marker|linked/.test(key) ? undefined : value,
  );
  writeFileSync(path, JSON.stringify({ ...older, sha256: sha256(JSON.stringify(older)) }));
  const { code, out } = await inProcess(projectWith(), 'gate', '--verify', path);
  expect([code, out]).toEqual([2, expect.stringContaining('run the gate again')]);
});
