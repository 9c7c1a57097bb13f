import { type Anomaly, type Attempt, anomaly, answersOf, isOk, only, unwritten } from './attempt.ts';

/** Checks a set that only grows. Any read but a final one may be stale. */
export function checkSet(history: readonly Attempt[]): Anomaly | null {
  const adds = new Map(only(history, 'add').map((each) => [each.input.value, each]));
  const firstReads = new Map<string, Attempt>();
  for (const read of answersOf(only(history, 'list'))) {
    const values = new Set(read.output as string[]);
    for (const value of values) {
      const found = unwritten(value, adds.get(value), read);
      if (found !== null) return found;
      if (!firstReads.has(value)) firstReads.set(value, read);
    }
    if (!read.isFinal) continue;
    const due = [...adds.values()].filter((add) => isOk(add) && add.returnSeq < read.callSeq);
    const lost = due.filter(({ input }) => !values.has(input.value));
    if (lost.length > 0) {
      const text = `${read.node} lacks ${lost.length} of ${due.length} acknowledged values, first ${lost[0]!.input.value}`;
      return anomaly('lost', text, lost[0], lost.at(-1), read);
    }
    for (const [value, first] of firstReads) {
      if (first.returnSeq < read.callSeq && !values.has(value))
        return anomaly(
          'lost',
          `${read.node} lacks ${value}, which an earlier read returned`,
          adds.get(value),
          first,
          read,
        );
    }
  }
  return null;
}

/** A value that was added once is listed twice, as after a retry or a replay that was applied again. */
export function repeatedValue(history: readonly Attempt[]): Anomaly | null {
  for (const read of answersOf(only(history, 'list'))) {
    const seen = new Set<string>();
    const value = (read.output as string[]).find((each) => seen.size === seen.add(each).size);
    if (value === undefined) continue;
    const add = only(history, 'add').find(({ input }) => input.value === value);
    return anomaly('repeated value', `${value} was added once, and ${read.node} lists it twice`, add, read);
  }
  return null;
}
