/** The one rule for what accepted failures and a policy's waivers make of a failed run. */
import type { Acceptance } from '../../plan/outcome.ts';
import { ONLY_A_SYMPTOM, sortOf, symptomRemedy } from './identity/sort.ts';
import { type FailureKey, type Matched, waives } from './waivers.ts';

export const NOT_ACCEPTED: Acceptance = { isAccepted: false };

/** A run that has lost none of an entry's files, and still has its failure, may have another bug. */
const isSpared = ({ files = [] }: FailureKey, { spared = [] }: Matched): boolean =>
  files.every((file) => spared.includes(file));

function identifies(waiver: FailureKey, failure: Matched): boolean {
  // The signature of a model's failure names the function that has found it, and no user can change a model's code.
  if (failure.isOfModel) return true;
  const sort = sortOf(waiver);
  return sort === 'loss' ? !isSpared(waiver, failure) : sort !== 'symptom';
}

function doubtAbout(waiver: FailureKey): string {
  return sortOf(waiver) === 'loss'
    ? `the accepted failure ${waiver.signature} also comes when its files are spared, so another bug may cause it`
    : `the accepted failure ${waiver.signature} ${ONLY_A_SYMPTOM}; ${symptomRemedy(waiver)}`;
}

/** `failures` are all those of one run. */
export function acceptanceOf(waivers: readonly FailureKey[], failures: readonly Matched[]): Acceptance {
  const matching = failures.map((failure) => waivers.filter((waiver) => waives(waiver, failure)));
  if (failures.length === 0 || matching.some(({ length }) => length === 0)) return NOT_ACCEPTED;
  const weak = matching.find((entries, at) => !entries.some((entry) => identifies(entry, failures[at]!)));
  return weak === undefined
    ? { isAccepted: true, isIdentified: true }
    : { isAccepted: true, why: doubtAbout(weak[0]!) };
}
