import type { Us } from '../../../sim/time.ts';

/** Something on which processes wait: a pipe, a lock, a process that may end. */
export class Watched {
  waiting: { readonly process: Process; readonly turn: number }[] = [];
}

/** What a process yields: it goes on when something in `on` has changed or at `untilUs`, whichever comes first. */
export interface Wait {
  readonly on?: readonly Watched[];
  readonly untilUs?: Us;
  /**
   * Carries on within these steps, on a stack of their own, and answers their result: recursion of a script must not use
   * up the stack of JavaScript.
   */
  readonly call?: Steps<unknown>;
}

/** A piece of a process. What it yields is when it wants to go on. */
export type Steps<Result> = Generator<Wait, Result, unknown>;

/** A process of a simulated host. */
export class Process extends Watched {
  readonly pid: number;
  readonly parent: Process | null;
  readonly host: string;
  readonly startedUs: Us;
  /** As `ps` shows it. */
  name: string;
  done = false;
  /** Exit code, once it is done. */
  status = 0;
  /** Signals that a trap of its shell is to see. */
  readonly pending: number[] = [];
  /** By number, what the shell does on a signal: '' ignores it. */
  traps: ReadonlyMap<number | string, string> = new Map();
  /** What the process still has open is closed here. */
  onEnd: () => void = () => {};
  /** Counts its waits: who wakes it for an earlier one comes too late. */
  turn = 0;
  /** Whether it stands in the kernel's queue. */
  isReady = false;
  isStopped = false;
  /** What `%2` names it by, in the shell that started it with `&`. */
  jobNumber = 0;
  /** As `jobs` shows it. */
  jobText = '';
  /** Of a job that is a pipeline: its number means the last of these. */
  parts: readonly Process[] = [];
  /** Whether it stands for a daemon that each boot starts again. */
  outlivesBoot = false;
  /** Steps within steps, the innermost last. */
  readonly segments: Steps<unknown>[] = [];
  /** To be thrown where it waits. */
  injected: { readonly error: unknown } | null = null;

  constructor(pid: number, parent: Process | null, host: string, name: string, startedUs: Us) {
    super();
    this.pid = pid;
    this.parent = parent;
    this.host = host;
    this.name = name;
    this.startedUs = startedUs;
  }

  /** Whether it is that process or was started from it, also by way of some that have ended. */
  comesFrom(ancestor: Process): boolean {
    let each: Process | null = this;
    while (each !== null && each !== ancestor) each = each.parent;
    return each !== null;
  }

  /** Goes on until it waits; answers the wait, or its exit code. */
  resume(): Wait | number {
    let thrown = this.injected;
    let value: unknown;
    this.injected = null;
    for (;;) {
      const segment = this.segments.at(-1) as Steps<unknown>;
      let result: IteratorResult<Wait, unknown>;
      try {
        result = thrown === null ? segment.next(value) : segment.throw(thrown.error);
      } catch (error) {
        this.segments.pop();
        if (this.segments.length === 0) throw error;
        thrown = { error };
        continue;
      }
      thrown = null;
      value = undefined;
      if (result.done === true) {
        this.segments.pop();
        if (this.segments.length === 0) return result.value as number;
        value = result.value;
      } else if (result.value.call === undefined) return result.value;
      else this.segments.push(result.value.call);
    }
  }

  /** Leaves all steps at once; only their `finally` blocks run. */
  abandon(): void {
    while (this.segments.length > 0) this.segments.pop()?.return(undefined);
  }
}
