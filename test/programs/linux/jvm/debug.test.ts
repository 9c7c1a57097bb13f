import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { REPETITION } from '../../../support/sweep.ts';
import { lineOf } from '../code/kit.ts';
import { failureIn, projectFailingBy } from '../debug/kit.ts';
import { JDKS, type Jdk, javaFolder, toolOf } from './kit.ts';

const MAIN = join(import.meta.dirname, '../../../../src/cli/main.ts');
const root = javaFolder('Replica.java');
const TIME = { timeout: 300_000 };
const PROMPT = /\[\d+\] $/;
const STOP = /(Breakpoint hit|Step completed|Exception occurred).*line=\d+.*\[\d+\] $/s;

const line = (comment: string): number => lineOf('java/Replica.java', `// ${comment}\n`);

/** `firedrill debug` on a node that is killed once, and the jdb that it starts. */
class Session {
  readonly ended: Promise<unknown[]>;
  out = '';
  err = '';
  private readonly child: ChildProcessWithoutNullStreams;

  constructor(cwd: string, ...words: string[]) {
    this.child = spawn(process.execPath, [MAIN, 'debug', '--node', 'db', ...words], { cwd });
    this.ended = once(this.child, 'close');
    this.child.stdout.on('data', (text) => (this.out += text));
    this.child.stderr.on('data', (text) => (this.err += text));
    onTestFinished(() => void this.child.kill('SIGKILL'));
  }

  async prints(pattern: RegExp, stream: 'out' | 'err' = 'out'): Promise<string> {
    await vi.waitFor(() => expect(this[stream], this.err).toMatch(pattern), { timeout: 60_000 });
    return this[stream];
  }

  /** Types a command, and returns what jdb prints until its next prompt. */
  type(command: string, end = /^(cont|next|step)/.test(command) ? STOP : PROMPT): Promise<string> {
    this.out = '';
    this.child.stdin.write(`${command}\n`);
    return this.prints(end);
  }

  /** Returns the line at which a command stops. */
  async lineAfter(command: string): Promise<number> {
    return Number(/line=(\d+)/.exec(await this.type(command))![1]);
  }
}

async function failingProject(jdk: Jdk, ...options: string[]): Promise<{ folder: string; hash: string }> {
  const folder = projectFailingBy('db', {
    services: { db: { command: [toolOf(jdk), ...options, '-cp', 'classes', 'org.acme.Replica'] } },
    strikes: [{ fault: 'process.crash', host: 'db', atMs: 650 }],
    durationMs: 1_500,
    finalRestart: false,
  });
  cpSync(join(root, 'classes'), join(folder, 'classes'), { recursive: true });
  return { folder, hash: await failureIn(folder) };
}

describe.each(JDKS)('in Java $release', (jdk) => {
  it('jdb stops, steps and reads, also after a restart, and the run keeps its hash', TIME, async () => {
    const { folder, hash } = await failingProject(jdk);
    const jdb = new Session(folder, '--from', '150ms');
    await jdb.prints(/VM Started.*\[1\] $/s);
    for (const comment of ['first', 'commit']) await jdb.type(`stop at org.acme.Replica:${line(comment)}`);
    expect(await jdb.lineAfter('cont')).toBe(line('first'));
    expect(await jdb.type('where')).toContain(`[2] org.acme.Replica.main (Replica.java:${line('main')})`);
    expect(await jdb.type('locals')).toMatch(/entry = instance of org.acme.Replica\$Entry.*share = 0.5/s);
    expect(await jdb.type('dump entry')).toMatch(/index: 2\n.*value: "v2"\n.*votes: instance of int\[2\]/s);
    expect(await jdb.type('print entry.votes[1] + this.commit')).toContain('= 6');
    expect(await jdb.type('threads')).toMatch(/Reference Handler.*main\s+running|main\s+running.*Reference Handler/s);
    await jdb.type('set share = 1.0');
    await jdb.prints(/Setting a variable would change the run/, 'err');

    expect([await jdb.lineAfter('next'), await jdb.lineAfter('step')]).toEqual([line('call'), line('check')]);
    expect(await jdb.type('step up')).toContain('org.acme.Replica.apply()');
    expect(await jdb.lineAfter('cont')).toBe(line('commit'));
    expect([await jdb.lineAfter('next'), await jdb.lineAfter('step')]).toEqual([line('each'), line('lambda')]);

    for (const comment of ['first', 'commit']) await jdb.type(`clear org.acme.Replica:${line(comment)}`);
    await jdb.type('catch caught java.lang.IllegalStateException');
    expect(await jdb.type('cont')).toMatch(
      new RegExp(`to be caught at: org.acme.Replica.apply.*check\\(\\), line=${line('check')}`, 's'),
    );
    await jdb.type('ignore caught java.lang.IllegalStateException');

    expect(await jdb.type(`stop at org.acme.Replica$Late:${line('late')}`)).toContain('Deferring');
    await jdb.type(`stop at org.acme.Replica:${line('hot')}`);
    expect(await jdb.lineAfter('cont')).toBe(line('late'));
    expect(await jdb.lineAfter('cont')).toBe(line('hot'));
    expect(await jdb.type('print round')).toContain('round = 5');
    expect(jdb.err).toContain(`The JVM has compiled count, so line ${line('hot')} stops only before its first call`);
    await jdb.type(`clear org.acme.Replica:${line('hot')}`);

    expect(await jdb.lineAfter('cont')).toBe(line('late'));
    expect(jdb.err).toMatch(/the JVM of db has ended.\nAt .* db starts a JVM/);
    expect(await jdb.type('print org.acme.Replica.rejected')).toContain('= 1');
    expect(await jdb.type('cont', /exactly reproduced/)).toContain(`exactly reproduced: hash ${hash}`);
    expect(await jdb.ended).toEqual([0, null]);
  });
});

it('a client that is no Java debugger, and a collector that hides objects, are rejected', {
  ...TIME,
  ...REPETITION,
}, async () => {
  const waiting = new Session((await failingProject(JDKS[0]!)).folder, '--port', '0');
  const [, port] = /Waiting on 127\.0\.0\.1:(\d+)/.exec(await waiting.prints(/Waiting on.*\n/, 'err'))!;
  connect(Number(port), '127.0.0.1')
    .on('error', () => {})
    .end('$qSupported#37');
  expect([await waiting.ended, waiting.err]).toEqual([[64, null], expect.stringContaining('does not speak JDWP')]);

  const hidden = new Session((await failingProject(JDKS[0]!, '-XX:+UseShenandoahGC', '-Xmx32m')).folder);
  expect([await hidden.ended, hidden.err]).toEqual([[64, null], expect.stringContaining('-XX:+UseShenandoahGC')]);
});
