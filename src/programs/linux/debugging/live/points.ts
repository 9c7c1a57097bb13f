import { posix } from 'node:path';
import type { CodeMapping, Thread } from '../../tasks/tasks.ts';
import { REGISTER } from '../../tracing/tracee.ts';
import type { Watchpoint } from './watchpoints.ts';

const LOADER = /^ld[-.]/;

export function codeAt({ process }: Thread, at: number): CodeMapping | undefined {
  return process.code.find(({ address, length }) => address <= at && at < address + length);
}

/** The breakpoints and watchpoints that a debugger has set. Addresses are the same in each start of a program, so they last. */
export class Points {
  /** The condition of each breakpoint, by its address. */
  readonly breakpoints = new Map<number, (thread: Thread) => boolean>();
  watchpoints: readonly Watchpoint[] = [];

  /**
   * The breakpoints whose code the thread has mapped so far. A debugger has its own in the loader, to hear of libraries.
   * `inLoader` chooses only those, or only the others.
   */
  addressesFor(thread: Thread, inLoader?: boolean): number[] {
    return [...this.breakpoints.keys()].filter((address) => {
      const code = codeAt(thread, address);
      return code !== undefined && (inLoader === undefined || LOADER.test(posix.basename(code.path)) === inLoader);
    });
  }

  /** Whether the thread stands at one of those breakpoints, and its condition holds. */
  isHit(thread: Thread, inLoader?: boolean): boolean {
    const address = thread.tracee.get(REGISTER.rip);
    const holds = this.breakpoints.get(address);
    return holds !== undefined && this.addressesFor(thread, inLoader).includes(address) && holds(thread);
  }

  /** A hit may be reported after the debugger has removed the watchpoint. */
  stillWatched(touched: Watchpoint | undefined): Watchpoint | undefined {
    return touched && this.watchpoints.find(({ address }) => address === touched.address);
  }
}
