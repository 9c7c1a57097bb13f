/** The errors that services logged in runs which passed, each with its count and the bundle of one such run. */

import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { countText } from '../../plan/count-text.ts';
import type { LoggedKind } from '../../plan/facts/facts.ts';
import { loggedOf } from '../../plan/facts/facts.ts';
import { nameOfFact } from '../../plan/facts/names.ts';
import { fileNameOf } from '../../plan/publishing/text.ts';
import type { RunResult } from '../../plan/result.ts';
import type { RunRecord } from '../../plan/run-record.ts';
import { unlessUserError } from '../../plan/user-error.ts';

/** An ordinary error line is listed if at most this share of the passed runs has it, or only one. */
const RARE_SHARE = 0.1;
/** Of each kind, the rarest are listed. */
const LISTED_MAX: Readonly<Record<LoggedKind, number>> = {
  'programming error': 40,
  exception: 10,
  'error line': 10,
  observation: 10,
};
/** Lines with random words would otherwise keep every run in memory. */
const RUNS_KEPT_MAX = 2_000;

export interface LoggedError {
  readonly kind: LoggedKind;
  readonly line: string;
  readonly count: number;
  readonly runs: number;
  readonly bundle: string | null;
}

export class LoggedErrorSum {
  private readonly counts = new Map<string, Omit<LoggedError, 'bundle'>>();
  private readonly firsts = new Map<string, RunResult>();
  private passed = 0;

  add(run: Pick<RunRecord, 'verdict' | 'facts'>): void {
    if (run.verdict !== 'passed') return;
    this.passed++;
    for (const { count, ...logged } of loggedOf(run)) {
      const key = nameOfFact('logged', logged);
      const before = this.counts.get(key) ?? { count: 0, runs: 0 };
      this.counts.set(key, { ...logged, count: before.count + count, runs: before.runs + 1 });
    }
  }

  /** Keeps the run for a bundle, if it is the first with one of its lines. */
  offer(result: RunResult): void {
    if (result.verdict !== 'passed') return;
    for (const logged of loggedOf(result)) {
      const key = nameOfFact('logged', logged);
      if (this.firsts.has(key) || (this.firsts.size >= RUNS_KEPT_MAX && logged.kind !== 'programming error')) continue;
      this.firsts.set(key, { ...result, reached: [], facts: {}, coverage: [] });
    }
  }

  /** Writes the bundles into `logged` in the folder of the reports, and returns the list with its lines for a summary. */
  report(reports: string, write: (path: string, result: RunResult) => void): { list: LoggedError[]; lines: string[] } {
    const all = [...this.counts]
      .filter(([, { kind, runs }]) => kind !== 'error line' || runs <= Math.max(1, RARE_SHARE * this.passed))
      .sort(([key, one], [otherKey, other]) => one.runs - other.runs || (key < otherKey ? -1 : 1));
    const list = Object.entries(LISTED_MAX)
      .flatMap(([name, most]) => all.filter(([, { kind }]) => kind === name).slice(0, most))
      .map(([key, error]) => ({
        ...error,
        bundle: reports === '' ? null : this.saved(key, error.line, reports, write),
      }));
    const more = all.length > list.length ? [`  and ${all.length - list.length} more, none of them rarer`] : [];
    const groups = Map.groupBy(list, ({ kind }) => (kind === 'observation' ? 'Noticed' : 'Logged'));
    const lines = [...groups].flatMap(([verb, own]) => [
      `${verb} in runs that passed (see firedrill replay FILE --logs):`,
      ...own.flatMap(linesOf),
      ...(verb === 'Logged' ? more : []),
    ]);
    return { list, lines };
  }

  /** A resumed campaign no longer has its earlier runs, but it finds their bundles by these names. */
  private saved(
    key: string,
    line: string,
    reports: string,
    write: (path: string, result: RunResult) => void,
  ): string | null {
    const words = fileNameOf(line).slice(0, 40);
    const path = join(reports, 'logged', `${words}-${hash('sha256', key).slice(0, 8)}.json`);
    const first = this.firsts.get(key);
    return unlessUserError(() => {
      if (first !== undefined) write(path, first);
      return existsSync(path) ? path : null;
    }, null);
  }
}

function linesOf({ kind, line, count, runs, bundle }: LoggedError): string[] {
  const often = `${count} in ${countText(runs, 'run')}`;
  return [`  ${kind}, ${often}: ${line}`, ...(bundle === null ? [] : [`    ${bundle}`])];
}
