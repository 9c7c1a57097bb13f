import { type Host, SimulatorBug } from '../../../sim/api.ts';
import type { Us } from '../../../sim/time.ts';
import { type Failure, failureOf, NOT_MODELLED } from './failure.ts';

/** Code that waits, called with `yield*`. A crash ends it at any wait, and no `finally` runs then. */
export type Task<Result = void> = Generator<Pause, Result, boolean>;

/** What a task yields. It is answered true when the signal came, false when the time was up. */
export interface Pause {
  readonly signal: Signal | null;
  readonly us: Us;
}

export const NEVER: Us = Number.POSITIVE_INFINITY;

export function* sleep(us: Us): Task {
  if (us > 0) yield { signal: null, us };
}

/** The task's result, or the failure that it threw. */
export function* attempt<Result>(task: Task<Result>): Task<Result | Failure> {
  try {
    return yield* task;
  } catch (thrown) {
    const failure = failureOf(thrown);
    if (failure.code === NOT_MODELLED) throw failure;
    return failure;
  }
}

export interface Retries {
  readonly attempts: number;
  readonly pauseUs: Us;
  /** The pause doubles up to this. Absent: it stays. */
  readonly pauseUsMax?: Us;
  /** Absent: every failure is worth another attempt. */
  readonly when?: (failure: Failure) => boolean;
}

/** Throws the last failure when no attempt is left. */
export function* retry<Result>(retries: Retries, begin: (nth: number) => Task<Result>): Task<Result> {
  let { pauseUs } = retries;
  for (let nth = 1; ; nth++) {
    try {
      return yield* begin(nth);
    } catch (thrown) {
      const failure = failureOf(thrown);
      if (nth >= retries.attempts || failure.code === NOT_MODELLED || retries.when?.(failure) === false) throw failure;
    }
    yield* sleep(pauseUs);
    pauseUs = Math.min(2 * pauseUs, retries.pauseUsMax ?? pauseUs);
  }
}

/** A condition variable between tasks of one process. */
export class Signal {
  waiting: Fiber[] = [];

  notify(): void {
    const { waiting } = this;
    if (waiting.length === 0) return;
    this.waiting = [];
    for (const fiber of waiting) fiber.scheduler.wake(fiber, true);
    waiting[0]?.scheduler.run();
  }

  /** Whether the signal came in time. */
  *wait(timeoutUs: Us = NEVER): Task<boolean> {
    return yield { signal: this, us: timeoutUs };
  }
}

/** A task that runs beside others. */
export class Fiber {
  readonly scheduler: Scheduler;
  readonly task: Task<unknown>;
  isDone = false;
  signal: Signal | null = null;
  deadlineUs = NEVER;
  wasSignalled = false;
  private ended: Signal | null = null;

  constructor(scheduler: Scheduler, task: Task<unknown>) {
    this.scheduler = scheduler;
    this.task = task;
  }

  /** Whether it ended in time. */
  *join(timeoutUs: Us = NEVER): Task<boolean> {
    this.ended ??= new Signal();
    return this.isDone || (yield* this.ended.wait(timeoutUs));
  }

  /** Ends it where it waits, as SIGKILL would: no `finally` runs. */
  kill(): void {
    this.isDone = true;
    this.scheduler.forget(this);
    this.ended?.notify();
  }
}

export type Timers = Pick<Host, 'setTimer' | 'cancelTimer'>;

/** Runs the tasks of a process in the order in which they became ready, on one timer of its host. */
export class Scheduler {
  private readonly host: Host;
  private readonly timers: Timers;
  private readonly ready: Fiber[] = [];
  /** The latest deadline first. */
  private readonly timed: Fiber[] = [];
  private armedUs = NEVER;
  /** Nothing runs before the process has started, nor within another task. */
  private isHeld = true;

  constructor(host: Host, timers: Timers) {
    this.host = host;
    this.timers = timers;
  }

  start(): void {
    this.isHeld = false;
    this.run();
  }

  spawn(task: Task<unknown>): Fiber {
    const fiber = new Fiber(this, task);
    this.ready.push(fiber);
    this.run();
    return fiber;
  }

  onTimer(): void {
    // A drifting clock may be a rounding short of the deadline for which the timer was armed.
    const nowUs = Math.max(this.armedUs, this.host.monotonicUs());
    this.armedUs = NEVER;
    for (let next = this.timed.at(-1); next !== undefined && next.deadlineUs <= nowUs; next = this.timed.at(-1)) {
      this.wake(next, false);
    }
    this.run();
  }

  wake(fiber: Fiber, wasSignalled: boolean): void {
    this.forget(fiber);
    fiber.wasSignalled = wasSignalled;
    this.ready.push(fiber);
  }

  forget(fiber: Fiber): void {
    if (fiber.deadlineUs !== NEVER) remove(this.timed, fiber);
    if (fiber.signal !== null) remove(fiber.signal.waiting, fiber);
    fiber.signal = null;
    fiber.deadlineUs = NEVER;
  }

  run(): void {
    if (this.isHeld) return;
    this.isHeld = true;
    try {
      for (let fiber = this.ready.shift(); fiber !== undefined; fiber = this.ready.shift()) this.resume(fiber);
    } catch (thrown) {
      const { code, message } = failureOf(thrown);
      if (code === NOT_MODELLED) throw new SimulatorBug(`a service uses ${message}, which is not modelled`);
      this.host.exit(message);
    }
    this.isHeld = false;
    const dueUs = this.timed.at(-1)?.deadlineUs ?? NEVER;
    if (dueUs === this.armedUs) return;
    this.armedUs = dueUs;
    const delayUs = Math.max(0, dueUs - this.host.monotonicUs());
    if (dueUs === NEVER) this.timers.cancelTimer(0);
    else this.timers.setTimer(0, delayUs, delayUs, 0);
  }

  private resume(fiber: Fiber): void {
    if (fiber.isDone) return;
    const step = fiber.task.next(fiber.wasSignalled);
    if (step.done === true) fiber.kill();
    else if (!fiber.isDone) this.park(fiber, step.value);
  }

  private park(fiber: Fiber, { signal, us }: Pause): void {
    fiber.signal = signal;
    signal?.waiting.push(fiber);
    if (us === NEVER) return;
    fiber.deadlineUs = this.host.monotonicUs() + Math.ceil(us);
    const { timed } = this;
    let at = timed.length;
    for (; at > 0 && (timed[at - 1] as Fiber).deadlineUs <= fiber.deadlineUs; at--) timed[at] = timed[at - 1] as Fiber;
    timed[at] = fiber;
  }
}

function remove(fibers: Fiber[], fiber: Fiber): void {
  if (fibers.at(-1) === fiber) fibers.pop();
  else if (fibers.includes(fiber)) fibers.splice(fibers.indexOf(fiber), 1);
}
