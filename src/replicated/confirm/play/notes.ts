/** What a run has found, added and missed so far, and the means to wait for any of it. */
import { isSame } from '../expected.ts';
import type { Outcome } from '../outcome.ts';
import type { Expected } from '../schedule.ts';

const LOG_LINES_MAX = 20_000;
const LOOK_MS = 10;

export const nowMs = (): number => performance.now();

export class Notes {
  readonly expected: Expected;
  /** A program has ended with the expected message. */
  hasExpectedEnd = false;
  private readonly failures = new Map<string, string>();
  private readonly added = new Set<string>();
  private readonly missed = new Set<string>();
  private readonly lines: string[] = [];
  private readonly sleepers = new Set<() => void>();

  constructor(expected: Expected) {
    this.expected = expected;
  }

  get isSame(): boolean {
    return isSame(this.expected, [...this.failures.keys()], this.hasExpectedEnd);
  }

  log(actor: string, text: string): void {
    const count = this.lines.push(`${(nowMs() / 1_000).toFixed(3).padStart(8)} s  ${actor}  ${text}`);
    if (count > LOG_LINES_MAX) this.lines.splice(0, LOG_LINES_MAX / 4);
  }

  fail(site: string, text: string): void {
    if (this.failures.has(site)) return;
    this.failures.set(site, text);
    this.log('check', `${site}: ${text}`);
  }

  add(what: string): void {
    this.added.add(what);
  }

  miss(what: string): void {
    this.missed.add(what);
    this.log('missed', what);
  }

  outcome(error?: string): Outcome {
    return {
      isSame: error === undefined && this.isSame,
      failures: [...this.failures].map(([site, text]) => ({ site, text })),
      added: [...this.added],
      missed: [...this.missed],
      ...(error !== undefined && { error }),
      log: this.lines,
    };
  }

  /** An answer or a held node ends all waiting at once, because the next step may have only a millisecond. */
  wake(): void {
    for (const sleeper of [...this.sleepers]) sleeper();
  }

  /** Returns false if the time has run out. */
  async until(holds: () => boolean, limitMs: number): Promise<boolean> {
    for (const endMs = nowMs() + limitMs; !holds(); await this.nap(Math.min(LOOK_MS, endMs - nowMs())))
      if (nowMs() >= endMs) return false;
    return true;
  }

  private nap(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const end = (): void => {
        clearTimeout(timer);
        this.sleepers.delete(end);
        resolve();
      };
      const timer = setTimeout(end, Math.max(0, ms));
      this.sleepers.add(end);
    });
  }
}

/** The run cannot go on because of the user's programs or config, and not because of a bug in this folder. */
export class RunProblem extends Error {}
