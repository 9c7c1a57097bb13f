import type { Host } from '../../sim/api.ts';
import type { Us } from '../../sim/time.ts';
import type { Closable } from '../syscalls.ts';

interface Entry extends Closable {
  readonly dueUs: Us;
  action: (() => void) | null;
}

const SWEEP_MIN = 32;

/** Any number of timers on one timer of a host. Those that are due together fire in the order in which they were set. */
export class Agenda {
  private readonly host: Host;
  /** The next one stands last: most new entries are due soon. Closed ones stay until they get there, or are swept. */
  private entries: Entry[] = [];
  private sweepAt = SWEEP_MIN;
  private armedFor: Entry | undefined;

  constructor(host: Host) {
    this.host = host;
  }

  after(delayUs: Us, action: () => void): Closable {
    // A timeout that is put off with every packet leaves a closed entry each time.
    if (this.entries.length >= this.sweepAt) {
      this.entries = this.entries.filter((each) => each.action !== null);
      this.sweepAt = SWEEP_MIN + 2 * this.entries.length;
    }
    const { entries } = this;
    const entry: Entry = { dueUs: this.host.monotonicUs() + delayUs, action, close };
    let low = 0;
    for (let high = entries.length; low < high; ) {
      const middle = (low + high) >> 1;
      if (entries[middle]!.dueUs > entry.dueUs) low = middle + 1;
      else high = middle;
    }
    if (low === entries.length) entries.push(entry);
    else entries.splice(low, 0, entry);
    return entry;
  }

  /** The host's timer has fired. */
  fire(): void {
    this.armedFor = undefined;
    const next = this.entries.at(-1);
    if (next !== undefined && next.dueUs <= this.host.monotonicUs()) this.entries.pop()?.action?.();
  }

  /** To be called at the end of each event. */
  arm(): void {
    const { entries, host } = this;
    while (entries.at(-1)?.action === null) entries.pop();
    const next = entries.at(-1);
    if (next === this.armedFor) return;
    this.armedFor = next;
    if (next === undefined) host.cancelTimer(0);
    else host.setTimer(0, Math.max(0, next.dueUs - host.monotonicUs()), 0, 0);
  }
}

function close(this: Entry): void {
  this.action = null;
}
