import { readFileSync } from 'node:fs';
import { expect, it, onTestFinished, vi } from 'vitest';
import { factsIn } from '../../src/plan/facts/fact-log.ts';
import { ProgramsSubject } from '../../src/system/run/programs-subject.ts';
import { needs } from '../programs/linux/kit.ts';
import { inProcess, onTerminal } from '../support/in-process.ts';
import { userProject } from '../support/user-project.ts';

needs('perl');

/** It makes so many system calls at its start, and never syncs. */
const SERVER = `use IO::Socket::INET; kill 0, $$ for 1..$ENV{CALLS};
  $server = IO::Socket::INET->new(LocalPort => 7000, Listen => 5, ReuseAddr => 1);
  while ($client = $server->accept) {
    sysread $client, $line, 99; push @set, $1 if $line =~ /^add (.*)/;
    print $client join " ", "ok", @set; close $client }`;

const project = (calls: number) =>
  userProject({
    'adapter.mjs': readFileSync(new URL('../fixtures/boot/adapter.mjs', import.meta.url), 'utf8'),
    'firedrill.config.mjs': `import { defineSystem } from 'firedrill/node';
      export default defineSystem({
        name: 'db',
        services: { n1: { command: ['perl', '-e', ${JSON.stringify(SERVER)}], env: { CALLS: '${calls}' } } },
        workload: { kind: 'set', adapter: new URL('adapter.mjs', import.meta.url), clients: 1, burstMax: 0 },
        faults: [], strikes: [{ fault: 'process.crash', host: 'n1', atMs: 400 }],
        finalRestart: false, durationMs: 600,
      });`,
  });

const STEPS = /^FAILED .*^These steps are from one run\. Further runs now refine them, for at most \d+ s\.$/ms;

const RUN = ['run', 'db-swarm', '--seeds', '1..3', '--jobs', '1'];

it('a terminal shows the steps of a costly failure before the runs that refine them, and --json stays one document', async () => {
  const { out, err } = await onTerminal(project(5_000), ...RUN, '--json');
  expect(err).toMatch(/^FAILED .*^These steps are from one run.*the failures are saved/ms);
  expect(err.match(/^FAILED/gm)).toHaveLength(1);
  expect(JSON.parse(out).runs).toHaveLength(3);
});

it('a log has a costly failure once', async () => {
  const { out, err } = await inProcess(project(5_000), ...RUN);
  expect(err).toMatch(/^failure in .*: its account follows at the end\n {2}replay: /m);
  expect((err + out).match(/^FAILED/gm)).toHaveLength(1);
});

it('shrink shows the steps first, and states its time', async () => {
  // The cost is counted without being spent.
  const start = ProgramsSubject.prototype.start;
  const starts = vi.spyOn(ProgramsSubject.prototype, 'start').mockImplementation(function (this: ProgramsSubject) {
    factsIn(this.world).totals.systemCalls += 10_000;
    start.call(this);
  });
  onTestFinished(() => starts.mockRestore());
  const folder = project(0);
  const { bundle } = JSON.parse((await inProcess(folder, 'run', 'db-swarm', '--seed', '1', '--json')).out).runs[0];
  const { out, err } = await inProcess(folder, 'shrink', bundle, '--runs', '1', '--jobs', '1', '--json');
  expect([err, JSON.parse(out).bundle]).toEqual([expect.stringMatching(STEPS), bundle]);
});

it('a cheap failure has only its last screen', async () => {
  const { out, err } = await onTerminal(project(0), 'run', 'db-swarm', '--seed', '1');
  expect([out, err]).toEqual([expect.stringMatching(/^FAILED/m), expect.not.stringMatching(/^FAILED/m)]);
});
