import { type Anomaly, type Attempt, anomaly, isOk, only, unwritten } from './attempt.ts';

/** Checks a set that only grows. Any read but a final one may be stale. */
export function checkSet(history: readonly Attempt[]): Anomaly | null {
  const adds = new Map(only(history, 'add').map((each) => [each.input.value, each]));
  for (const read of only(history, 'list').filter(isOk)) {
    const values = new Set(read.output as string[]);
    for (const value of values) {
      const found = unwritten(value, adds.get(value), read);
      if (found !== null) return found;
    }
    if (!read.isFinal) continue;
    const due = [...adds.values()].filter((add) => isOk(add) && add.returnSeq < read.callSeq);
    const lost = due.filter(({ input }) => !values.has(input.value));
    if (lost.length === 0) continue;
    const text = `${read.node} lacks ${lost.length} of ${due.length} acknowledged values, first ${lost[0]!.input.value}`;
    return anomaly('lost', text, lost[0], lost.at(-1), read);
  }
  return null;
}
