import { performance } from 'node:perf_hooks';
import { cpuUsage, memoryUsage } from 'node:process';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { healthyPlan, swarmPlan } from '../../cluster/kimberlite/drawn/swarm.ts';
import { checksOf } from '../../cluster/kimberlite/subject/properties.ts';
import type { Simulation } from '../../cluster/kimberlite/subject/simulation.ts';
import { simulate } from '../../cluster/kimberlite/subject/subject.ts';
import { HONEST_RULES } from '../../cluster/vsr/rules.ts';
import { runDrawn } from '../../engine/drawn-run.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { EventQueue } from '../../sim/event-queue.ts';
import { HOUR, SECOND } from '../../sim/time.ts';

/** One line of the benchmark. Rates are those of a warm process: the median of its measured passes. */
export interface BenchResult {
  readonly name: Workload;
  /** Per wall second, as all rates here that do not name the CPU. */
  readonly eventsPerSecond: number;
  /** Per second of CPU, which other work on the machine disturbs less. */
  readonly eventsPerCpuSecond: number;
  /** What a fresh process pays before it is warm: the CPU of its first passes above that of as many measured ones. */
  readonly warmUpCpuSeconds?: number;
  readonly committedPerSecond: number;
  readonly eventsPerCommit: number;
  /** Share of the event queue's own speed, measured in the same process; both by the second of CPU. */
  readonly ratioToRawQueue: number;
  readonly rssBytes: number;
  /** `vsr-day` only: resident memory at virtual hours 2 and 24. */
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
const HEALTHY_SECONDS = 8;
const SWARM_SEEDS = 50;

/** Pop and push of the earliest of 1,000 pending events. */
function rawQueue(): number {
  const queue = new EventQueue(2_048);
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

function build(plan: RunPlan): Simulation {
  return simulate(plan, {
    recording: false,
    logging: false,
    rules: HONEST_RULES,
    checks: checksOf,
    recordOnly: false,
  });
}

function committedOf(simulation: Simulation): number {
  return Math.max(
    0,
    ...simulation.cluster.replicaHosts.map((host) => simulation.cluster.observation(host)?.commit ?? 0),
  );
}

/** Starts a watch that tells wall and CPU seconds, the CPU with that of V8's own threads. */
function watch(): () => Pick<Sample, 'seconds' | 'cpuSeconds'> {
  const start = performance.now();
  const cpu = cpuUsage();
  return () => {
    const { user, system } = cpuUsage(cpu);
    return { seconds: (performance.now() - start) / 1_000, cpuSeconds: (user + system) / 1_000_000 };
  };
}

/** R29: closed-loop clients, 128-byte events, all checkers on, no faults. */
function healthy(replicaCount: number, clientCount: number): Sample {
  const faultPhaseUs = HEALTHY_SECONDS * SECOND;
  const simulation = build(
    healthyPlan({ seed: 1, replicaCount, clientCount, bodyBytes: 128, thinkUs: 0, faultPhaseUs }),
  );
  const time = watch();
  simulation.cluster.start();
  simulation.advance(faultPhaseUs);
  const taken = time();
  if (simulation.failed) throw new Error(`a healthy cluster failed: ${JSON.stringify(simulation.findings[0])}`);
  return { events: simulation.cluster.world.events, committed: committedOf(simulation), ...taken };
}

/** R29: the sum over seeds 1..50 of the default swarm, plan generation included. */
function swarm(): Sample {
  let events = 0;
  let committed = 0;
  const time = watch();
  for (let seed = 1; seed <= SWARM_SEEDS; seed++) {
    const simulation = build(swarmPlan(seed));
    runDrawn(simulation.engine);
    if (simulation.failed)
      throw new Error(`vsr-swarm failed at seed ${seed}: ${JSON.stringify(simulation.findings[0])}`);
    events += simulation.cluster.world.events;
    committed += committedOf(simulation);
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

function line(name: BenchResult['name'], sample: Sample, raw: number): BenchResult {
  const eventsPerCpuSecond = sample.events / sample.cpuSeconds;
  return {
    name,
    eventsPerSecond: Math.round(sample.events / sample.seconds),
    eventsPerCpuSecond: Math.round(eventsPerCpuSecond),
    committedPerSecond: Math.round(sample.committed / sample.seconds),
    eventsPerCommit: Math.round((sample.events / Math.max(1, sample.committed)) * 10) / 10,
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

/** 24 virtual hours at 20 operations a second: memory must not grow with time (R29). */
function day(raw: number): BenchResult {
  const plan = healthyPlan({ seed: 1, clientCount: 4, bodyBytes: 128, thinkUs: 200_000, faultPhaseUs: 24 * HOUR });
  const simulation = build({ ...plan, limits: { eventsMax: Number.MAX_SAFE_INTEGER, virtualUsMax: 25 * HOUR } });
  const time = watch();
  simulation.cluster.start();
  simulation.advance(2 * HOUR);
  const rssBytesEarly = memoryUsage().rss;
  const liveBytesEarly = liveBytes();
  simulation.advance(24 * HOUR);
  const rssBytesLate = memoryUsage().rss;
  const liveBytesLate = liveBytes();
  if (simulation.failed) throw new Error(`vsr-day failed: ${JSON.stringify(simulation.findings[0])}`);
  const sample = {
    events: simulation.cluster.world.events,
    committed: committedOf(simulation),
    ...time(),
  };
  return { ...line('vsr-day', sample, raw), rssBytesEarly, rssBytesLate, liveBytesEarly, liveBytesLate };
}

/** What one pass does; `vsr-day` has a single one, which measures memory. */
const PASSES = {
  'vsr-healthy': () => healthy(3, 32),
  'vsr-swarm': swarm,
  'vsr-512-clients': () => healthy(3, 512),
  'vsr-7-replicas': () => healthy(7, 32),
} as const satisfies Record<string, () => Sample>;

export type Workload = keyof typeof PASSES | 'vsr-day';
export const WORKLOADS = [...Object.keys(PASSES), 'vsr-day'] as readonly Workload[];

/** Measures a workload in this process, which should be a fresh one: what ran before would be part of its warm-up. */
export function runWorkload(name: Workload, report: (text: string) => void): BenchResult {
  const raws = Array.from({ length: REPEATS }, rawQueue).sort((left, right) => left - right);
  const raw = raws[Math.floor(REPEATS / 2)]!;
  report(`${name}: the event queue alone makes ${Math.round(raw)} events a second of CPU; warming up ...`);
  if (name === 'vsr-day') {
    // On a fresh heap V8 and the allocator still grow to their working size after hour 2.
    for (let pass = 0; pass < WARM_UP_PASSES; pass++) healthy(3, 32);
    report(`${name}: 24 virtual hours ...`);
    return day(raw);
  }
  const pass = PASSES[name];
  const cold = Array.from({ length: WARM_UP_PASSES }, pass);
  const steady = median(Array.from({ length: REPEATS }, pass));
  const coldCpuSeconds = cold.reduce((sum, { cpuSeconds }) => sum + cpuSeconds, 0);
  const warmUp = Math.max(0, coldCpuSeconds - WARM_UP_PASSES * steady.cpuSeconds);
  const result = { ...line(name, steady, raw), warmUpCpuSeconds: Math.round(warmUp * 1_000) / 1_000 };
  report(`${name}: ${result.eventsPerSecond} events/s, ${result.eventsPerCommit} events a commit`);
  return result;
}
