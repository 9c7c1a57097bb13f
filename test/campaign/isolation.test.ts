import { spawn } from 'node:child_process';
import { mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { freemem, tmpdir, totalmem } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { cgroupBytesMax } from '../../src/campaign/workers/cgroup-memory.ts';
import { defaultJobs } from '../../src/campaign/workers/default-jobs.ts';
import { askResidentBytes, residentBytes } from '../../src/campaign/workers/memory-watch.ts';
import { Pool, type PoolRun } from '../../src/campaign/workers/pool.ts';
import { samplePlan } from '../support/sample-plan.ts';
import { FOLDER_KEY } from './fake-run.ts';
import { holdClock, until } from './held-clock.ts';
import { runPool } from './run-pool.ts';

const MIB = 1 << 20;
const worker = new URL('./runaway-worker.ts', import.meta.url);

/** Small limits, so that running away does not take long. */
const limits = { worker, residentBytesMax: 400 * MIB, workerArguments: ['--max-old-space-size=64'] } as const;

const plansOf = (...scenarios: readonly string[]) =>
  scenarios.map((scenario, index) => samplePlan({ scenario, seed: index + 1 }));

async function run(scenarios: readonly string[]) {
  const heard: PoolRun[] = [];
  const onRun = (each: PoolRun): void => void heard.push(each);
  const runs = await runPool(plansOf(...scenarios), { ...limits, watchdogMs: 3_600_000, jobs: 2, onRun });
  expect(heard).toHaveLength(scenarios.length);
  return runs.map(({ result }) => result);
}

describe('a run that runs away costs that run only (R28)', () => {
  it('an endless loop, whose second try stops no other worker', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'firedrill-loop-'));
    const pool = new Pool({ ...limits, watchdogMs: 200, jobs: 2, env: { ...process.env, [FOLDER_KEY]: folder } });
    onTestFinished(() => {
      pool.close();
      rmSync(folder, { recursive: true, force: true });
    });
    holdClock();
    const [endless, fine] = plansOf('runaway-told', 'fake-fine');
    const looping = pool.runOne(endless!);
    for (const [before, limitMs] of [200, 2_000].entries()) {
      await until(() => readdirSync(folder).length > before);
      expect((await pool.runOne(fine!)).result.verdict).toBe('passed');
      vi.advanceTimersByTime(limitMs);
    }
    const { result } = await looping;
    expect(result).toMatchObject({
      verdict: 'inconclusive',
      reason: 'hung',
      pending: 'no result after 2 s of wall time',
    });
    expect(result.plan).toEqual(endless);
    await until(() => readdirSync(folder).every((pid) => residentBytes(Number(pid)) === 0));
  });

  it.runIf(process.platform === 'linux')('a worker that has grown is renewed after its run, which counts', async () => {
    const plans = plansOf('fake-drifts', 'fake-drifts', 'runaway-leak', 'fake-drifts');
    const runs = await runPool(plans, { ...limits, residentBytesMax: 600 * MIB, watchdogMs: 3_600_000, jobs: 1 });
    const [first, second, , last] = runs.map(({ result }) => result.traceHash);
    expect(runs.map(({ result }) => result.verdict)).toEqual(['passed', 'passed', 'passed', 'passed']);
    expect(second).toBe(first);
    expect(last).not.toBe(first);
  });

  it('a stack overflow, a full heap, an exit', async () => {
    const scenarios = ['runaway-stack', 'fake-fine', 'runaway-heap', 'fake-fine', 'runaway-exit', 'fake-fine'];
    const results = await run(scenarios);
    expect(results.map(({ reason, verdict }) => reason || verdict)).toEqual([
      ...['crashed', 'passed', 'crashed', 'passed', 'crashed', 'passed'],
    ]);
    expect(results.map(({ plan }) => plan)).toEqual(plansOf(...scenarios));
    expect(results[0]?.pending).toContain('Maximum call stack size exceeded');
    expect(results[2]?.pending).toContain('heap');
    expect(results[4]?.pending).toBe('the worker exited with code 0');
  });

  it('a gigabyte of ArrayBuffers under a small heap limit', async () => {
    const results = await run(['fake-fine', 'runaway-buffers', 'fake-fine']);
    expect(results.map(({ reason, verdict }) => reason || verdict)).toEqual(['passed', 'crashed', 'passed']);
    expect(results[1]?.pending).toBe('memory: the worker passed 400 MiB of resident memory');
  });

  it('a worker that dies between two runs is replaced at once', async () => {
    // A pool that waited for its watchdog would not let this test end.
    const pool = new Pool({ ...limits, watchdogMs: 3_600_000, jobs: 1, onRun: () => {} });
    const pidOf = ([each]: readonly PoolRun[]): number => Number(each?.result.traceHash);
    const first = pidOf(await pool.run(plansOf('fake-drifts')));
    process.kill(first, 'SIGKILL');
    const second = pidOf(await pool.run(plansOf('fake-drifts')));
    await expect.poll(() => residentBytes(first)).toBe(0);
    pool.close();
    expect(second).toBeGreaterThan(0);
    expect(second).not.toBe(first);
  });
});

// Linux says whether a process is there at all; elsewhere a number may belong to another one by now.
describe.runIf(process.platform === 'linux')('a parent that is killed', () => {
  it('takes its workers along, also out of the middle of a run', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'firedrill-parent-'));
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
    const entry = fileURLToPath(new URL('./killed-parent.ts', import.meta.url));
    const parent = spawn(process.execPath, [entry], {
      env: { ...process.env, [FOLDER_KEY]: folder },
      stdio: 'inherit',
    });
    await expect.poll(() => readdirSync(folder)).toHaveLength(2);
    const workers = readdirSync(folder).map(Number);
    // Both compute in an endless loop: nothing that reaches their event loop could end them.
    expect(workers.map((pid) => residentBytes(pid) > 0)).toEqual([true, true]);
    parent.kill('SIGKILL');
    await expect.poll(() => workers.map(residentBytes)).toEqual([0, 0]);
  });
});

describe('resident memory', () => {
  it('limits the default of --jobs, also in a cgroup', () => {
    const limit = vi.spyOn(process, 'constrainedMemory');
    onTestFinished(() => limit.mockRestore());
    for (const room of [-MIB, 1_500 * MIB]) {
      limit.mockReturnValue(process.memoryUsage.rss() + room);
      expect(defaultJobs(64)).toBe(1);
    }
    limit.mockReturnValue(0);
    expect(defaultJobs(1)).toBe(1);
    expect(defaultJobs(1_000_000)).toBeLessThanOrEqual(totalmem() / 2 ** 30);
    expect(defaultJobs(1_000_000)).toBeGreaterThanOrEqual(Math.floor(Math.min(freemem(), cgroupBytesMax()) / 2 ** 32));
  });

  it.runIf(process.platform === 'linux')('is what Linux says, and 0 for nobody', () => {
    const bytes = residentBytes(process.pid);
    expect(bytes).toBeGreaterThan(20 * MIB);
    expect(Math.abs(bytes - process.memoryUsage.rss())).toBeLessThan(bytes / 2);
    expect(residentBytes(2 ** 30)).toBe(0);
  });

  it('can be asked of ps, where there is one', async () => {
    const ask = (pid: number) => new Promise<number>((settle) => askResidentBytes(pid, settle));
    expect(await ask(2 ** 30)).toBe(0);
    const bytes = await ask(process.pid);
    // Without `ps` nothing is watched, which must not look like a process of no size elsewhere.
    if (bytes !== 0) expect(bytes).toBeGreaterThan(20 * MIB);
  });
});
