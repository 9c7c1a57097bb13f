import { unmodelled } from '../runtime/failure.ts';
import { columnsOf, type Result } from '../sql/relation.ts';
import { countOf } from '../sql/sampled-rows.ts';
import type { MergeTree } from './merge-tree.ts';
import { select, type Visible } from './statements.ts';

/** The default of index_granularity. */
const GRANULE_ROWS = 8_192;
const PLAIN_READ =
  /^EXPLAIN (?:PLAN )?(indexes ?= ?1 )?(SELECT [\w*, ]+ FROM (?:\w+\.)?(\w+)(?: WHERE (.+?))?( ORDER BY [\w, ]+)?)$/i;

/** The plan of a filtered and sorted read of one table. As in the real one, only `indexes = 1` tells whether a key is used. */
export function explain(server: Visible, text: string): Result {
  const [, withIndexes, sql, table = '', condition = '', order] = PLAIN_READ.exec(text) ?? [];
  if (sql === undefined || /\b(GROUP BY|LIMIT|DISTINCT|UNION)\b/i.test(sql))
    unmodelled('EXPLAIN of anything but a filtered and sorted read');
  // For its errors: an unknown table or column.
  select(server, sql);
  const tree = server.tables.get(table) ?? unmodelled('EXPLAIN of a system table');
  const steps = [
    ...(order === undefined
      ? ['Expression ((Project names + Projection))']
      : [
          'Expression (Project names)',
          'Sorting (Sorting for ORDER BY)',
          'Expression ((Before ORDER BY + Projection))',
        ]),
    ...(condition === '' ? [] : ['Expression']),
    `ReadFromMergeTree (${server.database}.${table})`,
  ];
  const texts = withIndexes === undefined ? steps : [...steps, ...indexLines(server, tree, condition)];
  const rows = texts.map((line, at) => ['  '.repeat(Math.min(at, steps.length - 1)) + line]);
  return { command: 'EXPLAIN', count: rows.length, columns: columnsOf('explain text'), rows };
}

function indexLines(server: Visible, { options, rows, timeIndex }: MergeTree, condition: string): string[] {
  const { name, timeColumn } = options;
  const isByTime = condition.includes(timeColumn);
  const usesKey = isByTime && !server.scanUs.has(name);
  const found = select(server, `SELECT count() FROM ${name} WHERE ${condition || 'true'}`).rows[0]?.[0];
  const [all, wanted] = [countOf(rows), Number(found)].map((count) => Math.ceil(count / GRANULE_ROWS));
  const left = usesKey ? wanted : all;
  const key = usesKey ? ['    Keys:', `      ${timeColumn}`] : ['    Condition: true'];
  const primary = ['Indexes:', '  PrimaryKey', ...key, `    Granules: ${left}/${all}`];
  if (!isByTime || timeIndex === undefined) return primary;
  return [
    ...primary,
    '  Skip',
    `    Name: ${timeIndex.name}`,
    `    Description: minmax GRANULARITY ${timeIndex.granularity}`,
    `    Granules: ${wanted}/${left}`,
  ];
}
