import { compareText, linesOf } from '../../../sim/byte-strings.ts';
import { Failure, notModelled } from '../language/leave.ts';
import { readPath } from './inputs.ts';
import { type Options, tool } from './tool.ts';

interface Row {
  readonly key: string;
  readonly fields: readonly string[];
  /** Index of the field that is joined on. */
  readonly at: number;
}

/** Lines of two sorted files that have the same key, one line for each pair. */
export const join = tool(
  {
    name: 'join',
    most: 2,
    usage: '[OPTION]... FILE1 FILE2',
    letters: 't:1:2:j:a:v:e:o:i',
    names: { 'ignore-case': 'i' },
  },
  function* (shell, options, [first, second]) {
    if (first === undefined || second === undefined) throw new Failure('missing operand');
    const left = rowsOf(yield* readPath(shell, first), '1', options);
    const right = rowsOf(yield* readPath(shell, second), '2', options);
    const alone = [...options.all('a'), ...options.all('v')];
    if (alone.some((side) => side !== '1' && side !== '2')) throw new Failure('invalid file number');
    for (const key of [...new Set([...left, ...right].map((row) => row.key))].sort(compareText)) {
      const [ones = [], others = []] = [left, right].map((rows) => rows.filter((row) => row.key === key));
      const only = others.length === 0 ? '1' : ones.length === 0 ? '2' : '';
      if (only === '' ? options.has('v') : !alone.includes(only)) continue;
      for (const one of only === '2' ? [undefined] : ones) {
        for (const other of only === '1' ? [undefined] : others) yield* shell.write(1, lineOf([one, other], options));
      }
    }
    return 0;
  },
);

function rowsOf(text: string, side: '1' | '2', options: Options): Row[] {
  const at = (options.count(side, 1) ?? options.count('j', 1) ?? 1) - 1;
  const separator = options.text('t');
  const rows = linesOf(text).map((whole) => {
    const line = whole.replace(/\n$/, '');
    const fields = separator === undefined ? line.trimStart().split(/[ \t]+/) : line.split(separator);
    const key = fields[at] ?? '';
    return { key: options.has('i') ? key.toUpperCase() : key, fields, at };
  });
  if (rows.some(({ key }, index) => key < (rows[index - 1]?.key ?? ''))) throw notModelled('input that is not sorted');
  return rows;
}

function lineOf(pair: readonly (Row | undefined)[], options: Options): string {
  const rows = pair.filter((row) => row !== undefined);
  const key = rows[0]?.fields[rows[0].at];
  const chosen = options
    .all('o')
    .join(',')
    .match(/[^, ]+/g)
    ?.map((field) => {
      if (!/^(?:0|[12]\.\d+)$/.test(field)) throw notModelled(`-o ${field}`);
      return field === '0' ? key : pair[Number(field[0]) - 1]?.fields[Number(field.slice(2)) - 1];
    });
  const cells = chosen ?? [key, ...rows.flatMap(({ fields, at }) => fields.toSpliced(at, 1))];
  return `${cells.map((cell) => cell || (options.text('e') ?? '')).join(options.text('t') ?? ' ')}\n`;
}
