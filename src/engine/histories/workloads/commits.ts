import { type Anomaly, type Attempt, anomaly, answersOf, only, processOf } from './attempt.ts';
import type { Scope } from './going-back.ts';

/** The committed offset was at least `offset` at some moment between `sinceSeq` and the answer of `by`. */
interface Commit {
  readonly offset: number;
  readonly sinceSeq: number;
  by: Attempt;
}

const NAMES = { final: 'lost commit', process: 'commit goes back', cluster: 'stale read' } as const;

/**
 * Checks the committed offset of one partition. A system may keep the highest or the latest. Without a scope, any read
 * but a final one may be stale.
 */
export function checkCommits(history: readonly Attempt[], scope?: Scope): Anomaly | null {
  const commits = only(history, 'commit')
    .filter(({ outcome }) => outcome !== 'not-done')
    .map((by): Commit => ({ offset: by.input.offset, sinceSeq: by.callSeq, by }));
  const byOffset = Map.groupBy(commits, ({ offset }) => offset);
  const shown = [...commits];
  for (const read of answersOf(only(history, 'committed'))) {
    // Many systems answer 0 before the first commit.
    const offset = Number(read.output);
    const sent = (byOffset.get(offset) ?? []).filter(({ sinceSeq }) => sinceSeq <= read.returnSeq);
    const answer = `${read.node} returned the committed offset ${read.output}`;
    if (offset > 0 && sent.length === 0)
      return anomaly('invented commit', `${answer}, which no client had committed`, read);
    const higher = latestAbove(offset, read, dueFor(read, shown, scope));
    if (offset === 0 && higher === undefined) continue;
    const [source, another] = sent.filter(({ by }) => by.returnSeq >= (higher?.sinceSeq ?? 0));
    if (source === undefined) {
      const how =
        higher!.by.input.op === 'commit' ? 'acknowledged' : scope === 'process' ? 'served by the same process' : 'read';
      const text = `${answer}, although ${higher!.offset} had been ${how}`;
      return anomaly(NAMES[scope ?? 'final'], text, sent.at(-1)?.by, higher!.by, read);
    }
    // A commit takes effect once, so one that this read has seen cannot explain a later return to its offset.
    if (another === undefined && read.returnSeq < source.by.returnSeq) source.by = read;
    shown.push({ offset, sinceSeq: source.sinceSeq, by: read });
  }
  return null;
}

/** The commits that this read must not fall behind. A node may pass a commit on, so its own answer to that does not count. */
function dueFor(read: Attempt, shown: readonly Commit[], scope: Scope | undefined): readonly Commit[] {
  if (scope !== 'process') return scope === 'cluster' || read.isFinal ? shown : [];
  const process = processOf(read);
  return process === undefined
    ? []
    : shown.filter(({ by }) => by.input.op === 'committed' && processOf(by) === process);
}

function latestAbove(offset: number, read: Attempt, shown: readonly Commit[]): Commit | undefined {
  let latest: Commit | undefined;
  for (const commit of shown) {
    const isDue = commit.offset > offset && commit.by.returnSeq < read.callSeq;
    if (isDue && commit.sinceSeq > (latest?.sinceSeq ?? -1)) latest = commit;
  }
  return latest;
}
