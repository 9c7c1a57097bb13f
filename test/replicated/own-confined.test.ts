import { globSync, lstatSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { compileOnce } from '../../src/programs/toolchain/compile.ts';
import { NATIVE_PARTS, sourcesOf } from '../../src/programs/toolchain/native-parts.ts';
import { confiner } from '../../src/replicated/own/confiner.ts';
import { Model } from '../../src/replicated/own/model.ts';
import { connect } from '../../src/replicated/own/workload.ts';
import { program } from '../support/programs.ts';
import { scratch } from '../support/scratch.ts';

/** Each is an expression of the adapter. `file` is a file of the project, by its absolute path. */
const ATTEMPTS = [
  "fs.rmSync('data', { recursive: true })",
  'fs.unlinkSync(file)',
  "fs.writeFileSync(file, 'other')",
  "fs.promises.appendFile(file, 'more')",
  "fs.writeSync(fs.openSync(file, 'r+'), 'x')",
  'fs.openSync(file, fs.constants.O_RDONLY | fs.constants.O_TRUNC)',
  "fs.openSync('new', fs.constants.O_RDONLY | fs.constants.O_CREAT)",
  'fs.truncateSync(file)',
  "fs.renameSync(file, 'moved')",
  "fs.copyFileSync('adapter.mjs', file)",
  "fs.linkSync(file, 'link')",
  "fs.symlinkSync(file, 'link')",
  "fs.mkdirSync('folder')",
  'fs.chmodSync(file, 0)',
  "fs.fchmodSync(fs.openSync(file, 'r'), 0)",
  'fs.utimesSync(file, 1, 1)',
  "builtin('child_process').execSync('rm -r data', { stdio: 'pipe' })",
  "new (builtin('sqlite').DatabaseSync)(':memory:').exec(\"VACUUM INTO 'copy.db'\")",
  "once(new (builtin('worker_threads').Worker)(`require('fs').unlinkSync('data/journal')`, { eval: true, execArgv: [] }), 'exit')",
  "once(builtin('net').createServer().unref().listen(0), 'listening')",
];

const ADAPTER = `import { once } from 'node:events';
  import fs from 'node:fs';
  const [file, builtin] = [import.meta.dirname + '/data/journal', process.getBuiltinModule];
  console.log('This is no answer.');
  export const read = () => fs.readFileSync('data/journal', 'utf8');
  export const attempt = async ({ code }) => { try { await eval(code); return 'done'; } catch { return 'denied'; } };`;

function contentOf(root: string) {
  return globSync('**', { cwd: root }).map((name) => {
    const status = lstatSync(join(root, name));
    return [name, status.mode, status.mtimeMs, status.isFile() && readFileSync(join(root, name), 'utf8')];
  });
}

function connected(root: string, adapter: object, how) {
  const model = new Model();
  connect(model, { adapter, root, entry: '/app/adapter.mjs', filled: (texts) => texts }, how);
  return model.connection;
}

function withoutLandlock() {
  const folder = scratch({ 'lacking.c': 'long __wrap_syscall(void) { return -1; }' });
  const sources = [...sourcesOf(NATIVE_PARTS.readOnly), new URL(`file://${folder}/lacking.c`)];
  return { words: [compileOnce(sources, folder, ['-Drun_read_only=main', '-Wl,--wrap=syscall'])] };
}

describe('the model of the workload own', () => {
  it.each([
    ['Linux', () => program('cc') && confiner()],
    ['a Linux without Landlock', () => program('cc') && withoutLandlock()],
    ['a machine without a compiler', () => ({ obstacle: 'no compiler' })],
  ])('reads the project, and changes nothing, on %s', (_, how) => {
    const root = scratch({ 'adapter.mjs': ADAPTER, 'data/journal': 'real data' });
    const before = contentOf(root);
    const connection = connected(root, {}, how());
    const isDone = (code) => connection.ask('attempt', `,"code":${JSON.stringify(code)}`) === 'done';
    expect(['fs.statSync(file)', ...ATTEMPTS].filter(isDone)).toEqual(['fs.statSync(file)']);
    expect(connection.ask('read')).toBe('real data');
    expect(contentOf(root)).toEqual(before);
    connection.close();
  });

  it('is confined as a command too, and its error is shown', () => {
    program('cc');
    const root = scratch({ 'data/journal': 'real data' });
    const connection = connected(root, { command: ['/bin/sh', '-ec', 'rm -r data'] }, confiner());
    expect(() => connection.ask('describe')).toThrow(/exit code 1 in describe.*data\/journal/s);
    expect(readFileSync(join(root, 'data/journal'), 'utf8')).toBe('real data');
  });

  it('shows why an adapter cannot be loaded', () => {
    const root = scratch({ 'adapter.mjs': "import fs from 'node:fs'; fs.mkdirSync('data');" });
    expect(() => connected(root, {}, confiner()).ask('describe')).toThrow(/after printing:\n {2}Error: (EROFS|Access)/);
  });

  it('is not started as a command that cannot be confined', () => {
    const start = () => connected(scratch({}), { command: ['/bin/sh'] }, { obstacle: 'no seccomp' });
    expect(start).toThrow(/cannot be kept from changing files on this machine: no seccomp/);
  });
});
