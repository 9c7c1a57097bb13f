import { SECOND, type Us } from '../../../sim/time.ts';
import { Failure } from '../runtime/failure.ts';
import type { Service } from '../runtime/service.ts';
import { attempt, type Fiber, Signal, type Task } from '../runtime/tasks.ts';

/** The application, as its executors see it. */
interface Driver {
  readonly container: Service & { nextPid(): number };
  work(us: Us): Task;
  print(line: string): void;
}

/** A JVM beside the driver's, which runs one task at a time. */
export class Executor {
  readonly pid: number;
  isLost = false;
  task: Fiber | null = null;

  constructor(pid: number) {
    this.pid = pid;
  }

  /** Its task ends where it waits. What that has sent already still arrives. */
  kill(): void {
    this.isLost = true;
    this.task?.kill();
  }
}

/** The default of spark.task.maxFailures. */
const FAILURES_MAX = 4;
/** Our own round figure. */
const RELAUNCH_US: Us = 3 * SECOND;

/** The executors of one application. Without any it is in local mode: tasks run in the driver, and are tried once. */
export class Executors {
  private readonly driver: Driver;
  private readonly slots: Executor[];
  /** The driver's side of each task of the present stage. */
  private watchers: Fiber[] = [];
  private stages = 0;

  constructor(driver: Driver, count: number) {
    this.driver = driver;
    this.slots = Array.from({ length: count }, () => new Executor(driver.container.nextPid()));
  }

  get alive(): Executor[] {
    return this.slots.filter(({ isLost }) => !isLost);
  }

  /** Deals the items out to the executors. Returns one result for each share, of the attempt that succeeded. */
  *stage<Item, Result>(items: readonly Item[], begin: (share: readonly Item[]) => Task<Result>): Task<Result[]> {
    if (this.slots.length === 0) return [yield* begin(items)];
    const { container } = this.driver;
    const length = Math.min(this.slots.length, items.length);
    const outcomes: (Result | Failure)[] = [];
    const ended = new Signal();
    const failure = () => outcomes.find((each) => each instanceof Failure);
    this.watchers = Array.from({ length }, (_, slot) => {
      const share = items.filter((_item, at) => at % length === slot);
      const task = this.untilDone(slot, () => begin(share));
      return container.spawn(collect(task, outcomes, ended));
    });
    yield* container.until(ended, () => outcomes.length === length || failure() !== undefined);
    this.cancel();
    this.stages++;
    if (failure() !== undefined) throw failure();
    return outcomes as Result[];
  }

  /** Ends the tasks of the present stage: it has failed, or the driver has ended. */
  cancel(): void {
    for (const watcher of this.watchers) watcher.kill();
    for (const { task } of this.slots) task?.kill();
  }

  private *untilDone<Result>(slot: number, begin: () => Task<Result>): Task<Result> {
    const { driver } = this;
    const stage = `in stage ${this.stages}.0`;
    for (let failures = 1; ; failures++) {
      const outcome = yield* this.runOn(slot, begin);
      if (!(outcome instanceof Failure)) return outcome;
      if (failures === FAILURES_MAX) {
        const why = `Task ${slot} ${stage} failed ${failures} times, most recent failure: ${outcome.message}`;
        throw new Failure('SparkException', `Job aborted due to stage failure: ${why}`);
      }
      driver.print(`WARN Lost task ${slot}.${failures - 1} ${stage}: ${outcome.message}`);
      driver.container.host.reached('spark-task-retried');
    }
  }

  private *runOn<Result>(slot: number, begin: () => Task<Result>): Task<Result | Failure> {
    const { driver, slots } = this;
    if (slots[slot]?.isLost === true) {
      yield* driver.work(RELAUNCH_US);
      slots[slot] = new Executor(driver.container.nextPid());
    }
    const executor = slots[slot] as Executor;
    const outcomes: (Result | Failure)[] = [];
    executor.task = driver.container.spawn(collect(begin(), outcomes));
    yield* executor.task.join();
    return executor.isLost ? new Failure('ExecutorLost', 'ExecutorLostFailure') : (outcomes[0] as Result | Failure);
  }
}

function* collect<Result>(task: Task<Result>, outcomes: (Result | Failure)[], ended?: Signal): Task {
  outcomes.push(yield* attempt(task));
  ended?.notify();
}
