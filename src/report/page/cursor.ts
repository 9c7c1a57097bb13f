import type { Step } from '../explanation.ts';
import type { ReportDetail } from '../model.ts';
import type { TraceEntry, TraceModel } from '../trace-model.ts';

/** What the address chooses in a run: a step of the explanation, an event of the trace, or neither (-1). */
export interface Chosen {
  readonly step: number;
  readonly event: number;
}

/** The one moment at which all panels stand. */
export interface Cursor extends Chosen {
  /** -1 in a run that did not fail, while nothing is chosen. */
  readonly atUs: number;
  /** The step at which it stands, unless an event was chosen. */
  readonly at?: Step | undefined;
}

/** When the failure that the page is about was found; -1 for a run without one. */
export function failedUsOf({ explanation, findings }: ReportDetail): number {
  return explanation?.steps.at(-1)?.atUs ?? findings[0]?.atUs ?? -1;
}

/** Steps count from 1. While nothing is chosen the cursor is at the failure, and an event belongs to the step before it. */
export function cursorOf(detail: ReportDetail, { step, event }: Chosen): Cursor {
  const steps = detail.explanation?.steps ?? [];
  const chosen = steps[step - 1];
  if (chosen !== undefined) return { step, event: chosen.event, atUs: chosen.atUs, at: chosen };
  const record = detail.trace.records.find(({ index }) => index === event);
  if (record === undefined) return { step: steps.length, event, atUs: failedUsOf(detail), at: steps.at(-1) };
  return { step: steps.findLastIndex(({ atUs }) => atUs <= record.atUs) + 1, event, atUs: record.atUs };
}

/** The records of the cursor's instant, before and after its event. Without a chosen event, the whole instant is over. */
export function instantOf({ records }: TraceModel, { atUs, event }: Cursor) {
  const all = records.filter((record) => record.atUs === atUs);
  const isPast = ({ index }: TraceEntry): boolean => event < 0 || index <= event;
  return { past: all.filter(isPast), coming: all.filter((record) => !isPast(record)) };
}

export type Period = readonly [fromUs: number, toUs: number];

/** The room on each side of the steps, as a share of their time and at least. */
const [MARGIN_SHARE, MARGIN_US_MIN] = [0.1, 250_000];

/** The time of a cluster's steps, on which its plots open. A run may go on for long before and after them. */
export function periodOfSteps({ explanation }: ReportDetail): Period | undefined {
  if (explanation?.brief === undefined) return undefined;
  const [fromUs, toUs] = [explanation.steps[0]!.atUs, explanation.steps.at(-1)!.atUs];
  const marginUs = Math.max(MARGIN_US_MIN, (toUs - fromUs) * MARGIN_SHARE);
  return [Math.max(0, fromUs - marginUs), toUs + marginUs];
}
