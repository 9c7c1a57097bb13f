import Table from 'cli-table3';
import stringWidth from 'string-width';
import wrapAnsi from 'wrap-ansi';

type Cell = string | number;

/** Borders and spaces of a table beside the cells' own text. */
const FRAME_PER_COLUMN = 3;
/** A column of words is not made narrower than this: the rows would become towers. */
const WORDS_MIN = 16;
const NAME_MIN = 10;
const FEW_ROWS = 8;

/**
 * A table that fits into `columns`: as it is, else with its words wrapped, else without a frame, else as one paragraph for
 * each row, which names its figures and leaves out those that say `-`.
 */
export function fittedTable(head: readonly string[], rows: readonly (readonly Cell[])[], columns: number): string {
  const texts = rows.map((row) => row.map(String));
  const widths = head.map((name, index) => Math.max(widthOf(name), ...texts.map((row) => widthOf(row[index]!))));
  const frame = FRAME_PER_COLUMN * head.length + 1;
  let excess = widths.reduce((sum, width) => sum + width, frame) - columns;
  if (excess <= 0) return boxed(head, texts);
  const least = head.map((name, index) => leastWidth([name, ...texts.map((row) => row[index]!)], widths[index]!));
  while (excess > 0) {
    const slack = widths.map((width, index) => (width > least[index]! ? width : 0));
    const widest = slack.indexOf(Math.max(...slack));
    if (slack[widest] === 0) return frameless(head, texts, columns) ?? paragraphs(head, texts, columns);
    widths[widest]!--;
    excess--;
  }
  const fitted = (row: readonly string[]): string[] => row.map((cell, index) => wrappedCell(cell, widths[index]!));
  return boxed(fitted(head), texts.map(fitted));
}

function boxed(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const table = new Table({ head: [...head], style: { head: [], border: [], compact: true } });
  table.push(...rows.map((row) => [...row]));
  return table.toString();
}

/** Cells on the screen that the longest line of a text takes. */
export function widthOf(text: string): number {
  return Math.max(...text.split('\n').map((line) => stringWidth(line)));
}

/** A column can be as narrow as its longest word; names and figures are never broken. */
function leastWidth(cells: readonly string[], natural: number): number {
  const longest = Math.max(...cells.flatMap((cell) => cell.split(/\s/).map(widthOf)));
  return Math.min(natural, Math.max(WORDS_MIN, longest));
}

/** Breaks a cell at its spaces, and a word that is longer than the cell where it must be; each line keeps the colour. */
export function wrappedCell(text: string, width: number): string {
  return text
    .split('\n')
    .flatMap((line) => wrappedLine(line, width))
    .join('\n');
}

function wrappedLine(text: string, width: number): string[] {
  if (widthOf(text) <= width) return [text];
  // The place in a signature stays on one line if it can, so that it can be searched for and pasted.
  const [, property, place] = /^(\S+ @) (.+)/.exec(text) ?? [];
  if (property && place && Math.max(widthOf(property), widthOf(place)) <= width) return [property, place];
  return wrapAnsi(text, width, { hard: true }).split('\n');
}

/**
 * Columns without a frame. The last one stands below its row, a name that is too long above it, and what is the same in
 * many rows is said once. Undefined where the rest is still too wide.
 */
function frameless(head: readonly string[], rows: readonly (readonly string[])[], columns: number): string | undefined {
  const lines = [head, ...rows].map((row) => row.map((cell) => cell.replaceAll('\n', ' ')));
  const width = (index: number): number => Math.max(...lines.map((row) => widthOf(row[index]!)));
  const middle = head.map((_, index) => index).slice(1, -1);
  const same = middle.filter((index) => rows.length > FEW_ROWS && rows.every((row) => row[index] === rows[0]![index]));
  const shown = middle.filter((index) => !same.includes(index)).map((index) => ({ index, width: width(index) }));
  const nameWidth = Math.min(
    width(0),
    shown.reduce((left, each) => left - each.width - 2, columns),
  );
  if (nameWidth < Math.min(width(0), NAME_MIN)) return undefined;
  const padded = (cell: string, to: number): string => cell + ' '.repeat(to - widthOf(cell));
  const hasWords = rows.some((row) => row.at(-1) !== '');
  const body = lines.flatMap((row) => {
    const above = widthOf(row[0]!) > nameWidth ? wrappedLine(row[0]!, columns) : [];
    const cells = [
      padded(above.length > 0 ? '' : row[0]!, nameWidth),
      ...shown.map((each) => padded(row[each.index]!, each.width)),
    ];
    const below = !hasWords || row.at(-1) === '' ? [] : wrappedCell(row.at(-1)!, columns - 4).split('\n');
    return [...above, cells.join('  ').trimEnd(), ...below.map((line) => `    ${line}`)];
  });
  const once = same.map((index) => `${head[index]} ${lines[1]![index]}`).join('; ');
  return [...body, ...(once === '' ? [] : wrappedLine(`in all rows: ${once}`, columns))].join('\n');
}

function paragraphs(head: readonly string[], rows: readonly (readonly string[])[], columns: number): string {
  return rows
    .map((row) => {
      const [name = '', ...cells] = row;
      const told = cells.flatMap((cell, index) => {
        const plain = cell.replaceAll('\n', ' ');
        return plain === '' || plain === '-' ? [] : [`${head[index + 1]} ${plain}`];
      });
      return [name, ...wrappedLine(told.join('; '), columns - 2).map((line) => `  ${line}`)].join('\n');
    })
    .join('\n');
}
