/** A run that knows its own cause, as a trial of the search for races does, leaves its explanation at a record of its trace. */

import { maskedData } from '../../plan/secrets/masking.ts';
import type { TraceRecord } from '../../sim/trace.ts';
import type { Explanation } from '../explanation.ts';

const given = new WeakMap<TraceRecord, Explanation>();

export function giveExplanation(record: TraceRecord, explanation: Explanation): void {
  given.set(record, maskedData(explanation));
}

export function givenExplanation(records: readonly TraceRecord[]): Explanation | undefined {
  const record = records.findLast((each) => given.has(each));
  return record && given.get(record);
}
