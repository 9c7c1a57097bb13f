/** A gate runs each of the user's scenarios once without its repairing steps, and the system must not recover then. */
import type { RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import { againOf } from '../report/context.ts';
import { type Reason, reason } from '../verdict/rules.ts';

/** The run without the steps under `resolve` of the plan at this place among the gate's. */
export interface RepairControl extends Pick<RunResult, 'verdict' | 'reason'> {
  readonly place: number;
}

/** The places of the plans that get a control, which are the first of each scenario. */
export function controlledPlaces(plans: readonly RunPlan[]): number[] {
  const repairing = [...plans.entries()].filter(
    ([, { variant, operator }]) => variant === 'safe' && operator?.mustRepair,
  );
  return [...Map.groupBy(repairing, ([, { scenario }]) => scenario).values()].map((own) => own[0]![0]);
}

export function repairReasons(
  plans: readonly RunPlan[],
  shards: readonly { readonly controls?: readonly RepairControl[] }[],
): Reason[] {
  const controls = shards.flatMap((each) => each.controls ?? []);
  return controlledPlaces(plans).flatMap((place) => {
    const plan = plans[place]!;
    const control = controls.find((each) => each.place === place);
    if (control?.verdict === 'failed') return [];
    const again = `${againOf(plan)} --without resolve`;
    if (control?.verdict !== 'passed') {
      const end = control === undefined ? 'has no result' : `was inconclusive (${control.reason})`;
      return reason('repair-not-shown', `${plan.scenario}: the run without the steps under resolve ${end}`, again);
    }
    const remedy = 'make the incident last, or add `heals_alone: REASON` if it only rehearses a procedure';
    return reason(
      'repair-not-needed',
      `${plan.scenario} also recovers without its steps under resolve; ${remedy}`,
      again,
    );
  });
}
