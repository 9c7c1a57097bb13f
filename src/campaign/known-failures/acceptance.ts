/** The one rule for what accepted failures make of a failed run. */
import type { Acceptance } from '../../plan/outcome.ts';
import { accepts, type FailureKey, type Matched, type StoredEntry } from './failure-key.ts';
import { lacksCallers, ONLY_A_SYMPTOM, sortOf, symptomRemedy } from './identity/sort.ts';
import type { Signature } from './signature.ts';

type Entry = FailureKey & Signature & Partial<Pick<StoredEntry, 'rate' | 'reason'>>;

export const NOT_ACCEPTED: Acceptance = { isAccepted: false };

/** A run that has lost none of an entry's files, and still has its failure, may have another bug. */
const isSpared = ({ files = [] }: FailureKey, { spared = [] }: Matched): boolean =>
  files.every((file) => spared.includes(file));

function identifies(entry: Entry, failure: Matched): boolean {
  // The signature of a model's failure names the function that has found it, and no user can change a model's code.
  if (failure.isOfModel) return true;
  const sort = sortOf(entry);
  if (sort === 'crash') return !lacksCallers(entry, failure.key);
  return sort === 'loss' ? !isSpared(entry, failure) : sort !== 'symptom';
}

function doubtAbout(entry: Entry): string {
  return sortOf(entry) === 'loss'
    ? `the accepted failure ${entry.signature} also comes when its files are spared, so another bug may cause it`
    : `the accepted failure ${entry.signature} ${ONLY_A_SYMPTOM}; ${symptomRemedy(entry)}`;
}

/** `failures` are all those of one run. */
export function acceptanceOf(acceptedFailures: readonly Entry[], failures: readonly Matched[]): Acceptance {
  const matching = failures.map((failure) => acceptedFailures.filter((entry) => accepts(entry, failure)));
  if (failures.length === 0 || matching.some(({ length }) => length === 0)) return NOT_ACCEPTED;
  const weak = matching.find((entries, at) => !entries.some((entry) => identifies(entry, failures[at]!)));
  if (weak !== undefined) return { isAccepted: true, why: doubtAbout(weak[0]!) };
  const known = [...new Set(matching.flat())]
    .filter((entry) => sortOf(entry) === 'witness')
    .map(({ reason = '', rate }) => ({ reason, rate: rate! }));
  return { isAccepted: true, isIdentified: true, ...(known.length > 0 && { known }) };
}
