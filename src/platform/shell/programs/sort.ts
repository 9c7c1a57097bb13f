import { compareText, linesOf, toBytes } from '../../../sim/byte-strings.ts';
import type { Steps } from '../kernel/process.ts';
import { Failure, notModelled } from '../language/leave.ts';
import { mayDiffer, printError } from '../language/notices.ts';
import type { Shell } from '../language/shell.ts';
import { eachInput, readLine, readPath, writePath } from './inputs.ts';
import { type Options, tool } from './tool.ts';

/** Orders that a key may have, as letters. */
const ORDERS = 'nhgVMfbdir';

/** To `sort` and `uniq` a word like `+1` is no file, but an old way to say where the key begins. */
function refusePositions(_: Options, operands: readonly string[]): void {
  const position = operands.find((word) => /^\+\d/.test(word));
  if (position !== undefined) throw notModelled(`the position ${position}`);
}

interface Key {
  readonly from: number;
  readonly fromCharacter: number;
  readonly to: number;
  /** 0: to the end of the field. */
  readonly toCharacter: number;
  readonly order: string;
  /** Whether blanks are skipped before the characters of the first field, and of the last, are counted. */
  readonly skips: readonly [boolean, boolean];
}

function readKey(text: string, common: string): Key {
  const found = /^(\d+)(?:\.(\d+))?([a-zA-Z]*)(?:,(\d+)(?:\.(\d+))?([a-zA-Z]*))?$/.exec(text);
  if (found === null || found[1] === '0')
    throw new Failure(`invalid number at field start: invalid count at start of '${text}'`, 2);
  const own = (found[3] ?? '') + (found[6] ?? '');
  if (own.includes('R')) throw notModelled('a random key');
  if ([...own].some((letter) => !ORDERS.includes(letter)) || found[2] === '0' || found[4] === '0')
    throw new Failure(`invalid field specification ‘${text}’`, 2);
  const skips = (letters = ''): boolean => (own === '' ? common : letters).includes('b');
  return {
    skips: [skips(found[3]), skips(found[6])],
    from: Number(found[1]),
    fromCharacter: Number(found[2] ?? 1),
    to: found[4] === undefined ? Number.POSITIVE_INFINITY : Number(found[4]),
    toCharacter: Number(found[5] ?? 0),
    // A key with an order of its own does not take the common one.
    order: (own || common).replaceAll('b', ''),
  };
}

function keyText(line: string, key: Key, separator: string | undefined): string {
  const fields = separator === undefined ? (line.match(/[ \t]*[^ \t]+|[ \t]+$/g) ?? []) : line.split(separator);
  const endOf = (field: number): number => fields.slice(0, field).join(separator ?? '').length;
  const startOf = (field: number, skips: boolean): number => {
    const at = field === 1 ? 0 : endOf(field - 1) + (separator?.length ?? 0);
    return skips ? at + line.slice(at).search(/[^ \t]|$/) : at;
  };
  return line.slice(
    startOf(key.from, key.skips[0]) + key.fromCharacter - 1,
    key.toCharacter === 0 ? endOf(key.to) : startOf(key.to, key.skips[1]) + key.toCharacter,
  );
}

/** Times in nanoseconds have more digits than a double. */
function compareNumbers(one: string, other: string): number {
  const whole = (text: string): bigint => BigInt(/^\s*-?\d+/.exec(text)?.[0] ?? 0);
  return numberOf(one) - numberOf(other) || Number(whole(one) - whole(other));
}

function numberOf(text: string): number {
  return Number(/^\s*-?\d*\.?\d*/.exec(text)?.[0] ?? 0) || 0;
}

/** What is no number comes first. */
function floatOf(text: string): number {
  const word = /^\s*\+?(-?inf|nan|0x[\da-f]+)/i.exec(text)?.[1]?.toLowerCase();
  if (word !== undefined) return { nan: -1.7e308, '-inf': -1.6e308, inf: Number.MAX_VALUE }[word] ?? Number(word);
  const value = Number.parseFloat(text);
  return Number.isNaN(value) ? -Number.MAX_VALUE : value;
}

/** `61G` as its suffix first, then the number: 64K comes before 61G. */
function sizeOf(text: string): readonly [number, number] {
  const found = /^\s*(-?\d*\.?\d+)([kKMGTPEZY]?)/.exec(text);
  const value = Number(found?.[1] ?? 0);
  return [Math.sign(value) * ' KMGTPEZY'.indexOf((found?.[2] || ' ').toUpperCase()), value];
}

/** Numbers within names count as numbers: v1.9 comes before v1.10. */
function compareVersions(one: string, other: string): number {
  // A tilde comes before the end, that before letters, and those before other signs.
  const keyOf = (text: string): string =>
    `${text.replace(/(\D*)(\d*)/g, (_, signs: string, digits: string) => `${signs.replace(/[^a-z]/gi, (sign) => (sign === '~' ? '!' : `|${sign}`))}#${digits.padStart(40, '0')}`)}#`;
  const stem = (text: string): string => text.replace(/(?<=.)(?:\.[a-z~][a-z\d~]*)+$/i, '');
  const rank = (text: string): number => (text === '' ? 0 : text.startsWith('.') ? 1 : 2);
  return (
    rank(one) - rank(other) ||
    compareText(keyOf(stem(one)), keyOf(stem(other))) ||
    compareText(keyOf(one), keyOf(other))
  );
}

const MONTHS: readonly string[] = 'JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC'.split(' ');
const monthOf = (text: string): number => MONTHS.indexOf(text.trimStart().slice(0, 3).toUpperCase());

function compareBy(order: string, one: string, other: string): number {
  if (order.includes('g')) return floatOf(one) - floatOf(other);
  if (order.includes('n')) return compareNumbers(one, other);
  if (order.includes('h')) {
    const [unit, value] = sizeOf(lettersOf(order, one));
    const [otherUnit, otherValue] = sizeOf(lettersOf(order, other));
    return unit - otherUnit || value - otherValue;
  }
  if (order.includes('V')) return compareVersions(lettersOf(order, one), lettersOf(order, other));
  if (order.includes('M')) return monthOf(one) - monthOf(other);
  return compareText(lettersOf(order, one), lettersOf(order, other));
}

/** What of a text counts with -b, -d, -f and -i. */
function lettersOf(order: string, text: string): string {
  const begun = order.includes('b') ? text.trimStart() : text;
  const kept = /[di]/.test(order) ? begun.replace(order.includes('d') ? /[^a-z\d \t]/gi : /[^ -~]/g, '') : begun;
  return order.includes('f') ? kept.toUpperCase() : kept;
}

type Compare = (one: string, other: string) => number;

function comparison(options: Options): { byKeys: Compare; whole: Compare } {
  const common = [...ORDERS].filter((letter) => options.has(letter)).join('');

  const separator = options.text('t')?.replace('\\0', '\0');
  if (separator !== undefined && separator.length !== 1) throw new Failure(`multi-character tab '${separator}'`, 2);
  const keys = options.all('k').map((text) => readKey(text, common));
  for (const { order } of keys.length > 0 ? keys : [{ order: common }])
    if (new Set(order.replace(/[di]/g, 'V').match(/[nhgMV]/g)).size > 1)
      throw new Failure(`options '-${order}' are incompatible`, 2);
  const signed = (order: string, value: number): number => (order.includes('r') ? -value : value);
  const byKeys: Compare = (one, other) => {
    if (keys.length === 0) return signed(common, compareBy(common, one, other));
    for (const key of keys) {
      const order = compareBy(key.order, keyText(one, key, separator), keyText(other, key, separator));
      if (order !== 0) return signed(key.order, order);
    }
    return 0;
  };
  // Lines with equal keys are put in order by all of their bytes, unless -s or -u asks for the order they came in.
  const whole: Compare = (one, other) =>
    byKeys(one, other) || (options.has('s', 'u') ? 0 : signed(common, compareText(one, other)));
  return { byKeys, whole };
}

export const sort = tool(
  {
    name: 'sort',
    demand: refusePositions,
    usage: '[OPTION]... [FILE]...',
    letters: `${ORDERS}ust:k:o:cCzRmT:S:`,
    names: {
      'dictionary-order': 'd',
      'numeric-sort': 'n',
      'human-numeric-sort': 'h',
      'general-numeric-sort': 'g',
      'version-sort': 'V',
      'month-sort': 'M',
      'ignore-case': 'f',
      'ignore-leading-blanks': 'b',
      reverse: 'r',
      unique: 'u',
      stable: 's',
      'field-separator': 't',
      key: 'k',
      output: 'o',
      check: 'c',
      'zero-terminated': 'z',
      merge: 'm',
      'random-sort': 'R',
      'temporary-directory': 'T',
      'buffer-size': 'S',
    },
    wrong: 2,
  },
  function* (shell, options, paths) {
    const end = options.has('z') ? '\0' : '\n';
    if (options.has('c', 'C') && paths.length > 1)
      throw new Failure(`extra operand ‘${paths[1]}’ not allowed with -c`, 2);
    let all = '';
    const status = yield* eachInput(shell, 'sort', paths, function* () {
      const bytes = yield* shell.readAll();
      if (
        options.has('m') &&
        (yield* check(shell, options, bytes.split(end).slice(0, -1), () => 1, comparison(options).whole)) !== 0
      )
        throw notModelled('merging input that is not sorted');
      all += bytes === '' || bytes.endsWith(end) ? bytes : bytes + end;
    });
    if (status !== 0) return 2;
    const lines = all.split(end).slice(0, -1);
    const { byKeys, whole } = comparison(options);
    if (options.has('c', 'C')) return yield* check(shell, options, lines, byKeys, whole);
    if (options.has('R')) {
      const keys = new Map(lines.map((line) => [line, shell.host.draw32()]));
      lines.sort((one, other) => (keys.get(one) as number) - (keys.get(other) as number));
    } else lines.sort(whole);
    const kept = options.has('u')
      ? lines.filter((line, index) => index === 0 || byKeys(lines[index - 1] as string, line) !== 0)
      : lines;
    const sorted = kept.map((line) => line + end).join('');
    const output = options.text('o');
    if (output === '/dev/stdout') mayDiffer(shell, 'sort -o with its own output, which it empties,');
    if (output === undefined) yield* shell.write(1, sorted);
    else yield* writePath(shell, output, sorted);
    return 0;
  },
);

function* check(
  shell: Shell,
  options: Options,
  lines: readonly string[],
  byKeys: Compare,
  whole: Compare,
): Steps<number> {
  for (let index = 1; index < lines.length; index++) {
    const [one, other] = [lines[index - 1] as string, lines[index] as string];
    if (whole(one, other) <= 0 && !(options.has('u') && byKeys(one, other) === 0)) continue;
    if (options.has('c')) yield* printError(shell, `sort: -:${index + 1}: disorder: ${other}`);
    return 1;
  }
  return 0;
}

export const uniq = tool(
  {
    name: 'uniq',
    demand: refusePositions,
    most: 2,
    counts: 'fsw',
    usage: '[OPTION]... [INPUT [OUTPUT]]',
    letters: 'cduif:s:w:',
    names: {
      count: 'c',
      repeated: 'd',
      unique: 'u',
      'ignore-case': 'i',
      'skip-fields': 'f',
      'skip-chars': 's',
      'check-chars': 'w',
    },
  },
  function* (shell, options, [input = '-', output = '-']) {
    const fields = Number(options.text('f') ?? 0);
    const skipped = Number(options.text('s') ?? 0);
    const width = options.text('w');
    const keyOf = (line: string): string => {
      const rest = line.replace(new RegExp(`^(?:[ \\t]*[^ \\t]*){0,${fields}}`), '').slice(skipped);
      const key = width === undefined ? rest : rest.slice(0, Number(width));
      return options.has('i') ? key.toLowerCase() : key;
    };
    const kept: string[] = [];
    const show = function* (line: string, count: number): Steps<void> {
      if (count === 0 || options.has(count === 1 ? 'd' : 'u')) return;
      const text = `${options.has('c') ? `${String(count).padStart(7)} ` : ''}${line}\n`;
      if (output === '-') yield* shell.write(1, text);
      else kept.push(text);
    };
    // Where nothing is counted a line goes out as it comes: the input may never end.
    const counts = options.has('c', 'd', 'u');
    return yield* eachInput(shell, 'uniq', [input], function* () {
      let [first, count] = ['', 0];
      for (let line = yield* readLine(shell); line !== null; line = yield* readLine(shell), count++) {
        if (count > 0 && keyOf(line.text) === keyOf(first)) continue;
        yield* counts ? show(first, count) : show(line.text, 1);
        [first, count] = [line.text, 0];
      }
      if (counts) yield* show(first, count);
      if (output !== '-') yield* writePath(shell, output, kept.join(''));
    });
  },
);

export const comm = tool(
  { name: 'comm', most: 2, usage: '[OPTION]... FILE1 FILE2', letters: '123' },
  function* (shell, options, [first, second]) {
    if (first === undefined || second === undefined) throw new Failure('missing operand');
    const lines = (text: string): string[] => (text === '' ? [] : text.replace(/\n$/, '').split('\n'));
    const one = lines(yield* readPath(shell, first));
    const other = lines(yield* readPath(shell, second));
    const indent = (columns: string): string =>
      [...columns].map((column) => (options.has(column) ? '' : '\t')).join('');
    if (
      one.join('\n') !== other.join('\n') &&
      [one, other].some((all) => all.some((line, at) => line < (all[at - 1] ?? '')))
    )
      throw notModelled('input that is not sorted');
    let out = '';
    for (let left = 0, right = 0; left < one.length || right < other.length;) {
      const order =
        left >= one.length ? 1 : right >= other.length ? -1 : compareText(one[left] as string, other[right] as string);
      const where = order < 0 ? '1' : order > 0 ? '2' : '3';
      const line = order <= 0 ? one[left++] : other[right];
      if (order >= 0) right++;
      if (!options.has(where)) out += `${indent('12'.slice(0, Number(where) - 1))}${line}\n`;
    }
    yield* shell.write(1, out);
    return 0;
  },
);

export const shuf = tool(
  {
    name: 'shuf',
    counts: 'n',
    exclusive: ['ei'],
    usage: '[OPTION]... [FILE]',
    letters: 'n:ei:',
    names: { 'head-count': 'n', echo: 'e', 'input-range': 'i' },
  },
  function* (shell, options, operands) {
    const range = options.text('i')?.split('-').map(Number);
    shell.spend(Math.max(0, (range?.[1] ?? 0) - (range?.[0] ?? 0)) / 2);
    const lines = options.has('e')
      ? operands.map(toBytes)
      : range !== undefined
        ? Array.from({ length: (range[1] as number) - (range[0] as number) + 1 }, (_, index) =>
            String((range[0] as number) + index),
          )
        : linesOf(yield* readPath(shell, operands[0] ?? '-')).map((line) => line.replace(/\n$/, ''));
    const drawn = lines.map((line) => ({ line, key: shell.host.draw32() })).sort((one, other) => one.key - other.key);
    const count = Number(options.text('n') ?? drawn.length);
    yield* shell.write(
      1,
      drawn
        .slice(0, count)
        .map(({ line }) => `${line}\n`)
        .join(''),
    );
    return 0;
  },
);
