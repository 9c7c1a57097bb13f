/** What transactions have shown of each list, and the anomalies that need no dependency graph. */
import { type Anomaly, type Attempt, anomaly, type InputOf, isOk, unwritten } from './attempt.ts';

export type Transaction = Attempt<InputOf<'transact'>>;

interface ListRead {
  readonly by: Transaction;
  readonly values: readonly string[];
  /** What the same transaction had appended to this list before. */
  readonly own: readonly string[];
}

export interface List {
  readonly key: string;
  readonly writers: Map<string, Transaction>;
  /** For a value, the one that its transaction appended to this list next. */
  readonly successors: Map<string, string>;
  readonly reads: ListRead[];
  /** The longest read, which gives the order of the appends. */
  longest?: ListRead;
}

/** For each transaction that has committed, the first answer that shows it: its own, or a read of one of its values. */
export type Commits = ReadonlyMap<Transaction, Transaction>;

export function listsOf(transactions: readonly Transaction[]): List[] {
  const lists = new Map<string, List>();
  for (const by of transactions) {
    const appended = new Map<string, readonly string[]>();
    for (const [at, step] of by.input.steps.entries()) {
      const { key } = step;
      if (!lists.has(key)) lists.set(key, { key, writers: new Map(), successors: new Map(), reads: [] });
      const list = lists.get(key)!;
      const own = appended.get(key) ?? [];
      if (step.op === 'append') {
        list.writers.set(step.value, by);
        if (own.length > 0) list.successors.set(own.at(-1)!, step.value);
        appended.set(key, [...own, step.value]);
      } else if (isOk(by)) {
        const read = { by, values: (by.output as string[][])[at]!, own };
        list.reads.push(read);
        if (read.values.length > (list.longest?.values.length ?? -1)) list.longest = read;
      }
    }
  }
  return [...lists.values()];
}

export function commitsOf(transactions: readonly Transaction[], lists: readonly List[]): Commits {
  const commits = new Map(transactions.filter(isOk).map((each) => [each, each]));
  for (const { reads, writers } of lists) {
    for (const { by, values } of reads) {
      for (const writer of values.map((value) => writers.get(value))) {
        if (writer === undefined || writer.outcome === 'not-done') continue;
        if (by.returnSeq < (commits.get(writer)?.returnSeq ?? Infinity)) commits.set(writer, by);
      }
    }
  }
  return commits;
}

/** Two transactions that append to the same version. The graph shows that only if a later read has both appends. */
export function lostUpdate({ key, reads, writers }: List): Anomaly | null {
  const appenders = new Set(writers.values());
  const byVersion = new Map<number, Transaction>();
  for (const { by, values, own } of reads.filter((read) => appenders.has(read.by))) {
    const version = values.length - own.length;
    const other = byVersion.get(version) ?? by;
    if (other !== by)
      return anomaly('G-single', `two transactions read the same ${key}, and both appended to it`, other, by);
    byVersion.set(version, by);
  }
  return null;
}

export function anomalyOfList(list: List, commits: Commits): Anomaly | null {
  for (const check of [wrongValue, wrongState, wrongOrder, lostAppend]) {
    for (const read of list.reads) {
      const found = check(list, read, commits);
      if (found !== null) return found;
    }
  }
  return null;
}

function wrongValue({ key, writers }: List, { by, values }: ListRead): Anomaly | null {
  for (const value of values) {
    const writer = writers.get(value);
    if (writer?.outcome === 'not-done')
      return anomaly('G1a', `a transaction read ${value}, which an aborted one had appended`, writer, by);
    const found = unwritten(value, writer, by);
    if (found !== null) return found;
  }
  if (new Set(values).size === values.length) return null;
  const value = values.find((each, at) => values.indexOf(each) < at)!;
  return { ...anomaly('duplicated', `${key} holds a value twice`, by), duplicate: { value, hasOnlyMoved: false } };
}

function wrongState({ key, writers, successors }: List, { by, values, own }: ListRead): Anomaly | null {
  const ownSeen = values.filter((value) => writers.get(value) === by);
  if (ownSeen.length !== own.length || own.some((value, at) => ownSeen[at] !== value))
    return anomaly('internal', `a transaction's read of ${key} disagrees with its own appends`, by);
  const last = values.at(-1);
  if (last === undefined || !successors.has(last) || writers.get(last) === by) return null;
  return anomaly('G1b', `a transaction read ${key} between two appends of another`, writers.get(last), by);
}

function wrongOrder({ key, longest, writers, successors }: List, read: ListRead): Anomaly | null {
  const { by, values } = read;
  if (values.some((value, at) => longest!.values[at] !== value))
    return anomaly('diverged', `of two reads of ${key}, neither is a prefix of the other`, longest!.by, by);
  if (read !== longest) return null;
  const places = new Map(values.map((value, at) => [value, at]));
  for (const [first, second] of successors) {
    if ((places.get(first) ?? Infinity) > (places.get(second) ?? Infinity))
      return anomaly('reordered', `${key} holds ${second} without ${first} before it`, writers.get(first), by);
  }
  return null;
}

function lostAppend({ key, writers }: List, { by, values }: ListRead, commits: Commits): Anomaly | null {
  if (!by.isFinal) return null;
  const present = new Set(values);
  for (const [value, writer] of writers) {
    const proof = commits.get(writer);
    if (proof !== undefined && proof.returnSeq < by.callSeq && !present.has(value))
      return anomaly('lost', `the committed append of ${value} to ${key} is missing at the end`, writer, proof, by);
  }
  return null;
}
