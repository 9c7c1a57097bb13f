import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, readFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { defineSystem, replay } from '../../../src/library/node.ts';
import { crashIn } from '../../../src/programs/linux/last-words.ts';
import { requireLinux } from '../../../src/system/programs/tracer.ts';
import { scratch } from '../../support/scratch.ts';
import { compiled, IDLE } from './kit.ts';

const root = compiled({ cases: ['cases.c'] });
const inC = (...words) => ({ command: ['./cases', ...words] });
const script = (text) => ({ command: ['bash', '-c', text] });
const system = (more) => defineSystem({ root, services: { idle: IDLE }, faults: [], ...more });
const asClient = (program, more = {}) => replay(system({ clients: { test: program }, ...more }), 1);

describe('determinism', () => {
  it('a seed decides the randomness, the addresses and the order of threads, in any folder', async () => {
    const elsewhere = join(scratch(), 'a/folder/with/a/much/longer/name');
    cpSync(root, elsewhere, { recursive: true });
    const clients = { test: inC('sources_of_chance') };
    const here = system({ clients });
    const [first, other] = [await replay(here, 1), await replay(here, 2)];
    const again = await replay(system({ clients, root: elsewhere }), 1);
    expect([again.hash, again.logs('test')]).toEqual([first.hash, first.logs('test')]);
    expect(first.logs('test')[1]).toMatch(/^1770372000\./);
    for (const line of [0, 2]) expect(other.logs('test')[line]).not.toBe(first.logs('test')[line]);
  });

  it('equal programs on hosts that boot together read different times', async () => {
    const clock = script('echo $EPOCHREALTIME; exec sleep infinity');
    const run = await replay(system({ services: { a: clock, b: clock }, durationMs: 100 }), 1);
    expect(new Set([...run.logs('a'), ...run.logs('b')]).size).toBe(4);
  });
});

describe('faults', () => {
  const lostAfter = async (fault) => {
    const defined = system({
      services: { db: inC('durability') },
      durationMs: 100,
      strikes: [{ fault, host: 'db', atMs: 200 }],
    });
    const lines = [];
    for (let seed = 1; seed <= 10; seed++) lines.push(...(await replay(defined, seed)).logs('db'));
    expect(lines.length).toBe(160);
    return [...new Set(lines.filter((line) => !line.endsWith(' new')))].sort();
  };

  it('a power loss takes only what was not synced, and a crash takes nothing', async () => {
    expect(await lostAfter('host.power-loss')).toEqual(['O_DIRECT old', 'map old', 'write old']);
    expect(await lostAfter('process.crash')).toEqual([]);
  });

  it.each([
    [false, ['new', 'old']],
    [true, ['new']],
  ])(
    'with orderedMetadata %s, a rename before the sync of another file leaves %j',
    async (orderedMetadata, expected) => {
      const script =
        '[ -e log ] && cat name || { echo new > next; sync next; mv next name; : > log; sync log; }; sleep 99';
      const db = { command: ['sh', '-c', script], files: { name: 'old\n' } };
      const defined = system({
        services: { db },
        faults: ['host.power-loss'],
        bootMs: 100,
        durationMs: 200,
        orderedMetadata,
      });
      const seen = [];
      for (let seed = 1; seed <= 6; seed++) seen.push(...(await replay(defined, seed)).logs('db'));
      expect([...new Set(seen)].sort()).toEqual(expected);
    },
  );

  it.each([
    ['disk.full', 'ENOSPC'],
    ['disk.fsync-error', 'EIO'],
    ['disk.write-error', 'EIO'],
  ])('%s gives %s', async (fault, errno) => {
    const services = { db: inC('append_for_ever') };
    const run = await replay(system({ services, durationMs: 100, strikes: [{ fault, host: 'db', atMs: 200 }] }), 1);
    expect(run.logs('db')).toContain(errno);
  });

  it('each host has its own clock', async () => {
    const clock = script('sleep 0.5; date +%s%3N; exec sleep infinity');
    const strikes = [{ fault: 'clock.step', host: 'a', atMs: 200 }];
    const run = await replay(system({ services: { a: clock, b: clock, c: clock }, strikes, durationMs: 100 }), 1);
    const [a, b, c] = ['a', 'b', 'c'].map((host) => Number(run.logs(host)[0]));
    expect(Math.abs(b - c)).toBeLessThan(3);
    expect(Math.abs(a - b)).toBeGreaterThan(3);
  });

  it('thread.delay holds a thread up at a call', async () => {
    const strikes = [{ fault: 'thread.delay', host: 'db', atMs: 0, forMs: 20_000 }];
    const run = await replay(system({ services: { db: inC('append_for_ever') }, strikes }), 1);
    expect(run.story).toMatch(/thread \d+ is delayed for [\d.]+ ms before its \w+/);
  });
});

describe('one world', () => {
  it('a script reaches a Node service by its name and through `localhost`, with its `env` and `files`', async () => {
    const folder = scratch({ 'echo.cjs': "require('net').createServer((each) => each.pipe(each)).listen(7)" });
    const text = 'for host in echo localhost; do exec 3<>/dev/tcp/$host/7; echo $WORD $(<given) >&3; head -1 <&3; done';
    const client = { ...script(text), env: { WORD: 'hello' }, files: { given: 'world' }, localhost: { 7: 'echo' } };
    const run = await asClient(client, { services: { echo: join(folder, 'echo.cjs') } });
    expect(run.logs('test')).toEqual(['hello world', 'hello world']);
  });

  it('a Node program starts its tools, with pipes and exit codes', async () => {
    const code = `require('child_process').execFile('sh', ['-c', 'tr a-z A-Z; exit 3'], (error, out) => console.log(error.code, out)).stdin.end('quiet')`;
    const folder = scratch({ 'parent.cjs': code });
    const run = await asClient({ entry: join(folder, 'parent.cjs'), root: folder, tools: ['sh'] });
    expect(run.logs('test')).toEqual(['3 QUIET']);
  });

  it('an upgrade stops the old command in order, and the new one finds its files', async () => {
    const db = {
      ...script('trap "echo kept >data; exit" TERM; sleep infinity & wait'),
      upgradeTo: ['sh', '-c', 'cat data; exec sleep infinity'],
    };
    expect((await replay(system({ services: { db }, durationMs: 500 }), 1)).logs('db')).toEqual(['kept', 'kept']);
  });
});

describe('when things go wrong', () => {
  it('a program reaches no real file, socket or process', async () => {
    const file = join(scratch({ real: 'unchanged' }), 'real');
    const server = createServer().listen(0, '127.0.0.1');
    const bystander = spawn('sleep', ['600']);
    onTestFinished(() => void (server.close() && bystander.kill()));
    await once(server, 'listening');
    const run = await asClient({
      ...inC('reach_out', file, `${server.address().port}`, `${bystander.pid}`),
      mounts: [file],
    });
    expect(run.logs('test')).toEqual([
      'mprotect: EACCES',
      'write = 7',
      'unlink = 0',
      'connect: ECONNREFUSED',
      'kill: ESRCH',
    ]);
    expect(readFileSync(file, 'utf8')).toBe('unchanged');
  });

  it('a refused or unknown call is named, with the executable that made it', async () => {
    const run = await asClient(script('exec ./cases unknown_calls'));
    expect(run.unsupported.map(({ site }) => site)).toEqual(['cases', 'cases']);
    expect(run.logs('test')).toEqual(['userfaultfd: ENOSYS', '9999: ENOSYS']);
    expect(run.unsupported.map(({ what }) => what).sort()).toEqual([
      'the system call 9999',
      'the system call userfaultfd',
    ]);
  });

  it('a program that dies of a refused call has no verdict', async () => {
    await expect(asClient(inC('needs_fanotify'))).rejects.toThrow(/fanotify_init is not simulated.*cannot watch/);
    // Without its word for it, the crash counts, and the call is a side note.
    const silent = await asClient(inC('needs_fanotify', 'silently'));
    expect([silent.verdict, silent.unsupported.length]).toEqual(['failed', 1]);
  });

  it.each([
    ['spin', 'inconclusive', /cases on test spins without a system call, at 0x[0-9a-f]+ in cases/],
    ['many_threads', 'inconclusive', /more than 1000 threads/],
    ['crash', 'failed', /SIGSEGV/],
  ])('%s makes the run %s', async (name, verdict, reason) => {
    vi.stubEnv('FIREDRILL_TURN_SECONDS', name === 'spin' ? '0.3' : '');
    onTestFinished(() => void vi.unstubAllEnvs());
    expect(await asClient(inC(name))).toMatchObject({ verdict, reason: expect.stringMatching(reason) });
  });

  it.each([
    [{ command: ['no-such-program'] }, /no-such-program is not in PATH/],
    [{ command: ['sleep 1'] }, /each argument as a word of its own/],
    [{ command: 'sleep' }, /clients\.test.*command: expected a list of words/],
    [{ command: [] }, /expected an executable/],
    [{ ...IDLE, entry: 'a.js' }, /either an entry or a `command`/],
    [{ command: ['./text'], files: { text: 'hello' } }, /neither a binary for Linux on x86-64 nor a script/],
    [{ command: ['./text'], files: { text: '#!/missing' } }, /interpreter/],
    [{ ...IDLE, mounts: ['/no/such/folder'] }, /nothing at \/no\/such\/folder/],
  ])('%j is bad input', async (program, message) => {
    await expect(asClient(program)).rejects.toMatchObject({
      code: 'bad-input',
      message: expect.stringMatching(message),
    });
  });

  it('another platform is bad input', () => {
    expect(() => requireLinux('darwin')).toThrow(/need Linux, and this is darwin.*guides\/emulation/s);
  });

  it.each([
    [
      ['panic: gap', '\t/go/src/runtime/panic.go:8 +0x2', '\t/src/raft/log.go:31 +0x1', '\t/src/raft/node.go:9'],
      'panic: gap',
      ['raft/log.go:31', 'raft/node.go:9'],
    ],
    [
      ["thread 'main' panicked at src/main.rs:2:5:", 'gap'],
      "thread 'main' panicked at src/main.rs:2:5: gap",
      ['src/main.rs:2'],
    ],
    [['Exception in thread "main" Gap', '\tat Log.add(Log.java:4)'], 'Exception in thread "main" Gap', ['Log.java:4']],
    [
      ['Traceback (most recent call last):', '  File "/app/a.py", line 9', '  File "/app/b.py", line 2', 'Gap'],
      'Gap',
      ['b.py:2', 'a.py:9'],
    ],
  ])('the stack of %j is read', (lines, error, frames) => {
    expect(crashIn(lines, { code: 2, signal: '' })).toEqual({
      error,
      code: '',
      names: [error],
      stackLines: expect.any(Array),
      frames,
      inFunction: expect.any(String),
      functions: expect.any(Array),
    });
    expect(crashIn(lines, { code: 137, signal: 'SIGKILL' })).toBeUndefined();
  });
});
