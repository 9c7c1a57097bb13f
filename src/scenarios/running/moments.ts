import { labelKey } from '../../faults/strike.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { Us } from '../../sim/time.ts';
import { RECORD, type TraceRecord } from '../../sim/trace.ts';

/** A fault that took effect, or ended. */
export interface FaultMoment {
  readonly label: string;
  readonly atUs: Us;
  readonly phase: 'begins' | 'ends';
  readonly hosts: readonly number[];
}

/** A mark that was reached, for the `nth` time over all hosts. */
export interface MarkMoment {
  readonly mark: string;
  readonly atUs: Us;
  readonly host: number;
  readonly nth: number;
}

/** When the faults of a plan took effect and ended, from the trace of its run. */
export function faultMoments(plan: RunPlan, records: readonly TraceRecord[]): FaultMoment[] {
  const labels = new Map(plan.faults.map((fault) => [labelKey(fault) | 0, fault.label]));
  return records.flatMap(({ event, c, atUs }): FaultMoment[] => {
    const label = labels.get(c | 0);
    if ((event?.type !== 'fault' && event?.type !== 'fault-end') || label === undefined) return [];
    return [{ label, atUs, phase: event.type === 'fault' ? 'begins' : 'ends', hosts: event.hosts }];
  });
}

/** When each fault first took effect, by its label. */
export function beginnings(plan: RunPlan, records: readonly TraceRecord[]): Map<string, Us> {
  const latestFirst = faultMoments(plan, records)
    .filter(({ phase }) => phase === 'begins')
    .reverse();
  return new Map(latestFirst.map(({ label, atUs }) => [label, atUs]));
}

/** Every mark of a run, from its trace. */
export function markMoments(records: readonly TraceRecord[]): MarkMoment[] {
  return records.flatMap(({ kind, atUs, host, a, text }) =>
    kind === RECORD.mark ? [{ mark: text, atUs, host, nth: a }] : [],
  );
}

/** A process that started or ended, in the trace's words. */
export interface ProcessMoment {
  readonly atUs: Us;
  readonly host: number;
  readonly text: string;
}

export function processMoments(records: readonly TraceRecord[]): ProcessMoment[] {
  return records.flatMap(({ kind, atUs, host, text }) =>
    kind === RECORD.crash || kind === RECORD.start ? [{ atUs, host, text }] : [],
  );
}
