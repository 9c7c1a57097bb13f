import type { Syscalls } from '../../programs/node/syscalls.ts';

/**
 * A synchronous statement cannot be held, but its request can be held at its next `await`. While a hold lasts, the
 * program hears nothing of the timers, jobs and connections that it had started before, and goes on with all else.
 */
export class Pauses {
  /** Called before the program's next callback, so that a hold can begin in time. */
  private readonly beforeCallback: () => void;
  private started = 0;
  private heldBelow = 0;
  private readonly waiting: (() => void)[] = [];

  /** Puts itself between a program and its host. Only a run of the search for races does that. */
  constructor(program: Syscalls, beforeCallback: () => void) {
    this.beforeCallback = beforeCallback;
    const host: Syscalls = Object.getPrototypeOf(program);
    const own: Partial<Syscalls> = {
      after: (delayUs, action) => {
        let isWanted = true;
        const timer = host.after.call(
          program,
          delayUs,
          this.gate()(() => isWanted && action()),
        );
        return {
          close() {
            isWanted = false;
            timer.close();
          },
        };
      },
      soon: (action) => host.soon.call(program, this.gate()(action)),
      inPool: (costUs, action) => host.inPool.call(program, costUs, this.gate()(action)),
      lookup: (name, done) => host.lookup.call(program, name, this.gate()(done)),
      fileLater: (call, done) => host.fileLater.call(program, call, this.gate()(done)),
      connect: (to, events, localPort) => {
        const gated = this.gate();
        const delayed = {
          onOpen: gated(() => events.onOpen()),
          onData: gated((...args: Parameters<typeof events.onData>) => events.onData(...args)),
          onEnd: gated(() => events.onEnd()),
          onDrain: gated(() => events.onDrain()),
          onError: gated((code: string) => events.onError(code)),
        };
        return host.connect.call(program, to, delayed, localPort);
      },
    };
    Object.assign(program, own);
  }

  hold(): void {
    this.heldBelow = this.started;
  }

  /** Ends the hold, and returns the callbacks that have waited. Each needs a turn of its own. */
  release(): (() => void)[] {
    this.heldBelow = 0;
    return this.waiting.splice(0);
  }

  /** Returns what wraps the callbacks of something that the program starts now. */
  private gate() {
    const number = this.started++;
    return <Args extends unknown[]>(callback: (...args: Args) => unknown) =>
      (...args: Args): void => {
        this.beforeCallback();
        if (number < this.heldBelow) this.waiting.push(() => callback(...args));
        else callback(...args);
      };
  }
}
