import { type Anomaly, type Attempt, anomaly, isOk, only } from './attempt.ts';

/** Checks the committed offset of one partition. A system may keep the highest or the latest, and any read but a final one may be stale. */
export function checkCommits(history: readonly Attempt[]): Anomaly | null {
  const commits = only(history, 'commit').filter(({ outcome }) => outcome !== 'not-done');
  const byOffset = Map.groupBy(commits, ({ input }) => input.offset);
  for (const read of only(history, 'committed').filter(isOk)) {
    // Many systems answer 0 before the first commit.
    const offset = Number(read.output);
    const sources = (byOffset.get(offset) ?? []).filter(({ callSeq }) => callSeq < read.returnSeq);
    const answer = `${read.node} returned the committed offset ${read.output}`;
    if (offset > 0 && sources.length === 0)
      return anomaly('invented commit', `${answer}, which no client had committed`, read);
    if (!read.isFinal) continue;
    const newer = commits.findLast(
      ({ input, callSeq, returnSeq }) =>
        input.offset > offset && returnSeq < read.callSeq && sources.every((source) => source.returnSeq < callSeq),
    );
    if (newer !== undefined)
      return anomaly(
        'lost commit',
        `${answer}, although ${newer.input.offset} had been acknowledged`,
        sources.at(-1),
        newer,
        read,
      );
  }
  return null;
}
