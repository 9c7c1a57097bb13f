import { type ChildProcessWithoutNullStreams, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { copyFileSync, readFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { attempt } from '../../../../src/plan/attempt.ts';
import { inProcess } from '../../../support/in-process.ts';
import { program } from '../../../support/programs.ts';
import { REPETITION } from '../../../support/sweep.ts';
import { userProject } from '../../../support/user-project.ts';
import { IDLE, needs } from '../kit.ts';
import { failureIn, projectFailingBy } from './kit.ts';

const MAIN = join(import.meta.dirname, '../../../../src/cli/main.ts');
const TIME = { timeout: 100_000 };
const CRASH = { strikes: [{ fault: 'process.crash', host: 'db', atMs: 100 }] };

/** The command as a process of its own, whose output can be awaited. */
class Running {
  readonly child: ChildProcessWithoutNullStreams;
  readonly ended: Promise<unknown[]>;
  out = '';
  err = '';

  constructor(cwd: string, ...words: string[]) {
    this.child = spawn(process.execPath, [MAIN, 'debug', ...words], { cwd });
    this.ended = once(this.child, 'close');
    this.child.stdout.on('data', (text) => (this.out += text));
    this.child.stderr.on('data', (text) => (this.err += text));
    onTestFinished(() => void this.child.kill('SIGKILL'));
  }

  /** Returns the first group of the pattern. */
  prints(pattern: RegExp): Promise<string> {
    return vi.waitFor(() => {
      expect(this.out + this.err).toMatch(pattern);
      return pattern.exec(this.out + this.err)![1]!;
    }, TIME);
  }
}

describe('with Linux programs', () => {
  needs('gdb');

  it('bad input is rejected with a remedy, and so is a `java` that is no JVM', TIME, async () => {
    const folder = projectFailingBy('db', { services: { db: IDLE, jvm: { command: ['./java', '999'] } }, ...CRASH });
    copyFileSync(program('sleep'), join(folder, 'java'));
    await failureIn(folder);
    const taken = createServer().listen(0, '127.0.0.1');
    onTestFinished(() => void taken.close());
    await once(taken, 'listening');
    for (const [words, problem] of [
      ['', /needs a host.*one of db, jvm/s],
      ['--node n9', /no such host/],
      ['--node jvm', /no JVM runs on jvm/],
      ['--node db --from 1h', /after the end of the run/],
      ['--node db --program nap', /no such executable runs on db.*name one of sleep/s],
      ['--node db --port 1 -- -batch', /--port starts no gdb/],
      ['--node db -- --no-such-option', /gdb has ended with 1 before it connected/],
      [`--node db --port ${(taken.address() as AddressInfo).port}`, /cannot listen on 127.0.0.1:\d+ \(EADDRINUSE\)/],
    ] as const) {
      const { code, err } = await inProcess(folder, 'debug', ...words.split(' ').filter(Boolean));
      expect([words, code, err]).toEqual([words, 64, expect.stringMatching(problem)]);
    }
  });

  it('--port waits on loopback for a client, and --json prints one document', TIME, async () => {
    const folder = projectFailingBy('db', { services: { db: IDLE }, ...CRASH });
    const hash = await failureIn(folder);
    const running = new Running(folder, '--node', 'db', '--from', '50ms', '--port', '0', '--json');
    const port = Number(await running.prints(/Waiting on 127.0.0.1:(\d+)/));
    const inTable = `:${port.toString(16).toUpperCase().padStart(4, '0')} 00000000:0000 0A`;
    expect(readFileSync('/proc/net/tcp', 'utf8')).toContain(`0100007F${inTable}`);
    const commands = [`target remote 127.0.0.1:${port}`, 'backtrace', 'remote get /etc/passwd copy'];
    const words = ['-nx', '-batch', program('sleep'), ...commands.flatMap((command) => ['-ex', command])];
    const { stdout, stderr } = spawnSync('gdb', words, { cwd: folder, encoding: 'utf8' });
    expect(stdout, stderr).toMatch(/#0 .*(sleep|pause)/);
    expect(stderr).toContain('Remote I/O error: No such file');
    expect(await running.ended).toEqual([0, null]);
    expect(JSON.parse(running.out)).toMatchObject({ debugger: 'gdb', reproduced: true, hash: { actual: hash } });
  });

  it('Ctrl-C is left to gdb, and killing firedrill leaves no gdb behind', TIME, async () => {
    const folder = projectFailingBy('db', { services: { db: IDLE }, ...CRASH });
    await failureIn(folder);
    const running = new Running(folder, '--node', 'db', '--', '-nx', '-ex', 'shell echo pid $PPID.');
    const pid = await running.prints(/pid (\d+)\./);
    const isAlive = (): boolean =>
      /^\d+ \(gdb\) [^Z]/.test(attempt(() => readFileSync(`/proc/${pid}/stat`, 'utf8'), ''));
    running.child.kill('SIGINT');
    running.child.stdin.write('monitor time\n');
    await running.prints(/The simulated time is/);
    // Node closes the input of a child that has ended, and gdb would end because of that.
    running.child.stdin.destroy = () => running.child.stdin;
    expect(isAlive()).toBe(true);
    running.child.kill('SIGKILL');
    await vi.waitFor(() => expect(isAlive()).toBe(false), { timeout: 60_000 });
  });
});

describe("Node's inspector", () => {
  const SERVER = 'let ticks = 0;\nsetInterval(() => {\n  console.log(++ticks);\n}, 10);\n';

  it('stops a Node program at the moment, and then at a breakpoint in its file', TIME, async () => {
    const folder = projectFailingBy('db', { services: { db: { entry: './db.mjs' } }, ...CRASH }, { 'db.mjs': SERVER });
    const hash = await failureIn(folder);
    const running = new Running(folder, '--node', 'db', '--from', '55ms');
    for (const [prompt, command] of [
      [/break in \S*inspector-session/i, "setBreakpoint('db.mjs', 3)"],
      [/> 3 +console.log/, 'cont'],
      [/break in \S*db.mjs:3/, "exec 'ticks: ' + ticks"],
      [/ticks: 5/, "clearBreakpoint('db.mjs', 3), cont"],
      [/The run has ended/, '.exit'],
    ] as const) {
      await running.prints(prompt);
      running.child.stdin.write(`${command}\n`);
    }
    expect(await running.ended).toEqual([0, null]);
    expect(running.out).toContain(`exactly reproduced: hash ${hash}`);
  });

  it('stops a model at the first step of the node, for a client on --port', { ...REPETITION, ...TIME }, async () => {
    const folder = userProject();
    await inProcess(folder, 'run', 'scn1-a-systemd', '--variant', 'literal', '--seed', '1', '--bundle', '--jobs', '1');
    const running = new Running(folder, '--node', '0', '--port', '0');
    const client = new WebSocket(await running.prints(/(ws:\/\/127.0.0.1:\S+)\n/));
    await once(client, 'open');
    const pauses: string[] = [];
    const post = (method: string): void => client.send(JSON.stringify({ id: 1, method }));
    client.onmessage = ({ data }) => {
      const { method, params } = JSON.parse(data);
      if (method !== 'Debugger.paused') return;
      pauses.push(params.callFrames[0].functionName);
      post('Debugger.resume');
    };
    await running.prints(/The run stops just before step \d+ .*Waiting on/s);
    post('Debugger.enable');
    post('Runtime.runIfWaitingForDebugger');
    expect(await running.ended).toEqual([0, null]);
    expect([pauses, running.out]).toEqual([['stopBeforeStep'], expect.stringContaining('exactly reproduced')]);
  });
});
