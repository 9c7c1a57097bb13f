import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { Pool, type PoolRun } from '../../src/campaign/workers/pool.ts';
import { showRunProgress } from '../../src/campaign/workers/run-progress.ts';
import { Worker } from '../../src/campaign/workers/worker-process.ts';
import { UserError } from '../../src/plan/user-error.ts';
import { fakeWorker } from '../cli/kit.ts';
import { samplePlan } from '../support/sample-plan.ts';
import { FOLDER_KEY } from './fake-run.ts';
import { holdClock, until } from './held-clock.ts';
import { runPool } from './run-pool.ts';

describe('the pool', () => {
  let folder = '';
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'firedrill-pool-'));
    process.env[FOLDER_KEY] = folder;
  });
  afterAll(() => {
    delete process.env[FOLDER_KEY];
    rmSync(folder, { recursive: true, force: true });
  });

  const plans = (scenario: string, count: number) =>
    Array.from({ length: count }, (_, index) => samplePlan({ scenario, seed: count - index }));
  const heard: PoolRun[] = [];
  const pool = (list: ReturnType<typeof plans>, jobs: number, watchdogMs = 60_000) =>
    runPool(list, { jobs, worker: fakeWorker, watchdogMs, onRun: (run) => heard.push(run) });
  const ends = (runs: readonly PoolRun[]) =>
    runs.map(({ result: { plan, verdict, reason } }) => `${plan.scenario} ${plan.seed} ${reason || verdict}`);

  it('gives the runs in the order of the plans, whatever jobs is', async () => {
    const list = plans('fake-fine', 9);
    const alone = await pool(list, 1);
    const shared = await pool(list, 3);
    expect(alone.map(({ result }) => result.plan)).toEqual(list);
    expect(shared.map(({ result }) => result)).toEqual(alone.map(({ result }) => result));
    expect(heard).toHaveLength(18);
  });

  it('repeats a run whose worker died or hung, says so, and goes on', async () => {
    const said: string[] = [];
    showRunProgress((line) => said.push(line));
    holdClock();
    const list = [...plans('fake-once-crash', 2), ...plans('fake-fine', 3), ...plans('fake-once-throw', 1)];
    expect(ends(await pool(list, 2))).toEqual(list.map(({ scenario, seed }) => `${scenario} ${seed} passed`));
    const hanging = pool(plans('fake-once-hang', 1), 1);
    await until(() => existsSync(join(folder, 'fake-once-hang-1')));
    vi.advanceTimersByTime(60_000);
    expect(ends(await hanging)).toEqual(['fake-once-hang 1 passed']);
    expect(said).toHaveLength(4);
    expect(said[3]).toMatch(
      /^scenario fake-once-hang.* lost its worker \(no result after 60 s of wall time\); it runs again/,
    );
  });

  it('records a run that is lost twice, with what the worker said', async () => {
    const runs = await pool([...plans('fake-crash', 1), ...plans('fake-throw', 1), ...plans('fake-fine', 1)], 2);
    expect(ends(runs)).toEqual(['fake-crash 1 crashed', 'fake-throw 1 crashed', 'fake-fine 1 passed']);
    expect(runs[0]!.result.pending).toBe('the worker exited with code 9: the fake engine ran out of luck');
    expect(runs[1]!.result.pending).toContain('a bug of the fake engine');
  });

  it('gives a hanging run ten times the time before it is recorded', async () => {
    const [run] = await pool(plans('fake-hang', 1), 1, 150);
    expect(run!.result).toMatchObject({ verdict: 'inconclusive', reason: 'hung' });
    expect(run!.result.pending).toBe('no result after 1.5 s of wall time');
  });

  it('waits longer for a run that has reported progress', async () => {
    const worker = new Worker({ worker: fakeWorker });
    const plan = samplePlan({ scenario: 'fake-slow' });
    holdClock();
    const timers = vi.spyOn(globalThis, 'setTimeout');
    const running = worker.run({ planJson: JSON.stringify(plan) }, plan, 1_000);
    await until(() => timers.mock.calls.some(([, ms]) => ms === 6_000));
    timers.mockRestore();
    vi.advanceTimersByTime(6_000);
    expect(await running).toMatchObject({ reason: 'hung', text: 'no result after 6 s of wall time' });
  });

  it('keeps its processes between two calls, and ends them', async () => {
    const open = new Pool({ jobs: 2, worker: fakeWorker, watchdogMs: 60_000, onRun: () => {} });
    const pids = (runs: readonly PoolRun[]) => new Set(runs.map(({ result }) => Number(result.traceHash)));
    const first = pids(await open.run(plans('fake-drifts', 12)));
    const second = pids(await open.run(plans('fake-drifts', 12)));
    expect(first.size).toBe(2);
    expect(second).toEqual(first);
    open.close();
    await expect.poll(() => [...first].filter(isAlive)).toEqual([]);
  });

  it('hands on that a plan cannot be run', async () => {
    const list = [...plans('fake-fine', 1), ...plans('fake-refuse', 1), ...plans('fake-hang', 1)];
    await expect(pool(list, 2)).rejects.toThrow(new UserError('this plan cannot be run', 'write another'));
  });
});

function isAlive(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}
