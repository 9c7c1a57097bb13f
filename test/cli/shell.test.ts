import { join } from 'node:path';
import { PassThrough } from 'node:stream';
import { describe, expect, it, vi } from 'vitest';
import { Prompt } from '../../src/cli/shell/prompt.ts';
import { complete } from '../../src/scenarios/operator/completion.ts';
import { healthyPlan, visit } from '../../src/scenarios/running/visit.ts';
import { firedrill } from '../support/firedrill.ts';
import { scratch } from '../support/scratch.ts';
import { listen } from './kit.ts';

const healthy = () => visit(healthyPlan('kimberlite', 1), null);

describe('firedrill shell', { timeout: 120_000 }, () => {
  it('prints one document, and exits as the script does', async () => {
    const { code, out } = await firedrill('shell', '-c', 'hostname; echo no >&2; sleep 2; exit 7', '--json');
    expect([code, JSON.parse(out)]).toEqual([
      7,
      { stdout: 'operator\n', stderr: 'no\n', code: 7, virtualUs: 2_000_000 },
    ]);
  });

  it('runs a file on a host, and says what would fail a step', async () => {
    const file = join(scratch({ 'a.sh': 'hostname -s\nsystemclt\nsleep 9' }), 'a.sh');
    const { code, out, err } = await firedrill('shell', file, '--on', 'replica-1', '--timeout', '1s');
    expect([code, out]).toEqual([124, 'replica-1\n']);
    expect(err).toContain('a step would fail in line 2 (unknown-command): systemclt');
  });

  it('begins within the incident, or before a later step', async () => {
    const script = ['-c', 'for i in 0 1 2; do ssh replica-$i systemctl is-active kimberlite; done | grep -cx active'];
    expect((await firedrill('shell', 'scn1-a-systemd', ...script)).out).toBe('2\n');
    expect((await firedrill('shell', 'scn1-a-systemd', '--before', 'caught-up', ...script)).out).toBe('3\n');
  });

  it.each([
    ['scn1-a-systemdd -c :', 'did you mean scn1-a-systemd'],
    ['nowhere.sh', 'nowhere.sh'],
    ['--on mars -c :', 'there is no host mars'],
    ['scn1-a-systemd --before lunch -c :', 'has no step lunch'],
    ['scn1-a-systemd a.sh -c :', 'exclude each other'],
  ])('refuses %s', async (line, message) => {
    expect(await firedrill('shell', ...line.split(' '))).toMatchObject({
      code: 64,
      err: expect.stringContaining(message),
    });
  });

  it('keeps state and history at a prompt, through a refusal and Ctrl-C', async () => {
    const [stdin, heard] = [new PassThrough(), listen()];
    const ended = new Prompt(healthy(), 'operator', [], heard, { stdin, stdout: new PassThrough().resume() }).run();
    stdin.write(
      'echo $((++n))\r\u001b[A\rvim\rssh replica-2\rif true\rthen hostname -s; fi\rexit\recho waits; sleep 1d\r',
    );
    await vi.waitUntil(() => heard.out.includes('waits'), 60_000);
    stdin.write('\u0003echo $? $n\rexit 4\r');
    expect(await ended).toBe(4);
    expect(heard.out).toMatch(/\n1\n2\nreplica-2\nwaits\n\^C\n130 2\n$/);
  });

  it('drops a half-typed line at Ctrl-C, which shows in $? as in bash', async () => {
    const [stdin, heard] = [new PassThrough(), listen()];
    const ended = new Prompt(healthy(), 'operator', [], heard, { stdin, stdout: new PassThrough().resume() }).run();
    stdin.write('echo half\u0003echo $?\rexit\r');
    expect(await ended).toBe(0);
    expect(heard.out).toMatch(/\n\^C\n130\n$/);
  });

  it('completes commands, subcommands, flags, hosts and paths, and changes nothing by it', () => {
    const { shells, engine } = healthy();
    const shell = shells.login('replica-0', () => {});
    const offered = (line: string): string[] => complete(shells, shell, ['replica-0'], line)[0];
    expect(offered('true; journ')).toEqual(['journalctl ']);
    expect(offered('kimberlite-cli replica st')).toEqual(['status ']);
    expect(offered('kimberlite-cli replica status --wait')).toEqual(['--wait-healthy ']);
    expect(offered('ssh replica-0 sort --rev')).toEqual(['--reverse ']);
    expect(offered('ssh rep')).toEqual(['replica-0 ']);
    expect(offered('cat /var/log/k')).toEqual(['/var/log/kimberlite/']);
    for (const name of shell.host.programs.keys()) offered(`${name} -`);
    const untouched = healthy().engine;
    for (const each of [engine, untouched]) each.advance(25_000_000);
    expect([engine.world.trace.hash(), engine.world.marks]).toEqual([
      untouched.world.trace.hash(),
      untouched.world.marks,
    ]);
  });
});

it('lets a job go on while no step runs', { timeout: 60_000 }, () => {
  const step = {
    id: 'job',
    on: 'operator',
    phase: 'prepare',
    script: '(sleep 3; sleep 4; date +%S > at) &',
    expectCode: 0,
    expectMatch: [],
    expectNoMatch: [],
    timeoutUs: 1_000,
  } as const;
  const operator = { onAlerts: [], startUs: 15_000_000, reactionUs: 0, steps: [step] };
  const { shells } = visit({ ...healthyPlan('kimberlite', 1), operator }, null);
  expect(shells.run('cat at', 'operator', 1_000)?.stdout).toBe('07\n');
});
