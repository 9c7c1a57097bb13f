import { createHash } from 'node:crypto';
import { RETRY } from '../../campaign/search/derivers.ts';
import { FAULT_EPISODE } from '../../faults/rare-points.ts';
import { countText } from '../../plan/count-text.ts';
import { type EndedRun, type Outcome, OutcomeTally, outcomeWords, UNFINISHED } from '../../plan/outcome.ts';
import type { RunResult } from '../../plan/result.ts';
import { runName } from '../../plan/run-name.ts';
import { recordOf } from '../../plan/run-record.ts';
import { ASKED, HELD } from '../../programs/supervisor/unit.ts';
import { explanation } from '../../report/findings.ts';
import { type Explored, NothingProved } from '../../system/results.ts';
import { RunTotals } from '../totals/totals.ts';

/** The verdict of an exploration that has found no failure. */
export class Tally {
  readonly totals = new RunTotals();
  /** Beside the runs of the search, this has those of the corpus, and those that the time limit has ended. */
  private readonly outcomes = new OutcomeTally<EndedRun & { readonly name: string }>();
  /** The verdict of a retry replaces that of its vacuous seed. */
  private readonly retries = new OutcomeTally();
  private readonly ofSeeds = new OutcomeTally();
  private readonly derived = new OutcomeTally();
  /** A seed has reached a limit. The next ones probably would too, and such runs are the slowest. */
  isHopeless = false;
  /** Why the first vacuous run in which a fault took effect proves nothing; '' if there was none. */
  private vacuousDespiteFaults = '';
  private readonly mustReach: readonly string[];
  private readonly hash = createHash('sha256');

  constructor(mustReach: readonly string[]) {
    this.mustReach = mustReach;
  }

  get seeds(): number {
    return this.totals.seeds.runs;
  }

  /** `kind` is given for a derived run. */
  add(result: RunResult, kind: string | undefined, isAccepted: boolean): void {
    const record = recordOf(result);
    this.totals.add({ ...record, derived: kind, isAccepted });
    this.hash.update(record.traceHash);
    const run = { ...record, isAccepted, derived: kind };
    (kind === undefined ? this.ofSeeds : this.derived).add(run);
    if (kind === RETRY) this.retries.add(run);
    const outcome = this.addBeside(result, isAccepted, runName(result.plan));
    if (kind !== undefined && kind !== RETRY) return;
    this.isHopeless ||= outcome === 'out-of-budget' || outcome === 'lost';
    if (record.reason === 'vacuous' && result.faultsFired.length > 0)
      this.vacuousDespiteFaults ||= `${runName(result.plan)} proves nothing: ${explanation(result)}`;
  }

  /** For a run that can stand against a pass, but is none of those by which the search has tested the system. */
  addBeside(result: RunResult, isAccepted: boolean, name: string): Outcome {
    const why = result.verdict === 'inconclusive' ? explanation(result) : '';
    return this.outcomes.add({ ...recordOf(result), isAccepted, why, name });
  }

  addUnfinished(): void {
    this.outcomes.add({ ...UNFINISHED, name: 'a run' });
  }

  /** Whoever sets a time limit has allowed it to end a run. Vacuous runs are judged together, by `end`. */
  private checkOutcomes(): void {
    const { outcomes } = this;
    const lines = outcomes
      .objections((outcome) => outcome === 'vacuous' || outcome === 'unfinished')
      .flatMap(({ outcome }) =>
        outcomes.reasonLines(
          outcome,
          ({ name, why }) => `${name} proves nothing: ${why || `it ${outcomeWords(outcome)}`}`,
        ),
      );
    if (lines.length > 0) throw new NothingProved(lines.join('\n  '));
  }

  /** The outcomes of the seeds, after their retries. */
  private seedOutcomes(): Explored['outcomes']['seeds'] {
    const { ofSeeds, retries } = this;
    return {
      passed: ofSeeds.count('passed') + retries.count('passed'),
      accepted: ofSeeds.count('accepted') + retries.count('accepted'),
      vacuous: ofSeeds.count('vacuous') - retries.runs + retries.count('missed-aim'),
    };
  }

  /** For each condition that a program or `mustReach` has named, the number of runs in which it held. */
  private sometimes(): Map<string, number> {
    const { marks } = this.totals;
    const named = [...marks.keys()].filter((mark) => mark.startsWith(HELD) || mark.startsWith(ASKED));
    const names = [...this.mustReach, ...named.map((mark) => mark.slice(mark.indexOf(':') + 1))];
    return new Map(names.map((name) => [name, marks.get(HELD + name)?.runs ?? 0]));
  }

  /** For runs without a failure but accepted ones. Throws if they prove nothing. A single seed need not reach everything. */
  end(isReplay: boolean): Omit<Explored, 'accepted' | 'acceptedFailures' | 'firstRunErrors'> {
    const { totals, derived, seeds: runs } = this;
    const seeds = this.seedOutcomes();
    const { passed, vacuous } = seeds;
    const sometimes = this.sometimes();
    const uses = totals.unsupportedUses();
    this.checkOutcomes();
    if (totals.lastChecks.lack() !== '' && !isReplay) throw new NothingProved(totals.lastChecks.lack());
    const missed = [...sometimes].filter(([, count]) => count === 0).map(([name]) => `"${name}"`);
    if (missed.length > 0 && !isReplay)
      throw new NothingProved(`none of ${countText(runs, 'run')} reached ${missed.join(', ')}`);
    if (runs > 0 && vacuous === runs)
      throw new NothingProved(
        this.vacuousDespiteFaults ||
          `no fault took effect in any of ${countText(runs, 'run')}: give the clients more to do, or set durationMs`,
      );
    return {
      passed,
      vacuous,
      outcomes: {
        seeds,
        derived: {
          passed: derived.count('passed'),
          accepted: derived.count('accepted'),
          vacuous: derived.count('missed-aim'),
        },
        unfinished: this.outcomes.count('unfinished'),
      },
      derived: totals.derived,
      episodes: totals.marks.get(FAULT_EPISODE)?.times ?? 0,
      unsupported: uses.list,
      caveats: [...uses.caveats],
      events: totals.counts.events,
      exercised: totals.exercised.result(),
      sometimes: Object.fromEntries(sometimes),
      hash: this.hash.digest('hex').slice(0, 16),
    };
  }
}
