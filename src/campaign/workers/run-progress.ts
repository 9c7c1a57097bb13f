/** A run lets no timer through, so one that takes long says by itself how far it has come. */

import { writeSync } from 'node:fs';
import type { Engine } from '../../engine/engine.ts';
import { countText } from '../../plan/count-text.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { progressTitle } from '../../plan/run-name.ts';
import { seldom } from '../../plan/seldom.ts';
import { SECOND, type Us } from '../../sim/time.ts';

const PREFIX = 'still running ';
/** Tells progress from all else that a worker prints. */
const TAG = 'progress:';
/** Well below the time after which a campaign takes a worker for hung. */
const EVERY_MS = 4_000;
/** A command that ends sooner says nothing of its single runs. */
const SHOWN_AFTER_MS = 6_000;

let listener: ((line: string) => void) | undefined;
let announcer: ((line: string) => void) | undefined;

/** For a command. `show` gets the progress, and decides how much of it to print. Tests that use the library stay silent. */
export function showRunProgress(tell: (line: string) => void, show = tell): void {
  announcer = tell;
  const fromMs = performance.now() + SHOWN_AFTER_MS;
  listener = (line) => {
    if (performance.now() >= fromMs) show(line);
  };
}

/** For a worker, whose standard error its parent reads. */
export function sendRunProgress(): void {
  listener = (line) => writeSync(2, `${TAG}${line}\n`);
}

/** Passes on the progress in what a worker has printed, and returns whether there was any. */
export function hearRunProgress(printed: string): boolean {
  const line = printed.split('\n').findLast((each) => each.startsWith(TAG));
  if (line !== undefined) listener?.(line.slice(TAG.length));
  return line !== undefined;
}

/** For a worker that makes several runs before it answers. Each may be too short to report, and together they would seem to hang. */
export function reportFurtherRun(plan: RunPlan): void {
  listener?.(`${PREFIX}${progressTitle(plan)}, to explain a failure`);
}

/** For long work that a run waits for, and that has no events of its own. */
export function reportPreparation(what: string): void {
  listener?.(PREFIX + what);
}

/** Says at once why a command will be silent for a while. Workers and tests say nothing. */
export function announceWait(line: string): void {
  announcer?.(line);
}

const details = new WeakMap<Engine, () => readonly string[]>();

/** Adds lines to each report of a run's progress. It is only for a run in the command's own process. */
export function addToProgress(engine: Engine, linesOf: () => readonly string[]): void {
  details.set(engine, linesOf);
}

/** The latest run, because a failure is often run again at once. */
let latest = { title: '', lengthUs: 0 };

/** For a command that knows how long the next run of this plan will be. */
export function expectLength(plan: RunPlan, virtualUs: Us): void {
  latest = { title: progressTitle(plan), lengthUs: virtualUs };
}

function progressLine({ plan, world, subject, nemesis, acknowledged }: Engine): string {
  // Crash points add faults during a run, so the plan does not say how many there will be.
  const fired = nemesis.fired.length;
  const faults = plan.faults.length === 0 ? '' : `, ${fired} ${fired === 1 ? 'fault' : 'faults'} injected`;
  const done = subject.isBooting ? 'not ready yet' : `${countText(acknowledged, 'operation')} acknowledged${faults}`;
  // A scenario may wait for the end of such a fault.
  const labels = plan.alerts === null ? [] : nemesis.activeLabels;
  const kinds = new Set(plan.faults.filter(({ label }) => labels.includes(label)).map(({ kind }) => kind));
  const lasting = kinds.size === 0 ? '' : `; active faults: ${[...kinds].join(', ')}`;
  return `${PREFIX}${progressTitle(plan)}: ${(world.nowUs / SECOND).toFixed(1)} s simulated, ${done}${lasting}`;
}

/** Real time decides only when a line is written, and never reaches the run. */
export function reportRunProgress(engine: Engine, workloadUs: Us): void {
  if (listener === undefined) return;
  const { world } = engine;
  const title = progressTitle(engine.plan);
  const knownUs = latest.title === title ? latest.lengthUs : undefined;
  latest = { title, lengthUs: 0 };
  let last = { ms: performance.now(), us: world.nowUs };
  const { afterEvent } = world;
  let dueMs = performance.now() + EVERY_MS;
  const report = seldom(() => {
    if (performance.now() < dueMs) return;
    dueMs = performance.now() + EVERY_MS;
    const now = { ms: performance.now(), us: world.nowUs };
    const endUs = knownUs ?? (engine.subject.isBooting ? 0 : engine.nemesis.originUs + workloadUs);
    const seconds = Math.ceil((((endUs - now.us) / (now.us - last.us)) * (now.ms - last.ms)) / 1_000);
    const until = knownUs === undefined ? 'of its workload left' : 'left';
    const left = seconds > 0 && seconds < Infinity ? `, about ${seconds} s ${until}` : '';
    last = now;
    listener?.([progressLine(engine) + left, ...(details.get(engine)?.() ?? [])].join('\n  '));
  });
  world.afterEvent = (host) => {
    afterEvent?.(host);
    latest.lengthUs = world.nowUs;
    report();
  };
}
