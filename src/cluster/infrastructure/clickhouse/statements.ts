import { HOUR, MS, SECOND, type Us } from '../../../sim/time.ts';
import { unmodelled } from '../runtime/failure.ts';
import { query } from '../sql/query.ts';
import { columnsOf, type Relation, type Result, type Row, type SqlFunction } from '../sql/relation.ts';
import { countOf, ROW_BYTES, sampledRelation } from '../sql/sampled-rows.ts';
import type { MergeTree } from './merge-tree.ts';

/** A read of a table; `durationUs` is null while it runs. */
export interface QueryRecord {
  readonly table: string;
  readonly startedUs: Us;
  readonly rows: number;
  durationUs: Us | null;
}

/** What a SELECT can see of a server. */
export interface Visible {
  readonly database: string;
  readonly tables: ReadonlyMap<string, MergeTree>;
  readonly queries: readonly QueryRecord[];
  readonly scanUs: ReadonlyMap<string, Us>;
  readonly usedBytes: number;
  readonly limitBytes: number;
  nowUs(): Us;
}

const FUNCTIONS: ReadonlyMap<string, SqlFunction> = new Map<string, SqlFunction>([
  ['version', { returns: 'text', call: () => '24.3.18.7' }],
  ['tostartofhour', { returns: 'timestamp', call: ([us]) => Math.floor(Number(us) / HOUR) * HOUR }],
  ['formatreadablesize', { returns: 'text', call: ([bytes]) => readableSize(Number(bytes)) }],
]);

function readableSize(bytes: number, [unit, ...larger]: readonly string[] = ['B', 'KiB', 'MiB', 'GiB', 'TiB']): string {
  return bytes < 1_024 || larger.length === 0 ? `${bytes.toFixed(2)} ${unit}` : readableSize(bytes / 1_024, larger);
}

function systemTable(server: Visible, name: string): Relation {
  const { database, queries } = server;
  const trees = [...server.tables];
  const relation = (columns: string, rows: readonly Row[]) => ({ columns: columnsOf(columns), rows: () => rows });
  const textOf = (table: string): string => `SELECT * FROM ${database}.${table}`;
  switch (name) {
    case 'parts':
      return relation(
        'database text, table text, active integer, bytes integer',
        trees.flatMap(([table, { parts, fragments, rows }]) => {
          const length = parts + fragments;
          return new Array<Row>(length).fill([database, table, 1, Math.floor((countOf(rows) * ROW_BYTES) / length)]);
        }),
      );
    case 'merges':
      return relation(
        'database text, table text, num_parts integer',
        trees.flatMap(([table, tree]) => (tree.optimizing > 0 ? [[database, table, tree.parts + tree.fragments]] : [])),
      );
    case 'mutations':
      return relation(
        'database text, table text, command text, is_done integer',
        trees.flatMap(([table, { indexes }]) =>
          indexes.flatMap(({ name, state }) =>
            state === 'added' ? [] : [[database, table, `MATERIALIZE INDEX ${name}`, Number(state === 'ready')]],
          ),
        ),
      );
    case 'processes':
      return relation(
        'query text, elapsed numeric, read_rows integer, memory_usage integer',
        queries.flatMap(({ table, startedUs, rows, durationUs }) =>
          durationUs === null ? [[textOf(table), (server.nowUs() - startedUs) / SECOND, rows, rows * ROW_BYTES]] : [],
        ),
      );
    case 'query_log':
      return relation(
        'type text, query text, query_start_time timestamp, query_duration_ms numeric, read_rows integer, result_rows integer',
        queries.flatMap(({ table, startedUs, rows, durationUs: us }) =>
          us === null
            ? []
            : [['QueryFinish', textOf(table), startedUs - (startedUs % SECOND), Math.floor(us / MS), rows, rows]],
        ),
      );
    case 'asynchronous_metrics':
      return relation('metric text, value numeric', [
        ['CGroupMemoryTotal', server.limitBytes],
        ['CGroupMemoryUsed', server.usedBytes],
      ]);
    default:
      return unmodelled(`system.${name}`);
  }
}

/** A SELECT as far as PostgreSQL's grammar reads it alike. There `table` is a reserved word, and FORMAT none at all. */
export function select(server: Visible, text: string): Result {
  const [, sql = '', format = 'TSV'] = /^(.*?)(?:\sFORMAT\s+(\w+))?[\s;]*$/is.exec(text.trim()) ?? [];
  if (!/^(SELECT|WITH)\b/i.test(sql)) unmodelled(`the statement ${sql.split(/\s/)[0]}`);
  if (format !== 'TSV' && format !== 'TabSeparated') unmodelled(`the format ${format}`);
  const relation = (name: string, schema: string): Relation | undefined => {
    if (schema === 'system') return systemTable(server, name);
    const tree = schema === '' || schema === server.database ? server.tables.get(name) : undefined;
    return tree && sampledRelation(tree.options, tree.rows, sql);
  };
  const nowUs = (): Us => Math.floor(server.nowUs() / SECOND) * SECOND;
  const quoted = sql.replace(/'[^']*'|"[^"]*"|\btable\b/g, (word) => (word === 'table' ? '"table"' : word));
  return query({ relation, functions: FUNCTIONS, nowUs }, quoted);
}
