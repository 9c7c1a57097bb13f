import { execFileSync } from 'node:child_process';
import { chmodSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { defineSystem, replay } from '../../../src/library/node.ts';
import { quoted } from '../../../src/programs/linux/call-log.ts';
import { crashIn } from '../../../src/programs/linux/last-words.ts';
import { scratch } from '../../support/scratch.ts';
import { compiled, IDLE } from './kit.ts';

const root = compiled({ corners: ['corners.c'] });
const inC = (name) => ({ command: ['./corners', name] });
const script = (text) => ({ command: ['sh', '-c', text] });
const system = (db, more = {}) => defineSystem({ root, services: { db }, faults: [], durationMs: 100, ...more });
const printedBy = async (test) => (await replay(system(IDLE, { clients: { test } }), 1)).logs('test');

it.each([
  'named_semaphore',
  'races',
  'killed_in_call',
  'sparse_file',
  'odd_arguments',
  'descriptors',
  'handshake',
  'option_values',
])('%s prints the same on real Linux and in the simulation', async (name) => {
  const real = execFileSync(join(root, 'corners'), [name], { cwd: scratch(), encoding: 'utf8' });
  expect(await printedBy(inC(name))).toEqual(real.trimEnd().split('\n'));
});

it('a file stays open until the call that waits on it has ended', async () => {
  expect(await printedBy(inC('closed_while_waiting'))).toEqual(['send = 1', 'read = 1', 'send: EPIPE']);
});

it('a server that listens on 0.0.0.0 is reached from another host', async () => {
  const clients = { test: { command: ['bash', '-c', 'head -1 </dev/tcp/db/80'] } };
  expect((await replay(system(inC('any_address'), { clients }), 1)).logs('test')).toEqual(['hello']);
});

it('what was synced survives a power loss, whatever happened to its links and mappings', async () => {
  const defined = system(inC('synced'), { strikes: [{ fault: 'host.power-loss', host: 'db', atMs: 300 }] });
  const lines = [];
  for (let seed = 1; seed <= 10; seed++) lines.push(...(await replay(defined, seed)).logs('db'));
  expect(lines.length).toBe(100);
  expect(lines.filter((line) => !line.endsWith(' kept'))).toEqual([]);
});

it('a store through a mapping survives a crash while a write error is armed', async () => {
  const strikes = [
    { fault: 'disk.write-error', host: 'db', atMs: 200 },
    { fault: 'process.crash', host: 'db', atMs: 300 },
  ];
  expect((await replay(system(inC('stored'), { strikes }), 1)).logs('db')).toEqual(['holds 0', 'holds 1', 'holds 2']);
});

it("the project's files keep their inodes and modes, and its links to installed executables work", async () => {
  const folder = scratch({ 'a/b/c/d/e/f/g/file': '', 'old/run': '#!/app/shell\necho runs' });
  chmodSync(join(folder, 'old/run'), 0o755);
  symlinkSync('/bin/sh', join(folder, 'shell'));
  expect(await printedBy({ ...script('rm -r a; mv old new; new/run'), root: folder })).toEqual(['runs']);
});

it('--strace leaves the letters of a secret as the masking knows them', () => {
  expect(quoted(Buffer.concat([Buffer.from('Grüße"\n'), Buffer.of(0xff, 0xc2, 0x9b)]))).toBe(
    String.raw`"Grüße\"\n\377\302\233"`,
  );
});

it.each([
  ['TimeoutError: timed out', 'ETIMEDOUT'],
  ['RemoteDisconnected: Remote end closed connection without response', 'ECONNRESET'],
])('%s is an error of a connection', (error, code) => {
  expect(crashIn(['Traceback (most recent call last):', error], { code: 1, signal: '' }).code).toBe(code);
});

it('a crash below a start script fails the run', async () => {
  const db = script(`[ -e once ] && exec sleep infinity; : >once; sh -c 'kill -SEGV $$'; exit $?`);
  expect(await replay(system(db), 1)).toMatchObject({ verdict: 'failed', reason: expect.stringMatching(/SIGSEGV/) });
});

it.each([
  ['sleep infinity &', /left processes in the background/],
  ["sh -c 'sleep infinity & exit 3' & wait $!; true", /a program that it had started exited with 3/],
  ['sleep --wrong', /before any fault.*unrecognized option/],
  ['no-such-server', /exits with 127.*not found/],
])('the service `%s` is bad input', async (text, message) => {
  await expect(replay(system(script(text)), 1)).rejects.toMatchObject({
    code: 'bad-input',
    message: expect.stringMatching(message),
  });
});

it('a false assertion does not stay in the buffer of stdio', async () => {
  const run = await replay(system(inC('buffered_assertion')), 1);
  expect(run).toMatchObject({ verdict: 'failed', reason: expect.stringContaining('fact') });
});

const ENDLESS = { command: ['cat', '/dev/zero'] };
const endlessInNode = () =>
  scratch({ 'main.js': "for (let count = 0; count < 70; count++) process.stdout.write('.'.repeat(1 << 20));" });

it.each([
  ['a binary', () => system(ENDLESS)],
  ['a Node program', () => system({ entry: join(endlessInNode(), 'main.js') }, { root: undefined })],
  ['an adapter', () => system(IDLE, { workload: { kind: 'log', adapter: ENDLESS } })],
])('an endless line of %s makes the run inconclusive', async (_, define) => {
  const reason = expect.stringContaining('prints a line of more than 64 MiB');
  expect(await replay(define(), 1)).toMatchObject({ verdict: 'inconclusive', reason });
});
