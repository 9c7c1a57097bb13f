/** The one rule by which all lists show failures with one cause as one entry. It decides no verdict, and accepts nothing. */
import type { Cause } from '../engine/chain.ts';
import { areOneStep } from '../plan/acts.ts';
import { hasWithheld } from '../plan/publishing/text.ts';
import { type Explanation, headlineOf } from './explanation.ts';

type Headed = Cause & { readonly headline?: string };

/** What `groupedByCause` compares. Only a cluster's failure has a cause. */
export const headedCause = (explanation: Explanation | undefined): Headed | undefined =>
  explanation?.cause && { ...explanation.cause, headline: headlineOf(explanation) };

function haveOneCause(one: Headed | undefined, other: Headed | undefined): boolean {
  if (one === undefined || other === undefined || haveOtherStacks(one, other)) return false;
  if (one.beginning !== undefined && one.beginning === other.beginning) return true;
  if (one.symptom !== undefined && one.symptom === other.symptom) return true;
  return (one.exit !== undefined && one.exit === other.exit && one.stack === other.stack) || lookAlike(one, other);
}

/** Two checks may notice one bug. A reader could not tell such failures apart, unless their runs show different causes. */
function lookAlike(one: Headed, other: Headed): boolean {
  const differ = (name: 'beginning' | 'exit'): boolean =>
    one[name] !== undefined && other[name] !== undefined && one[name] !== other[name];
  if (one.headline === undefined || one.headline !== other.headline || hasWithheld(one.headline)) return false;
  return one.isDiskError === other.isDiskError && !differ('beginning') && !differ('exit');
}

function haveOtherStacks(one: Cause = {}, other: Cause = {}): boolean {
  if (one.step !== undefined && other.step !== undefined && !areOneStep(one.step, other.step)) return true;
  return one.stack !== undefined && other.stack !== undefined && one.stack !== other.stack;
}

/** Keeps the order. A failure joins the first entry that has one with its cause, and none with another stack. */
export function groupedByCause<Failure>(
  failures: readonly Failure[],
  causeOf: (failure: Failure) => Headed | undefined,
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
