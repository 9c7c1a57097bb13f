import { endingBy, withFault } from '../../../plan/changes.ts';
import type { FaultPlan, RunPlan } from '../../../plan/plan.ts';
import { readPlan } from '../../../plan/plan-file.ts';
import type { Finding, RunResult } from '../../../plan/result.ts';
import { type Failure, findingOf } from '../../../plan/same-failure.ts';
import type { Counts, Ended } from '../../../plan/shrinking.ts';
import { ignoreUserError } from '../../../plan/user-error.ts';
import { hasBegun } from '../../../scenarios/controls/edits.ts';
import type { RunOutcome } from '../../../scenarios/run.ts';
import type { Limits, Runner } from '../runner.ts';
import { ddmin, type Test } from './ddmin.ts';

export interface SearchRules extends Limits {
  /** How long candidates wait for a recovery, if not as long as the config says. */
  readonly waitUs?: number | undefined;
  /** Candidates run to their ends. That costs more, but one that passes then shows what the failure needs. */
  readonly runsToEnd?: boolean;
  /** A further demand on a candidate that fails alike. */
  readonly keeps?: (attempt: Attempt) => boolean;
  /** The part of the time that the caller needs afterwards, if this plan stays the best. */
  readonly reservedMs?: (best: Attempt) => number;
}

type Taken = NonNullable<RunOutcome['decisions']>;

/** A plan that fails alike, with its run up to the failure. */
export interface Attempt {
  readonly plan: RunPlan;
  readonly finding: Finding;
  readonly result: RunResult;
  readonly taken: Taken;
  readonly faultsInForce: readonly string[];
  readonly counts: Counts;
  /** Its run has waited only shortly for a recovery, so the plan may pass after all. */
  readonly isHasty: boolean;
}

/** A candidate may fail this much later than the best plan and still count; times shrink afterwards. */
const SLACK_US = 500_000;
const EVENTS_SLACK = 5_000;

/**
 * The search for a smaller plan: runs candidates and keeps the best. A candidate counts only when the plan reader takes
 * it, its run shows the same failure, and, for a planted bug, the same plan without the bug does not (R27): otherwise a
 * cluster could be shrunk into one that fails by itself.
 */
export class Search {
  best: Attempt;
  /** Steps of the operator that every candidate must still run, by id. */
  keptSteps: ReadonlySet<string> = new Set();
  readonly failure: Failure;
  readonly runner: Runner;
  private readonly rules: SearchRules;
  private readonly startMs = performance.now();
  private readonly rejected = new Set<string>();
  private share = 1;
  private isBrief = false;

  /** The run of `first` counts as one of the search. */
  constructor(first: Attempt, failure: Failure, runner: Runner, rules: SearchRules) {
    this.best = first;
    this.failure = failure;
    this.rules = rules;
    this.runner = runner.within(rules);
    this.runner.runs = 1;
    this.allow(1);
  }

  /** Why the search must stop now; '' while it may go on. */
  get over(): Exclude<Ended, 'done'> | '' {
    return this.runner.over;
  }

  /** Leaves only a share (0 to 1) of the budget as a whole to what follows; 1 gives it all free. */
  allow(share: number): void {
    const { runsMax = Infinity, untilMs = Infinity, reservedMs } = this.rules;
    this.share = share;
    this.runner.limits = {
      ...this.rules,
      runsMax: Math.floor(runsMax * share),
      untilMs: this.startMs + (untilMs - this.startMs) * share - (reservedMs?.(this.best) ?? 0),
    };
  }

  /** The candidates of this pass end soon after the time of the failure, whatever `runsToEnd` says. */
  async briefly(pass: () => Promise<void>): Promise<void> {
    this.isBrief = true;
    await pass().finally(() => (this.isBrief = false));
  }

  /** Runs a candidate and takes it when it fails alike and tells a shorter story. `next` would follow if it is not taken. */
  async improve(plan: RunPlan, next?: Iterable<RunPlan>): Promise<boolean> {
    return this.consider(plan, (counts) => compare(counts, this.best.counts) < 0, next);
  }

  /** As {@link improve}, for candidates that are simpler in themselves: an equally long story is good enough. */
  async simplify(plan: RunPlan, next?: Iterable<RunPlan>): Promise<boolean> {
    return this.consider(plan, (counts) => compare(counts, this.best.counts) <= 0, next);
  }

  /** For a candidate whose faults do less harm. That matters more to a reader than the length of its run. */
  async weaken(plan: RunPlan, next?: Iterable<RunPlan>): Promise<boolean> {
    return this.consider(plan, () => true, next);
  }

  /** As {@link improve}, for a plan with rates again: no more faults, and at most so many operations, within `untilUs`. */
  async leap(plan: RunPlan, operationsMax: number, untilUs: number): Promise<boolean> {
    const takes = ({ faults, steps, operations }: Counts): boolean =>
      faults + steps <= this.best.counts.faults + this.best.counts.steps && operations <= operationsMax;
    return this.consider(plan, takes, [], untilUs);
  }

  /** Tries new forms of the best plan's faults all at once, and else one at a time. True if any was taken. */
  async simplifyFaults(faults: readonly FaultPlan[]): Promise<boolean> {
    if (await this.simplify({ ...this.best.plan, faults })) return true;
    const before = this.best;
    for (const fault of faults) await this.simplify(withFault(this.best.plan, fault));
    return this.best !== before;
  }

  /** Delta debugging over a list of the best plan. `planWith` gives the candidate that has only a part of that list. */
  async minimise<Item>(
    list: () => readonly Item[],
    planWith: (part: readonly Item[]) => RunPlan,
    partsMax?: number,
  ): Promise<void> {
    const test: Test<Item> = async (part, next) =>
      (await this.improve(planWith(part), mapped(next, planWith))) ? list() : null;
    await ddmin(list(), test, () => this.over !== '', partsMax);
  }

  /** A run with nothing cut off, for looking at; counts against the budget. Null if the plan is refused or the time ends. */
  async look(plan: RunPlan, recording: boolean): Promise<RunOutcome | null> {
    return this.runner.run(plan, { recording, recordDecisions: true }).catch(() => null);
  }

  private async consider(
    candidate: RunPlan,
    takes: (counts: Counts) => boolean,
    next: Iterable<RunPlan> = [],
    untilUs: number = Number.MAX_SAFE_INTEGER,
  ): Promise<boolean> {
    if (this.over !== '') return false;
    const key = JSON.stringify(candidate);
    if (this.rejected.has(key) || readPlan(JSON.parse(key)).kind !== 'plan') return false;
    const attempt = await this.attempt(candidate, next, untilUs);
    if (
      attempt === null ||
      !takes(attempt.counts) ||
      this.rules.keeps?.(attempt) === false ||
      !this.runsKeptSteps(attempt) ||
      !(await this.honestPasses(attempt)) ||
      this.runner.isLate()
    ) {
      this.rejected.add(key);
      return false;
    }
    this.best = attempt;
    this.allow(this.share);
    return true;
  }

  private async attempt(candidate: RunPlan, next: Iterable<RunPlan>, untilUs: number): Promise<Attempt | null> {
    const { finding, counts } = this.best;
    const latestUs = this.rules.runsToEnd && !this.isBrief ? untilUs : Math.floor((finding.atUs * 5) / 4) + SLACK_US;
    const limited = (plan: RunPlan): RunPlan => ({
      ...plan,
      limits: {
        ...plan.limits,
        eventsMax: Math.min(plan.limits.eventsMax, counts.events * 3 + EVENTS_SLACK),
        virtualUsMax: Math.min(plan.limits.virtualUsMax, latestUs, untilUs),
      },
    });
    const how = { recording: false, recordDecisions: true, stopAt: this.failure, waitUs: this.rules.waitUs };
    // A candidate that contradicts itself (a host that is gone, a journal too small) is no smaller plan.
    const outcome = await this.runner.run(limited(candidate), how, mapped(next, limited)).catch(() => null);
    return outcome && attemptIn(outcome, candidate, this.failure);
  }

  /** A step can also be lost by never being reached, as when no alert calls the operator any more. */
  private runsKeptSteps({ result }: Attempt): boolean {
    return [...this.keptSteps].every((id) => hasBegun(result, { id }));
  }

  private async honestPasses({ plan, finding }: Attempt): Promise<boolean> {
    if (plan.mutant === null) return true;
    const withoutBug = endingBy({ ...plan, mutant: null }, finding.atUs + SLACK_US);
    const honest = await this.runner.run(withoutBug, { recording: false }).catch(ignoreUserError);
    return honest !== undefined && honest.result.verdict !== 'failed';
  }
}

/** Without workers nobody asks for the items, so they are made only on demand. */
function* mapped<Item>(items: Iterable<Item>, planOf: (item: Item) => RunPlan): Iterable<RunPlan> {
  for (const item of items) yield planOf(item);
}

/** For a run that has recorded its decisions, and has ended at its failure. Null if that has not come. */
export function attemptIn(outcome: RunOutcome, candidate: RunPlan, failure: Failure): Attempt | null {
  const { result, decisions: taken = [], invoked = 0, faultsInForce = [], isHasty = false } = outcome;
  const finding = findingOf(result, failure);
  if (finding === null) return null;
  // Decisions that nothing asked for before the failure play no role.
  const plan =
    candidate.decisions === undefined ? candidate : { ...candidate, decisions: taken.map(({ decision }) => decision) };
  const counts = {
    faults: plan.faults.length,
    steps: plan.operator?.steps.length ?? 0,
    decisions: taken.length,
    operations: invoked,
    clients: plan.cluster.clientCount,
    replicas: plan.cluster.replicaCount,
    events: result.events,
  };
  return { plan, finding, result, taken, faultsInForce, counts, isHasty };
}

/** Below 0 when `left` is the shorter story. Events do not count: they vary with every breath. */
export function compare(left: Counts, right: Counts): number {
  return (
    left.faults + left.steps - right.faults - right.steps ||
    left.decisions - right.decisions ||
    left.operations - right.operations ||
    left.clients - right.clients ||
    left.replicas - right.replicas
  );
}
