import type { Us } from '../../../sim/time.ts';
import { Failure } from '../runtime/failure.ts';
import type { Service } from '../runtime/service.ts';
import { type Fiber, Signal, sleep, type Task } from '../runtime/tasks.ts';
import { Executors } from './executors.ts';

/** What the applications of one container share. */
export interface Sharing extends Service {
  readonly applications: readonly Application[];
  readonly freeBytes: number;
  /** How many times longer work takes now than alone on two cores. */
  readonly slowdown: number;
  nextPid(): number;
}

/** With these, 4 GiB hold a batch of 4.8 million rows. */
export const JVM_BYTES = 200_000_000;
const CACHED_ROW_BYTES = 850;

/** A driver's JVM, with the executors that end when it does. */
export class Application {
  readonly container: Sharing;
  readonly pid: number;
  readonly argv: readonly string[];
  readonly executors: Executors;
  readonly output: string[] = [];
  readonly ended = new Signal();
  /** null while it runs. */
  code: number | null = null;
  heapBytes = JVM_BYTES;
  lockedFile = '';
  fiber: Fiber | null = null;
  /** Whether somebody still waits for it. It runs on all the same. */
  hasClient = (): boolean => true;
  private stalls = 0;
  private readonly goesOn = new Signal();
  private readonly closers: (() => void)[] = [];

  constructor(container: Sharing, argv: readonly string[], executors: number) {
    this.container = container;
    this.pid = container.nextPid();
    this.argv = argv;
    this.executors = new Executors(this, executors);
  }

  option(name: string): string | undefined {
    return this.argv.includes(name) ? this.argv[this.argv.indexOf(name) + 1] : undefined;
  }

  print(line: string): void {
    this.output.push(line);
    this.container.host.log('info', () => `[${this.pid}] ${line}`);
  }

  /** Computes for what takes so long in an idle container. */
  *work(us: Us): Task {
    yield* sleep(us * this.container.slowdown);
    while (this.stalls > 0) yield* this.goesOn.wait();
  }

  /** Holds so many rows in the heap, in the place of those before. */
  cache(rows: number): void {
    this.allocate(JVM_BYTES + rows * CACHED_ROW_BYTES);
  }

  allocate(heapBytes: number): void {
    this.heapBytes = heapBytes;
    if (this.container.freeBytes >= 0) return;
    this.container.host.reached('spark-out-of-memory');
    throw new Failure('OutOfMemory', 'java.lang.OutOfMemoryError: Java heap space');
  }

  /** `flock -n` on a file of the container, held until the process ends. */
  lock(file: string): boolean {
    if (this.container.applications.some(({ lockedFile }) => lockedFile === file)) return false;
    this.lockedFile = file;
    return true;
  }

  /** What the kernel does however the process ends, such as closing a socket. */
  atExit(close: () => void): void {
    this.closers.push(close);
  }

  /** Its work does not end until the returned function is called. */
  stall(): () => void {
    this.stalls++;
    return () => {
      this.stalls--;
      this.goesOn.notify();
    };
  }

  exit(code: number): void {
    if (this.code !== null) return;
    this.code = code;
    this.fiber?.kill();
    this.executors.cancel();
    for (const close of this.closers) close();
    this.ended.notify();
  }
}
