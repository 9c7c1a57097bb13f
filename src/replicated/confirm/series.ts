/** Makes the real runs and the controls of a reproduction, each in namespaces of its own. */
import { spawn } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { attempt } from '../../plan/attempt.ts';
import { SECOND } from '../../sim/time.ts';
import { brokenRun, type Outcome, outOfTime, type RunOrder } from './outcome.ts';
import { inSandbox, type Machine } from './preflight.ts';
import { isDisturbance, type Schedule } from './schedule.ts';

/** Real runs mostly wait, but each has all nodes and adapters. */
export const DEFAULTS = { runs: 5, controls: 3, jobs: Math.min(4, Math.max(3, availableParallelism() >> 1)) };
/** For the boot, the last checks and the waits. The steps add three times their simulated time. */
const LIMIT_SECONDS = 480;
/** A run ends itself at its limit, so that its log is kept. One that cannot is killed so much later. */
const GRACE_SECONDS = 3;

export interface Series {
  readonly folder: string;
  readonly schedule: Schedule;
  readonly machine: Machine;
  readonly runs: number;
  readonly controls: number;
  readonly jobs: number;
  /** The time limit of each run. */
  readonly seconds?: number | undefined;
  /** Ends the runs that are under way. They are left out of the result. */
  readonly signal?: AbortSignal;
}

export interface Run {
  readonly name: string;
  readonly isControl: boolean;
  readonly seconds: number;
  readonly outcome: Outcome;
}

async function playOnce({ folder, schedule, machine, seconds, signal }: Series, isControl: boolean): Promise<Outcome> {
  const { tools, disk, scratch } = machine;
  const limit = seconds ?? LIMIT_SECONDS + Math.ceil((3 * (schedule.steps.at(-1)?.atUs ?? 0)) / SECOND);
  const order: RunOrder = { folder, scratch, tools, disk, isControl, seconds: limit };
  const command = [process.execPath, '--no-warnings', join(folder, 'parts/play.mjs'), JSON.stringify(order)];
  const child = spawn(tools.sandbox, inSandbox(scratch, limit + GRACE_SECONDS, command), {
    stdio: ['ignore', 'ignore', 'pipe', 'pipe'],
  });
  const stop = (): void => void child.kill('SIGKILL');
  signal?.addEventListener('abort', stop);
  const ended = new Promise<string | null>((resolve) => child.on('close', (_, killedBy) => resolve(killedBy)));
  const [report, errors, killedBy] = await Promise.all([text(child.stdio[3] as Readable), text(child.stderr!), ended]);
  signal?.removeEventListener('abort', stop);
  if (killedBy === 'SIGALRM') return brokenRun(outOfTime(limit));
  const unreported = { ...brokenRun(errors.trim() || `it ended with ${killedBy ?? 'no outcome'}`), isOurs: true };
  return attempt((): Outcome => JSON.parse(report), unreported);
}

/**
 * Controls come between the runs, so that both meet the same load of the machine. Without a fault they would not differ.
 * An error of our own ends all runs and is thrown, because it must not become a verdict.
 */
export async function playSeries(series: Series, onRun: (run: Run) => void): Promise<Run[]> {
  const controls = series.schedule.steps.some(isDisturbance) ? series.controls : 0;
  const waiting = Array.from({ length: Math.max(series.runs, controls) }, (_, at) => [
    ...(at < series.runs ? [{ name: `run-${at + 1}`, isControl: false }] : []),
    ...(at < controls ? [{ name: `control-${at + 1}`, isControl: true }] : []),
  ]).flat();
  const runs: Run[] = [];
  const crash = new AbortController();
  const signal = AbortSignal.any([crash.signal, series.signal ?? []].flat());
  const work = async (): Promise<void> => {
    for (let next = waiting.shift(); next !== undefined && !signal.aborted; next = waiting.shift()) {
      const beganMs = performance.now();
      const outcome = await playOnce({ ...series, signal }, next.isControl);
      if (signal.aborted) return;
      runs.push({ ...next, seconds: Math.round((performance.now() - beganMs) / 100) / 10, outcome });
      onRun(runs.at(-1)!);
      if (outcome.isOurs) crash.abort(new Error(`${next.name}: ${outcome.error}`));
    }
  };
  await Promise.all(Array.from({ length: series.jobs }, work));
  crash.signal.throwIfAborted();
  return runs;
}
