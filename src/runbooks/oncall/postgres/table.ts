/** Prints a result as psql does with its default border, into a pipe. */
import { lines } from '../../../platform/host/tool.ts';

export interface Layout {
  format: 'aligned' | 'unaligned' | 'csv';
  isExpanded: boolean;
  tuplesOnly: boolean;
  hasFooter: boolean;
  separator: string;
  nullText: string;
}

export interface Table {
  readonly title?: string;
  readonly columns: readonly { readonly name: string; readonly type: number }[];
  readonly rows: readonly (readonly (string | null)[])[];
  /** In the place of the count of rows. */
  readonly footers?: readonly string[];
}

type Cells = readonly (readonly string[])[];

/** The OIDs of the types that are aligned to the right: integers, floats, numeric, money and ids. */
const NUMBERS: readonly number[] = [20, 21, 23, 26, 28, 29, 700, 701, 790, 1_700, 5_069];
const WIDE = /[\u1100-\u115f\u2e80-\ua4cf\uac00-\ud7a3\uf900-\ufaff\uff00-\uff60\u{1f300}-\u{1faff}]/gu;

const widthOf = (text: string): number => [...text.replace(/\p{Mn}/gu, '').replace(WIDE, '..')].length;
const widest = (texts: readonly string[]): number => texts.reduce((most, each) => Math.max(most, widthOf(each)), 0);
const spaces = (count: number): string => ' '.repeat(Math.max(0, count));
const padded = (text: string, width: number): string => text + spaces(width - widthOf(text));

/** The lines of a cell, with tabs expanded. */
function linesOf(cell: string): string[] {
  const expanded = (line: string): string =>
    line.split('\t').reduce((done, part) => done + spaces(8 - (widthOf(done) % 8)) + part);
  return cell.replaceAll('\r', '\\r').split('\n').map(expanded);
}

export function tableText(table: Table, layout: Layout): string {
  const cells = table.rows.map((row) => row.map((cell) => cell ?? layout.nullText));
  const count = `(${cells.length} row${cells.length === 1 ? '' : 's'})`;
  const isCounted = layout.hasFooter && (!layout.isExpanded || (cells.length === 0 && layout.format === 'aligned'));
  const footers = layout.tuplesOnly ? [] : (table.footers ?? (isCounted ? [count] : []));
  const title = layout.tuplesOnly || table.title === undefined ? [] : [table.title];
  if (layout.format === 'csv') return lines(delimited(table, cells, layout, ',', csvCell));
  if (layout.format === 'unaligned')
    return lines([...title, ...delimited(table, cells, layout, layout.separator, (cell) => cell), ...footers]);
  const body = layout.isExpanded ? [...title, ...records(table, cells, layout)] : grid(table, cells, layout, title);
  return lines([...body, ...footers, '']);
}

const csvCell = (cell: string): string => (/[",\r\n]|^\\\.$/.test(cell) ? `"${cell.replaceAll('"', '""')}"` : cell);

function delimited(
  { columns }: Table,
  cells: Cells,
  { isExpanded, tuplesOnly, format }: Layout,
  separator: string,
  quoted: (cell: string) => string,
): string[] {
  const names = columns.map(({ name }) => name);
  const line = (row: readonly string[]): string => row.map(quoted).join(separator);
  if (!isExpanded) return [...(tuplesOnly ? [] : [names]), ...cells].map(line);
  return cells.flatMap((row, at) => [
    ...(at > 0 && format !== 'csv' ? [''] : []),
    ...row.map((cell, column) => line([names[column]!, cell])),
  ]);
}

function grid({ columns }: Table, cells: Cells, { tuplesOnly }: Layout, title: readonly string[]): string[] {
  const rows = cells.map((row) => row.map(linesOf));
  const widths = columns.map(({ name }, at) => widest([name, ...rows.flatMap((row) => row[at]!)]));
  const cellText = (own: readonly string[], line: number, at: number): string => {
    const [text, width, goesOn, isLast] = [own[line], widths[at]!, line + 1 < own.length, at === columns.length - 1];
    const end = goesOn ? '+' : isLast ? '' : ' ';
    if (text !== undefined && NUMBERS.includes(columns[at]!.type))
      return ` ${spaces(width - widthOf(text))}${text}${end}`;
    return ` ${end === '' ? (text ?? '') : padded(text ?? '', width)}${end}`;
  };
  const body = rows.flatMap((row) =>
    Array.from({ length: Math.max(0, ...row.map((own) => own.length)) }, (_, line) =>
      row.map((own, at) => cellText(own, line, at)).join('|'),
    ),
  );
  if (tuplesOnly) return body;
  const centred = (text: string, width: number): string => spaces((width - widthOf(text)) >> 1) + text;
  const head = columns.map(({ name }, at) => ` ${padded(centred(name, widths[at]!), widths[at]!)} `).join('|');
  const rule = widths.map((width) => '-'.repeat(width + 2)).join('+');
  return [...title.map((text) => centred(text, rule.length)), ...(rule === '' ? ['--'] : [head, rule]), ...body];
}

function records({ columns }: Table, cells: Cells, { tuplesOnly }: Layout): string[] {
  const rows = cells.map((row) => row.map(linesOf));
  const [left, right] = [widest(columns.map(({ name }) => name)), widest(rows.flat(2))];
  const rule = `${'-'.repeat(left + 1)}+${'-'.repeat(right + 1)}`;
  return rows.flatMap((row, at) => {
    const label = tuplesOnly ? '' : `-[ RECORD ${at + 1} ]`;
    const fields = row.flatMap((own, column) =>
      own.map((text, line) => {
        const value = line + 1 < own.length ? `${padded(text, right)}+` : text;
        return `${padded(line === 0 ? columns[column]!.name : '', left)} | ${value}`;
      }),
    );
    return tuplesOnly && at === 0 ? fields : [label + rule.slice(label.length), ...fields];
  });
}

/** libpq shows at most so many characters of a line, and at least so many behind the error. */
const SHOWN_MAX = 60;
const BEHIND_MIN = 10;

/** The line of a statement in which an error lies, and a caret below it. `position` counts from 1. */
function placeLines(sql: string, position: number): string[] {
  const before = [...sql]
    .slice(0, position - 1)
    .join('')
    .split('\n');
  const line = [...sql.split('\n')[before.length - 1]!.replaceAll('\t', ' ')];
  const column = [...before.at(-1)!].length;
  const end = Math.min(line.length, Math.max(SHOWN_MAX, column + BEHIND_MIN));
  const start = Math.max(0, end - SHOWN_MAX);
  const head = `LINE ${before.length}: ${start > 0 ? '...' : ''}`;
  const shown = `${head}${line.slice(start, end).join('')}${end < line.length ? '...' : ''}`;
  return [shown, `${spaces(head.length + column - start)}^`];
}

/** An error or a notice of the server, by the letters of its fields. */
export function reportText(fields: ReadonlyMap<string, string>, sql: string, isError: boolean): string {
  const [inner, position] = [fields.get('q'), fields.get('P') ?? fields.get('p')];
  const labels = { D: 'DETAIL', H: 'HINT', q: 'QUERY', ...(isError && { W: 'CONTEXT' }) };
  return lines([
    `${fields.get('S')}:  ${fields.get('M')}`,
    ...(position === undefined ? [] : placeLines(fields.has('P') ? sql : (inner ?? ''), Number(position))),
    ...Object.entries(labels).flatMap(([letter, label]) =>
      fields.has(letter) ? [`${label}:  ${fields.get(letter)}`] : [],
    ),
  ]);
}
