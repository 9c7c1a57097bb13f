/**
 * Adds up the records of runs. `explore` gives it each record as the run ends, `fuzz` those of its database, and `gate`
 * those of its shards. src/commands/verdict judges the sums.
 */

import { RETRY } from '../../campaign/search/derivers.ts';
import { FactLog } from '../../plan/facts/fact-log.ts';
import { noticesOf } from '../../plan/facts/notices.ts';
import { toReportedMarks } from '../../plan/facts/stored.ts';
import type { RunRecord } from '../../plan/run-record.ts';
import { countsAsTried, LastChecks } from '../../plan/tried.ts';
import { ExerciseSum } from '../../report/exercised.ts';
import { VerdictCounts } from '../../report/verdict-counts.ts';
import { UnsupportedUses } from '../../system/run/unsupported-uses.ts';
import { LoggedErrorSum } from './logged-errors.ts';
import { NamedOutcomes, type NamedRun } from './named-outcomes.ts';

/** Acceptance is decided when a record is read, so that a new accepted failure also covers stored runs. */
export interface CountedRun extends RunRecord, NamedRun {
  /** It has failed, and all of its failures are accepted. */
  readonly isAccepted: boolean;
  /** The search for races keeps only its findings, so they do not show how far its runs have got. */
  readonly isRaceFinding?: boolean;
}

interface MarkCount {
  times: number;
  runs: number;
  /** Without the runs that an accepted failure has ended before their last checks. */
  checkedRuns: number;
}

export class RunTotals<Run extends CountedRun = CountedRun> {
  readonly outcomes = new NamedOutcomes<Run>();
  readonly counts = new VerdictCounts();
  /** The runs of seeds alone. Derived runs are no independent samples. */
  readonly seeds = new VerdictCounts();
  readonly exercised = new ExerciseSum();
  readonly logged = new LoggedErrorSum();
  readonly lastChecks = new LastChecks();
  /** In the order in which they were first reached. Reports list the notices among them. */
  readonly marks = new Map<string, MarkCount>();
  /** What firedrill has added to the commands of JVMs, in sentences. */
  readonly jvms = new Set<string>();
  readonly notices = new FactLog();
  readonly faults = { fired: 0, tried: 0 };
  /** A seed has a verdict, or the retry that stands in for a vacuous one. */
  hasJudgedSeed = false;

  add(run: Run): void {
    const isTried = countsAsTried(run);
    this.counts.add(run);
    if (run.derived === undefined) this.seeds.add(run);
    this.hasJudgedSeed ||= run.verdict !== 'inconclusive' && (run.derived?.startsWith(RETRY) ?? true);
    this.outcomes.add(run);
    this.exercised.add(run);
    this.logged.add(run);
    if (!run.isRaceFinding) this.lastChecks.add(run);
    this.faults.fired += run.faultsFired;
    if (isTried) this.faults.tried += run.faultsFired;
    for (const { sentence } of run.facts?.jvms ?? []) this.jvms.add(sentence);
    this.notices.addAll(noticesOf(run.facts));
    for (const [mark, times] of toReportedMarks(run)) {
      const count = this.marks.get(mark) ?? { times: 0, runs: 0, checkedRuns: 0 };
      this.marks.set(mark, count);
      count.times += times;
      count.runs++;
      if (isTried || !run.isAccepted) count.checkedRuns++;
    }
  }

  get accepted(): number {
    return this.outcomes.count('accepted', 'unjudged');
  }

  get derived(): number {
    return this.counts.runs - this.seeds.runs;
  }

  unsupportedUses(): UnsupportedUses {
    return new UnsupportedUses().addRun(this.notices.result()).addNotices(this.jvms);
  }

  /** The marks that such runs have reached, by name. */
  marksIn(which: 'runs' | 'checkedRuns'): [mark: string, runs: number][] {
    return [...this.marks.keys()]
      .sort()
      .map((mark): [string, number] => [mark, this.marks.get(mark)![which]])
      .filter(([, runs]) => runs > 0);
  }
}
