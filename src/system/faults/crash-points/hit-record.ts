/**
 * Writes the hits of a run into its plan. Each takes the place and the trigger of the fault that chose it. It waits for the
 * earlier hits of its host, and then for the `nth` pass of its site. So the new plan gives the same run, and most hits
 * still find their place when shrinking has removed others.
 */

import { isAtFileCall, SWEEP, timeOfHit } from '../../../plan/crash-points.ts';
import type { FaultPlan, RunPlan } from '../../../plan/plan.ts';
import type { Us } from '../../../sim/time.ts';

const hostOf = ({ target }: FaultPlan): number | undefined => (target.kind === 'hosts' ? target.hosts[0] : undefined);

/** It hits nothing. Its trigger stays in the plan, because the workload goes on until all triggers have come. */
const spent = (fault: FaultPlan): FaultPlan => ({ ...fault, kind: SWEEP, params: { hits: 0 } });

export class HitRecord {
  count = 0;
  /** By the label of the planned fault. */
  private readonly hits = new Map<string, FaultPlan[]>();
  private latestUs: Us = -1;
  private hasChosen = false;

  /** Whether a recorded hit still waits for another one. */
  mustWait(fault: FaultPlan, { faults }: RunPlan): boolean {
    const earlier = faults.filter((each) => isAtFileCall(each) && timeOfHit(each) < timeOfHit(fault));
    return earlier.some((each) => hostOf(each) === hostOf(fault) && !this.hits.has(each.label));
  }

  /** A fault with a single hit gives it its label, so that other faults can follow it. */
  add(planned: FaultPlan, host: number, atUs: Us, { kind, params }: Pick<FaultPlan, 'kind' | 'params'>): FaultPlan {
    const earlier = this.hits.get(planned.label) ?? [];
    const isOneOfMany = Number(planned.params['hits'] ?? 1) > 1;
    this.count++;
    this.latestUs = Math.max(this.latestUs + 1, atUs);
    const hit: FaultPlan = {
      ...planned,
      label: isOneOfMany ? `${planned.label}-${earlier.length + 1}` : planned.label,
      kind,
      target: { kind: 'hosts', hosts: [host] },
      // As a text, because shrinking would try to make a number smaller.
      params: { ...params, time: `${this.latestUs}` },
    };
    this.hits.set(planned.label, [...earlier, hit]);
    // A round chooses its hits again in each run.
    this.hasChosen ||= planned.kind === SWEEP && planned.purpose !== 'inner';
    return hit;
  }

  writtenInto(given: RunPlan): RunPlan {
    const { crashTable, ...plan } = given;
    if (!this.hasChosen && crashTable === undefined) return given;
    const faults = plan.faults.flatMap((fault) => {
      if (fault.kind !== SWEEP && !isAtFileCall(fault)) return [fault];
      const hits = this.hits.get(fault.label) ?? [];
      return hits[0]?.label === fault.label ? hits : [spent(fault), ...hits];
    });
    return { ...plan, faults };
  }
}
