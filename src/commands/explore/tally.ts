import { createHash } from 'node:crypto';
import { RETRY } from '../../campaign/search/derivers.ts';
import { FAULT_EPISODE } from '../../faults/rare-points.ts';
import { type Acceptance, type Outcome, OutcomeTally } from '../../plan/outcome.ts';
import type { RunResult } from '../../plan/result.ts';
import { runName } from '../../plan/run-name.ts';
import { recordOf } from '../../plan/run-record.ts';
import { explanation } from '../../report/findings.ts';
import { type Explored, NothingProved } from '../../system/results.ts';
import { NamedOutcomes } from '../totals/named-outcomes.ts';
import { type CountedRun, RunTotals } from '../totals/totals.ts';
import { EXPLORE } from '../verdict/presets.ts';
import { verdictOf } from '../verdict/rules.ts';
import type { Tested } from '../verdict/tested.ts';
import { conditionsOf } from '../verdict/work.ts';

function namedRun(result: RunResult, acceptance: Acceptance, name: string): CountedRun {
  const { scenario, variant, seed, derived } = result.plan;
  const {
    isAccepted,
    isIdentified,
    known,
    why = result.verdict === 'inconclusive' ? explanation(result) : '',
  } = acceptance;
  const named = { scenario, variant, seed, derived, signature: result.property, name };
  return { ...recordOf(result), ...named, isAccepted, isIdentified, known, why };
}

interface Ending extends Partial<Pick<Tested, 'isPart' | 'gaps'>> {
  readonly noWork?: string;
  readonly unfinished?: number | undefined;
}

/** Adds up the runs of an exploration, for its verdict and its result. */
export class Tally {
  readonly totals = new RunTotals();
  /** Beside the runs of the search, this has those of the corpus. */
  private readonly outcomes = new NamedOutcomes();
  /** The verdict of a retry replaces that of its vacuous seed. */
  private readonly retries = new OutcomeTally();
  private readonly ofSeeds = new OutcomeTally();
  private readonly derived = new OutcomeTally();
  /** A seed has reached a limit. The next ones probably would too, and such runs are the slowest. */
  isHopeless = false;
  private readonly mustReach: readonly string[];
  private readonly hash = createHash('sha256');

  constructor(mustReach: readonly string[]) {
    this.mustReach = mustReach;
  }

  get seeds(): number {
    return this.totals.seeds.runs;
  }

  /** `kind` is given for a derived run. */
  add(result: RunResult, kind: string | undefined, acceptance: Acceptance): void {
    const named = namedRun(result, acceptance, runName(result.plan));
    const run = { ...named, derived: kind };
    this.totals.add(run);
    this.hash.update(run.traceHash);
    (kind === undefined ? this.ofSeeds : this.derived).add(run);
    if (kind === RETRY) this.retries.add(run);
    const outcome = this.outcomes.add(named);
    if (kind !== undefined && kind !== RETRY) return;
    this.isHopeless ||= outcome === 'out-of-budget' || outcome === 'lost';
  }

  /** For a run that can stand against a pass, but is none of those by which the search has tested the system. */
  addBeside(result: RunResult, acceptance: Acceptance, name: string): Outcome {
    return this.outcomes.add(namedRun(result, acceptance, name));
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

  /** For runs without a failure but accepted ones. Throws if they prove nothing. */
  end({
    isPart = false,
    gaps = [],
    noWork = '',
    unfinished = 0,
  }: Ending = {}): Omit<Explored, 'accepted' | 'acceptedFailures' | 'firstRunErrors'> {
    const { totals, derived } = this;
    const seeds = this.seedOutcomes();
    const { passed, vacuous } = seeds;
    const uses = totals.unsupportedUses();
    const system = { id: '', totals, noWork, mustReach: this.mustReach };
    const exercised = totals.exercised.result();
    // No later merge judges these runs, and a single one can show that a check has had its occasion.
    const allGaps = [...gaps, ...((isPart && exercised.checks?.lacking) || [])];
    const tested = { outcomes: this.outcomes, systems: [system], gaps: allGaps, isPart };
    const { reasons, exitCode } = verdictOf(tested, EXPLORE);
    if (reasons.length > 0)
      throw Object.assign(new NothingProved(reasons.map(({ text }) => text).join('\n  ')), { reasons, exitCode });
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
        unfinished,
      },
      derived: totals.derived,
      episodes: totals.marks.get(FAULT_EPISODE)?.times ?? 0,
      unsupported: uses.list,
      caveats: [...uses.caveats],
      events: totals.counts.events,
      exercised,
      sometimes: Object.fromEntries(conditionsOf(system)),
      hash: this.hash.digest('hex').slice(0, 16),
    };
  }
}
