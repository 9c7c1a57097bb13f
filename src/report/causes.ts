/** The one rule by which all lists show failures with one cause as one entry. It decides no verdict, and accepts nothing. */
import type { Cause } from '../engine/chain.ts';
import { areOneStep } from '../plan/acts.ts';

function haveOneCause(one: Cause | undefined, other: Cause | undefined): boolean {
  if (one === undefined || other === undefined || haveOtherStacks(one, other)) return false;
  if (one.beginning !== undefined && one.beginning === other.beginning) return true;
  if (one.symptom !== undefined && one.symptom === other.symptom) return true;
  return one.exit !== undefined && one.exit === other.exit && one.stack === other.stack;
}

function haveOtherStacks(one: Cause = {}, other: Cause = {}): boolean {
  if (one.step !== undefined && other.step !== undefined && !areOneStep(one.step, other.step)) return true;
  return one.stack !== undefined && other.stack !== undefined && one.stack !== other.stack;
}

/** Keeps the order. A failure joins the first entry that has one with its cause, and none with another stack. */
export function groupedByCause<Failure>(
  failures: readonly Failure[],
  causeOf: (failure: Failure) => Cause | undefined,
): Failure[][] {
  const entries: Failure[][] = [];
  for (const failure of failures) {
    const cause = causeOf(failure);
    const entry = entries.find((others) => {
      const causes = others.map(causeOf);
      return causes.some((each) => haveOneCause(each, cause)) && !causes.some((each) => haveOtherStacks(each, cause));
    });
    if (entry === undefined) entries.push([failure]);
    else entry.push(failure);
  }
  return entries;
}
