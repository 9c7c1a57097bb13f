import { lines } from '../../../../platform/host/tool.ts';
import type { Result } from '../../sql/relation.ts';
import { isNumber, textOf } from '../../sql/values.ts';

export interface Layout {
  readonly tuplesOnly: boolean;
  /** null: aligned. */
  readonly separator: string | null;
  /** A line for each column, as with `-x`. */
  readonly isExpanded?: boolean;
  readonly isQuiet: boolean;
  readonly nullText: string;
}

/** A result as psql prints it. */
export function printed(result: Result, layout: Layout, title = ''): string {
  const { command, count, columns } = result;
  const rows = columns.length === 0 ? [] : tableLines(result, layout, title);
  if (layout.isQuiet || ['SELECT', 'SHOW', ''].includes(command)) return lines(rows);
  if (command === 'INSERT') return lines([...rows, `INSERT 0 ${count}`]);
  return lines([...rows, ['UPDATE', 'DELETE', 'COPY'].includes(command) ? `${command} ${count}` : command]);
}

function tableLines(
  { columns, rows }: Result,
  { tuplesOnly, separator, nullText, isExpanded }: Layout,
  title: string,
): string[] {
  const cells = rows.map((row) => columns.map(({ type }, at) => textOf(row[at] ?? nullText, type)));
  const names = columns.map(({ name }) => name);
  const width = Math.max(...names.map(({ length }) => length));
  if (isExpanded && rows.length > 0)
    return cells.flatMap((row, nth) => [
      `-[ RECORD ${nth + 1} ]`,
      ...row.map((cell, at) => `${names[at]?.padEnd(width)} | ${cell}`),
    ]);
  const framed = (caption: string, head: string[], body: string[]): string[] =>
    tuplesOnly
      ? body
      : [...(title === '' ? [] : [caption]), ...head, ...body, `(${rows.length} row${rows.length === 1 ? '' : 's'})`];
  if (separator !== null)
    return framed(
      title,
      [names.join(separator)],
      cells.map((row) => row.join(separator)),
    );
  const widths = names.map((name, at) =>
    cells.reduce((most, row) => Math.max(most, row[at]?.length ?? 0), name.length),
  );
  const aligned = (cell: string, at: number): string => {
    if (isNumber(columns[at]?.type ?? 'text')) return cell.padStart(widths[at] ?? 0);
    return at === columns.length - 1 ? cell : cell.padEnd(widths[at] ?? 0);
  };
  const rule = widths.map((width) => '-'.repeat(width + 2)).join('+');
  const head = ` ${names.map((name, at) => centred(name, widths[at] ?? 0)).join(' | ')} `;
  const body = cells.map((row) => ` ${row.map(aligned).join(' | ')}`);
  return [...framed(centred(title, rule.length).trimEnd(), [head, rule], body), ''];
}

function centred(text: string, width: number): string {
  return text.padStart((width + text.length) >> 1).padEnd(width);
}
