/**
 * A node may lag, but one process never serves less than it has served before. With `linearizable`, no node serves less
 * than any node has served or acknowledged. One search finds both, because they differ only in the answers that count.
 */
import {
  type Anomaly,
  type Attempt,
  anomaly,
  answersOf,
  compactionOf,
  type InputOf,
  isOk,
  itemsOf,
  type LogEntry,
  only,
  processOf,
} from './attempt.ts';
import { listsOf } from './list-versions.ts';
import { keptFromOf } from './log.ts';
import { isCalm } from './overdue.ts';
import { Progress } from './positions.ts';

/** Whose answers a read must not fall behind. */
export type Scope = 'process' | 'cluster';

type Read = Attempt<InputOf<'read'>>;
type Trim = Attempt<InputOf<'trim'>>;

/** The groups of answers within which none may fall behind another, each in the order of the answers. */
function groupsOf<Each extends Attempt>(attempts: readonly Each[], scope: Scope): Each[][] {
  const answers = answersOf(attempts);
  if (scope === 'cluster') return [answers];
  const groups = Map.groupBy(answers, processOf);
  groups.delete(undefined);
  return [...groups.values()];
}

export function behind(scope: Scope, lack: string, earlier: Attempt, read: Attempt): Anomaly {
  if (scope === 'process')
    return anomaly('read goes back', `${lack}, which the same process had served before`, earlier, read);
  const how = ['get', 'read', 'list'].includes(earlier.input.op) ? 'read' : 'acknowledged';
  return anomaly('stale read', `${lack}, which had been ${how} before`, earlier, read);
}

/** A read may return only the first of the next entries. So only an empty one shows where the node's log ends. */
export function logGoesBack(history: readonly Attempt[], scope: Scope): Anomaly | null {
  const keptFrom = keptFromOf(history);
  const entries = scope === 'cluster' ? only(history, 'read').flatMap((read) => itemsOf<LogEntry>(read)) : [];
  const offsets = new Map(entries.map(({ value, offset }) => [value, offset]));
  for (const answers of groupsOf(
    scope === 'cluster' ? only(history, 'read', 'append') : only(history, 'read'),
    scope,
  )) {
    const served = new Progress(-1);
    for (const answer of answers) {
      const { input, output } = answer;
      if (input.op === 'append') {
        served.note(typeof output === 'number' ? output : (offsets.get(input.value) ?? -1), answer);
        continue;
      }
      const last = itemsOf<LogEntry>(answer).at(-1);
      const { position, by } = served.atCallOf(answer);
      if (last !== undefined) served.note(last.offset, answer);
      else if (by !== undefined && (compactionOf(answer) ?? 0) <= input.from && position >= keptFrom(answer as Read))
        return behind(scope, `the log of ${answer.node} ends before offset ${position}`, by, answer);
    }
  }
  return null;
}

export function setGoesBack(history: readonly Attempt[], scope: Scope): Anomaly | null {
  for (const answers of groupsOf(scope === 'cluster' ? only(history, 'list', 'add') : only(history, 'list'), scope)) {
    const firstShown = new Map<string, Attempt>();
    for (const answer of answers) {
      const { input, output } = answer;
      const values = new Set(input.op === 'add' ? [input.value] : (output as string[]));
      if (input.op === 'list')
        for (const [value, first] of firstShown)
          if (first.returnSeq < answer.callSeq && !values.has(value))
            return behind(scope, `${answer.node} lacks ${value}`, first, answer);
      for (const value of values) if (!firstShown.has(value)) firstShown.set(value, answer);
    }
  }
  return null;
}

/** A node may pass a transaction that writes on to its leader, so only those that read alone show what it has itself. */
export function listsGoBack(history: readonly Attempt[]): Anomaly | null {
  for (const answers of groupsOf(only(history, 'transact'), 'process')) {
    for (const { key, reads, longest } of listsOf(answers)) {
      const served = new Progress(0);
      for (const { by, values, own } of reads) {
        const earlier = served.atCallOf(by);
        if (values.length - own.length < earlier.position)
          return behind(
            'process',
            `${by.node} lacks ${longest!.values[earlier.position - 1]} of ${key}`,
            earlier.by!,
            by,
          );
        if (by.input.steps.every(({ op }) => op === 'read')) served.note(values.length, by);
      }
    }
  }
  return null;
}

/** A node that has dropped trimmed entries must not have them again in that process, or at the end. */
export function trimGoesBack(history: readonly Attempt[]): Anomaly | null {
  if (!history.some(({ input }) => input.op === 'trim')) return null;
  const startOf = (read: Read): number => compactionOf(read) ?? itemsOf<LogEntry>(read)[0]?.offset ?? 0;
  for (const reads of Map.groupBy(only(history, 'read').filter(isOk), ({ node }) => node).values()) {
    const skips = reads.filter((read) => startOf(read) > read.input.from);
    const finalStarts = firstPagesOfFinalReads(reads);
    for (const read of reads) {
      const [entry] = itemsOf<LogEntry>(read);
      if (entry === undefined) continue;
      const process = processOf(read);
      const earlier = skips.find(
        (skip) =>
          skip.returnSeq < read.callSeq &&
          skip.input.from <= entry.offset &&
          entry.offset < startOf(skip) &&
          (finalStarts.has(read) || (process !== undefined && processOf(skip) === process)),
      );
      const text = `${read.node} serves ${entry.value} at offset ${entry.offset}, which it had dropped after a trim`;
      if (earlier !== undefined) return anomaly('trimmed entry is back', text, earlier, read);
    }
  }
  return null;
}

/**
 * Pairs the first page of each final reading with the furthest trim that was acknowledged before it. If trimmed entries
 * may come back, a fault may have undone a trim, and so only those of the same calm count.
 */
export function finalPagesAfterTrims(history: readonly Attempt[], mayBeUndone: boolean): [Read, Trim][] {
  const trims = only(history, 'trim').filter(isOk);
  if (trims.length === 0) return [];
  trims.sort((one, other) => other.input.before - one.input.before);
  const byNode = Map.groupBy(only(history, 'read').filter(isOk), ({ node }) => node);
  return [...byNode.values()]
    .flatMap((reads) => [...firstPagesOfFinalReads(reads)])
    .flatMap((page): [Read, Trim][] => {
      const lasts = (trim: Trim): boolean => !mayBeUndone || (isCalm(page) && page.calmSinceUs === trim.calmSinceUs);
      const trim = trims.find((each) => each.returnSeq < page.callSeq && lasts(each));
      return trim === undefined ? [] : [[page, trim]];
    });
}

/** A node may trim in its own time, but must have done so by its final reading. */
export function trimStays(history: readonly Attempt[], mayBeUndone: boolean): Anomaly | null {
  for (const [page, trim] of finalPagesAfterTrims(history, mayBeUndone)) {
    const [entry] = itemsOf<LogEntry>(page);
    if (entry === undefined || entry.offset >= trim.input.before) continue;
    const text = `${page.node} still serves ${entry.value} at offset ${entry.offset}, although a trim before ${trim.input.before} was acknowledged`;
    return anomaly('trimmed entry stays', text, trim, page);
  }
  return null;
}

/** A node's log is read in pages from offset 0 on, and only the empty page at the end is marked as final. */
function firstPagesOfFinalReads(reads: readonly Read[]): Set<Read> {
  const pages = new Set<Read>();
  let first: Read | undefined;
  for (const read of reads) {
    if (read.input.from === 0) first = read;
    if (read.isFinal && first !== undefined) pages.add(first);
    if (itemsOf(read).length === 0 && compactionOf(read) === undefined) first = undefined;
  }
  return pages;
}
