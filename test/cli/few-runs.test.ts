/** Which runs the commands make for a failure, and which of them they record. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';
import { Engine } from '../../src/engine/engine.ts';
import { factsIn } from '../../src/plan/facts/fact-log.ts';
import { Trace } from '../../src/sim/trace.ts';
import { ProgramsSubject } from '../../src/system/run/programs-subject.ts';
import { needs } from '../programs/linux/kit.ts';
import { inProcess } from '../support/in-process.ts';
import { userProject } from '../support/user-project.ts';

needs('perl');
afterEach(() => void vi.restoreAllMocks());

const SERVE = `$server = IO::Socket::INET->new(LocalPort => 7000, Listen => 5, ReuseAddr => 1);
  while ($client = $server->accept) {
    sysread $client, $line, 99;
    if ($line =~ /^add (.*)/) { open F, '>>set'; print F " $1"; close F }
    open F, 'set'; print $client 'ok', <F>; close $client }`;
const server = (afterCrash: string): string => `use IO::Socket::INET; if (-e 'set') { ${afterCrash} } ${SERVE}`;
const FORGETS = server("unlink 'set'");

const pauseAt = (atMs: number) => ({ fault: 'process.pause', host: 'n1', atMs, forMs: 10 });
const CRASH = { fault: 'process.crash', host: 'n1', atMs: 400 };

const project = (script: string, strikes = [pauseAt(100), pauseAt(200), pauseAt(300), CRASH]) =>
  userProject({
    'server.pl': script,
    'adapter.mjs': readFileSync(new URL('../fixtures/boot/adapter.mjs', import.meta.url), 'utf8'),
    'firedrill.config.mjs': `import { defineSystem } from 'firedrill/node';
      export default defineSystem({
        name: 'db', services: { n1: { command: ['perl', 'server.pl'] } },
        workload: { kind: 'set', adapter: new URL('adapter.mjs', import.meta.url), clients: 1, burstMax: 0, everyMs: 100 },
        faults: [], strikes: ${JSON.stringify(strikes)}, finalRestart: false, durationMs: 600, timeoutMs: 12_000,
      });`,
  });

/** The cost is counted without being spent. */
function makeCostly(): void {
  const { start } = ProgramsSubject.prototype;
  vi.spyOn(ProgramsSubject.prototype, 'start').mockImplementation(function (this: ProgramsSubject) {
    factsIn(this.world).totals.systemCalls += 10_000;
    start.call(this);
  });
}

/** Gives each run with faults another trace. */
function makeRunsDiffer() {
  const { take } = Engine.prototype;
  let count = 0;
  return vi.spyOn(Engine.prototype, 'take').mockImplementation(function (this: Engine, ...given) {
    take.call(this, ...given);
    if (!this.plan.isBaseline) this.world.trace.foldDraw(++count);
  });
}

/** A command, with its runs that have faults. */
async function counted(cwd: string, line: string) {
  const take = vi.spyOn(Engine.prototype, 'take');
  const ended = await inProcess(cwd, ...line.split(' '));
  const runs = (take.mock.contexts as Engine[])
    .filter(({ plan }) => !plan.isBaseline)
    .map(
      ({ plan, world }) => `seed ${plan.seed} with ${plan.faults.length}${world.trace.recording ? ', recorded' : ''}`,
    );
  take.mockRestore();
  return { ...ended, runs };
}

const CUT_RUNS = ['seed 1 with 4', 'seed 1 with 1', 'seed 1 with 1, recorded'];

it('a costly failure is cut before the next seed runs, and only its short run is recorded', async () => {
  makeCostly();
  const { runs, out } = await counted(project(FORGETS), 'fuzz --seeds 1..2 --jobs 1 --json');
  expect(runs.slice(0, 4)).toEqual([...CUT_RUNS, 'seed 2 with 4']);
  expect(runs).not.toContain('seed 1 with 4, recorded');
  expect(JSON.parse(out).signatures[0].shrunk).toMatchObject({ before: { faults: 4 }, after: { faults: 1 } });
});

it('a short run that does not repeat confirms nothing, so a system whose runs differ is still noticed', async () => {
  makeCostly();
  const cwd = project(FORGETS);
  makeRunsDiffer();
  const { code, runs } = await counted(cwd, 'fuzz --seeds 1 --jobs 1');
  expect([code, ...runs.slice(0, 4)]).toEqual([3, ...CUT_RUNS, 'seed 1 with 4']);
});

it('run explains a new failure before the runs that wait, and shows its short run', async () => {
  makeCostly();
  const cwd = project(FORGETS);
  const { code, runs, out } = await counted(cwd, 'run db-swarm --seeds 1..2 --jobs 1');
  expect([code, ...runs.slice(0, 3), runs.at(-1)]).toEqual([1, ...CUT_RUNS, 'seed 2 with 4']);
  expect(out.replace(/\s+/g, ' ')).toContain('seen in 2 of 2 runs; cut short from the run');
  const [, hash] = /^Next .* replay (\w+)/m.exec(out) ?? [];
  expect(await counted(cwd, `replay ${hash}`)).toMatchObject({ code: 1, runs: ['seed 1 with 1'] });
});

it('replay ends a known stall early, and waits to its end if the run differs or the config has changed', async () => {
  const cwd = project(server('select undef, undef, undef, 0.02 while 1'), [CRASH]);
  await inProcess(cwd, 'fuzz', '--seeds', '1', '--jobs', '1', '--fail-fast');
  const { code, out } = await inProcess(cwd, 'replay');
  const [, stopped, whole] = /^FAILED again, with the same run up to (\S+) of (\S+) s/m.exec(out) ?? [];
  expect([code, Math.round(Number(whole) - Number(stopped))]).toEqual([1, 7]);

  const differing = makeRunsDiffer();
  expect((await inProcess(cwd, 'replay')).out).toContain('NOT REPRODUCED');
  differing.mockRestore();

  const config = join(cwd, 'firedrill.config.mjs');
  writeFileSync(config, readFileSync(config, 'utf8').replace('12_000', '11_000'));
  expect((await inProcess(cwd, 'replay', '--jobs', '1')).out).toContain('in a run that differs');
});

it('--fail-fast ends with one screen, after one further run', async () => {
  makeCostly();
  const { code, runs, out, err } = await counted(project(FORGETS), 'fuzz --seeds 1..9 --jobs 1 --fail-fast');
  expect([code, runs]).toEqual([1, ['seed 1 with 4', 'seed 1 with 4, recorded']]);
  expect((err + out).match(/^(FAILED|NEW) /gm)).toHaveLength(1);
  expect(out).toMatch(/^Next .* shrink /m);
});

it('replay records a run only for a new screen, and does not hide a run that differs once', async () => {
  const cwd = project(FORGETS, [CRASH]);
  await inProcess(cwd, 'fuzz', '--seeds', '1', '--jobs', '1', '--fail-fast');
  const [plain, recorded] = ['seed 1 with 1', 'seed 1 with 1, recorded'];
  const screen = expect.stringMatching(/^FAILED .*exactly reproduced/ms);
  expect(await counted(cwd, 'replay')).toMatchObject({ code: 1, runs: [plain], out: screen });

  vi.spyOn(Trace.prototype, 'hash').mockReturnValueOnce('0123456789abcdef');
  const difference = expect.stringMatching(/0123456789abcdef.*NOT REPRODUCED/s);
  expect(await counted(cwd, 'replay')).toMatchObject({ code: 3, runs: [plain, recorded], out: difference });

  writeFileSync(join(cwd, 'server.pl'), `getppid; ${FORGETS}`);
  const edited = await counted(cwd, 'replay');
  expect([edited.code, ...edited.runs.slice(0, 2)]).toEqual([1, plain, recorded]);

  writeFileSync(join(cwd, 'server.pl'), server(''));
  const fixed = await counted(cwd, 'replay --runs 2 --jobs 1');
  expect([fixed.err, fixed.runs.join()]).toEqual([
    expect.stringContaining('has passed'),
    expect.not.stringContaining('recorded'),
  ]);
});

it('a recording has only the first calls of a stall, and a recovery that is nearly as slow passes', async () => {
  const cwd = project(server('sleep 1 while 1'), [CRASH]);
  expect((await inProcess(cwd, 'fuzz', '--seeds', '1', '--jobs', '1', '--fail-fast')).code).toBe(1);
  const callsOf = async (...words: string[]) =>
    JSON.parse((await inProcess(cwd, 'replay', '--strace', '--json', ...words)).out);
  const sleepsIn = ({ systemCalls }): number => systemCalls.filter((line: string) => line.includes('nanosleep')).length;
  const [saved, whole] = [await callsOf(), await callsOf('--rerun')];
  expect(saved.gaps).toEqual([expect.stringContaining('lacks the calls of a long wait')]);
  expect(sleepsIn(saved)).toBeGreaterThan(3);
  expect(sleepsIn(saved)).toBeLessThan(sleepsIn(whole) - 3);

  writeFileSync(join(cwd, 'server.pl'), server('sleep 1 for 1..11'));
  expect((await inProcess(cwd, 'run', 'db-swarm', '--seed', '1')).code).toBe(0);
});
