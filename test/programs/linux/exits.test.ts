import { expect, it } from 'vitest';
import { defineSystem, explore, replay } from '../../../src/library/node.ts';
import { scratch } from '../../support/scratch.ts';
import { program } from '../node/programs.ts';
import { needs } from './kit.ts';

needs('bash');

const LISTENS = `import net from 'node:net'; net.createServer((socket) => socket.on('error', () => {})).listen(7);`;

const once = (script: string) => ({
  command: ['bash', '-c', `[ -e once ] || { : >once; ${script}; }; exec sleep 999`],
});

/** `db` connects to `peer` and never to `stranger`. It prints the line and exits after 12 s, in its first life only. */
function system(line: string, strike: object, givesUp: RegExp[] = []) {
  const script = `sleep 0.5; exec 3<>/dev/tcp/peer/7; sleep 11.5; echo "${line}"; exit 1`;
  return defineSystem({
    root: scratch(),
    services: {
      db: once(script),
      peer: program(LISTENS),
      stranger: { command: ['sleep', '999'] },
    },
    faults: [],
    strikes: [strike],
    logLines: { givesUp },
    durationMs: 14_000,
    requireWork: false,
    finalRestart: false,
  });
}

const CORRUPT = 'Error: CorruptLog';
const GONE = 'FATAL peer n2 went away: EOF';
const DECLARED = [/went away/, /lock was lost/, /FATAL timed out/, /clock went back/, /giving up/];

it.each([
  [CORRUPT, 'process.pause', 'stranger', 11_000, 900, 'failed'],
  [CORRUPT, 'net.partition', 'stranger', 11_000, 900, 'failed'],
  [GONE, 'process.crash', 'stranger', 11_500, 100, 'failed'],
  ['panic: connection reset', 'process.crash', 'stranger', 11_500, 100, 'failed'],
  [CORRUPT, 'process.pause', 'peer', 11_900, 10, 'failed'],
  [CORRUPT, 'clock.step', 'peer', 11_900, 10, 'failed'],
  [CORRUPT, 'process.pause', 'db', 9_000, 10, 'failed'],
  [CORRUPT, 'disk.full', 'db', 11_000, 900, 'failed'],
  [CORRUPT, 'process.crash', 'peer', 2_000, 100, 'failed'],
  ['FATAL entry 7 differs from that of the quorum', 'process.crash', 'peer', 11_500, 100, 'failed'],
  ['FATAL the clock went back', 'process.crash', 'stranger', 11_500, 100, 'failed'],
  ['FATAL block 7 lost', 'process.crash', 'peer', 2_000, 100, 'failed'],
  ['F0101 connection.cc:12] Check failed: sum', 'process.crash', 'peer', 2_000, 100, 'failed'],
  ['FATAL commit 7 is above op 5 after a timeout', 'process.crash', 'peer', 11_500, 100, 'failed'],
  ['FATAL commit 7 is above op 5 last_error=connection reset', 'process.crash', 'peer', 11_500, 100, 'failed'],
  ['panic: connection reset left commit 7 above op 5', 'process.crash', 'peer', 11_500, 100, 'failed'],
  ['panic: connection reset', 'process.crash', 'peer', 2_000, 100, 'failed'],
  ['Error: CorruptLog in connection-worker-2', 'process.crash', 'peer', 2_000, 100, 'failed'],
  [CORRUPT, 'net.partition', 'peer', 11_000, 900, 'failed'],
  [CORRUPT, 'process.crash', 'peer', 11_500, 100, 'failed'],
  [CORRUPT, 'process.pause', 'db', 11_000, 900, 'failed'],
  ['FATAL read: i/o timeout', 'host.power-loss', 'peer', 2_000, 100, 'passed'],
  ['panic: lock was lost', 'process.crash', 'peer', 2_000, 100, 'passed'],
  ['FATAL lock was lost', 'process.crash', 'peer', 2_000, 100, 'passed'],
  [GONE, 'process.crash', 'peer', 11_500, 100, 'passed'],
  ['panic: connection reset', 'process.crash', 'peer', 11_500, 100, 'passed'],
  ['FATAL timed out', 'host.power-loss', 'peer', 2_000, 100, 'passed'],
  ['giving up', 'net.partition', 'peer', 11_000, 900, 'passed'],
  ['giving up', 'process.pause', 'peer', 11_000, 900, 'passed'],
  ['FATAL the clock went back', 'clock.step', 'db', 11_000, 900, 'passed'],
])('%j after %s on %s at %i ms for %i ms has %s', async (line, fault, host, atMs, forMs, verdict) => {
  const outcome = await replay(system(line, { fault, host, atMs, forMs }, DECLARED), 1);
  expect(outcome.verdict, outcome.reason).toBe(verdict);
  if (verdict === 'failed') expect(outcome.reason).toContain(line);
});

it('a fatal exit after the loss of a peer fails without a declaration, and names the remedy', async () => {
  const outcome = await replay(system(GONE, { fault: 'process.crash', host: 'peer', atMs: 11_500, forMs: 100 }), 1);
  const line = 'logLines: { givesUp: [/went away: EOF/] }';
  expect(outcome).toMatchObject({ verdict: 'failed', reason: expect.stringContaining(line) });
});

it.each([
  ['the host whose lookup has failed', 'exit 1', 'sleep 999', 'passed'],
  ['the host whose name it was', 'sleep 999', `sleep 12.5; echo ${CORRUPT}; exit 1`, 'failed'],
])('an outage of DNS, and then an exit of %s', async (_, afterLookup, ofPeer, verdict) => {
  const defined = defineSystem({
    root: scratch(),
    services: { db: once(`sleep 12; : <>/dev/udp/peer/7 || ${afterLookup}`), peer: once(ofPeer) },
    faults: [],
    strikes: [{ fault: 'dns.failure', host: 'peer', atMs: 11_000, forMs: 30_000 }],
    logLines: { givesUp: [/Invalid argument/] },
    durationMs: 45_000,
    requireWork: false,
    finalRestart: false,
  });
  const outcome = await replay(defined, 1);
  expect(outcome.logs('db').join()).toContain('name resolution');
  expect(outcome.verdict, outcome.reason).toBe(verdict);
});

it('a signal to a child of another program excuses nothing', async () => {
  const killer = `import { spawn } from 'node:child_process';
    const child = spawn('sleep', ['99']);
    setTimeout(() => child.kill(), 1_000);
    setInterval(() => {}, 1_000);`;
  const defined = defineSystem({
    root: scratch(),
    services: { db: [once(`sleep 1.5; echo ${CORRUPT}; exit 1`), { entry: program(killer), tools: ['sleep'] }] },
    faults: [],
    durationMs: 3_000,
    requireWork: false,
  });
  expect((await replay(defined, 1)).reason).toContain(CORRUPT);
});

it('the end of the grace period of an earlier life excuses nothing', async () => {
  const [, , second] = once(`sleep 4.3; echo ${CORRUPT}; exit 1`).command;
  const defined = defineSystem({
    root: scratch(),
    services: { db: { command: ['bash', '-c', `[ -e first ] || { : >first; exec sleep 999; }; ${second}`] } },
    faults: [],
    strikes: [{ fault: 'process.terminate', host: 'db', atMs: 500, forMs: 4_000 }],
    durationMs: 8_000,
    requireWork: false,
  });
  expect((await replay(defined, 1)).reason).toContain(CORRUPT);
});

it('the summary has each excused line once, without its time', async () => {
  const script = `trap 'echo "10:00:0$((RANDOM % 10)) left $RANDOM"; exit 1' TERM; sleep 99 & wait`;
  const defined = defineSystem({
    root: scratch(),
    services: { db: { command: ['bash', '-c', script] } },
    faults: [],
    strikes: [{ fault: 'process.terminate', host: 'db', atMs: 500 }],
    durationMs: 1_000,
    requireWork: false,
  });
  const { exercised } = await explore(defined, { seeds: 3 });
  const line = expect.stringMatching(/^left \d+$/);
  expect(exercised.excusedLines).toEqual([{ reason: 'after a signal', line, count: 3 }]);
});

it('process.terminate reaches every host of its target', async () => {
  const node = { command: ['bash', '-c', 'echo starts; exec sleep 999'] };
  const defined = defineSystem({
    root: scratch(),
    services: { a: node, b: node, c: node },
    faults: [],
    strikes: [{ fault: 'process.terminate', host: 'majority', atMs: 500 }],
    durationMs: 3_000,
    requireWork: false,
    finalRestart: false,
  });
  const { logs } = await replay(defined, 1);
  expect(['a', 'b', 'c'].map((host) => logs(host).length).sort()).toEqual([1, 2, 2]);
});

it.runIf(needs('/usr/bin/python3')).each([
  ['a server', 'listener = socket.create_server(("", 7));', 'failed'],
  ['a client', '', 'passed'],
])('the fatal exit of %s under a script that goes on', async (_, listen, verdict) => {
  const script = `/usr/bin/python3 -Sc 'import socket, sys; ${listen} sys.exit("FATAL checksum mismatch")'`;
  const defined = defineSystem({
    root: scratch(),
    services: { db: once(script) },
    faults: [],
    durationMs: 1_000,
    requireWork: false,
    finalRestart: false,
  });
  const outcome = await replay(defined, 1);
  expect(outcome.logs('db').join()).toContain('FATAL checksum mismatch');
  expect(outcome.verdict, outcome.reason).toBe(verdict);
});

const SERVER = 'import socket; s = socket.create_server(("", 7));';
const python = (code: string) => `/usr/bin/python3 -Sc '${code}'`;

it.runIf(needs('/usr/bin/python3')).each([
  ['a programming error of any child', python('len(None)'), 'TypeError'],
  ['any error of a server', python(`${SERVER} int("x")`), 'ValueError'],
  ['an error code of a server', python(`${SERVER} print("bad entry"); raise SystemExit(3)`), 'bad entry'],
  ['a server that dies of a signal', python(`${SERVER} import os; os.kill(os.getpid(), 14)`), 'SIGALRM'],
  ['a server that kills itself', python(`${SERVER} import os; os.kill(os.getpid(), 9)`), 'SIGKILL'],
  ['not a server that is told to end', `${python(`${SERVER} s.accept()`)} & sleep 0.5; kill $!`, ''],
  ['a fatal line that Python has not flushed', python('import time; print("mismatch"); time.sleep(99)'), 'mismatch'],
  ['a programming error of a child in Node', `node -e 'null.length'`, 'TypeError'],
  ['not the expected error of a client', python('int("x")'), ''],
  ['a programming error that goes to a file', `${python('len(None)')} >> server.log 2>&1`, 'TypeError'],
  ['a programming error that goes through a pipe', `${python('len(None)')} 2>&1 | cat > server.log`, 'TypeError'],
  ['a panic that goes to a file', 'sh -c "echo panic: bad entry >&2; exit 2" 2> server.log', 'panic: bad entry'],
  ['a fatal line that goes to a file', 'echo checksum mismatch > server.log 2>&1', 'checksum mismatch'],
  ['a fatal line in a log of its own', 'echo checksum mismatch > server.log', 'checksum mismatch'],
  ['a panic in a log of its own', '{ printf "panic: "; echo bad entry; } > server.log', 'panic: bad entry'],
  ['not the same words in a record of data', 'printf "\\1checksum mismatch\\n" > words', ''],
])('under a script that goes on, a run fails for %s', async (_, script, error) => {
  const defined = defineSystem({
    root: scratch(),
    services: { db: { ...once(script), tools: script.startsWith('node') ? [process.execPath] : [] } },
    faults: [],
    logLines: { fatal: [/mismatch/] },
    durationMs: 1_000,
    requireWork: false,
    finalRestart: false,
  });
  const outcome = await replay(defined, 1);
  expect([outcome.verdict, outcome.reason]).toEqual([error ? 'failed' : 'passed', expect.stringContaining(error)]);
});
