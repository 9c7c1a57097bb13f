/** The one way to take faults out of a plan. A fault that waited for a dropped one must still come. */
import { isAtSite } from '../plan/crash-points.ts';
import type { FaultPlan, RunPlan, Trigger } from '../plan/plan.ts';
import type { Us } from '../sim/time.ts';
import { ENDED_MARK, FAULT_MARK, STRUCK_MARK } from './triggers.ts';

/** How a fault came in a recorded run. `atUs` counts like the times of the plan. */
interface Injected {
  readonly atUs: Us;
  readonly forUs: Us;
  readonly hosts: readonly number[];
}

export interface Dropping {
  /** By label. Such a fault keeps its recorded time and hosts. Others get the time that follows from the plan. */
  readonly recorded?: ReadonlyMap<string, Injected>;
  /** A fault takes the very trigger of the one that it waited for, so the run gets shorter. */
  readonly closesGaps?: boolean;
}

/** The plan with these faults in the place of its own. */
export function withOnly(plan: RunPlan, kept: readonly FaultPlan[], how: Dropping = {}): RunPlan {
  const dropped = plan.faults.filter(({ label }) => !kept.some((fault) => fault.label === label));
  const faults = kept.map((fault) => {
    const injected = how.recorded?.get(fault.label);
    if (injected !== undefined) return asRecorded(fault, injected, kept);
    const trigger = inherited(fault.trigger, plan.faults, dropped, how);
    return trigger === fault.trigger ? fault : { ...fault, trigger };
  });
  return { ...plan, faults };
}

export function withoutFaultsNamed(plan: RunPlan, labels: readonly string[]): RunPlan {
  const kept = plan.faults.filter(({ label }) => !labels.includes(label));
  return withOnly(plan, kept);
}

function asRecorded({ endsOn, ...fault }: FaultPlan, injected: Injected, kept: readonly FaultPlan[]): FaultPlan {
  const { atUs, forUs, hosts } = injected;
  const isOrphan = (trigger: Trigger | undefined): boolean => {
    if (trigger?.kind !== 'on') return false;
    const start = [STRUCK_MARK, ENDED_MARK].find((each) => trigger.mark.startsWith(each));
    const awaited = trigger.after ?? (start && trigger.mark.slice(start.length));
    return awaited !== undefined && !kept.some(({ label }) => label === awaited);
  };
  const start: Partial<FaultPlan> = {
    trigger: { kind: 'at', atUs },
    target: hosts.length > 0 ? { kind: 'hosts', hosts } : fault.target,
    ...(isAtSite(fault) && { params: { ...fault.params, nth: 1 } }),
  };
  const end = isOrphan(endsOn) ? { durationUs: Math.min(fault.durationUs, forUs) } : endsOn && { endsOn };
  return { ...fault, ...(isOrphan(fault.trigger) && start), ...end };
}

function inherited(trigger: Trigger, all: readonly FaultPlan[], dropped: readonly FaultPlan[], how: Dropping): Trigger {
  if (trigger.kind !== 'on') return trigger;
  const { mark, nth, delayUs } = trigger;
  // A trigger may count the faults of a kind. Those before the first kept one no longer count.
  const ofKind = all.filter(({ kind }) => mark === FAULT_MARK + kind);
  const missing = ofKind.filter((_, at) => ofKind.slice(0, at + 1).every((each) => dropped.includes(each)));
  if (missing.length > 0 && nth > missing.length) return { ...trigger, nth: nth - missing.length };
  const awaited =
    missing[nth - 1] ?? dropped.find(({ label }) => mark === STRUCK_MARK + label || mark === ENDED_MARK + label);
  if (awaited === undefined) return trigger;
  const start = inherited(awaited.trigger, all, dropped.toSpliced(dropped.indexOf(awaited), 1), how);
  const waitUs = how.closesGaps ? 0 : delayUs + (mark.startsWith(ENDED_MARK) ? awaited.durationUs : 0);
  return start.kind === 'at' ? { ...start, atUs: start.atUs + waitUs } : { ...start, delayUs: start.delayUs + waitUs };
}
