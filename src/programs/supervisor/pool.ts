import type { Host } from '../../sim/api.ts';
import { DOMAIN, mix1, mix2, mixString, scale } from '../../sim/mix.ts';
import { MS, type Us } from '../../sim/time.ts';
import type { Agenda } from '../kernel/agenda.ts';

/** libuv's default. */
const THREADS = 4;
/** How long a thread needs to take up a job, usually and at worst. Round figures of our own. */
const WAKE_US = [10, 200] as const;
const LATE_US_MAX = 20 * MS;

/** A job calls `release` when it no longer needs its thread. */
type Job = (release: () => void) => void;

/** The thread pool of one program. Jobs begin in order and overtake each other, and a blocked one keeps its thread. */
export class Pool {
  private readonly host: Host;
  private readonly agenda: Agenda;
  private readonly key: () => number;
  private readonly counts = new Map<string, number>();
  private readonly waiting: (() => void)[] = [];
  private first = 0;
  private idle = THREADS;

  constructor(host: Host, agenda: Agenda, key: () => number) {
    this.host = host;
    this.agenda = agenda;
    this.key = key;
  }

  /** Runs `job` once a thread has worked for about `costUs`. Delays are keyed by `what` and its count (R20). */
  run(what: string, costUs: Us, job: Job): void {
    const count = this.counts.get(what) ?? 0;
    this.counts.set(what, count + 1);
    const draw = mix2(this.key(), DOMAIN.program, mixString(0, what), count);
    let delayUs = scale(draw, ...WAKE_US);
    if (costUs >= 1) delayUs += Math.floor((costUs * scale(mix1(draw, DOMAIN.program, 0), 50, 150)) / 100);
    if (this.host.may('late-thread', draw | 0)) delayUs += scale(mix1(draw, DOMAIN.program, 1), 1, LATE_US_MAX);
    const begin = (): void => void this.agenda.after(delayUs, () => job(this.release));
    if (this.idle === 0) this.waiting.push(begin);
    else {
      this.idle--;
      begin();
    }
  }

  private readonly release = (): void => {
    const next = this.waiting[this.first++];
    if (this.first >= this.waiting.length) this.first = this.waiting.length = 0;
    if (next === undefined) this.idle++;
    else next();
  };
}
