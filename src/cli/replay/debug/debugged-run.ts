/** One run of the plan, in which a goal decides where the node stops. */
import type { Engine } from '../../../engine/engine.ts';
import { DebuggedThread, type Debugger, type Traps } from '../../../programs/linux/debugging/live/debugged-thread.ts';
import { type Cause, type Goal, type Halt, NO_TRAPS, Onward } from '../../../programs/linux/debugging/live/goals.ts';
import { Trail } from '../../../programs/linux/debugging/live/positions.ts';
import type { Watchpoint } from '../../../programs/linux/debugging/live/watchpoints.ts';
import type { LinuxHost } from '../../../programs/linux/host.ts';
import type { Process, Thread } from '../../../programs/linux/tasks/tasks.ts';
import type { RealThread } from '../../../programs/linux/tracing/real-thread.ts';
import type { Us } from '../../../sim/time.ts';
import { programsOf } from '../moment.ts';
import { betweenEvents } from './between-events.ts';

/** What a run needs of the session that outlives it. */
export interface Director {
  follows(process: Process): boolean;
  /** Returns how the run goes on. Undefined lets it go to its end. */
  halts(halt: Halt, thread: Thread, run: DebuggedRun): Goal | undefined;
  starts?(process: Process, run: DebuggedRun): void;
  takeInterrupt?(): boolean;
  /** Whether the run also stops before a crash, and at its end. */
  readonly isShown: boolean;
}

export class DebuggedRun implements Debugger {
  readonly engine: Engine;
  readonly trail = new Trail();
  host: LinuxHost | undefined;
  goal: Goal | undefined;
  private readonly director: Director;
  private readonly runners = new WeakMap<RealThread, DebuggedThread>();
  /** A stop that became due while the program did not run. It comes at the program's first instruction. */
  private overdue: Cause | undefined;

  constructor(engine: Engine, node: number, goal: Goal, director: Director) {
    this.engine = engine;
    this.goal = goal;
    this.director = director;
    const { code } = programsOf(engine)!;
    code.onHost = (id, host) => {
      if (id === node) this.attach(host);
    };
    betweenEvents(engine, (nextUs) => this.look(nextUs));
    if (!director.isShown) return;
    code.onTrouble = (id, ...trouble) => {
      if (id === node) this.beforeTrouble(...trouble);
    };
    code.onEnd = () => {
      if (!engine.mustRepeat) this.haltBetweenTurns({ kind: 'end' });
    };
  }

  /** The living threads of the debugged program. */
  get threads(): Thread[] {
    const all = [...(this.host?.threads.values() ?? [])];
    return all.filter(({ process }) => process.job.isAlive && this.director.follows(process));
  }

  canWatch({ tracee }: Thread, watchpoints: readonly Watchpoint[]): boolean {
    return this.runners.get(tracee.control)!.canWatch(watchpoints);
  }

  resumes(thread: Thread): void {
    this.trail.resumes(thread, this.host!.clock.nowNs);
  }

  trapsOf(thread: Thread): Traps {
    return this.goal && this.director.follows(thread.process) ? this.goal.trapsOf(thread, this.trail) : NO_TRAPS;
  }

  arrives(thread: Thread, touched: Watchpoint | undefined): void {
    const { goal, trail, overdue } = this;
    if (goal === undefined || !this.director.follows(thread.process)) return;
    trail.arrives(thread);
    const halt = overdue ? { cause: overdue, position: trail.mark(thread) } : goal.arrives(thread, trail, touched);
    if (halt !== undefined) this.halt(halt, thread);
  }

  private attach(host: LinuxHost): void {
    this.host = host;
    host.onThread.push((thread) => {
      const { tracee } = thread;
      const runner = new DebuggedThread(thread, this);
      this.runners.set(tracee.control, runner);
      tracee.runner = runner;
      tracee.space.onWrite = (control, address, bytes) => this.runners.get(control)?.beforeWrite(address, bytes);
    });
    host.onCode.push(({ process }, { path }) => {
      if (path === process.executable) this.director.starts?.(process, this);
    });
  }

  /** The goal that follows a stop may be due before the same event. A goal that is never due cannot be interrupted either. */
  private look(nextUs: Us): void {
    while (this.goal?.isDue !== undefined && this.overdue === undefined) {
      const cause: Cause | undefined = this.director.takeInterrupt?.()
        ? { kind: 'interrupt' }
        : this.goal.isDue(nextUs);
      if (cause === undefined) return;
      if (!this.haltBetweenTurns(cause)) this.overdue = cause;
    }
  }

  /** The end by a signal is left out, because the thread has stopped when it got the signal. */
  private beforeTrouble(thread: Thread, signal: number, exitCode?: number): void {
    const { goal } = this;
    if (!(goal instanceof Onward) || !goal.isShown(thread) || !this.director.follows(thread.process)) return;
    if (exitCode === undefined) this.haltBetweenTurns({ kind: 'signal', signal }, thread);
    else if (signal === 0) this.haltBetweenTurns({ kind: 'exit', code: exitCode }, thread);
  }

  /** Returns whether there was a thread to stop. */
  private haltBetweenTurns(cause: Cause, preferred = this.host?.running): boolean {
    const { threads } = this;
    const thread = threads.find((each) => each === preferred) ?? threads[0];
    if (thread === undefined || this.goal === undefined) return false;
    this.halt({ cause, position: this.trail.betweenTurns(thread) }, thread);
    return true;
  }

  private halt(halt: Halt, thread: Thread): void {
    this.overdue = undefined;
    this.goal = this.director.halts(halt, thread, this);
  }
}
