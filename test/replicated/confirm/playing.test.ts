import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import type { Aim, Step } from '../../../src/replicated/confirm/schedule.ts';
import { add, hostOf, logOf, needExt4, needsNamespaces, powerLoss, projectWith, repeat, withoutRoot } from './kit.ts';

needsNamespaces();

const LOST = { property: 'INV-WORKLOAD', site: 'lost' };
const beforeSyncOf = (value: string): Aim => ({
  call: 'fsync of values',
  moment: 'before',
  fromStep: 0,
  by: { value, write: 'write of values' },
});
const unanswered = (id: number, atUs: number): Step => ({ ...add(id, atUs)[0]!, isAnswered: false }) as Step;

it.for(['ext4', 'model'])('a power loss takes what a node has not synced, and nothing else, on %s', async (disk) => {
  if (disk === 'ext4') needExt4();
  const user = disk === 'model' ? withoutRoot() : {};
  const steps = [...add(1, 0), unanswered(2, 20_000), ...powerLoss(30_000, { aim: beforeSyncOf('v102') })];
  const project = await projectWith({ expected: LOST, steps });

  const { code, out } = await repeat(project, [], user).ended;

  expect(out).toContain('a node was held before the fsync of values');
  expect(out).toContain(disk === 'ext4' ? 'shut down a real ext4' : 'The power loss was a model');
  expect(out).toContain('0 of 1 real run had the same failure.\n');
  expect(code).toBe(2);
  const lastList = (run: string): string =>
    logOf(project, run)
      .match(/workload-1 {2}list.*/g)!
      .at(-1)!;
  expect([lastList('run-1'), lastList('control-1')].map((line) => line.match(/v\d+/g))).toEqual([
    ['v101', 'v103'],
    ['v101', 'v102', 'v103'],
  ]);
});

it('the first call of a start is found, although the node has opened an existing file before it', async () => {
  const aim: Aim = { call: 'fsync of .', moment: 'before', fromStep: 2, by: { previous: '', nth: 1 } };
  const killed = (atUs: number, more = {}): Step[] => [
    { atUs, do: 'stop', node: 'n1', unsynced: [], ...more },
    { atUs, do: 'start', node: 'n1' },
  ];
  const project = await projectWith({ steps: [...add(1, 0), ...killed(20_000), ...killed(30_000, { aim })] });

  const { out } = await repeat(project, ['--disk', 'model']).ended;

  expect(out).toContain('a node was held before the fsync of ., until it was stopped');
});

it('an error at an aimed call ends a node, which counts only with the same message', async () => {
  const fail: Step = {
    atUs: 30_000,
    do: 'fail',
    node: 'n1',
    aim: beforeSyncOf('v102'),
    result: 'EIO',
    untilUs: 30_000,
  };
  const steps = [...add(1, 0), unanswered(2, 20_000), fail];
  const outputs = await Promise.all(
    ['Error: EIO: i/o error, fsync', 'Error: ENOSPC: no space left on device'].map(async (message) => {
      const expected = { property: 'INV-NO-EXCEPTION', site: 'crash', end: { message, lines: [], inFunction: '' } };
      const project = await projectWith({ expected, steps });
      return repeat(project, ['--disk', 'model']).ended;
    }),
  );
  expect(
    outputs.map(({ code }) => code),
    outputs[0]!.out,
  ).toEqual([1, 2]);
});

it('a cut link outlasts a power loss and drops requests, and an adapter may be any program', async () => {
  const files = {
    'firedrill.config.mjs': `import { defineSystem } from 'firedrill/node';
      export default defineSystem({
        name: 'one-set',
        services: { n1: { entry: 'server.mjs' } },
        workload: { kind: 'set', adapter: { command: ['bash', 'adapter.sh', '{ip:n1}'] }, clients: 1 },
      });`,
    'adapter.sh': `while read -r line; do
        [[ $line =~ \\"id\\":([0-9]+) ]] && id=\${BASH_REMATCH[1]}
        [[ $line =~ (v[0-9]+) ]] && request=\${BASH_REMATCH[1]} || request=list
        answer=$(timeout 1 bash -c "exec 3<>/dev/tcp/$1/7000 && printf $request >&3 && cat <&3")
        status=$?
        [ -n "$answer" ] && echo "{\\"id\\":$id,\\"result\\":$answer}" || echo "{\\"id\\":$id,\\"error\\":\\"status $status\\"}"
      done`,
  };
  const hosts = [hostOf('n1', 1, 'server.mjs'), { ...hostOf('workload-1', 2), programs: [{ root: '.' }] }];
  const cut: Step = { atUs: 20_000, do: 'cut', links: [['workload-1', 'n1']] };
  const steps: Step[] = [
    ...add(1, 0),
    cut,
    ...powerLoss(20_000),
    unanswered(2, 30_000),
    { atUs: 30_000, do: 'answer', id: 2 },
  ];
  const project = await projectWith({ hosts, steps }, files);

  const { out } = await repeat(project, ['--disk', 'model']).ended;

  expect(out).toMatch(/run-1 .* no check failed/);
  // The status of `timeout`. A connection that is refused ends at once.
  expect(logOf(project)).toMatch(/add v102[^\n]*(status 124|no answer in).*the faults are over.*list.*v10/s);
});

it.for([
  ['succeeds', /n2 {2}wipe.*n2 {2}starts/s],
  ['fails', /remove.*missed {2}the wipe of a node/s],
] as const)('a node is wiped only if it is surely no member, when its removal %s', async ([how, expected]) => {
  const files = {
    'firedrill.config.mjs': `import { defineSystem } from 'firedrill/node';
      export default defineSystem({
        name: 'one-set',
        services: { n1: 'server.mjs', n2: 'server.mjs' },
        workload: { kind: 'set', adapter: 'acting.mjs', clients: 1, timeoutMs: 10_000 },
        timeoutMs: 1_000,
      });`,
    'acting.mjs': `export * from './adapter.mjs';
      export const actions = { remove: () => ${how === 'fails' ? "Promise.reject(new Error('no answer'))" : 'true'} };`,
  };
  const hosts = [hostOf('n1', 1, 'server.mjs'), hostOf('n2', 2, 'server.mjs'), hostOf('workload-1', 3, 'acting.mjs')];
  const input = { op: 'action', name: 'remove' } as const;
  const remove: Step = { atUs: 0, do: 'send', id: 1, client: 'workload-1', node: 'n2', input, isAnswered: false };
  const project = await projectWith({ hosts, steps: [remove, { atUs: 1_000, do: 'wipe', node: 'n2' }] }, files);

  const { out } = await repeat(project, ['--disk', 'model']).ended;

  // The two stores share nothing, so n2 would fail the last checks as a member.
  expect(out).toMatch(/run-1 .* no check failed/);
  expect(logOf(project, 'control-1')).not.toMatch(/remove|wipe/);
  expect(logOf(project)).toMatch(expected);
});

const configWith = (keys: string): string => `import { defineSystem } from 'firedrill/node';
  export default defineSystem({
    name: 'one-set',
    services: { n1: 'own.mjs' },
    workload: { kind: 'set', adapter: 'adapter.mjs', clients: 1, timeoutMs: 10_000 },
    ${keys}
  });`;
const OWN_HOSTS = [hostOf('n1', 1, 'own.mjs'), hostOf('workload-1', 2, 'adapter.mjs')];

it('a call with a timeout is interrupted only on a node that the schedule pauses', async () => {
  const files = {
    'firedrill.config.mjs': configWith(''),
    'own.mjs': `import { spawn } from 'node:child_process';
      spawn('./waiter', { stdio: ['ignore', 'pipe', 'inherit'] }).stdout.resume().on('end', () => import('./server.mjs'));`,
    // Its child ends during the wait, which gives it a signal that it ignores. Only then does the server start.
    'waiter.c': `#include <stdio.h>
      #include <sys/socket.h>
      #include <sys/time.h>
      #include <unistd.h>
      int main(void) {
        int ends[2];
        char byte;
        socketpair(AF_UNIX, SOCK_STREAM, 0, ends);
        setsockopt(ends[0], SOL_SOCKET, SO_RCVTIMEO, &(struct timeval){3600, 0}, sizeof(struct timeval));
        if (fork() == 0) return usleep(100000);
        close(1);
        while (recv(ends[0], &byte, 1, 0) < 0) perror("recv");
      }`,
  };
  const steps: Step[] = [
    ...add(1, 0),
    { atUs: 400_000, do: 'pause', node: 'n1' },
    { atUs: 600_000, do: 'resume', node: 'n1' },
    ...add(2, 800_000),
  ];
  const project = await projectWith({ hosts: OWN_HOSTS, steps }, files);
  execFileSync('cc', ['-o', 'waiter', 'waiter.c'], { cwd: project });

  const { out } = await repeat(project, ['--disk', 'model']).ended;

  expect(out).toMatch(/control-1 .* no check failed/);
  const eventsOf = (run: string): string[] => logOf(project, run).match(/resume|Interrupted system call/g) ?? [];
  expect([eventsOf('run-1'), eventsOf('control-1')]).toEqual([['resume', 'Interrupted system call'], []]);
});

it('a node that had kept failing is not killed in a control, and the kill in a run is listed', async () => {
  const files = {
    'firedrill.config.mjs': configWith(''),
    'own.mjs': `import { appendFileSync, statSync } from 'node:fs';
      appendFileSync('starts', 'x');
      if (statSync('starts').size <= 3) process.exit(1);
      await import('./server.mjs');`,
  };
  const project = await projectWith({ hosts: OWN_HOSTS, steps: [{ atUs: 0, do: 'cut', links: [] }] }, files);

  const { out } = await repeat(project, ['--disk', 'model']).ended;

  expect(out).toContain('- a kill after the last step, of a node that had kept failing');
  expect(['run-1', 'control-1'].map((run) => logOf(project, run).match(/n1 {2}starts/g)!.length)).toEqual([5, 4]);
});

it('the kill with which a run from saved disks begins is listed', async () => {
  const project = await projectWith({ boot: 'from-saved-disks' });

  const { out } = await repeat(project, ['--disk', 'model']).ended;

  expect(out).toContain('- a kill of all nodes before the first step');
});

it('the lines of the hook go to the rules of states', async () => {
  const files = {
    'firedrill.config.mjs': configWith("state: 'hook',"),
    // After a restart its committed entry has another term. The line comes in two writes.
    'own.mjs': `import './server.mjs';
      import { appendFileSync, openSync, readFileSync } from 'node:fs';
      import { isatty } from 'node:tty';
      if (!isatty(openSync(process.env.FIREDRILL_STATE, 'a'))) throw new Error('stdio would keep the lines in its buffer');
      const term = readFileSync('values').length === 0 ? 1 : 2;
      const line = JSON.stringify({ role: 'leader', term, op_number: 1, commit_number: 1, log_terms: [[1, term]] });
      for (const part of [line.slice(0, 9), line.slice(9) + '\\n']) appendFileSync(process.env.FIREDRILL_STATE, part);`,
  };
  const expected = { property: 'INV-ALWAYS', site: 'committed entries agree' };
  const project = await projectWith({ expected, hosts: OWN_HOSTS, steps: [...add(1, 0), ...powerLoss(20_000)] }, files);

  const { code, out } = await repeat(project, ['--disk', 'model']).ended;

  expect(out).toMatch(/control-1 .* no check failed/);
  expect(code, out).toBe(1);
});

it.for([
  ['open of values', ''],
  ['fsync of .', 'open of values'],
])('a stop meets the %s in a start that begins with a mkdir that fails', async ([call = '', previous = '']) => {
  const files = {
    'firedrill.config.mjs': configWith(''),
    'own.mjs': `import { mkdirSync } from 'node:fs';
      try { mkdirSync('/app'); } catch {}
      await import('./server.mjs');`,
  };
  const aim: Aim = { call, moment: 'before', fromStep: 4, by: { previous, nth: 1 } };
  const steps = [...add(1, 0), ...powerLoss(20_000), ...powerLoss(40_000, { aim })];
  const project = await projectWith({ hosts: OWN_HOSTS, steps }, files);

  const { out } = await repeat(project, ['--disk', 'model']).ended;

  expect(out).toContain(`a node was held before the ${call}`);
});

it('a power loss waits until a node that starts slowly has made the change that it takes', async () => {
  const files = {
    'firedrill.config.mjs': configWith(''),
    'own.mjs': `import './server.mjs';
      import { readFileSync, writeFileSync } from 'node:fs';
      if (readFileSync('values').length > 0)
        setTimeout(() => {
          console.log('has come to the copy');
          writeFileSync('copy', 'x');
        }, 300);`,
  };
  const loss = { keeps: 'nothing', files: ['copy'], lastCall: 'write of copy' } as const;
  const ofBoot = { ...loss, lastCall: 'open of values' };
  const steps = [...add(1, 0), ...powerLoss(20_000, { loss: ofBoot }), ...powerLoss(40_000, { loss })];
  const project = await projectWith({ hosts: OWN_HOSTS, steps }, files);

  const { out } = await repeat(project, ['--disk', 'model']).ended;

  expect(out).toContain('a power loss waited for the write of copy');
  expect(out).not.toContain('open of values');
  expect(logOf(project)).toMatch(/has come to the copy.*loses power, and of its unsynced changes keeps nothing/s);
});

it('a full disk refuses only new files, in any order, and the exit of a node is a restart', async () => {
  const files = {
    'firedrill.config.mjs': configWith('timeoutMs: 1_000,'),
    // In its first life it ends when a new note finds no room. If its next start finds none either, it drops its values.
    'own.mjs': `import { existsSync, statSync, truncateSync, writeFileSync } from 'node:fs';
      const isFirst = !existsSync('note.1');
      try {
        writeFileSync(isFirst ? 'note.1' : 'index', '');
      } catch {
        truncateSync('values');
      }
      await import('./server.mjs');
      if (isFirst)
        setInterval(() => {
          if (statSync('values').size === 0) return;
          writeFileSync('note.1', '');
          writeFileSync('note.' + Date.now(), '');
        }, 200);`,
  };
  const noRoom = (file: string, fromStep: number): Step => {
    const aim: Aim = {
      call: `open of ${file}`,
      moment: 'before',
      fromStep,
      by: { previous: 'open of note.*', nth: 1 },
    };
    return { atUs: 20_000, do: 'fail', node: 'n1', aim, result: 'ENOSPC', untilUs: 20_000 };
  };
  const steps = [...add(1, 0), noRoom('note.*', 2), noRoom('never', 2), noRoom('index', 4)];
  const project = await projectWith({ expected: { ...LOST, restarts: ['restart'] }, hosts: OWN_HOSTS, steps }, files);

  const { code, out } = await repeat(project, ['--disk', 'model']).ended;

  expect(logOf(project)).toMatch(/ENOSPC[^\n]*'note\.\d{9,}'.*gets ENOSPC at the open of index.*missed .*never/s);
  expect(code, out).toBe(1);
});

it('a node does not keep a value that the simulated one was stopped too early to write', async () => {
  const stop = { unsynced: ['v102'], unwritten: ['v102'], loss: { keeps: 'all', files: [] } } as const;
  const answer: Step = { atUs: 20_000, do: 'answer', id: 2 };
  const project = await projectWith({
    steps: [...add(1, 0), unanswered(2, 20_000), answer, ...powerLoss(20_000, stop)],
  });

  await repeat(project, ['--disk', 'model']).ended;

  const [, later] = logOf(project).split('is held before a write that the simulated node did not make');
  expect(later).toMatch(/list on n1 returns \[v101/);
  expect(later).not.toMatch(/returns.*v102/);
});

it('a sync waits while the disk stalls', async () => {
  const steps: Step[] = [
    { atUs: 0, do: 'stall', node: 'n1' },
    unanswered(1, 0),
    { atUs: 500_000, do: 'unstall', node: 'n1' },
    { atUs: 500_000, do: 'answer', id: 1 },
  ];
  const project = await projectWith({ steps });

  await repeat(project, ['--disk', 'model']).ended;

  expect(logOf(project)).toMatch(/n1 {2}unstall.*add v101[^\n]*acknowledged/s);
});

it('an error of our own exits with 70, and gives no verdict', async () => {
  const project = await projectWith({ steps: [{ atUs: 0, do: 'pause', node: 'no-such-node' }] });

  const { code, out, err } = await repeat(project, ['--disk', 'model']).ended;

  expect(err).toContain('run-1: TypeError');
  expect([code, out.includes('CONFIRMED')]).toEqual([70, false]);
});
