/** The real files that a bundle lists, the pack beside it, and what a replay says when it differs. */

import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { appendFileSync, cpSync, existsSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { zipSync } from 'fflate';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { differingCallLines, packedCalls } from '../../src/campaign/settle/differing-call.ts';
import { fillPack } from '../../src/campaign/storage/pack/pack.ts';
import { isPackable } from '../../src/campaign/storage/pack/packable.ts';
import { register } from '../../src/cluster/registry/registry.ts';
import { declareSecret } from '../../src/plan/secrets/masking.ts';
import { CallResults } from '../../src/sim/call-results.ts';
import { compiled, needs } from '../programs/linux/kit.ts';
import { firedrill } from '../support/firedrill.ts';
import { scratch } from '../support/scratch.ts';

const original = compiled({});
const SECRET = 'Zq81xKp02LmWv77';
const KEY = `-----BEGIN PRIVATE KEY-----\n${'MIIEvQIBADANBgkqhkiG9w0BAQEFAASC'.repeat(2)}\n`;
// It reads `late` only after a restart, so the run without faults does not show that file.
const NODE = `#include <dirent.h>
  #include <fcntl.h>
  #include <stdlib.h>
  #include <unistd.h>
  int answer(void);
  int main(void) {
    char text[99];
    readdir(opendir("plugins"));
    read(open("settings", 0), text, sizeof text);
    if (access("started", 0) == 0) { open("late", 0); if (answer()) abort(); }
    creat("started", 0644);
    sync();
    pause();
  }`;
const DEFINITION = {
  faults: [],
  finalRestart: false,
  requireWork: false,
  services: { n1: { command: ['./start.sh'], tools: ['sh', './node'] } },
  strikes: [{ fault: 'process.crash', host: 'n1', atMs: 600 }],
  durationMs: 2_000,
};

function buildLibrary(folder, answer) {
  writeFileSync(join(folder, 'answer.c'), `int answer(void) { return ${answer}; }`);
  execFileSync('cc', ['-shared', '-fPIC', '-o', 'libanswer.so', 'answer.c'], { cwd: folder });
}

const configIn = (folder) => ['--config', join(folder, 'firedrill.config.mjs')];
const bundleIn = (folder) => globSync(join(folder, 'reports/runs/*.json'))[0];
const packedIn = (folder, file) =>
  join(folder, 'reports/runs/pack', hash('sha256', readFileSync(join(original, file))));

/** As a checkout with CI's reports would be. */
function elsewhere() {
  const folder = scratch();
  cpSync(original, folder, { recursive: true });
  return folder;
}

const replayIn = (folder, ...words) => firedrill('replay', bundleIn(folder), ...words, ...configIn(folder));

afterAll(() => register());

describe.skipIf(!needs())('a pack', () => {
  beforeAll(async () => {
    const library = JSON.stringify(join(import.meta.dirname, '../../src/library/node.ts'));
    const config = `import { defineSystem } from ${library}; export default defineSystem(${JSON.stringify(DEFINITION)});`;
    const files = { 'firedrill.config.mjs': config, 'node.c': NODE, settings: 'a = 1', late: 'b' };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(original, name), text);
    writeFileSync(join(original, 'start.sh'), '#!/bin/sh\nexec ./node\n', { mode: 0o755 });
    mkdirSync(join(original, 'plugins'));
    buildLibrary(original, 1);
    execFileSync('cc', ['-w', '-o', 'node', 'node.c', '-L.', '-lanswer', '-Wl,-rpath,/app'], { cwd: original });
    const words = ['--seeds', '1', '--jobs', '1', '--reports', join(original, 'reports'), ...configIn(original)];
    const { out, err } = await firedrill('run', ...words, '--bundle');
    expect(bundleIn(original), out + err).toBeDefined();
  });

  it('holds the programs and libraries among the files that the bundle lists', () => {
    const [{ files }] = JSON.parse(readFileSync(bundleIn(original), 'utf8')).files;
    const isPacked = (path) => existsSync(join(dirname(bundleIn(original)), 'pack', files[path].digest.slice(7)));
    const ofSystem = Object.keys(files).filter((path) => /\/(libc\.so\.6|ld-linux-x86-64\.so\.2)$/.test(path));
    expect(ofSystem.map(isPacked)).toEqual([true, true]);
    const ofProject = ['node', 'libanswer.so', 'start.sh', 'settings', 'late'].map((name) => `/app/${name}`);
    expect(ofProject.map(isPacked)).toEqual([true, true, false, false, false]);
  });

  it('replays a failure where its programs were never built', async () => {
    const folder = elsewhere();
    for (const name of ['node', 'libanswer.so', 'plugins']) rmSync(join(folder, name), { recursive: true });
    const { code, out, err } = await replayIn(folder);
    expect([code, out], err).toEqual([1, expect.stringMatching(/exactly reproduced: hash/)]);
    expect(err).toContain('Replaying a pack runs its programs');
  });

  it('lets accept run a failure where the programs were never built', async () => {
    const folder = elsewhere();
    for (const name of ['node', 'libanswer.so']) rmSync(join(folder, name));
    const words = [bundleIn(folder), '--reason', 'r', '--force', ...configIn(folder)];
    const { code, out, err } = await firedrill('accept', ...words);
    expect([code, err], out).toEqual([0, expect.stringContaining('Replaying a pack runs its programs.')]);
    expect(readFileSync(join(folder, 'firedrill.accepted.yaml'), 'utf8')).toContain('INV-NO-EXCEPTION');
  });

  it('does not hide a fix', async () => {
    const folder = elsewhere();
    buildLibrary(folder, 0);
    const both = await replayIn(folder, '--runs', '2');
    expect(both.out).toMatch(/^[^\n]*: passed\n.*THIS BUILD GIVES ANOTHER RUN.*on the programs of the bundle's pack/s);
    expect(both.err).toMatch(
      /With --pack it runs.*the first run here .* has passed.*only after `corpus add`.*the retest needs about 2 runs/s,
    );
    const packed = JSON.parse((await replayIn(folder, '--pack', '--json')).out);
    expect(packed).toMatchObject({ reproduced: true, fromPack: ['/app/libanswer.so'] });
    const own = JSON.parse((await replayIn(folder, '--no-pack', '--json', '--runs', '2')).out);
    const once = await replayIn(folder, '--json', '--runs', '1');
    expect(once.err).toMatch(/first differ at system call \d+:\n {2}recording: .*\n {2}replay: /);
    const single = JSON.parse(once.out);
    for (const { verdict, onPack } of [own, single]) expect([verdict, onPack]).toEqual(['passed', undefined]);
  });

  it('lets corpus add measure a bug that is fixed already', async () => {
    const folder = elsewhere();
    buildLibrary(folder, 0);
    const words = ['--corpus', join(folder, 'corpus'), '--runs', '2', '--jobs', '1', ...configIn(folder)];
    const { code, out, err } = await firedrill('corpus', 'add', bundleIn(folder), '--note', 'n', ...words);
    expect([code, out], err).toEqual([
      0,
      expect.stringContaining("2 of 2 variations fail on the programs of the bundle's pack"),
    ]);
    expect(err).toContain('Replaying a pack runs its programs');
  });

  it('is refused when a file in it is damaged', async () => {
    const folder = elsewhere();
    rmSync(join(folder, 'node'));
    writeFileSync(packedIn(folder, 'node'), 'other bytes');
    const { code, err } = await replayIn(folder);
    expect([code, err]).toEqual([64, expect.stringContaining('this copy of /app/node in the pack is damaged')]);
  });

  it('is repaired by the next bundle, which also removes what a killed process has left', () => {
    const folder = elsewhere();
    const [place, real] = [packedIn(folder, 'node'), join(folder, 'node')];
    const left = [2 ** 30, process.ppid].map((pid) => `${place}.unfinished-${pid}`);
    for (const path of [place, ...left]) writeFileSync(path, 'cut');
    const contents = () => new Map([[`sha256:${basename(place)}`, { path: '/app/node', real }]]);
    fillPack(dirname(place), { contents } as never);
    expect([readFileSync(place).equals(readFileSync(real)), ...left.map(existsSync)]).toEqual([true, false, true]);
  });

  it('has a recording that says when a program was built again', async () => {
    const folder = elsewhere();
    expect((await replayIn(folder, '--logs')).out).not.toContain('another build');
    buildLibrary(folder, 0);
    expect((await replayIn(folder, '--logs')).out).toMatch(/another build: \S+libanswer\.so has changed since\.\n/);
  });

  it('has a recording that says when the config has changed', async () => {
    const folder = elsewhere();
    appendFileSync(join(folder, 'firedrill.config.mjs'), '// louder');
    expect((await replayIn(folder, '--logs')).out).toMatch(/another build: \S+config\.mjs has changed since\.\n/);
  });

  it('names the file that it lacks as the cause of another run', async () => {
    const folder = elsewhere();
    writeFileSync(join(folder, 'settings'), 'a = 1000');
    const { code, out, err } = await replayIn(folder, '--runs', '1');
    expect(err).toContain("/app/settings, which the bundle's run has read, has other contents here");
    expect(err).toMatch(/recording: .* read\(\d<\/app\/settings>, ""\.{3}, \d+\) = 5/);
    expect([code, out]).toEqual([1, expect.not.stringContaining('nondeterminism')]);
  });
});

const zipOf = (name, text) => Buffer.from(zipSync({ [name]: Buffer.from(text) }));
/** The count of members stands 14 bytes before the end. */
const withoutCount = (zip) => zip.fill(0, zip.length - 14, zip.length - 10);
const twice = zipSync({ 'a.txt': Buffer.from(`login: ${SECRET}`), 'b.txt': Buffer.from('x') });
const withOneName = Buffer.from(Buffer.from(twice).toString('latin1').replaceAll('b.txt', 'a.txt'), 'latin1');

it.each([
  [true, '/app/server', '\x7fELF code that names -----BEGIN PRIVATE KEY-----\0'],
  [false, '/app/server', `\x7fELF ${KEY}`],
  [false, '/app/server', `\x7fELF ${SECRET}`],
  [true, '/app/lib/a.jar', zipOf('A.class', 'code')],
  [false, '/app/lib/a.jar', zipOf('application.yaml', `login: ${SECRET}`)],
  [false, '/app/lib/a.jar', zipOf('lib/b.jar', zipOf('server.p12', Buffer.from('30820a4e02010330', 'hex')))],
  [false, '/app/lib/a.jar', withoutCount(zipOf('a.yaml', `login: ${SECRET}`))],
  [false, '/app/lib/a.jar', withOneName],
  [false, '/app/lib/a.jar', 'PK\x03\x04 cut off'],
  [false, '/app/start.sh', '#!/bin/sh\nexec server'],
  [false, '/usr/bin/start.sh', '#!/bin/sh\nexec server'],
  [false, '/usr/local/bin/start.sh', '#!/bin/sh\nexec server'],
  [false, '/app/server.conf', 'port = 1'],
  [false, '/app/conf/logging.properties', 'a=b'],
  [false, '/app/venv/lib/python3.15/site-packages/store/settings.py', 'a = 1'],
  [false, '/usr/share/server/server.conf', 'port = 1'],
  [false, '/etc/server/server.conf', 'port = 1'],
])('a pack takes a file (%s): %s, case %#', (expected, path, bytes) => {
  declareSecret('API_KEY', SECRET);
  expect(isPackable(path, path, Buffer.from(bytes))).toBe(expected);
});

it.skipIf(!existsSync('/var/lib/dpkg/status'))("a pack takes the distribution's script, unless it was edited", () => {
  const script = readFileSync('/usr/bin/ldd');
  const edited = Buffer.concat([script, Buffer.from('# more')]);
  expect([script, edited].map((bytes) => isPackable('/usr/bin/ldd', '/usr/bin/ldd', bytes))).toEqual([true, false]);
});

it("a pack takes the text of a JDK's own folder", () => {
  const file = join(scratch({ 'bin/java': '' }), 'conf/security/java.security');
  expect(isPackable('/opt/jdk/conf/security/java.security', file, Buffer.from('a=b'))).toBe(true);
});

describe('two runs', () => {
  function runWith(...calls) {
    const results = new CallResults();
    results.nameOf = () => 'read';
    for (const [at, [result, hashBefore = 0]] of calls.entries())
      results.add(1_000 * (at + 1), 1, 7, 0, result, hashBefore);
    return { result: {}, ...packedCalls({ calls: { results, hosts: ['n1', 'n2'] } }) };
  }

  it('are told apart at their first differing call', () => {
    expect(differingCallLines(runWith([1], [40], [3]), runWith([1], [-11], [4]))).toEqual([
      'The two runs first differ at system call 2:',
      '  first run: at 0.002000 s, thread 7 of n2 calls read, which returns 40',
      '  second run: at 0.002000 s, thread 7 of n2 calls read, which fails with EAGAIN',
    ]);
    expect(differingCallLines(runWith([1]), runWith([1], [2]))[1]).toBe('  first run: has ended');
  });

  it('are told apart where only their bytes differ', () => {
    expect(differingCallLines(runWith([1], [2, 5]), runWith([1], [2, 6]))[0]).toMatch(
      /call 2, which has the same result/,
    );
  });
});
