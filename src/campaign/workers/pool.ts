import { setImmediate } from 'node:timers/promises';
import { findSystem } from '../../engine/systems/known.ts';
import { prepareCluster } from '../../engine/systems/of-plan.ts';
import { areFormerNamesWanted } from '../../plan/former-names/wanted.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import { errorOfRun } from '../../plan/run-error.ts';
import { runTitle } from '../../plan/run-name.ts';
import { masked } from '../../plan/secrets/masking.ts';
import { slowdown } from '../../plan/slowdown.ts';
import { BEFORE_REMEDY, UserError } from '../../plan/user-error.ts';
import { asBuilt } from '../as-built.ts';
import { announceWait } from './run-progress.ts';
import { Worker, type WorkerOptions } from './worker-process.ts';
import type { PoolRun, RunRequest } from './worker-protocol.ts';

export type { PoolRun };

export interface PoolOptions extends WorkerOptions {
  readonly jobs: number;
  /** Wall time after which a run is killed and repeated with ten times as much. */
  readonly watchdogMs: number;
  /** Whether results carry coverage features (R25). */
  readonly coverage?: boolean;
  /** The property at whose failure a plan's run ends although its findings are only recorded. */
  readonly stopAt?: (plan: RunPlan) => string | undefined;
  /** Heard after each run, in the order in which they end. */
  readonly onRun?: (run: PoolRun) => void;
}

/** A lost run is tried again with this many times the watchdog's time (R28). */
const RETRY_FACTOR = 10;

/** What a run rejects with that was withdrawn before it began. */
export const WITHDRAWN = new Error('the run was withdrawn');

interface Task {
  readonly isUrgent: boolean;
  readonly plan: RunPlan;
  readonly request: RunRequest;
  readonly settle: (run: PoolRun) => void;
  readonly fail: (error: Error) => void;
}

export const workerEntry = (): URL => asBuilt(new URL('./worker.ts', import.meta.url));

/**
 * Runs plans in child processes that stay up between calls. A worker that dies or takes longer than the watchdog costs its
 * plan one retry in a new process, while the others go on.
 * A second loss is recorded as `crashed` or `hung`, which says nothing about the system (R21, R28).
 */
export class Pool {
  private readonly options: PoolOptions;
  private readonly workers: readonly Worker[];
  private readonly idle: Worker[];
  private readonly waiting: Task[] = [];
  /** When each task under way got its worker, by `performance.now()`. */
  private readonly begunMs = new Map<Task, number>();
  private isClosed = false;
  private release: (() => void) | undefined;

  constructor(options: PoolOptions) {
    this.options = options;
    this.workers = Array.from({ length: Math.max(1, options.jobs) }, () => new Worker(options));
    this.idle = [...this.workers];
  }

  get jobs(): number {
    return this.workers.length;
  }

  /** Returns the runs in the order of their plans, whatever `jobs` is. From now on, Ctrl-C ends this process and its workers. */
  async run(
    plans: readonly RunPlan[],
    endsAtMs?: number,
    heard?: (run: PoolRun, index: number) => void,
    filesOf?: string,
  ): Promise<PoolRun[]> {
    const { coverage = false, stopAt, onRun } = this.options;
    this.release ??= killOnSignals(this.workers);
    const order = orderOf(plans);
    const runs = new Array<PoolRun>(plans.length);
    const running = [...plans.entries()]
      .sort(([, one], [, other]) => order(one, other))
      .map(async ([index, plan]) => {
        runs[index] = await this.runOne(plan, { coverage, stopAt: stopAt?.(plan), endsAtMs, filesOf });
        heard?.(runs[index], index);
        onRun?.(runs[index]);
      });
    await Promise.all(running);
    return runs;
  }

  /** Rejects with a `UserError` for a plan that the engine refuses. An urgent run goes before those that wait. */
  runOne(plan: RunPlan, how: Omit<RunRequest, 'planJson'> = {}, isUrgent = false): Promise<PoolRun> {
    return new Promise((settle, fail) => {
      const request = { ...how, formerNames: areFormerNamesWanted(), planJson: JSON.stringify(plan) };
      const task = { plan, isUrgent, request, settle, fail };
      if (isUrgent) this.waiting.unshift(task);
      else this.waiting.push(task);
      this.handOut();
    });
  }

  /** Takes back the runs that wait for a worker, except the urgent ones. */
  withdraw(): void {
    for (const task of this.waiting.splice(0)) {
      if (task.isUrgent) this.waiting.push(task);
      else task.fail(WITHDRAWN);
    }
  }

  /** The real time that the urgent runs under way, or the others, have taken so far. */
  unfinishedMs(isUrgent: boolean): number {
    let sumMs = 0;
    for (const [task, begunMs] of this.begunMs) if (task.isUrgent === isUrgent) sumMs += performance.now() - begunMs;
    return Math.round(sumMs);
  }

  /** Ends the workers, also those that still compute. Runs that have no result then never get one. */
  close(): void {
    this.isClosed = true;
    for (const worker of this.workers) worker.kill();
    this.release?.();
  }

  private handOut(): void {
    if (this.isClosed) return;
    while (this.idle.length > 0 && this.waiting.length > 0) void this.attempt(this.waiting.shift()!, this.idle.pop()!);
  }

  private async attempt(task: Task, worker: Worker): Promise<void> {
    const { request, plan, settle, fail } = task;
    const watchdogMs = this.options.watchdogMs * slowdown();
    // The bundle of a run names what the run without faults of its cluster has shown. The worker reports any error of that.
    const cluster = findSystem(plan)?.clusters?.of(plan);
    if (cluster?.isPrepared === false) await prepareCluster(cluster).catch(() => {});
    if (this.isClosed) return;
    this.begunMs.set(task, performance.now());
    let tried = await worker.run(request, plan, watchdogMs);
    if (tried.kind === 'lost' && !this.isClosed) {
      announceWait(lossText(plan, tried.text, 'it runs again in a new process'));
      tried = await worker.run(request, plan, watchdogMs * RETRY_FACTOR);
    }
    this.begunMs.delete(task);
    if (this.isClosed) return;
    if (tried.kind === 'done') settle(tried.run);
    else if (tried.kind === 'refused') fail(errorOfRun(refusalError(tried.text), plan));
    else {
      announceWait(lossText(plan, tried.text, 'that was its second try'));
      settle({ result: lostResult(plan, tried.reason, tried.text), wallMs: 0 });
    }
    // The caller may answer a failure with an urgent run, which must not find the worker taken by one that has waited.
    if (tried.kind === 'done' && tried.run.result.verdict === 'failed') await setImmediate();
    this.idle.push(worker);
    this.handOut();
  }
}

function lossText(plan: RunPlan, cause: string, outcome: string): string {
  const advice = cause.includes('SIGKILL') ? '; if the machine is out of memory, lower --jobs' : '';
  return `${runTitle(plan)} lost its worker (${masked(cause).split('\n')[0]}); ${outcome}${advice}`;
}

/**
 * The plans of one system run together, the system with the most plans first. V8 then compiles the simulator's hot paths for
 * that system alone while it does most of the work, and inlines calls that four systems would make polymorphic.
 */
function orderOf(plans: readonly RunPlan[]): (one: RunPlan, other: RunPlan) => number {
  const groups = [...Map.groupBy(plans, ({ system }) => system)].sort(
    ([, one], [, other]) => other.length - one.length,
  );
  const systems = groups.map(([system]) => system);
  return (one, other) =>
    systems.indexOf(one.system) - systems.indexOf(other.system) || guessedLengthUs(other) - guessedLengthUs(one);
}

/**
 * Long scenarios go first, so that no worker ends alone with one. Their recovery target is the best hint that a plan
 * gives; under background load a second has some twenty times the events. Random plans have none and keep their order.
 */
function guessedLengthUs({ mttrUs, batching }: RunPlan): number {
  return batching === undefined ? mttrUs : 20 * mttrUs;
}

/** The record of a run that gave no result. It is no verdict about the system. */
function lostResult(plan: RunPlan, reason: 'crashed' | 'hung', pending: string): RunResult {
  return { ...emptyResult(plan), reason, pending: masked(pending) };
}

export function emptyResult(plan: RunPlan): RunResult {
  return {
    plan,
    verdict: 'inconclusive',
    reason: '',
    property: '',
    findings: [],
    traceHash: '',
    traceCheckpoints: [],
    events: 0,
    virtualUs: 0,
    acknowledged: 0,
    committed: 0,
    reached: [],
    faultsFired: [],
    faultsSuppressed: [],
    alerts: [],
    commands: [],
    certificates: [],
    alertToRecoveryUs: -1,
    pending: '',
  };
}

/** A Ctrl-C must not leave workers computing; a handler for the signal replaces Node's own end of the process. */
function killOnSignals(workers: readonly Worker[]): () => void {
  const kill = (): void => {
    for (const worker of workers) worker.kill();
  };
  const end = (signal: NodeJS.Signals): void => process.exit(signal === 'SIGINT' ? 130 : 143);
  process.on('SIGINT', end).on('SIGTERM', end).on('exit', kill);
  return () => void process.off('SIGINT', end).off('SIGTERM', end).off('exit', kill);
}

/** A worker sends only the message of an error, which usually ends with its own remedy. */
function refusalError(message: string): UserError {
  const at = message.lastIndexOf(BEFORE_REMEDY);
  if (at < 0) return new UserError(message, 'correct the plan');
  return new UserError(message.slice(0, at), message.slice(at + BEFORE_REMEDY.length));
}
