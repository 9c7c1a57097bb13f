import type { DiskOp, Host, Message, Process } from '../../../sim/api.ts';
import type { Us } from '../../../sim/time.ts';
import { type Caller, Calls, type Handler, type Wire } from './calls.ts';
import { type Method, Packet } from './packet.ts';
import { type Fiber, NEVER, Scheduler, Signal, type Task, type Timers } from './tasks.ts';

/**
 * A process that is written as tasks: extend it and override {@link main}. A failure that no task catches ends the
 * process with its message, as an uncaught exception would.
 */
export class Service implements Process {
  readonly host: Host;
  readonly calls: Calls;
  private readonly scheduler: Scheduler;
  private readonly diskWaits = new Map<number, (op: DiskOp) => void>();
  private diskRequests = 0;
  private descriptors = 0;

  /** `port` differs from the host only for an operator's command, which runs beside the host's service. */
  constructor(host: Host, port: Wire & Timers = host) {
    this.host = host;
    this.scheduler = new Scheduler(host, port);
    this.calls = new Calls(host, port, this.scheduler);
  }

  /** Runs at each start. The process goes on serving when it returns. */
  protected *main(): Task {}

  /** From outside the process, within `Machine.act`. */
  spawn(task: Task<unknown>): Fiber {
    return this.scheduler.spawn(task);
  }

  /** Throws the handler's failure, or one of the network. A negative host, a name without an address, refuses. */
  call<Request, Answer>(to: number, about: Method<Request, Answer>, request: Request, timeoutUs: Us): Task<Answer> {
    return this.calls.call(to, about, request, timeoutUs);
  }

  /** Each request gets a task of its own, which goes on when its caller gives up. Before this, callers are refused. */
  serve<Request, Answer>(about: Method<Request, Answer>, handler: Handler<Request, Answer>): void {
    this.calls.handlers.set(about.name, handler);
  }

  /** {@link serve} for a handler that never waits. */
  answer<Request, Answer>(about: Method<Request, Answer>, handler: (request: Request, caller: Caller) => Answer): void {
    // biome-ignore lint/correctness/useYield: a task need not wait.
    this.serve(about, function* (request, caller) {
      return handler(request, caller);
    });
  }

  /** Tells the connections of this process apart. */
  nextDescriptor(): number {
    return ++this.descriptors;
  }

  whenCallerEnds(listener: (caller: Caller) => void): void {
    this.calls.closeListeners.push(listener);
  }

  /** Looks again at each signal. Returns whether the condition came to hold in time. */
  *until(signal: Signal, holds: () => boolean, timeoutUs: Us = NEVER): Task<boolean> {
    const deadlineUs = this.host.monotonicUs() + timeoutUs;
    while (!holds()) {
      if (!(yield { signal, us: Math.max(0, deadlineUs - this.host.monotonicUs()) })) return holds();
    }
    return true;
  }

  /** Waits for the one disk request that `issue` makes with this token. */
  *disk(issue: (token: number) => void): Task<DiskOp> {
    const signal = new Signal();
    let done: DiskOp | undefined;
    this.diskWaits.set(++this.diskRequests, (op) => {
      done = op;
      signal.notify();
    });
    issue(this.diskRequests);
    while (done === undefined) yield { signal, us: NEVER };
    return done;
  }

  onStart(): void {
    this.spawn(this.main());
    this.scheduler.start();
  }

  onMessage(from: number, message: Message): void {
    if (message instanceof Packet) this.calls.take(from, message);
  }

  /** Tasks use timer 0. */
  onTimer(_timer: number): void {
    this.scheduler.onTimer();
  }

  onDisk(op: DiskOp): void {
    const resume = this.diskWaits.get(op.token);
    this.diskWaits.delete(op.token);
    resume?.(op);
  }
}
