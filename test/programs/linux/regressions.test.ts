import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { strategyOf } from '../../../src/campaign/strategy.ts';
import type { RunPlan } from '../../../src/plan/plan.ts';
import { alone } from '../../campaign/searches.ts';
import { inProcess } from '../../support/in-process.ts';
import { resultOf } from '../../support/on-call.ts';
import { everyNth, REPETITION, sweep } from '../../support/sweep.ts';
import { needs } from './kit.ts';
import { RAFT_STORE, raftProject, raftSystem } from './raft-store.ts';

const SCRIPT = join(import.meta.dirname, '../../../scripts/measure/regressions.mjs');

function benchmark(words: string): string[] {
  const { stdout, stderr } = spawnSync(process.execPath, [SCRIPT, ...words.split(' ')], { encoding: 'utf8' });
  expect(stderr).toBe('');
  return stdout.split('\n');
}

function storeWith(bug: string): string {
  const cwd = raftProject();
  vi.stubEnv('BUG', bug);
  onTestFinished(() => void vi.unstubAllEnvs());
  return cwd;
}

async function endingOf(plan: RunPlan): Promise<string> {
  const { findings, verdict } = await resultOf(plan);
  return findings[0]?.site ?? verdict;
}

describe('a part of the benchmark of regressions', { timeout: 600_000 }, () => {
  needs();

  it('follows values to the disks, in an incident and in the search', async () => {
    const { system, incident } = await raftSystem({ bug: 'leader-counts-unsynced' });
    expect(await endingOf(incident('torn-writes', 1))).toBe('lost');
    const source = alone(system.derivers!().find(({ kind }) => kind === 'risk')!);
    const endings: string[] = [];
    for (let seed = 1; seed <= 12 && !endings.includes('lost'); seed++) {
      // Without faults, only the source's own power loss can take a value.
      const plan = { ...system.draw(seed), faults: [] };
      source.learn({ ...(await resultOf(plan)), plan: () => plan });
      const derived = source.derive(`risk-${seed}`);
      if (derived !== null) endings.push(await endingOf(derived));
    }
    expect(endings).toContain('lost');
  });

  it('finds that bug with the sources of the default search', REPETITION, () => {
    expect(benchmark('leader-counts-unsynced --runs 20 --incidents torn-writes').slice(0, 2)).toEqual([
      expect.stringMatching(/: torn-writes failed, and the search fails in run \d+ .*: lost$/),
      'Of 1 whose harm is shown, 1 were stopped, and 1 by the incidents alone.',
    ]);
  });

  // incidents.test.ts has this bug and that of the lease under a lighter load.
  it.each([1, 2])('torn-writes stops a follower that answers before it syncs, with the seed %i', REPETITION, (seed) => {
    expect(benchmark(`ack-before-sync --runs 0 --incidents torn-writes --seed ${seed}`)[0]).toContain(
      'torn-writes failed',
    );
  });

  const ON_KEYS = '--workload key-value --strategy takeover --seed 2 --runs 1 --incidents clock-skew';

  it('reads from an old leader in clock-skew', REPETITION, () => {
    expect(benchmark(`lease-on-wall-clock ${ON_KEYS}`)[0]).toMatch(/^lease-on-wall-clock: clock-skew failed/);
  });

  it('interrupts elections, which the correct store survives', async () => {
    const { system } = await raftSystem({ bug: 'vote-sent-before-sync', workload: 'key-value' });
    const takeover = strategyOf('takeover', { system });
    let result = await resultOf(takeover(2));
    for (let seed = 3; seed <= 12 && result.verdict !== 'failed'; seed++) result = await resultOf(takeover(seed));
    expect(result.verdict).toBe('failed');
    await raftSystem({ bug: '', workload: 'key-value' });
    expect(await endingOf(result.plan)).toBe('passed');
  });

  it('passes clock-skew with the keys of the correct store', REPETITION, () => {
    expect(benchmark(`none ${ON_KEYS}`)[0]).toBe('none: no incident failed, and the search finds nothing in 1 run');
  });

  // true-steps.test.ts has the second of these in CI.
  it.each(everyNth(2, ['short-write-ignored', 'sync-error-ignored']))(
    'lets a power loss follow the disk errors of disk-full, which stops %s',
    async (bug) => {
      const { incident } = await raftSystem({ bug });
      expect((await resultOf(incident('disk-full', 3))).verdict).toBe('failed');
    },
  );

  it.each([
    ['sync-error-ignored', /fsync of \S+ fails: EIO.*<- (disk error|after the error)/s],
    ...sweep([], [['truncation-leaves-segments', /writes \d+\.wal.*fails with [^:]+: "FATAL/s]]),
  ])('explains %s by what had happened to the files', async (bug, step) => {
    const cwd = storeWith(bug);
    const fails = async (seed: string) =>
      (await inProcess(cwd, 'run', `witnesses/w-${bug}.yaml`, '--seed', seed, '--jobs', '1')).code === 1;
    let hasFailed = false;
    for (const seed of ['2', '1', '3', '4']) hasFailed ||= await fails(seed);
    expect(hasFailed).toBe(true);
    expect((await inProcess(cwd, 'replay', '--verbose')).out).toMatch(step);
  });

  it.each([
    ['commit-of-old-term', 1],
    ['', 0],
  ])('loses a leader in the middle of committing its old tail, with BUG=%s', async (bug, code) => {
    const cwd = storeWith(bug);
    const words = ['run', 'witnesses/w-commit-of-old-term.yaml', '--seed', '1', '--jobs', '1'];
    expect((await inProcess(cwd, ...words)).code).toBe(code);
  });

  it.each([
    ['leader-counts-unsynced', 'a commit is synced'],
    ['vote-not-saved', 'a restart keeps the vote'],
    ['', 'passed'],
  ])('checks the rules of Raft through its hook: a storm with BUG=%s ends as "%s"', async (bug, ending) => {
    const { system } = await raftSystem({ bug, state: 'hook' });
    const failure = system.firstRun?.failure?.findings[0]?.site;
    expect(failure ?? (await endingOf(strategyOf('storm', { system })(1)))).toBe(ending);
  });

  it('shows the line that answers before the sync, and the logs', async () => {
    const cwd = storeWith('ack-before-sync');
    vi.stubEnv('STATE', 'hook');
    const line = readFileSync(join(RAFT_STORE, 'store/raft.c'), 'utf8')
      .split('"ack-before-sync"')[0]!
      .split('\n').length;
    await inProcess(cwd, 'run', 'witnesses/w-ack-before-sync.yaml', '--seed', '1', '--jobs', '1');
    const { out } = await inProcess(cwd, 'replay');
    expect(out).toMatch(
      new RegExp(`a match is synced.*sends to n., in end_turn\\(\\) +store/raft.c:${line}\n.*Logs +index`, 's'),
    );
  });

  it('shows the failed sync behind an acknowledged entry that a restart has lost', REPETITION, async () => {
    const cwd = storeWith('sync-error-ignored');
    vi.stubEnv('STATE', 'hook');
    const { out } = await inProcess(cwd, 'run', 'witnesses/w-sync-error-ignored.yaml', '--seed', '2', '--jobs', '1');
    expect(out).toMatch(/a restart keeps acknowledged entries.*fsync of \S+ fails: EIO/s);
  });

  it('splits an even number of voters into halves', REPETITION, () => {
    expect(benchmark('half-is-a-quorum --store vsr --strategy members --runs 3 --incidents=')[1]).toContain(
      '1 were stopped',
    );
  });

  it.each([
    ['rounds', 'vote-by-length sessions-not-in-snapshot lease-on-wall-clock read-before-first-commit'],
    ['copies', 'recovered-log-not-synced sync-error-ignored short-write-ignored'],
    ['takeover', 'vote-not-saved newer-term-ignored'],
  ])('the strategy %s stops %s', REPETITION, (strategy, bugs) => {
    const { length } = bugs.split(' ');
    // About every fifth run of rounds stops the rarest of these bugs, so fewer runs would test the luck of one seed.
    const runs = strategy === 'rounds' ? 16 : 8;
    expect(benchmark(`${bugs} --strategy ${strategy} --runs ${runs} --incidents=`)[length]).toContain(
      `${length} were stopped`,
    );
  });
});
