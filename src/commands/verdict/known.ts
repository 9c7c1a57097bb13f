/** The rules and the words for failures that are known by a witness. */

import { type AcceptedFailure, hasExpired } from '../../campaign/known-failures/failure-key.ts';
import { isFarAbove } from '../../campaign/known-failures/rate.ts';
import { countText } from '../../plan/count-text.ts';
import { listText } from '../../report/explain/words.ts';
import type { Objection, Tested } from './tested.ts';

export function tooFrequent({ outcomes }: Tested): Objection[] {
  return outcomes.known.flatMap(({ failure: { reason, rate }, now, first }) => {
    if (!isFarAbove(now, rate)) return [];
    const counts = `${now.failed} of ${countText(now.runs, 'run')}, and in ${rate.failed} of ${rate.runs} when it was accepted`;
    const remedy = 'another bug may share its witness; if this rate is right, accept the failure again';
    return { text: `the known failure "${reason}" came in ${counts}: ${remedy}`, replay: first.again };
  });
}

/** A witness lets runs pass, so its entry must be looked at on its day even if the failure is rare. */
export function expiredWitnesses(entries: readonly AcceptedFailure[], today: string): string[] {
  return entries
    .filter((entry) => entry.witness !== undefined && hasExpired(entry, today))
    .map(
      ({ reason, expires }) => `the entry of the known failure "${reason}" expired on ${expires}; renew or remove it`,
    );
}

/** What the last line of a pass adds, or ''. */
export function knownText(counts: readonly { readonly reason?: string; readonly runs: number }[]): string {
  const each = counts.flatMap(({ reason, runs }) => (runs === 0 ? [] : `"${reason}" in ${countText(runs, 'run')}`));
  return each.length === 0 ? '' : `; known: ${listText(each)}`;
}
