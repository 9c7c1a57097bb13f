import type { Limits } from '../../../platform/host/container.ts';
import type { Host } from '../../../sim/api.ts';
import { MS, SECOND, type Us } from '../../../sim/time.ts';
import { DurableLog, type LogRules } from '../runtime/durable-log.ts';
import { Failure, unmodelled } from '../runtime/failure.ts';
import { Service } from '../runtime/service.ts';
import { attempt, sleep, type Task } from '../runtime/tasks.ts';
import type { Result } from '../sql/relation.ts';
import { countOf, type SampledRow } from '../sql/sampled-rows.ts';
import { alteredIndex } from './alter.ts';
import { explain } from './explain.ts';
import { MergeTree, type SkipIndex, type TableOptions } from './merge-tree.ts';
import { type Block, INSERT, PING, type Range, SELECT, STATEMENT } from './protocol.ts';
import { type QueryRecord, select, type Visible } from './statements.ts';

/** For properties. After a start, all that is read back is told again before `opened`. */
export type ClickHouseEvent =
  | ({ readonly kind: 'clickhouse-inserted' | 'clickhouse-expired' } & Block)
  | { readonly kind: 'clickhouse-opened'; readonly tables: ReadonlyMap<string, Pick<Block, 'rows'>> };

export interface ClickHouseOptions {
  readonly startWallMs: number;
  readonly startUs: Us;
  readonly database: string;
  readonly tables: readonly TableOptions[];
  readonly limits: Limits;
  readonly rules?: LogRules;
  readonly observe?: (event: ClickHouseEvent) => void;
}

type Change =
  | Block
  | { readonly table: string; readonly index: SkipIndex }
  | { readonly table: string; readonly mergedUs: Us; readonly isFinal: boolean }
  | { readonly table: string; readonly fragments: number };

/** The shares of its memory from which reads find nothing cached, and queries are refused (max_server_memory_usage). */
const MEMORY = { idleBytes: 500_000_000, tight: 0.85, refusing: 0.9 } as const;
/** Our own figures: 300 parts make a read take three minutes, and OPTIMIZE twelve. */
const COST = {
  rowsPerS: 1_260_000,
  fragmentUs: 600 * MS,
  uncachedUs: 190 * SECOND,
  optimizePartUs: 2_400 * MS,
} as const;
const SLOWER_WHILE_REWRITING = 4;
const PARTS_MERGED = 16;
const QUERIES_KEPT = 200;

/** One server with MergeTree tables. An insert is synced before it is answered (fsync_after_insert). */
export class ClickHouse extends Service implements Visible {
  isOpen = false;
  /** Memory that only a restart gives back. */
  leakedBytes = 0;
  /** By table: what a read takes beyond its rows, as when it scans without an index. */
  readonly scanUs = new Map<string, Us>();
  readonly database: string;
  readonly tables: ReadonlyMap<string, MergeTree>;
  readonly queries: QueryRecord[] = [];
  private readonly log: DurableLog<Change>;
  private readonly options: ClickHouseOptions;

  constructor(host: Host, options: ClickHouseOptions) {
    super(host);
    this.options = options;
    this.database = options.database;
    this.tables = new Map(options.tables.map((table) => [table.name, new MergeTree(table)]));
    this.log = new DurableLog(this, 'parts', options.rules);
  }

  get usedBytes(): number {
    return Math.max(MEMORY.idleBytes, this.leakedBytes);
  }

  get limitBytes(): number {
    return this.options.limits.memoryBytes;
  }

  nowUs(): Us {
    return this.options.startWallMs * MS + this.host.wallUs();
  }

  /** What a flood of small inserts leaves behind in every table. */
  fragment(fragments: number): Task {
    return this.change([...this.tables.keys()].map((table) => ({ table, fragments })));
  }

  protected override *main(): Task {
    yield* sleep(this.options.startUs);
    for (const change of yield* this.log.open()) this.apply(change);
    this.isOpen = true;
    this.host.log('info', () => 'Ready for connections.');
    this.options.observe?.({ kind: 'clickhouse-opened', tables: this.tables });
    for (const tree of this.tables.values()) for (const index of tree.indexes) this.spawn(this.mutate(tree, index));
    this.answer(PING, () => {});
    this.serve(INSERT, (blocks) => this.insert(blocks));
    this.serve(SELECT, (range) => this.read(range));
    this.serve(STATEMENT, (sql) => this.statement(sql));
  }

  private *insert(blocks: readonly Block[]): Task {
    this.admit();
    const crowded = blocks.filter(({ table }) => this.tree(table).parts >= PARTS_MERGED);
    yield* this.change(blocks);
    if (crowded.length === 0) return;
    this.spawn(attempt(this.change(crowded.map(({ table }) => ({ table, mergedUs: this.nowUs(), isFinal: false })))));
  }

  /** A query sees the parts that there were when it began. */
  private *read(range: Range): Task<SampledRow[]> {
    this.admit();
    const tree = this.tree(range.table);
    const rows = tree.select(range);
    const record: QueryRecord = { table: range.table, startedUs: this.nowUs(), rows: countOf(rows), durationUs: null };
    if (this.queries.push(record) > QUERIES_KEPT) this.queries.shift();
    const aloneUs =
      (countOf(rows) * SECOND) / COST.rowsPerS +
      tree.fragments * COST.fragmentUs +
      (tree.timeIndex === undefined ? (this.scanUs.get(range.table) ?? 0) : 0) +
      (this.usedBytes > MEMORY.tight * this.limitBytes ? COST.uncachedUs : 0);
    const isBusy = [...this.tables.values()].some(({ isRewriting }) => isRewriting);
    const durationUs = aloneUs * (isBusy ? SLOWER_WHILE_REWRITING : 1);
    yield* sleep(durationUs);
    record.durationUs = durationUs;
    return rows;
  }

  private *statement(sql: string): Task<Result> {
    this.admit();
    const words = sql
      .replace(/[\s;]+$/, '')
      .trim()
      .replace(/\s+/g, ' ');
    if (/^EXPLAIN /i.test(words)) return explain(this, words);
    const [, verb, named = '', action = ''] = /^(OPTIMIZE|ALTER) TABLE ([\w.]+) (.*)$/i.exec(words) ?? [];
    if (verb === undefined) return select(this, sql);
    const command = verb.toUpperCase();
    const tree = this.tree(named.replace(`${this.database}.`, ''));
    yield* command === 'ALTER' ? this.alter(tree, action) : this.optimize(tree, action);
    return { command, count: 0, columns: [], rows: [] };
  }

  private *alter(tree: MergeTree, action: string): Task {
    const index = alteredIndex(tree, action);
    if (index === null) return;
    yield* this.change([{ table: tree.options.name, index }]);
    this.spawn(this.mutate(tree, index));
  }

  /** A mutation runs behind its statement's answer, and anew after a restart or on a full disk. */
  private *mutate(tree: MergeTree, index: SkipIndex): Task {
    while (index.state === 'materializing') {
      yield* sleep((1 + tree.parts + tree.fragments) * COST.optimizePartUs);
      if (!tree.indexes.includes(index)) return;
      yield* attempt(this.change([{ table: tree.options.name, index: { ...index, state: 'ready' } }]));
    }
  }

  private *optimize(tree: MergeTree, action: string): Task {
    if (action.toUpperCase() !== 'FINAL') unmodelled(`OPTIMIZE TABLE ${action}`);
    const table = tree.options.name;
    tree.optimizing++;
    yield* sleep((tree.parts + tree.fragments) * COST.optimizePartUs);
    tree.optimizing--;
    yield* this.change([{ table, mergedUs: this.nowUs(), isFinal: true }]);
    this.host.reached('clickhouse-optimized');
  }

  private *change(changes: readonly Change[]): Task {
    yield* this.log.append(...changes);
    for (const change of changes) this.apply(change);
  }

  private apply(change: Change): void {
    const { table } = change;
    const tree = this.tree(table);
    if ('fragments' in change) tree.fragments = change.fragments;
    else if ('index' in change) tree.setIndex(change.index);
    else {
      const rows = 'rows' in change ? tree.insert(change.rows) : tree.merge(change.mergedUs, change.isFinal);
      this.options.observe?.({ kind: 'rows' in change ? 'clickhouse-inserted' : 'clickhouse-expired', table, rows });
    }
  }

  private admit(): void {
    if (this.usedBytes <= MEMORY.refusing * this.limitBytes) return;
    const message = 'Code: 241. DB::Exception: Memory limit (total) exceeded. (MEMORY_LIMIT_EXCEEDED)';
    this.host.log('error', () => message);
    throw new Failure('241', message);
  }

  private tree(table: string): MergeTree {
    const tree = this.tables.get(table);
    if (tree !== undefined) return tree;
    throw new Failure('60', `Code: 60. DB::Exception: Table ${this.database}.${table} does not exist. (UNKNOWN_TABLE)`);
  }
}
