/**
 * Sizes the first runs of a search. The measure is the number of system calls in the run without faults. It follows the CPU
 * time, and is the same on every machine.
 */
import { MS, type Us } from '../../sim/time.ts';
import type { Ground } from '../../system/planner/strategy.ts';

/** These take about ten CPU seconds. */
const SHORT_RUN_CALLS = 100_000;

/** How many parts of this length the work of a short run has room for. It is at least one. */
export function partsOfShortRun({ definition, baseline }: Ground, partUs: Us): number {
  const { starts = 0, work = 0 } = baseline.calls ?? {};
  const ofPart = (work * partUs) / (definition.durationMs * MS);
  // Less work than the starts cost would save little.
  return Math.max(1, Math.floor(Math.max(SHORT_RUN_CALLS, starts) / Math.max(1, ofPart)));
}

/** Whether an ordinary run costs more than a short one, so that a search of some minutes has only a few. */
export function isCostly({ definition, baseline }: Ground, runUs: Us): boolean {
  const { starts = 0, work = 0 } = baseline.calls ?? {};
  return starts + (work * runUs) / (definition.durationMs * MS) > SHORT_RUN_CALLS;
}
