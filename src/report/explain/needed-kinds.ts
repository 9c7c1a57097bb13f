/** Finds out which kinds of faults the failure of a workload needs. Its plans have too many faults to try each one. */
import type { FailedRun } from '../../engine/narrator.ts';
import type { RunOptions, RunOutcome } from '../../engine/run.ts';
import type { System } from '../../engine/system.ts';
import type { FaultPlan, RunPlan, Trigger } from '../../plan/plan.ts';
import { ignoreUserError, UserError } from '../../plan/user-error.ts';
import { RECORD, type TraceRecord } from '../../sim/trace.ts';
import type { FaultCheck } from './explain.ts';
import { type FaultMoment, faultMoments } from './fault-moments.ts';

export type Run = (plan: RunPlan, options: RunOptions) => Promise<Pick<RunOutcome, 'result' | 'records'>>;

/** Refuses every run that has not ended when the time is over. The checks of an explanation take it as one that shows nothing. */
export function runUntil(run: Run, isOver: () => boolean): Run {
  return async (plan, options) => {
    const outcome = isOver() ? undefined : await run(plan, { ...options, mustStop: isOver });
    if (outcome === undefined || isOver()) throw new UserError('no time is left for further runs', 'allow more time');
    return outcome;
  };
}

/** Any fault changes the timing of all that follows. So a failure that needs none may still vanish with them, in this one seed. */
const OTHER_SEEDS = 2;
const KINDS_MAX = 5;

const reachesLastRestart = ({ records }: Pick<FailedRun, 'records'>): boolean =>
  records.some(({ kind }) => kind === RECORD.operator);

/** The plan with these faults only. One that waited for a dropped fault comes at the time at which it came. */
function withOnly({ records }: FailedRun, plan: RunPlan, kept: readonly FaultMoment[]): RunPlan {
  const isOrphan = (trigger: Trigger | undefined): boolean => {
    const awaited =
      trigger?.kind === 'on' ? (trigger.after ?? /^(?:struck|ended):(.+)/.exec(trigger.mark)?.[1]) : undefined;
    return awaited !== undefined && !kept.some(({ fault }) => fault.label === awaited);
  };
  const faults = kept.map(({ fault: { endsOn, ...fault }, place, hosts, endUs }): FaultPlan => {
    const { atUs } = records[place]!;
    const start = {
      trigger: { kind: 'at', atUs },
      target: hosts.length > 0 ? { kind: 'hosts', hosts: [...hosts] } : fault.target,
    } as Partial<FaultPlan>;
    const end = isOrphan(endsOn) ? { durationUs: Math.min(fault.durationUs, endUs - atUs) } : endsOn && { endsOn };
    return { ...fault, ...(isOrphan(fault.trigger) && start), ...end };
  });
  return { ...plan, faults };
}

/** With `isMinimal`, shrinking has already tried the plan without each of its faults. */
export async function checkKinds(system: System, failed: FailedRun, run: Run, isMinimal: boolean): Promise<FaultCheck> {
  const { finding } = failed;
  const all = [...new Map(faultMoments(failed, system.faults).map((each) => [each.fault.label, each])).values()];
  const passing: TraceRecord[][] = [];
  const needed = new Set<string>();
  let [plan, kept] = [failed.plan, all];
  let smaller: FaultCheck['smaller'];
  /** The same symptom in other circumstances may be another bug, so that proves nothing. */
  const tryWith = async (base: RunPlan, faults: FaultMoment[]): Promise<'same' | 'similar' | 'gone'> => {
    const outcome = await run(withOnly(failed, base, faults), { recording: true }).catch(ignoreUserError);
    if (outcome === undefined) return 'similar';
    const { findings, verdict } = outcome.result;
    if (verdict === 'passed') passing.push(outcome.records.filter(({ kind }) => kind === RECORD.log));
    const found = findings.find(({ property, site }) => property === finding.property && site === finding.site);
    if (found === undefined) return 'gone';
    // The restart at the end of the run has only taken the place of a dropped one.
    const dropsRestart = kept.some((each) => !faults.includes(each) && (each.traits.stops || each.traits.restarts));
    if (dropsRestart && reachesLastRestart(outcome) && !reachesLastRestart(failed)) return 'gone';
    if (found.args['circumstance'] !== finding.args['circumstance']) return 'similar';
    [plan, kept] = [base, faults];
    smaller = { recorded: outcome, finding: found };
    return 'same';
  };
  const ordinary = all.filter(({ traits }) => traits.ordinary);
  const { decisions: _listed, ...undecided } = plan;
  const reseeded = Array.from({ length: OTHER_SEEDS }, (_, at) => ({
    ...undecided,
    seed: at + (plan.seed > OTHER_SEEDS ? 1 : 1 + OTHER_SEEDS),
  }));
  let unaided = 'gone';
  for (const base of ordinary.length === all.length
    ? []
    : [plan, ...(finding.property === 'INV-WORKLOAD' ? reseeded : [])])
    if (unaided === 'gone') unaided = await tryWith(base, ordinary);
  const kinds = [...new Set(kept.map(({ fault }) => fault.kind).toReversed())];
  for (const [at, kind] of kinds.entries()) {
    const isHarmful = !ordinary.some(({ fault }) => fault.kind === kind);
    if (unaided === 'similar' && isHarmful) continue;
    const others = kept.filter(({ fault }) => fault.kind !== kind);
    const wasTried = isHarmful && others.length === ordinary.length && others.every((each) => ordinary.includes(each));
    const isKnown = wasTried || (isMinimal && kept === all && passing.length > 0);
    if (isKnown || (at < KINDS_MAX && (await tryWith(plan, others)) === 'gone')) needed.add(kind);
  }
  const needless = new Set(all.filter((each) => !kept.includes(each)).map(({ fault }) => fault.label));
  return { needless, needed, passing, isUnsure: false, smaller };
}
