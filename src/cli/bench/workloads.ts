import { memoryUsage } from 'node:process';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { systemOf } from '../../cluster/registry/registry.ts';
import { Engine } from '../../engine/engine.ts';
import { runRandom } from '../../engine/random-run.ts';
import type { Workload } from '../../engine/workload.ts';
import { countText } from '../../plan/count-text.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { EventQueue } from '../../sim/event-queue.ts';
import { HOUR } from '../../sim/time.ts';
import { watch } from './watch.ts';

/** One line of the benchmark. Rates are those of a warm process: the median of its measured passes. */
export interface BenchResult {
  readonly name: string;
  /** Per wall second, as all rates here that do not name the CPU. */
  readonly eventsPerSecond: number;
  /** Per second of CPU, which other work on the machine disturbs less. */
  readonly eventsPerCpuSecond: number;
  /** What a fresh process pays before it is warm: the CPU of its first passes above that of as many measured ones. */
  readonly warmUpCpuSeconds?: number;
  /** Where whole runs are measured. */
  readonly runsPerCpuSecond?: number;
  readonly committedPerSecond: number;
  readonly eventsPerCommit: number;
  /** Share of the event queue's own speed, measured in the same process; both by the second of CPU. */
  readonly ratioToRawQueue: number;
  readonly rssBytes: number;
  /** A day only: resident memory at virtual hours 2 and 24. */
  readonly rssBytesEarly?: number;
  readonly rssBytesLate?: number;
  /** The same moments after a full collection: heap in use and memory outside the heap. A leak shows here first. */
  readonly liveBytesEarly?: number;
  readonly liveBytesLate?: number;
}

interface Sample {
  readonly events: number;
  readonly committed: number;
  readonly seconds: number;
  readonly cpuSeconds: number;
}

const REPEATS = 5;
/** Passes before the measured ones. V8 still optimises busy functions in the eighth; after ten the rate is steady. */
const WARM_UP_PASSES = 10;

/** Pop and push of the earliest of 1,000 pending events: no simulation can be faster. */
function rawQueue(): number {
  const queue = new EventQueue();
  let state = 1;
  const next = (): number => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return state >>> 12;
  };
  for (let index = 0; index < 1_000; index++) queue.push(next(), index, 1, 0, 0, 0, null);
  const rounds = 3_000_000;
  const time = watch();
  for (let index = 0; index < rounds; index++) {
    queue.pop();
    queue.push(queue.timeUs + next(), index & 7, 1, 0, 0, 0, null);
  }
  return rounds / time().cpuSeconds;
}

function build(plan: RunPlan): Engine {
  const engine = new Engine(plan, { recordOnly: false });
  const options = {
    settings: { ...systemOf(plan).settings, ...plan.settings },
    recording: false,
    logging: false,
    decisions: null,
    coverage: false,
    observer: null,
  };
  engine.take(systemOf(plan).build(engine, options), systemOf(plan).faults);
  return engine;
}

/** What a run has done. The speed of one that failed would mean nothing. */
function workOf({ failed, findings, plan, subject, world }: Engine): Pick<Sample, 'events' | 'committed'> {
  if (failed) throw new Error(`${plan.scenario} failed at seed ${plan.seed}: ${JSON.stringify(findings[0])}`);
  return { events: world.events, committed: subject.committed() };
}

function load(plan: RunPlan): Sample {
  const engine = build(plan);
  const time = watch();
  engine.subject.start();
  engine.advance(plan.faultPhaseUs);
  return { ...time(), ...workOf(engine) };
}

function fromStart(plan: RunPlan): Pick<Sample, 'events' | 'committed'> {
  const engine = build(plan);
  runRandom(engine);
  return workOf(engine);
}

function runs(workload: Workload): Sample {
  let events = 0;
  let committed = 0;
  const time = watch();
  for (const plan of workload.plans()) {
    const work = fromStart(plan);
    events += work.events;
    committed += work.committed;
  }
  return { events, committed, ...time() };
}

function median(samples: readonly Sample[]): Sample {
  const middle = (part: (sample: Sample) => number): number =>
    samples.map(part).sort((left, right) => left - right)[Math.floor(samples.length / 2)]!;
  // Every pass does the same, so each of its figures has a median of its own.
  return {
    ...samples[0]!,
    seconds: middle(({ seconds }) => seconds),
    cpuSeconds: middle(({ cpuSeconds }) => cpuSeconds),
  };
}

function line(name: string, sample: Sample, raw: number): BenchResult {
  const eventsPerCpuSecond = sample.events / sample.cpuSeconds;
  return {
    name,
    eventsPerSecond: Math.round(sample.events / sample.seconds),
    eventsPerCpuSecond: Math.round(eventsPerCpuSecond),
    committedPerSecond: Math.round(sample.committed / sample.seconds),
    eventsPerCommit: sample.committed === 0 ? 0 : Math.round((sample.events / sample.committed) * 10) / 10,
    ratioToRawQueue: Math.round((eventsPerCpuSecond / raw) * 1_000) / 1_000,
    rssBytes: memoryUsage().rss,
  };
}

/** Bytes that a full collection leaves; the collector is a hidden function of V8 that a fresh context is given. */
function liveBytes(): number {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  // The second collection ends the first one's sweep, which frees buffers in the background.
  collect();
  collect();
  const { heapUsed, external } = memoryUsage();
  return heapUsed + external;
}

/** 24 virtual hours: memory must not grow with time (R29). */
function day(name: string, plan: RunPlan, raw: number): BenchResult {
  // On a fresh heap V8 and the allocator still grow to their working size after hour 2.
  for (let pass = 0; pass < WARM_UP_PASSES; pass++) load(plan);
  const engine = build({ ...plan, limits: { eventsMax: Number.MAX_SAFE_INTEGER, virtualUsMax: 25 * HOUR } });
  const time = watch();
  engine.subject.start();
  engine.advance(2 * HOUR);
  const rssBytesEarly = memoryUsage().rss;
  const liveBytesEarly = liveBytes();
  engine.advance(24 * HOUR);
  const rssBytesLate = memoryUsage().rss;
  const liveBytesLate = liveBytes();
  const sample = { ...time(), ...workOf(engine) };
  return { ...line(name, sample, raw), rssBytesEarly, rssBytesLate, liveBytesEarly, liveBytesLate };
}

/** Events a second of CPU that the queue makes by itself. */
function rawRate(): number {
  const raws = Array.from({ length: REPEATS }, rawQueue).sort((left, right) => left - right);
  return raws[Math.floor(REPEATS / 2)]!;
}

/** A large service makes only a few runs a second. */
const rateOf = (rate: number): number => (rate < 10 ? Math.round(rate * 10) / 10 : Math.round(rate));

/** Measures a workload in this process, which should be a fresh one: what ran before would be part of its warm-up. */
export function runWorkload(workload: Workload, report: (text: string) => void): BenchResult {
  const { name, measures } = workload;
  const raw = rawRate();
  report(`${name}: the event queue alone makes ${countText(Math.round(raw), 'event')} a second of CPU; warming up ...`);
  if (measures === 'day') return day(name, workload.plans()[0]!, raw);
  const pass = (): Sample => (measures === 'load' ? load(workload.plans()[0]!) : runs(workload));
  const cold = Array.from({ length: WARM_UP_PASSES }, pass);
  const steady = median(Array.from({ length: REPEATS }, pass));
  const coldCpuSeconds = cold.reduce((sum, { cpuSeconds }) => sum + cpuSeconds, 0);
  const warmUp = Math.max(0, coldCpuSeconds - WARM_UP_PASSES * steady.cpuSeconds);
  const whole = measures === 'runs' && { runsPerCpuSecond: rateOf(workload.plans().length / steady.cpuSeconds) };
  const result = { ...line(name, steady, raw), ...whole, warmUpCpuSeconds: Math.round(warmUp * 1_000) / 1_000 };
  report(`${name}: ${result.eventsPerSecond} events/s, ${countText(result.eventsPerCommit, 'event')} a commit`);
  return result;
}
