/** The one rule by which all lists show failures with one cause as one entry. It decides no verdict, and accepts nothing. */
import type { Cause } from '../engine/chain.ts';

function haveOneCause(one: Cause | undefined, other: Cause | undefined): boolean {
  if (one === undefined || other === undefined || haveOtherStacks(one, other)) return false;
  if (one.beginning !== undefined && one.beginning === other.beginning) return true;
  if (one.symptom !== undefined && one.symptom === other.symptom) return true;
  return one.exit !== undefined && one.exit === other.exit && one.stack === other.stack;
}

function haveOtherStacks({ stack: one }: Cause = {}, { stack: other }: Cause = {}): boolean {
  return one !== undefined && other !== undefined && one !== other;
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
