/** What a run has found, added and missed so far, and the means to wait for any of it. */
import { expectedOf, isSame, type RealFinding } from '../expected.ts';
import type { Outcome } from '../outcome.ts';
import type { Expected, Schedule } from '../schedule.ts';

const LOG_LINES_MAX = 20_000;
const LOOK_MS = 10;

export const nowMs = (): number => performance.now();

export const nowUs = (): number => Math.round(nowMs() * 1_000);

export class Notes {
  readonly expected: Expected;
  /** The expected failure has come. */
  isSame = false;
  hasPowerLoss = false;
  private readonly hostNames: readonly string[];
  /** The first of each kind. */
  private readonly failures = new Map<string, Outcome['failures'][number]>();
  private readonly added = new Set<string>();
  private readonly missed = new Set<string>();
  private readonly lines: { readonly text: string; readonly isQuote: boolean }[] = [];
  private readonly sleepers = new Set<() => void>();

  constructor({ expected, hosts }: Schedule) {
    this.expected = expected;
    this.hostNames = hosts.map(({ name }) => name);
  }

  isExpected(finding: RealFinding): boolean {
    return isSame(this.expected, finding, this.hostNames);
  }

  /** For a line in our own words. */
  log(actor: string, words: string, isQuote = false): void {
    const text = `${(nowMs() / 1_000).toFixed(3).padStart(8)} s  ${actor}  ${words}`;
    if (this.lines.push({ text, isQuote }) > LOG_LINES_MAX) this.lines.splice(0, LOG_LINES_MAX / 4);
  }

  /** For a line that may have the text of a program. */
  quote(actor: string, words: string): void {
    this.log(actor, words, true);
  }

  fail(finding: RealFinding, text: string): void {
    const [kind, isSame] = [JSON.stringify(expectedOf(finding, this.hostNames)), this.isExpected(finding)];
    if (this.isSame || (this.failures.has(kind) && !isSame)) return;
    this.isSame = isSame;
    // The expected failure comes last.
    this.failures.delete(kind);
    this.failures.set(kind, { site: finding.site, text });
    this.quote('check', text);
    this.log('check', isSame ? 'that is the same failure' : `that is ${kind}`);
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
      failures: [...this.failures.values()],
      hasPowerLoss: this.hasPowerLoss,
      added: [...this.added],
      missed: [...this.missed],
      ...(error !== undefined && { error }),
      log: this.lines.map(({ text }) => text),
      steps: this.lines.flatMap(({ text, isQuote }) => (isQuote ? [] : text)),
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
