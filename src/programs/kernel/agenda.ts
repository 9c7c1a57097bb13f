import type { Host } from '../../sim/api.ts';
import type { Us } from '../../sim/time.ts';
import type { Closable } from './calls.ts';
import type { TurnClock } from './clock.ts';

interface Entry extends Closable {
  readonly dueUs: Us;
  readonly number: number;
  action: (() => void) | null;
}

const SWEEP_MIN = 32;

/** Any number of timers on one timer of a host. Those that are due together fire in the order in which they were set. */
export class Agenda {
  private readonly host: Host;
  private readonly clock: TurnClock;
  private count = 0;
  /** The next one stands last: most new entries are due soon. Closed ones stay until they get there, or are swept. */
  private entries: Entry[] = [];
  private sweepAt = SWEEP_MIN;
  private armedFor: Entry | undefined;

  constructor(host: Host, clock: TurnClock) {
    this.host = host;
    this.clock = clock;
  }

  after(delayUs: Us, action: () => void): Closable {
    // A timeout that is put off with every packet leaves a closed entry each time.
    if (this.entries.length >= this.sweepAt) {
      this.entries = this.entries.filter((each) => each.action !== null);
      this.sweepAt = SWEEP_MIN + 2 * this.entries.length;
    }
    const { entries } = this;
    const entry: Entry = { dueUs: this.clock.monotonicUs() + delayUs, number: this.count++, action, close };
    let low = 0;
    for (let high = entries.length; low < high;) {
      const middle = (low + high) >> 1;
      if (entries[middle]!.dueUs > entry.dueUs) low = middle + 1;
      else high = middle;
    }
    if (low === entries.length) entries.push(entry);
    else entries.splice(low, 0, entry);
    return entry;
  }

  /** How soon each open entry is due. */
  dueInUs(): Us[] {
    const nowUs = this.clock.monotonicUs();
    return this.entries.flatMap(({ action, dueUs }) => (action === null ? [] : [dueUs - nowUs]));
  }

  /** The host's timer has fired: runs the entries that are due, but none that they add. */
  fire(): void {
    const { clock, count } = this;
    const nowUs = clock.monotonicUs();
    this.disarm();
    for (let next = this.entries.at(-1); next !== undefined && !clock.isBusy; next = this.entries.at(-1)) {
      if (next.dueUs > nowUs || next.number >= count) return;
      this.entries.pop();
      next.action?.();
    }
  }

  /** The host's timer is no longer set. */
  disarm(): void {
    this.armedFor = undefined;
  }

  /** To be called at the end of each event. */
  arm(): void {
    const { entries, host } = this;
    while (entries.at(-1)?.action === null) entries.pop();
    const next = entries.at(-1);
    if (next === this.armedFor) return;
    this.armedFor = next;
    if (next === undefined) host.cancelTimer(0);
    else host.setTimer(0, Math.max(next.dueUs, this.clock.monotonicUs()) - host.monotonicUs(), 0, 0);
  }
}

function close(this: Entry): void {
  this.action = null;
}
