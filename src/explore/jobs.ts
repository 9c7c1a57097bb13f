/**
 * Runs the seeds of an exploration in this process and in further ones. The results are handed out in the order of the
 * seeds, so nothing that is reported depends on who ran which.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { availableParallelism, freemem } from 'node:os';
import { extname } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { workerFlags } from '../campaign/worker-flags.ts';
import type { System } from '../engine/system.ts';
import type { RunResult } from '../plan/result.ts';
import { isStemSeed } from '../system/planner/branches.ts';
import type { Budget } from './budget.ts';
import type { JobMessage } from './job.ts';
import { resultOfSeed } from './seeds.ts';

const ENTRY = new URL(`./job${extname(import.meta.url)}`, import.meta.url);
/** A job gets more seeds when it has no more than so many, because this process hears from it only between its own runs. */
const QUEUED_MIN = 4;
/** Results wait in memory for their turn, and are lost if an earlier seed fails. */
const AHEAD_MAX = 256;
/** Starting Node and loading firedrill, which comes on top of preparing the system. */
const START_MS = 1_000;

interface Job {
  readonly child: ChildProcess;
  readonly seeds: Set<number>;
  isReady: boolean;
}

export class Jobs {
  /** How many results have come from other processes. */
  fromOthers = 0;
  private readonly system: System;
  private readonly config: string | undefined;
  private readonly budget: Budget;
  private readonly jobs = new Set<Job>();
  /** Undefined for a seed that has thrown. It is run again in its turn. */
  private readonly results = new Map<number, RunResult | undefined>();
  /** What this process has taken on. */
  private readonly own: number[] = [];
  /** How many seeds have been given to anybody, and how many results have been handed out. */
  private given = 0;
  private taken = 0;
  private hasStarted = false;
  private wake = (): void => {};

  /** Further processes load the system from `config`. */
  constructor(system: System, config: string | undefined, budget: Budget) {
    this.system = system;
    this.config = config;
    this.budget = budget;
  }

  /** Starts the further processes of `count` jobs in all, once. Resolves when each is at work or has ended. */
  async start(count: number): Promise<void> {
    const { config } = this;
    if (this.hasStarted || config === undefined || count < 2) return;
    this.hasStarted = true;
    await Promise.all(Array.from({ length: Math.min(count, this.budget.seeds) - 1 }, () => this.startOne(config)));
  }

  /** Each process prepares the system for itself. So one is started for each core only if the work that is left pays for that. */
  startIfItPays(prepareMs: number, leftMs: number): void {
    if (this.hasStarted) return;
    const byWork = Math.floor(leftMs / (prepareMs + START_MS));
    const byMemory = 1 + Math.floor(Math.min(freemem(), process.availableMemory()) / (2 * process.memoryUsage.rss()));
    void this.start(Math.min(availableParallelism(), byWork, byMemory));
  }

  /** The result of the next seed. */
  async next(): Promise<RunResult> {
    const seed = this.seedAt(this.taken);
    // A test that runs alone gives no timer a turn. With other processes, their messages need one.
    if (this.jobs.size > 0) await setImmediate();
    while (!this.results.has(seed)) {
      if (this.own.length === 0) this.own.push(...this.nextBlock());
      for (const job of this.jobs) this.feed(job);
      if (this.own[0] === seed) this.results.set(this.own.shift()!, undefined);
      else if (this.own.length === 0) await new Promise<void>((resolve) => (this.wake = resolve));
      else await this.runAhead(this.own.shift()!);
    }
    const result = this.results.get(seed);
    this.results.delete(seed);
    this.taken++;
    return result ?? resultOfSeed(this.system, seed);
  }

  stop(): void {
    for (const { child } of this.jobs) child.kill('SIGKILL');
    this.jobs.clear();
  }

  private async runAhead(seed: number): Promise<void> {
    this.results.set(seed, await resultOfSeed(this.system, seed).catch(() => undefined));
    await setImmediate();
  }

  private seedAt(place: number): number {
    return (this.budget.firstSeed + place) >>> 0;
  }

  /** A branch needs the run of its stem, so the seeds from one stem to the next stay together. */
  private nextBlock(): number[] {
    const block: number[] = [];
    const hasRoom = this.given - this.taken < AHEAD_MAX;
    while (hasRoom && this.given < this.budget.seeds && (block.length === 0 || !isStemSeed(this.seedAt(this.given))))
      block.push(this.seedAt(this.given++));
    return block;
  }

  private feed(job: Job): void {
    if (!job.isReady || job.seeds.size > QUEUED_MIN) return;
    for (const seed of this.nextBlock()) {
      job.seeds.add(seed);
      job.child.send(seed);
    }
  }

  private startOne(config: string): Promise<void> {
    const execArgv = [...workerFlags(), ...process.execArgv];
    const stdio = ['ignore', 'ignore', 'ignore', 'ipc'] as const;
    const child = fork(ENTRY, [config, this.system.id], { execArgv, stdio: [...stdio], serialization: 'advanced' });
    const job: Job = { child, seeds: new Set(), isReady: false };
    this.jobs.add(job);
    return new Promise((resolve) => {
      const end = (): void => {
        child.kill('SIGKILL');
        this.jobs.delete(job);
        for (const seed of job.seeds) this.results.set(seed, undefined);
        job.seeds.clear();
        this.wake();
        resolve();
      };
      child.on('error', end).on('close', end);
      child.on('message', (message: JobMessage) => {
        if ('seed' in message) this.hear(job, message.seed, message.result);
        // A file has changed meanwhile, or the config gives another system each time.
        else if (message.digest !== this.system.digest) end();
        else job.isReady = true;
        if (this.given > 0) this.feed(job);
        resolve();
      });
    });
  }

  private hear(job: Job, seed: number, result: RunResult | undefined): void {
    if (!job.seeds.delete(seed)) return;
    this.results.set(seed, result);
    if (result !== undefined) this.fromOthers++;
    this.wake();
  }
}
