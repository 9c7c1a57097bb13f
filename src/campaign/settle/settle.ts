/** The one way from a plan to a result that counts. `fuzz`, `gate` and `explore` differ only in where the runs are made. */
import { systemOf } from '../../engine/systems/known.ts';
import { worstExit } from '../../plan/exit-codes.ts';
import { isExpected } from '../../plan/expected.ts';
import { type Acceptance, type EndedRun, exitOfOutcome, type Outcome, outcomeOf } from '../../plan/outcome.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { isLost, type RunResult } from '../../plan/result.ts';
import { NONDETERMINISM, type RunRecord, recordOf } from '../../plan/run-record.ts';
import { acceptanceOf, NOT_ACCEPTED } from '../known-failures/acceptance.ts';
import { withOpenFirst } from '../known-failures/accepted-runs.ts';
import { type AcceptedFailure, accepts, failuresOf, type KeyedFailure } from '../known-failures/failure-key.ts';
import type { PoolRun } from '../workers/pool.ts';
import { differsFrom } from './second-run.ts';
import { sparedPlan } from './spared-runs.ts';

/** A run, before its second run. */
export interface FirstRun extends Acceptance {
  /** As a replay gives it. */
  readonly run: PoolRun;
  /** The same result, named after its first failure that is not accepted. */
  readonly result: RunResult;
}

export interface ConfirmedRun extends FirstRun {
  /** Null if none was needed. */
  readonly second: PoolRun | null;
}

/** The run of a plan, and then the runs that have looked behind its accepted failure. */
export type Settled = readonly [ConfirmedRun, ...ConfirmedRun[]];

export interface Settling {
  /** The accepted failures that apply. */
  readonly acceptedFailures: readonly AcceptedFailure[];
  /** The name of a run behind an accepted failure. */
  readonly sparedName: string;
  /** Makes a run. One that is owed must be made even if the time of the search is over. */
  run(plan: RunPlan, isOwed: boolean): Promise<PoolRun>;
  /** Makes the second run, if this one needs it. `owesRun` says that a run behind its failure has begun. */
  confirm(first: FirstRun, owesRun: boolean): Promise<PoolRun | null>;
}

/** Runs a plan, confirms the result, and looks behind an accepted failure. Nothing is owed for the plan afterwards. */
export async function settle(plan: RunPlan, how: Settling, isOwed = false): Promise<Settled> {
  const found = named(await how.run(plan, isOwed), how.acceptedFailures);
  const { result, isAccepted } = found;
  const first = withoutAccepted(found);
  const spared = sparedPlan(how.acceptedFailures, { ...result, isAccepted }, () => result.plan);
  const [behind, second] = await Promise.all([
    spared === undefined ? [] : settle({ ...spared, derived: how.sparedName }, how, true),
    how.confirm(first, spared !== undefined),
  ]);
  return [{ ...first, second }, ...behind];
}

function named(run: PoolRun, acceptedFailures: readonly AcceptedFailure[]): FirstRun {
  if (run.result.verdict !== 'failed' || acceptedFailures.length === 0)
    return { run, result: run.result, ...NOT_ACCEPTED };
  const isAccepted = (failure: KeyedFailure): boolean => acceptedFailures.some((entry) => accepts(entry, failure));
  const failures = isExpected(run.result) ? [] : failuresOf(systemOf(run.result.plan), run.result);
  return { run, result: withOpenFirst(run.result, isAccepted), ...acceptanceOf(acceptedFailures, failures) };
}

/** An entry accepts its failure, and nothing else. If the run has also left something open, it ends by that. */
function withoutAccepted(first: FirstRun): FirstRun {
  const { leftOpen, ...result } = first.result;
  if (!first.isAccepted || leftOpen === undefined) return first;
  const open: RunResult = { ...result, ...leftOpen, verdict: 'inconclusive', property: '', findings: [] };
  return { run: first.run, result: open, ...NOT_ACCEPTED };
}

/** Whether the second run has ended differently (R28). One that has lost its worker shows no difference. */
function hasDrifted({ run, second }: Pick<ConfirmedRun, 'run' | 'second'>): boolean {
  return second !== null && !isLost(second.result) && differsFrom(run.result, second);
}

/** How a run counts after its second run, and the result that explains that. It has no verdict unless both agree. */
export function confirmedEnd(confirmed: Omit<ConfirmedRun, 'isAccepted'>): {
  readonly judged: RunResult;
  readonly end: Pick<RunRecord, 'verdict' | 'reason' | 'property' | 'expected'>;
} {
  const { result, second } = confirmed;
  if (hasDrifted(confirmed))
    return {
      judged: {
        ...result,
        verdict: 'inconclusive',
        property: '',
        pending: 'it ended differently when it was run again',
      },
      end: { verdict: 'inconclusive', reason: NONDETERMINISM, property: '', expected: false },
    };
  const judged = second !== null && isLost(second.result) ? second.result : result;
  const { verdict, reason, property, expected } = recordOf(judged);
  return { judged, end: { verdict, reason, property, expected } };
}

/** A settled run as a tally takes it. */
export function endedRun(confirmed: ConfirmedRun): EndedRun {
  const { judged, end } = confirmedEnd(confirmed);
  const { isAccepted, isIdentified, known, why = judged.pending } = confirmed;
  return { ...end, isAccepted, isIdentified, known, derived: judged.plan.derived, why };
}

/** The run by which a settled plan counts, where only one can. That is the first with the worst outcome. */
export function decidingRun(settled: Settled): ConfirmedRun {
  const codes = settled.map((each) => exitOfOutcome(outcomeOf(endedRun(each)), (outcome) => outcome === 'vacuous'));
  return settled[codes.indexOf(worstExit(codes))]!;
}

/** The outcome of a run that nobody has settled. */
export function outcomeAlone(result: RunResult, acceptedFailures: readonly AcceptedFailure[]): Outcome {
  return outcomeOf(endedRun({ ...withoutAccepted(named({ result, wallMs: 0 }, acceptedFailures)), second: null }));
}
