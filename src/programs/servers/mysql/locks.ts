import { SECOND, type Us } from '../../../sim/time.ts';
import type { Closable } from '../../kernel/calls.ts';
import type { ServerHost } from '../server.ts';
import type { RealMysql } from './real.ts';
import type { Clock, Thread } from './thread.ts';

/** InnoDB looks for timeouts when more than a second has passed since its last look. */
const TICK_US = SECOND + 1;

interface Waiter {
  readonly thread: Thread;
  advance(): boolean;
}

/** Gives the real server the host's clocks, and lets its waiting threads go on in an order from the seed. */
export class Locks {
  private readonly host: ServerHost;
  private readonly real: RealMysql;
  private readonly sessions: ReadonlyMap<number, Waiter>;
  private seenUs: Us;
  private timer: Closable | undefined;
  private isWaking = false;

  constructor(host: ServerHost, real: RealMysql, sessions: ReadonlyMap<number, Waiter>) {
    this.host = host;
    this.real = real;
    this.sessions = sessions;
    this.seenUs = host.monotonicUs();
    // After this look, the times of the next ones do not depend on earlier runs.
    real.detect({ unixUs: host.unixUs(), elapsedUs: TICK_US, seed: (host.random() | 1) >>> 0 });
  }

  turn(thread: Thread, input: Buffer, doing: () => string): Buffer {
    return this.real.turn(thread, input, this.clock(), doing);
  }

  /** To be called whenever a lock may have been released or asked for. */
  wake(): void {
    if (this.isWaking) return;
    this.isWaking = true;
    this.timer?.close();
    const waiting = (): Waiter[] => [...this.sessions.values()].filter(({ thread }) => thread.isWaiting);
    // A thread that has got further may have released a lock, or closed a cycle.
    for (let left = waiting(), isNew = true; left.length > 0; left = isNew ? waiting() : left) {
      if (isNew) this.real.detect(this.clock());
      isNew = left.splice(left.length === 1 ? 0 : this.host.random() % left.length, 1)[0]!.advance();
    }
    this.isWaking = false;
    const duesUs = waiting().map(({ thread }) => (thread.leftUs > 0 ? thread.leftUs : TICK_US));
    if (duesUs.length > 0) this.timer = this.host.after(Math.min(...duesUs), () => this.wake());
  }

  private clock(): Clock {
    const elapsedUs = this.host.monotonicUs() - this.seenUs;
    this.seenUs += elapsedUs;
    return { unixUs: this.host.unixUs(), elapsedUs };
  }
}
