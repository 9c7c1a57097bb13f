/** Equal dumps may all be wrong. So a dump that shows the workload's values is compared with the history, as a final read is. */

import { type Allowance, allows } from './allowances.ts';
import { type Anomaly, type Attempt, anomaly, isOk, only, partitionOf, writtenValue } from './attempt.ts';
import { type Cell, columnsOf, type Known, knownIn, type Stored } from './dump-values.ts';
import { type Kind, kindOf } from './kind-table.ts';
import type { WorkloadKind } from './kinds.ts';
import { isFinalDump } from './replicas.ts';
import { inputText } from './words.ts';

const KEY = /(?<![A-Za-z\d])k\d+(?![\dA-Za-z])/g;
/** How a history shows a large value that came back cut or changed (src/replicated/workloads/values.ts). */
const DAMAGED = /(v\d+) with other content \([^)]*\)/;

type Problem = readonly [text: string, ...attempts: (Attempt | undefined)[]];

/** To be called when the final dumps that were taken together are known to be equal. */
export function checkDumps(workload: WorkloadKind, history: readonly Attempt[]): Anomaly | null {
  const dumps = history.filter((each, at) => isFinalDump(each) && !(at > 0 && isFinalDump(history[at - 1]!)));
  const known = dumps.length > 0 ? knownIn(history) : new Map();
  for (const dump of dumps) {
    const found = new DumpComparison(workload, history, dump, known).anomaly;
    if (found !== null) return found;
  }
  return null;
}

export class DumpComparison {
  /** A dump without values may be a digest. One that has had values before has lost them. */
  readonly isComparable: boolean;
  private readonly workload: WorkloadKind;
  private readonly values: Kind['values'];
  private readonly history: readonly Attempt[];
  private readonly dump: Attempt;
  private readonly known: Known;
  /** The columns that have a value which a client has written. */
  private readonly columns: readonly Cell[][];
  private readonly shown: ReadonlySet<string>;

  constructor(workload: WorkloadKind, history: readonly Attempt[], dump: Attempt, known = knownIn(history)) {
    this.workload = workload;
    this.values = kindOf(workload).values;
    this.history = history;
    this.dump = dump;
    this.known = known;
    this.columns = this.columnsWithValues(dump);
    this.shown = new Set(this.columns.flat().flatMap(({ values }) => values.filter((value) => known.has(value))));
    const earlier = only(history, 'dump').filter((each) => isOk(each) && each.returnSeq < dump.callSeq);
    const lists = this.listsData(this.columns) || earlier.some((each) => this.listsData(this.columnsWithValues(each)));
    this.isComparable = lists && this.values !== 'unknown';
  }

  get anomaly(): Anomaly | null {
    if (!this.isComparable) return null;
    const checks: [Allowance, () => Problem | undefined][] = [
      ['lost in a dump', () => (this.onlyGrows ? this.lostValue() : this.lostKey())],
      ['stale in a dump', () => (this.onlyGrows ? undefined : this.stale())],
      ['invented in a dump', () => this.invented() ?? this.damaged() ?? this.foreign()],
      ['duplicated in a dump', () => (this.onlyGrows ? this.duplicated() : undefined)],
      ['reordered in a dump', () => this.reordered()],
    ];
    for (const [name, check] of checks) {
      const [text, ...attempts] = (allows(this.workload, name) ? undefined : check()) ?? [];
      if (text !== undefined) return anomaly(name, `the dump of ${this.dump.node} ${text}`, ...attempts, this.dump);
    }
    return null;
  }

  private get onlyGrows(): boolean {
    return this.values === 'entries' || this.values === 'lists';
  }

  private columnsWithValues(dump: Attempt): Cell[][] {
    return columnsOf(dump, this.values === 'owner').filter((column) =>
      column.some(({ values }) => values.some((value) => this.known.has(value))),
    );
  }

  /** A single value under a name such as `last` only sums the data up, unless the workload has no more than one. */
  private listsData(columns: readonly Cell[][]): boolean {
    const hasOne = this.values === 'one key' || this.values === 'owner';
    const lists = ({ name, text, values }: Cell): boolean =>
      /\d/.test(name) || values.length > 1 || text.search(KEY) >= 0;
    return columns.flat().some((cell) => hasOne || lists(cell));
  }

  private isDue({ proof }: Stored): boolean {
    return proof !== undefined && proof.returnSeq < this.dump.callSeq;
  }

  private mayPrecede(attempt: Attempt): boolean {
    return attempt.outcome !== 'not-done' && attempt.callSeq < this.dump.returnSeq;
  }

  private lostValue(): Problem | undefined {
    const trims = only(this.history, 'trim').filter((trim) => this.mayPrecede(trim));
    const isKept = ({ part, position = -1 }: Stored): boolean =>
      trims.every((trim) => partitionOf(trim) !== part || trim.input.before <= position);
    const due = [...this.known].filter(([, stored]) => this.isDue(stored) && isKept(stored));
    const lost = due.filter(([value]) => !this.shown.has(value));
    const [value, stored] = lost[0] ?? [];
    return stored && [`lacks ${lost.length} of ${due.length} stored values, first ${value}`, stored.proof];
  }

  /** The values of each key that a put or a cas has written. Those of a lock are its owners. */
  private get valuesByKey(): [string, Stored][][] {
    const lasting = [...this.known].filter(([, { write }]) => write.input.op !== 'lease');
    return [...Map.groupBy(lasting, ([, { part }]) => part).values()];
  }

  /** Whether the dump has old values beside the present ones, as a log of changes does. */
  private get hasVersions(): boolean {
    return this.valuesByKey.some((values) => values.filter(([value]) => this.shown.has(value)).length > 1);
  }

  private mayBeDeleted({ part, write }: Stored): boolean {
    return only(this.history, 'delete').some(
      (each) => each.input.key === part && this.mayPrecede(each) && each.returnSeq > write.callSeq,
    );
  }

  private lostKey(): Problem | undefined {
    if (this.values === 'owner') return undefined;
    for (const values of this.valuesByKey) {
      const [value, stored] = values.findLast(([, each]) => this.isDue(each)) ?? [];
      if (stored === undefined || values.some(([each]) => this.shown.has(each)) || this.mayBeDeleted(stored)) continue;
      return [`has no value of ${stored.part}, although ${value} had been stored`, stored.proof];
    }
    return undefined;
  }

  /** An answer which shows that the key had something else afterwards. No value is written twice, so it cannot return. */
  private successorOf(value: string, { part, write, proof }: Stored): Attempt | undefined {
    const sinceSeq = Math.min(write.returnSeq, proof?.returnSeq ?? Infinity);
    return only(this.history, 'get', 'put', 'cas', 'delete', 'acquire').find((each) => {
      const { input, output, callSeq, returnSeq } = each;
      const isOwn = input.op === 'acquire' || input.key === part;
      const showsOther =
        input.op === 'delete' || (output !== false && output !== value && writtenValue(each) !== value);
      return isOk(each) && isOwn && showsOther && callSeq > sinceSeq && returnSeq < this.dump.callSeq;
    });
  }

  private stale(): Problem | undefined {
    const { hasVersions } = this;
    for (const values of this.valuesByKey) {
      const shown = values.filter(([value]) => this.shown.has(value)).reverse();
      const [value, stored] = shown[0] ?? [];
      if (stored === undefined || (hasVersions && this.mayBeDeleted(stored))) continue;
      if (shown.some((each) => this.successorOf(...each) === undefined)) continue;
      const later = this.successorOf(value!, stored)!;
      return [`still has ${value}, although ${inputText(later.input)} shows that it was replaced`, stored.write, later];
    }
    return undefined;
  }

  private invented(): Problem | undefined {
    const mayHaveFailed = !this.onlyGrows && this.hasVersions;
    for (const { name, values, isName } of this.columns.flat()) {
      const keys = name.match(KEY) ?? [];
      for (const value of values) {
        const { write, part } = this.known.get(value) ?? {};
        if (write === undefined || write.callSeq > this.dump.returnSeq)
          return [`has ${value}, which no client had written`];
        const isRefused = write.input.op === 'cas' && write.output === false && !mayHaveFailed;
        if (write.outcome === 'not-done' || isRefused) return [`has ${value}, whose write was refused`, write];
        if (!isName && keys.length === 1 && typeof part === 'string' && part !== keys[0])
          return [`has ${value} under ${name}, although it was written to ${part}`, write];
      }
    }
    return undefined;
  }

  private damaged(): Problem | undefined {
    for (const { name, text } of this.columns.flat()) {
      const [found, value = ''] = DAMAGED.exec(text) ?? [];
      if (found !== undefined) return [`has ${found} under ${name}`, this.known.get(value)?.write];
    }
    return undefined;
  }

  /** Something else in a place where the dump otherwise has the plain entries. */
  private foreign(): Problem | undefined {
    if (!this.onlyGrows || this.workload.fill) return undefined;
    for (const column of this.columns) {
      const plain = column.filter(({ text }) => this.known.has(text));
      const odd = column.find(({ text, values }) => text !== '' && values.length === 0);
      if (odd !== undefined && 2 * plain.length > column.length && this.values !== 'lists')
        return [`has ${JSON.stringify(odd.text.slice(0, 60))} under ${odd.name}, which no client had written`];
    }
    return undefined;
  }

  private duplicated(): Problem | undefined {
    if (allows(this.workload, 'repeated value')) return undefined;
    for (const column of this.columns) {
      const seen = new Set<string>();
      const value = column.flatMap(({ values }) => values).find((each) => seen.size === seen.add(each).size);
      if (value !== undefined) return [`has ${value} twice`, this.known.get(value)?.write];
    }
    return undefined;
  }

  /** Names are sorted by their numbers, so only texts can show an order. */
  private reordered(): Problem | undefined {
    for (const column of this.columns.filter(([cell]) => !cell!.isName)) {
      const latest = new Map<Stored['part'], readonly [string, Stored]>();
      for (const value of new Set(
        column.flatMap(({ name, values }) => values.filter((each) => !name.includes(each))),
      )) {
        const stored = this.known.get(value);
        if (stored?.position === undefined) continue;
        const [other, before] = latest.get(stored.part) ?? [];
        if (before !== undefined && before.position! > stored.position)
          return [`has ${other} before ${value}, and other answers have it after it`, stored.proof, before.proof];
        latest.set(stored.part, [value, stored]);
      }
    }
    return undefined;
  }
}
