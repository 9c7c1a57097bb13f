import type { Limits } from '../../../platform/host/container.ts';
import type { Host } from '../../../sim/api.ts';
import { SECOND, type Us } from '../../../sim/time.ts';
import type { Caller } from '../runtime/calls.ts';
import { Failure } from '../runtime/failure.ts';
import { method } from '../runtime/packet.ts';
import { Service } from '../runtime/service.ts';
import { attempt, sleep, type Task } from '../runtime/tasks.ts';
import { Application, JVM_BYTES, type Sharing } from './application.ts';

/** Ends with code 0 when it returns, and with 1 when it throws a failure. */
export type Program = (application: Application) => Task;

interface Execution {
  readonly argv: readonly string[];
  /** When the client gives up. The application does not. */
  readonly timeoutUs: Us;
}

export interface Exit {
  readonly code: number;
  readonly output: readonly string[];
}

/** `docker exec`, as a program calls it. */
export const EXEC = method<Execution, Exit>('spark.exec');

export interface SparkOptions {
  readonly startUs: Us;
  readonly limits: Limits;
  /** Of each application, under a standalone worker in the same container. Absent or 0: local mode. */
  readonly executors?: number;
  /** What {@link EXEC} runs. */
  readonly program: Program;
  /** Whether something outside takes the host's cores. */
  readonly isStarved?: () => boolean;
}

/** Our own round figures. Starved of cores, or collecting garbage all the time, work takes that many times longer. */
const SESSION_US: Us = 4 * SECOND;
const STARVED = 30;

/** A container in which Spark applications run. They are children of its init: only its end ends them all. */
export class Spark extends Service implements Sharing {
  isOpen = false;
  applications: readonly Application[] = [];
  /** Memory that only a restart gives back. */
  leakedBytes = 0;
  private launched = 0;
  private readonly options: SparkOptions;

  constructor(host: Host, options: SparkOptions) {
    super(host);
    this.options = options;
  }

  get usedBytes(): number {
    return this.applications.reduce(
      (sum, { heapBytes, executors }) => sum + heapBytes + executors.alive.length * JVM_BYTES,
      this.leakedBytes,
    );
  }

  get freeBytes(): number {
    return this.options.limits.memoryBytes - this.usedBytes;
  }

  get slowdown(): number {
    const { limits, isStarved } = this.options;
    const crawls = isStarved?.() === true || this.leakedBytes > 0.8 * limits.memoryBytes;
    return ((crawls ? STARVED : 1) * (1 + this.applications.length)) / limits.cpus;
  }

  nextPid(): number {
    return 10_000 * this.host.incarnation + ++this.launched;
  }

  launch(argv: readonly string[], program: Program): Application {
    const application = new Application(this, argv, this.options.executors ?? 0);
    this.applications = [...this.applications, application];
    application.atExit(() => {
      this.applications = this.applications.filter((other) => other !== application);
    });
    application.fiber = this.spawn(this.run(application, program));
    return application;
  }

  protected override *main(): Task {
    yield* sleep(this.options.startUs);
    this.isOpen = true;
    this.serve(EXEC, (execution, caller) => this.execute(execution, caller));
  }

  private *execute({ argv, timeoutUs }: Execution, caller: Caller): Task<Exit> {
    const untilUs = this.host.monotonicUs() + timeoutUs;
    const application = this.launch(argv, this.options.program);
    application.hasClient = () => !caller.isClosed && this.host.monotonicUs() < untilUs;
    while (application.code === null) yield* application.ended.wait();
    if (!application.hasClient()) this.host.reached('spark-orphan-ended');
    return { code: application.code, output: application.output };
  }

  private *run(application: Application, program: Program): Task {
    yield* application.work(SESSION_US);
    const outcome = yield* attempt(program(application));
    if (outcome instanceof Failure) application.print(`ERROR ${outcome.message}`);
    application.exit(outcome instanceof Failure ? 1 : 0);
  }
}
