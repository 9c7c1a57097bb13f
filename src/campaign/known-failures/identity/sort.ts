/** What an accepted failure knows its bug by. Any number of bugs may share a symptom, so a symptom covers no run. */

import { hasNeeds, INVARIANT } from '../../../plan/losses.ts';
import type { FailureKey, StoredEntry } from '../failure-key.ts';
import type { Signature } from '../signature.ts';
import { isAssertionPlace } from './needs.ts';
import { BAD_ACCESS, LIKE_HELPER } from './origin.ts';

export type Sort = 'crash' | 'rule' | 'loss' | 'witness' | 'symptom';

const CRASH = 'INV-NO-EXCEPTION';
/** The signatures of these name the handlers of a web service, and each of their trials stands alone. */
const OF_HANDLERS = ['INV-NO-RACE', 'INV-ALL-OR-NOTHING'];

/** In a system with a workload, these failures have signs. */
const WITNESSED = ['INV-WORKLOAD', INVARIANT, 'INV-RECOVERS', 'INV-QUORUM-SERVES'];

const functionsOf = ({ stack, function: name }: FailureKey): string[] => (stack ?? name)?.split(' < ') ?? [];

function namesFunction(key: FailureKey): boolean {
  return functionsOf(key).some((each) => BAD_ACCESS.test(key.message ?? '') || !LIKE_HELPER.test(each));
}

/** Any function may stop a program for others. So an entry must name a caller of it, unless the crash has none. */
export function lacksCallers(entry: FailureKey, crash: FailureKey): boolean {
  const named = functionsOf(entry);
  const hasCaller = named.slice(0, -1).some((each) => !LIKE_HELPER.test(each));
  return !hasCaller && named.length < functionsOf(crash).length;
}

export function sortOf(key: FailureKey & Signature & Pick<StoredEntry, 'rate'>): Sort {
  const { property } = key;
  if (property === CRASH && (namesFunction(key) || (key.code && key.stack))) return 'crash';
  if (hasNeeds(property) && key.files?.length) return 'loss';
  if (property === INVARIANT && (namesFunction(key) || key.entered?.length || key.needs?.some(isAssertionPlace)))
    return 'rule';
  if (OF_HANDLERS.includes(property)) return 'rule';
  return key.witness !== undefined && key.rate !== undefined ? 'witness' : 'symptom';
}

export const ONLY_A_SYMPTOM = 'names only a symptom, which another bug may share';

/** What the user can do about an entry that names only a symptom. */
export function symptomRemedy({ property, site }: Signature): string {
  if (site.startsWith('fatal-exit'))
    return 'fix the bug, or name its message under `logLines` in the config if the exit is meant';
  if (property === CRASH)
    return 'fix the bug, or accept it again so that the entry has its callers (a binary needs -g for that)';
  const crash = 'let the program crash where the bug is, and accept that crash';
  if (!WITNESSED.includes(property)) return `fix the bug, or ${crash}`;
  return 'fix the bug, or accept it with a witness, such as a line that a node of your cluster logs where the bug is';
}
