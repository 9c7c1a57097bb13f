/** Says which failures of a gate are new. A gate has no database, so it asks the corpus and the last gate's attestation. */
import { join } from 'node:path';
import type { KeptEntry } from '../../campaign/known-failures/corpus.ts';
import { explained } from '../../campaign/known-failures/triage.ts';
import { withoutLines } from '../../campaign/reduce/retest/sought.ts';
import { attempt } from '../../plan/attempt.ts';
import type { ReportSignature } from '../../report/model.ts';
import type { Reason } from '../verdict/rules.ts';
import { type Attestation, readAttestation } from './attestation.ts';

/** To be called before the gate removes that file. */
export function lastGateIn(folder: string): Attestation | null {
  return attempt(() => readAttestation(join(folder, 'attestation.json')), null);
}

/** Whether a failure with this signature, which no accepted failure covers, is among the reasons. */
export function failsFor(reasons: readonly Pick<Reason, 'rule' | 'text'>[], { signature }: ReportSignature): boolean {
  const named = `: ${withoutLines(signature)} (`;
  return reasons.some(({ rule, text }) => rule === 'unexpected-failure' && withoutLines(text).includes(named));
}

export function withNews(
  row: ReportSignature,
  corpus: readonly KeptEntry[],
  last: Attestation | null,
): ReportSignature {
  const isSame = (signature: string): boolean => withoutLines(signature) === withoutLines(row.signature);
  if (last !== null && failsFor(last.reasons, row))
    return { ...row, known: true, note: 'known: the last gate failed with this signature too' };
  const entries = explained(corpus);
  const kept = entries.get(row.signature) ?? [...entries].find(([signature]) => isSame(signature))?.[1];
  const likeness = entries.has(row.signature) ? 'the same signature' : 'this signature with another line or folder';
  if (kept !== undefined)
    return { ...row, known: true, note: `corpus file ${kept.name} has ${likeness}, but this may be another bug` };
  return { ...row, known: false, note: last === null ? 'new (there is no earlier gate to compare with)' : 'new' };
}
