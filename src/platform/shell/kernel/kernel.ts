import type { Us } from '../../../sim/time.ts';
import { Process, type Steps, type Wait, type Watched } from './process.ts';
import { HARMLESS, SIGCONT, SIGKILL, SIGSTOP, Signalled, STOPPING } from './signals.ts';

/** What one script may do, in commands: some seconds of a real processor, and a thousand times what a runbook needs. */
export const WORK_MAX = 1_000_000;

interface Timer {
  readonly atUs: Us;
  readonly process: Process;
  readonly turn: number;
}

export interface Spawn {
  readonly parent: Process | null;
  readonly host: string;
  readonly name: string;
  readonly body: (process: Process) => Steps<number>;
}

/**
 * The processes of a few simulated hosts in virtual time. The owner of the clock says what time it is and asks when the
 * next process wants to go on; nothing here is awaited, and nothing advances by itself.
 */
export class Kernel {
  nowUs: Us = 0;
  /** Filled again whenever somebody from outside starts a script. */
  workLeft = WORK_MAX;
  /** Those that live, by pid. */
  readonly processes = new Map<number, Process>();
  private readonly ready: Process[] = [];
  /** Earliest last. */
  private readonly timers: Timer[] = [];
  private current: Process | null = null;
  /** Above those that systems give to their own processes. */
  private pids = 70_000;

  spawn({ parent, host, name, body }: Spawn): Process {
    const process = new Process(++this.pids, parent, host, name, this.nowUs);
    process.segments.push(body(process));
    this.processes.set(process.pid, process);
    this.enqueue(process);
    return process;
  }

  /**
   * Lets everybody go on who can at this time. Answers when the next one wants to, or null when all wait for each other.
   * An error that a process does not catch is thrown here: it is a mistake of ours.
   */
  settle(nowUs: Us): Us | null {
    this.nowUs = Math.max(this.nowUs, nowUs);
    for (;;) {
      this.runReady();
      const timer = this.timers.at(-1);
      if (timer === undefined) return null;
      const stale = timer.process.turn !== timer.turn || timer.process.done;
      if (!stale && timer.atUs > this.nowUs) return timer.atUs;
      this.timers.pop();
      if (!stale) this.enqueue(timer.process);
    }
  }

  /** Lets those go on who wait for this. */
  wake(watched: Watched): void {
    if (watched.waiting.length === 0) return;
    const waiting = watched.waiting;
    watched.waiting = [];
    for (const { process, turn } of waiting) if (process.turn === turn) this.enqueue(process);
  }

  /** Sends a signal. @throws Signalled when a process ends itself with it */
  kill(process: Process, signal: number): void {
    if (process.done || signal === 0) return;
    if (signal === SIGCONT && process.isStopped) {
      process.isStopped = false;
      this.enqueue(process);
    }
    const trap = signal === SIGKILL || signal === SIGSTOP ? undefined : process.traps.get(signal);
    if (trap === '') return;
    if (trap !== undefined) {
      process.pending.push(signal);
      if (process !== this.current) this.enqueue(process);
      return;
    }
    process.isStopped ||= STOPPING.includes(signal);
    if (STOPPING.includes(signal) || HARMLESS.includes(signal)) return;
    if (process === this.current) throw new Signalled(signal);
    if (signal === SIGKILL) {
      process.abandon();
      this.end(process, 128 + SIGKILL);
      return;
    }
    process.injected = { error: new Signalled(signal) };
    this.enqueue(process);
  }

  /** Sends a signal to a process and to all that come from it, the youngest first. */
  killTree(process: Process, signal: number): void {
    for (const each of [...this.processes.values()].reverse()) if (each.comesFrom(process)) this.kill(each, signal);
  }

  private enqueue(process: Process): void {
    process.turn++;
    if (!process.isReady) this.ready.push(process);
    process.isReady = true;
  }

  private runReady(): void {
    for (let index = 0; index < this.ready.length; index++) {
      const process = this.ready[index] as Process;
      process.isReady = false;
      if (!process.done && !process.isStopped) this.advance(process);
      // A long queue is cut now and then, so that it does not keep everybody who ever ran.
      if (index === 4_096) {
        this.ready.splice(0, index + 1);
        index = -1;
      }
    }
    this.ready.length = 0;
  }

  private advance(process: Process): void {
    this.current = process;
    try {
      const next = process.resume();
      if (typeof next === 'number') this.end(process, next);
      else this.park(process, next);
    } catch (error) {
      if (error instanceof Signalled) this.end(process, 128 + error.signal);
      else {
        this.end(process, 125);
        throw error;
      }
    } finally {
      this.current = null;
    }
  }

  private park(process: Process, wait: Wait): void {
    const turn = ++process.turn;
    for (const watched of wait.on ?? []) watched.waiting.push({ process, turn });
    const atUs = wait.untilUs ?? Number.POSITIVE_INFINITY;
    if (atUs === Number.POSITIVE_INFINITY) return;
    let index = this.timers.length;
    while (index > 0 && (this.timers[index - 1] as Timer).atUs <= atUs) index--;
    this.timers.splice(index, 0, { atUs, process, turn });
  }

  private end(process: Process, status: number): void {
    if (process.done) return;
    process.done = true;
    process.status = status;
    process.onEnd();
    this.processes.delete(process.pid);
    this.wake(process);
  }
}
