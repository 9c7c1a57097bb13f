/**
 * Checks transactions on lists for the anomalies of Adya (1999). A read of a list shows the order of all appends before it, so
 * the dependencies between transactions can be inferred, as Kingsbury and Alvaro describe for Elle (2020). Elle itself needs a JVM.
 */
import { type Anomaly, type Attempt, anomaly, isOk, type Judgement, only } from './attempt.ts';
import { cycleShorterThan, type Edge, shortCycle } from './cycles.ts';
import {
  anomalyOfList,
  type Commits,
  commitsOf,
  type List,
  listsOf,
  lostUpdate,
  type Transaction,
} from './list-versions.ts';

export const ISOLATION_LEVELS = [
  'read-committed',
  'snapshot-isolation',
  'serializable',
  'strict-serializable',
] as const;

/** What transactions promise. The REPEATABLE READ of PostgreSQL is `snapshot-isolation`. */
export type Isolation = (typeof ISOLATION_LEVELS)[number];

/** About a gigabyte of memory. */
const EDGES_MAX = 4_000_000;

/** `from` must come before `to` in any serial order. */
interface Dependency extends Edge {
  readonly kind: 'ww' | 'wr' | 'rw' | 'real-time';
  readonly value: string;
}

type CycleSearch = (size: number, edges: readonly Dependency[]) => Dependency[] | null;

export function checkTransactions(history: readonly Attempt[], isolation: Isolation): Judgement {
  const transactions = only(history, 'transact');
  const numbers = new Map(transactions.map((each, at) => [each, at]));
  const lists = listsOf(transactions);
  const commits = commitsOf(transactions, lists);
  const sources = lists.map((list) => dependenciesOf(list, numbers, commits));
  if (isolation === 'strict-serializable') sources.push(realTimeOrder(transactions));
  for (const list of lists) {
    const found = anomalyOfList(list, commits);
    if (found !== null) return found;
  }
  const edges: Dependency[] = [];
  for (const source of sources) {
    for (const edge of source) if (edge.from !== edge.to && edges.push(edge) > EDGES_MAX) return 'too-large';
  }
  const cycle = forbiddenCycle(transactions.length, edges, isolation, shortCycle);
  if (cycle !== null) return smallestAnomaly(anomalyOfCycle(cycle, transactions), transactions, edges, isolation);
  return isolation === 'snapshot-isolation' ? (lists.map(lostUpdate).find(Boolean) ?? null) : null;
}

function* dependenciesOf(
  list: List,
  numbers: ReadonlyMap<Transaction, number>,
  commits: Commits,
): Generator<Dependency> {
  const order = list.longest?.values ?? [];
  const seen = new Set(order);
  // A committed append that nobody has read comes after all that were read.
  const unseen = [...list.writers].flatMap(([value, writer]) =>
    commits.has(writer) && !seen.has(value) ? [value] : [],
  );
  const after = (length: number): readonly string[] => (length < order.length ? [order[length]!] : unseen);
  const writerOf = (value: string): number => numbers.get(list.writers.get(value)!)!;
  for (const [at, earlier] of order.entries()) {
    for (const value of after(at + 1)) yield { kind: 'ww', from: writerOf(earlier), to: writerOf(value), value };
  }
  for (const { by, values } of list.reads) {
    const [reader, last] = [numbers.get(by)!, values.at(-1)];
    if (last !== undefined) yield { kind: 'wr', from: writerOf(last), to: reader, value: last };
    for (const value of after(values.length)) yield { kind: 'rw', from: reader, to: writerOf(value), value };
  }
}

/** Each transaction follows those that had committed when it began. Edges that others imply are left out. */
function* realTimeOrder(transactions: readonly Transaction[]): Generator<Dependency> {
  const commits = [...transactions.entries()].filter(([, each]) => isOk(each));
  commits.sort(([, one], [, other]) => other.returnSeq - one.returnSeq);
  let latest: number[] = [];
  for (const [to, { callSeq }] of transactions.entries()) {
    while (commits.length > 0 && commits.at(-1)![1].returnSeq < callSeq) {
      const [number, committed] = commits.pop()!;
      latest = [...latest.filter((each) => transactions[each]!.returnSeq >= committed.callSeq), number];
    }
    for (const from of latest) yield { kind: 'real-time', from, to, value: '' };
  }
}

/** The anomaly of the same gravity with the fewest transactions. `found` is the result of the quick search. */
function smallestAnomaly(
  found: Anomaly,
  transactions: readonly Transaction[],
  edges: readonly Dependency[],
  isolation: Isolation,
): Anomaly {
  const inRealTime = (from: number, to: number): Dependency | undefined =>
    isOk(transactions[from]!) && transactions[from]!.returnSeq < transactions[to]!.callSeq
      ? { kind: 'real-time', from, to, value: '' }
      : undefined;
  const cycle = forbiddenCycle(transactions.length, edges, isolation, (size, among) => {
    const quick = shortCycle(size, among);
    if (quick === null) return null;
    // Real time is transitive, so the shortest cycle needs only one such edge, which leads to its last transaction.
    const ofData = among.filter(({ kind }) => kind !== 'real-time');
    const closing = ofData.length < among.length ? inRealTime : undefined;
    return cycleShorterThan(found.attempts.length, size, ofData, closing) ?? quick;
  });
  const smallest = anomalyOfCycle(cycle!, transactions);
  return smallest.attempts.length < found.attempts.length ? { ...smallest, former: found } : found;
}

/** Looks for the gravest kind of cycle first, so that an accepted stale read cannot hide a breach of serializability. */
function forbiddenCycle(
  size: number,
  edges: readonly Dependency[],
  isolation: Isolation,
  search: CycleSearch,
): Dependency[] | null {
  const among = (...kinds: Dependency['kind'][]): Dependency[] => edges.filter(({ kind }) => kinds.includes(kind));
  const dirty = search(size, among('ww')) ?? search(size, among('ww', 'wr'));
  if (dirty !== null || isolation === 'read-committed') return dirty;
  const ofData = among('ww', 'wr', 'rw');
  const skewed = cycleWithoutAdjacentMisses(size, ofData, search);
  if (skewed !== null || isolation === 'snapshot-isolation') return skewed;
  return search(size, ofData) ?? (isolation === 'serializable' ? null : search(size, edges));
}

/**
 * Snapshot isolation allows only cycles with two `rw` edges in a row (Cerone and Gotsman, 2016). So such an edge leads
 * to a copy of its target here, which no other `rw` edge leaves.
 */
function cycleWithoutAdjacentMisses(
  size: number,
  edges: readonly Dependency[],
  search: CycleSearch,
): Dependency[] | null {
  const doubled = edges.flatMap((edge) =>
    edge.kind === 'rw' ? [{ ...edge, to: edge.to + size }] : [edge, { ...edge, from: edge.from + size }],
  );
  return search(2 * size, doubled)?.map((edge) => ({ ...edge, from: edge.from % size, to: edge.to % size })) ?? null;
}

function nameOf(cycle: readonly Dependency[]): string {
  const count = (wanted: Dependency['kind']): number => cycle.filter(({ kind }) => kind === wanted).length;
  const suffix = count('real-time') > 0 ? '-realtime' : '';
  if (count('rw') === 0) return (count('wr') === 0 ? 'G0' : 'G1c') + suffix;
  if (count('rw') === 1) return `G-single${suffix}`;
  const hasAdjacent = cycle.some(({ kind }, at) => kind === 'rw' && cycle.at(at - 1)!.kind === 'rw');
  return (hasAdjacent ? 'G2' : 'G-nonadjacent') + suffix;
}

function anomalyOfCycle(whole: readonly Dependency[], transactions: readonly Transaction[]): Anomaly {
  // A transaction between two edges of real time adds nothing.
  const kept = whole.filter(({ kind }, at) => kind !== 'real-time' || whole.at(at - 1)!.kind !== 'real-time');
  const cycle = kept.map((edge, at) => ({ ...edge, to: kept[(at + 1) % kept.length]!.from }));
  const members = [...new Set(cycle.map(({ from }) => from))].sort((one, other) => one - other);
  const reasons = cycle.map(({ kind, from, to, value }) => {
    const [first, second] = [from, to].map((each) => `#${members.indexOf(each) + 1}`);
    if (kind === 'ww') return `${second} appended ${value} after an append of ${first}`;
    if (kind === 'wr') return `${second} read ${value} of ${first}`;
    return kind === 'rw' ? `${first} did not see ${value} of ${second}` : `${first} committed before ${second} began`;
  });
  const text = `${members.length} transactions fit no order: ${reasons.join(', and ')}`;
  return anomaly(nameOf(cycle), text, ...members.map((each) => transactions[each]));
}
