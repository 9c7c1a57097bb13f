import { linesOf, toBytes, toText, widthOf } from '../../../sim/byte-strings.ts';
import { Failure, notModelled } from '../language/leave.ts';
import { eachInput, readLine } from './inputs.ts';
import { tool } from './tool.ts';

/** `1,3-5,7-` as a test of a place, counted from 1. @throws Failure */
function readRanges(text: string): (place: number) => boolean {
  const ranges = text.split(/[, ]/).map((range) => {
    const found = /^(\d+)$|^(\d*)-(\d*)$/.exec(range);
    if (found === null || range === '-' || /^0+(-|$)/.test(range)) throw new Failure(`invalid field range '${range}'`);
    const [, only, from, to] = found;
    if (to && Number(to) < Number(from || 1)) throw new Failure('invalid decreasing range');
    if (only !== undefined) return [Number(only), Number(only)] as const;
    return [Number(from || 1), to === '' ? Number.POSITIVE_INFINITY : Number(to)] as const;
  });
  return (place) => ranges.some(([from, to]) => place >= from && place <= to);
}

export const cut = tool(
  {
    name: 'cut',
    usage: 'OPTION... [FILE]...',
    letters: 'd:f:c:b:sn',
    names: {
      delimiter: 'd',
      fields: 'f',
      characters: 'c',
      bytes: 'b',
      'only-delimited': 's',
      complement: 'complement',
      'output-delimiter': 'output:',
    },
  },
  function* (shell, options, paths) {
    const list = options.text('f') ?? options.text('c') ?? options.text('b');
    if (list === undefined) throw new Failure('you must specify a list of bytes, characters, or fields');
    if ([...'fcb'].flatMap((letter) => options.all(letter)).length > 1)
      throw new Failure('only one list may be specified');
    if (options.has('d', 's') && !options.has('f'))
      throw new Failure('an input delimiter may be specified only when operating on fields');
    const chosen = readRanges(list);
    const keeps = (_: string, index: number): boolean => chosen(index + 1) !== options.has('complement');
    const delimiter = options.text('d')?.padEnd(1, '\0') ?? '\t';
    if (toBytes(delimiter).length > 1) throw new Failure('the delimiter must be a single character');
    if (options.has('output') && !options.has('f')) throw notModelled('--output-delimiter without -f');
    const joint = options.text('output') ?? delimiter;
    return yield* eachInput(shell, 'cut', paths, function* () {
      if (delimiter === '\n') {
        const all = yield* shell.readAll();
        return yield* shell.write(1, all && `${all.replace(/\n$/, '').split('\n').filter(keeps).join(joint)}\n`);
      }
      for (let line = yield* readLine(shell); line !== null; line = yield* readLine(shell)) {
        const text = toText(line.text);
        // Characters are bytes to cut, whatever its manual says.
        if (!options.has('f')) yield* shell.write(1, `${[...line.text].filter(keeps).join('')}\n`);
        else if (text.includes(delimiter)) yield* shell.print(`${text.split(delimiter).filter(keeps).join(joint)}\n`);
        else if (!options.has('s')) yield* shell.print(`${text}\n`);
      }
    });
  },
);

export const paste = tool(
  {
    name: 'paste',
    usage: '[OPTION]... [FILE]...',
    letters: 'sd:',
    names: { serial: 's', delimiters: 'd' },
  },
  function* (shell, options, paths) {
    const between = [...toBytes(options.text('d') ?? '\t').replace(/\\./g, character)];
    const join = (parts: readonly string[]): string =>
      parts.reduce((text, part, index) => {
        const separator = between[(index - 1) % between.length] ?? '';
        return text + (index === 0 || separator === '\0' ? '' : separator) + part;
      }, '');
    const columns: string[][] = [];
    const status = yield* eachInput(shell, 'paste', paths, function* () {
      columns.push(linesOf(yield* shell.readAll()).map((line) => line.replace(/\n$/, '')));
    });
    if (options.has('s')) {
      for (const column of columns) yield* shell.write(1, `${join(column)}\n`);
      return status;
    }
    if (status !== 0) return status;
    // `paste - -` takes the lines of the standard input in turn.
    const stdins = paths.filter((path) => path === '-').length;
    const shared = columns[paths.indexOf('-')] ?? [];
    const rows = Math.max(0, ...columns.map((column) => Math.ceil(column.length / (column === shared ? stdins : 1))));
    for (let row = 0; row < rows; row++) {
      let taken = 0;
      const cells = columns.map((column, index) =>
        stdins > 1 && paths[index] === '-' ? (shared[row * stdins + taken++] ?? '') : (column[row] ?? ''),
      );
      yield* shell.write(1, `${join(cells)}\n`);
    }
    return status;
  },
);

/** Cells from top to bottom in as many columns as fit, each of which begins at a tab stop. */
function filled(cells: readonly string[], width: number): string {
  const stops = (cell: string): number => Math.floor(cell.length / 8);
  const tabs = cells.reduce((most, cell) => Math.max(most, stops(cell)), 0) + 1;
  const rows = Math.ceil(cells.length / Math.max(1, Math.floor(width / (8 * tabs))));
  const lines: string[] = [];
  for (const [at, cell] of cells.entries())
    lines[at % rows] =
      (lines[at % rows] ?? '') + cell + (at + rows < cells.length ? '\t'.repeat(tabs - stops(cell)) : '\n');
  return lines.join('');
}

export const column = tool(
  {
    name: 'column',
    usage: '[OPTION]... [FILE]...',
    letters: 'ts:o:c:',
    names: { table: 't', 'output-width': 'c', separator: 's', 'output-separator': 'o' },
  },
  function* (shell, options, paths) {
    if (!options.has('t')) {
      const cells: string[] = [];
      const status = yield* eachInput(shell, 'column', paths, function* () {
        for (const line of toText(yield* shell.readAll()).split('\n')) if (line.trim() !== '') cells.push(line);
      });
      yield* shell.print(filled(cells, options.count('c') ?? 80));
      return status;
    }
    const separators = options.text('s');
    const rows: string[][] = [];
    const status = yield* eachInput(shell, 'column', paths, function* () {
      for (const line of toText(yield* shell.readAll()).split('\n')) {
        if (line.trim() === '') continue;
        rows.push(
          separators === undefined
            ? (line.match(/[^ \t]+/g) ?? [])
            : line.split(new RegExp(`[${separators.replace(/[\\\]^-]/g, '\\$&')}]`)),
        );
      }
    });
    const widths = rows.reduce<number[]>((most, row) => {
      row.forEach((cell, index) => {
        most[index] = Math.max(most[index] ?? 0, widthOf(cell));
      });
      return most;
    }, []);
    for (const row of rows) {
      const cells = widths.map(
        (width, index) =>
          (row[index] ?? '') + ' '.repeat(index === widths.length - 1 ? 0 : width - widthOf(row[index] ?? '')),
      );
      yield* shell.print(`${cells.join(options.text('o') ?? '  ')}\n`);
    }
    return rows.length > 0 ? 0 : status;
  },
);

export const fold = tool(
  {
    name: 'fold',
    digits: 'w',
    usage: '[OPTION]... [FILE]...',
    letters: 'w:sb',
    names: { width: 'w', spaces: 's', bytes: 'b' },
  },
  (shell, options, paths) =>
    eachInput(shell, 'fold', paths, function* () {
      const width = options.count('w', 1) ?? 80;
      const advance = (column: number, letter: string): number =>
        options.has('b') ? column + 1 : letter === '\r' ? 0 : (letter === '\t' ? column | 7 : column) + 1;
      for (const line of linesOf(yield* shell.readAll())) {
        let row = '';
        for (const letter of line) {
          while (letter !== '\n' && row !== '' && [...row, letter].reduce(advance, 0) > width) {
            const at = (options.has('s') && row.search(/[ \t][^ \t]*$/) + 1) || row.length;
            yield* shell.write(1, `${row.slice(0, at)}\n`);
            row = row.slice(at);
          }
          row += letter;
        }
        yield* shell.write(1, row);
      }
    }),
);

const byte = (code: number): string => String.fromCharCode(code);
const bytes = (from: number, to: number): string =>
  Array.from({ length: to - from + 1 }, (_, index) => byte(from + index)).join('');
const UPPER = bytes(65, 90);
const LOWER = bytes(97, 122);
const DIGITS = bytes(48, 57);
const PUNCTUATION = bytes(33, 47) + bytes(58, 64) + bytes(91, 96) + bytes(123, 126);

const CLASSES: Readonly<Record<string, string>> = {
  upper: UPPER,
  lower: LOWER,
  digit: DIGITS,
  alpha: UPPER + LOWER,
  alnum: DIGITS + UPPER + LOWER,
  space: '\t\n\v\f\r ',
  blank: '\t ',
  punct: PUNCTUATION,
  xdigit: `${DIGITS}ABCDEFabcdef`,
  cntrl: bytes(0, 31) + byte(127),
  print: bytes(32, 126),
  graph: bytes(33, 126),
};

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', t: '\t', r: '\r', f: '\f', v: '\v', a: byte(7), b: '\b' };

/** The characters of a set such as `a-z[:digit:]\n`. */
function readSet(text: string): string {
  let set = '';
  const items = toBytes(text).matchAll(/\[:(\w+):\]|\[=(.)=\]|(\\[0-7]{1,3}|\\?[\s\S])(?:-(\\[0-7]{1,3}|\\?[\s\S]))?/g);
  for (const [, name, same, from = '', to] of items) {
    if (name !== undefined) {
      const members = Object.hasOwn(CLASSES, name) ? CLASSES[name] : undefined;
      if (members === undefined) throw new Failure(`invalid character class '${name}'`);
      set += members;
    } else if (same !== undefined) set += same;
    else {
      const [first, last] = [from, to ?? from].map((item) => character(item).charCodeAt(0)) as [number, number];
      if (last < first) throw new Failure(`range-endpoints of '${from}-${to}' are in reverse collating sequence order`);
      set += bytes(first, last);
    }
  }
  return set;
}

function character(text: string): string {
  if (!text.startsWith('\\') || text === '\\') return text;
  return /^\\[0-7]/.test(text)
    ? byte(Number.parseInt(text.slice(1), 8) & 255)
    : (ESCAPES[text.charAt(1)] ?? text.charAt(1));
}

export const tr = tool(
  {
    name: 'tr',
    usage: '[OPTION]... SET1 [SET2]',
    letters: 'dscCt',
    names: { delete: 'd', 'squeeze-repeats': 's', complement: 'c', 'truncate-set1': 't' },
    stops: true,
  },
  function* (shell, options, [first, second, extra]) {
    if (extra !== undefined) throw new Failure(`extra operand ‘${extra}’`);
    if (first === undefined) throw new Failure('missing operand');
    if (second === undefined && options.has('d') === options.has('s'))
      throw new Failure(`missing operand after '${first}'`);
    if (second !== undefined && options.has('d') && !options.has('s')) throw new Failure(`extra operand '${second}'`);
    if (!options.has('d') && /\[:(?!upper|lower)\w+:\]/.test(second ?? ''))
      throw new Failure(
        "when translating, the only character classes that may appear in string2 are 'upper' and 'lower'",
      );
    if (!options.has('d') && /\[:\w+:\]/.test(second ?? '') && !/\[:(?:upper|lower):\]/.test(first))
      throw new Failure('misaligned [:upper:] and/or [:lower:] construct');
    if (/\[\\?.\*\]./.test(second ?? '')) throw notModelled('[c*] before the end of a set');
    if (second === '' && first !== '' && !options.has('t', 'd'))
      throw new Failure('when not truncating set1, string2 must be non-empty');
    // The last character is repeated anyway.
    const to = readSet(
      second
        ?.replace(/\[(\\?.)\*\]$/, '$1')
        .replace(/\[(\\?.)\*(\d{1,3})\]/g, (_, letter, count) => letter.repeat(count)) ?? '',
    );
    if (
      options.has('c', 'C') &&
      !options.has('d') &&
      first.includes('[:') &&
      (new Set(to).size > 1 || options.has('t'))
    )
      throw new Failure('with a complemented class, string2 must map all characters to one');
    const named = readSet(first);
    const whole = options.has('c', 'C')
      ? [...bytes(0, 255)].filter((letter) => !named.includes(letter)).join('')
      : named;
    const set = options.has('t') && second !== undefined && !options.has('d') ? whole.slice(0, to.length) : whole;
    const isMember = (letter: string): boolean => set.includes(letter);
    const squeezed = to === '' ? isMember : (letter: string): boolean => to.includes(letter);
    const change = (letter: string): string => {
      if (options.has('d') || to === '' || !isMember(letter)) return letter;
      const at = set.lastIndexOf(letter);
      return to[Math.min(at, to.length - 1)] as string;
    };
    let last = '';
    for (let some = yield* shell.readSome(); some !== ''; some = yield* shell.readSome()) {
      let out = '';
      for (const letter of some) {
        if (options.has('d') && isMember(letter)) continue;
        const changed = change(letter);
        if (options.has('s') && changed === last && squeezed(changed)) continue;
        last = changed;
        out += changed;
      }
      if (out !== '') yield* shell.write(1, out);
    }
    return 0;
  },
);
