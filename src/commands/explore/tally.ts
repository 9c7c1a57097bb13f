import { createHash } from 'node:crypto';
import { RETRY } from '../../campaign/search/derivers.ts';
import { FAULT_EPISODE } from '../../faults/rare-points.ts';
import { countText } from '../../plan/count-text.ts';
import type { RunResult } from '../../plan/result.ts';
import { runName } from '../../plan/run-name.ts';
import { recordOf } from '../../plan/run-record.ts';
import { ASKED, HELD } from '../../programs/supervisor/unit.ts';
import { explanation } from '../../report/findings.ts';
import { VerdictCounts } from '../../report/verdict-counts.ts';
import { type Explored, NothingProved } from '../../system/results.ts';
import { RunTotals } from '../totals/totals.ts';

/** The verdict of an exploration that has found no failure. */
export class Tally {
  readonly totals = new RunTotals();
  /** Why the first run that ended without a verdict did so; '' if all had one. */
  undecided = '';
  /** Why the first vacuous run in which a fault took effect proves nothing; '' if there was none. */
  private vacuousDespiteFaults = '';
  private readonly mustReach: readonly string[];
  private readonly hash = createHash('sha256');
  /** The verdict of a retry replaces that of its vacuous seed. */
  private readonly retries = new VerdictCounts();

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
    if (kind === RETRY) this.retries.add(record);
    if ((kind !== undefined && kind !== RETRY) || record.verdict !== 'inconclusive') return;
    const why = `${runName(result.plan)} proves nothing: ${explanation(result)}`;
    if (record.reason !== 'vacuous') this.undecided ||= why;
    else if (result.faultsFired.length > 0) this.vacuousDespiteFaults ||= why;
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
    const { totals, retries, seeds: runs } = this;
    const vacuous = totals.seeds.withReason('vacuous') - retries.runs + retries.withReason('vacuous');
    const sometimes = this.sometimes();
    const uses = totals.unsupportedUses();
    if (this.undecided !== '') throw new NothingProved(this.undecided);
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
      passed: totals.seeds.passed + retries.passed,
      vacuous,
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
