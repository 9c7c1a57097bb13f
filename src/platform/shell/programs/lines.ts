import { linesOf, toText, widthOf } from '../../../sim/byte-strings.ts';
import { FileHandle } from '../kernel/file-handle.ts';
import type { Steps } from '../kernel/process.ts';
import { Failure, notModelled, WrongUse } from '../language/leave.ts';
import { keepsErrors, mayDiffer } from '../language/notices.ts';
import type { Shell } from '../language/shell.ts';
import { eachInput, loseBlock, readLine, readSize } from './inputs.ts';
import { type Options, tool } from './tool.ts';

export const cat = tool(
  {
    name: 'cat',
    usage: '[OPTION]... [FILE]...',
    letters: 'nbsETAvetu',
    names: {
      number: 'n',
      'number-nonblank': 'b',
      'squeeze-blank': 's',
      'show-ends': 'E',
      'show-tabs': 'T',
      'show-nonprinting': 'v',
      'show-all': 'A',
    },
  },
  function* (shell, options, paths) {
    const plain = !options.has('n', 'b', 's', 'E', 'T', 'A', 'e', 't', 'v');
    const marks = new LineMarks(options);
    return yield* eachInput(shell, 'cat', paths, function* (path) {
      const [input, output] = shell.files;
      if (
        input instanceof FileHandle &&
        output instanceof FileHandle &&
        input.node === output.node &&
        input.peek() !== ''
      )
        throw new Failure(`${path}: input file is output file`);
      for (let some = yield* shell.readSome(); some !== ''; some = yield* shell.readSome()) {
        yield* shell.write(
          1,
          plain
            ? some
            : linesOf(some)
                .map((line) => marks.mark(line))
                .join(''),
        );
      }
    });
  },
);

/** What `cat -nbsET` adds to lines; they are counted through all files. */
class LineMarks {
  private readonly options: Options;
  private count = 0;
  private begins = true;
  private wasBlank = false;

  constructor(options: Options) {
    this.options = options;
  }

  mark(line: string): string {
    const { options } = this;
    const blank = line === '\n' && this.begins;
    if (blank && this.wasBlank && options.has('s')) return '';
    this.wasBlank = blank;
    const numbered = this.begins && (options.has('b') ? !blank : options.has('n'));
    const number = numbered ? `${String(++this.count).padStart(6)}\t` : '';
    this.begins = line.endsWith('\n');
    let text = options.has('v', 'A', 'e', 't') ? line.replace(/[^ -~\t\n]/g, visible) : line;
    if (options.has('T', 'A', 't')) text = text.replaceAll('\t', '^I');
    if (options.has('E', 'A', 'e')) text = text.replace(/\r\n$/, '^M\n').replace(/\n$/, '$\n');
    return number + text;
  }
}

/** `^M`, `M-a` */
function visible(byte: string): string {
  const low = byte.charCodeAt(0) & 127;
  const shown = low < 32 || low === 127 ? `^${String.fromCharCode(low ^ 64)}` : String.fromCharCode(low);
  return byte > '\x7f' ? `M-${shown}` : shown;
}

/** `==> file <==` between several files. */
function headings(shell: Shell, paths: readonly string[], options: Options): (path: string) => Steps<void> {
  let count = 0;
  if (paths.length > 1 && paths.some((path) => shell.tree.find(shell.path(path))?.kind === 'folder'))
    mayDiffer(shell, 'the heading of a folder');
  const isWanted = options.last('qv') === 'v' || (paths.length > 1 && !options.has('q'));
  return (path) =>
    shell.print(isWanted ? `${count++ === 0 ? '' : '\n'}==> ${path === '-' ? 'standard input' : path} <==\n` : '');
}

const bytesWanted = (options: Options): string | undefined =>
  options.last('cn') === 'c' ? options.text('c') : undefined;

const READ_BYTES = 8_192;

export const head = tool(
  {
    name: 'head',
    usage: '[OPTION]... [FILE]...',
    letters: 'n:c:qvz',
    spell: (args) =>
      args.map((word, at) =>
        at === 0 ? word.replace(/^-(\d+)c$/, '-c$1').replace(/^-(\d+)l?([qv]*)$/, '-$2n$1') : word,
      ),
    names: { lines: 'n', bytes: 'c', quiet: 'q', silent: 'q', verbose: 'v', 'zero-terminated': 'z' },
  },
  (shell, options, paths) => {
    const heading = headings(shell, paths, options);
    return eachInput(shell, 'head', paths, function* (path) {
      const bytes = bytesWanted(options);
      const count = readSize(bytes ?? options.text('n') ?? '10');
      yield* heading(path);
      if (bytes !== undefined && count >= 0 && !Object.is(count, -0)) {
        const { text } = yield* shell.readRecord('', { bytesMax: count });
        return yield* shell.write(1, text);
      }
      if (Object.is(count, -0)) return yield* shell.write(1, yield* shell.readAll());
      if (count < 0) {
        const all = yield* shell.readAll();
        return yield* shell.write(
          1,
          bytes === undefined
            ? all
                .split(options.has('z') ? /(?<=\0)/ : /(?<=\n)/)
                .slice(0, count)
                .join('')
            : all.slice(0, count),
        );
      }
      const end = options.has('z') ? '\0' : '\n';
      for (let left = count; left > 0; left--) {
        const line = yield* readLine(shell, end);
        if (line === null) return;
        yield* shell.write(1, line.text + (line.ended ? end : ''));
      }
      if (count > 0) loseBlock(shell.files[0], READ_BYTES);
    });
  },
);

/** How often `tail -f` looks at a file. */
const FOLLOW_US = 100_000;

export const tail = tool(
  {
    name: 'tail',
    // `+3` and `-50f` are old ways to write `-n +3` and `-f -n 50`, for one file only; `-0` marks them.
    demand: (options, paths) => {
      if (
        options.has('0') &&
        (options.last('0nc') === '0' ||
          paths.length > 1 ||
          options.has('q', 'v', 'F', 's') ||
          options.all('n').length + options.all('c').length > 1)
      )
        throw new WrongUse('unknown-option', 'option used in invalid context');
    },
    spell: (args) =>
      args.map((word, at) =>
        at === 0 ? word.replace(/^([-+]\d+)c$/, '-0c$1').replace(/^([-+]\d+)l?(f?)$/, '-0$2n$1') : word,
      ),
    usage: '[OPTION]... [FILE]...',
    letters: '0n:c:fFqvs:',
    names: {
      lines: 'n',
      bytes: 'c',
      follow: 'f?',
      retry: 'retry',
      quiet: 'q',
      silent: 'q',
      verbose: 'v',
      'sleep-interval': 's',
    },
  },
  function* (shell, options, paths) {
    const heading = headings(shell, paths, options);
    if (options.all('n').length + options.all('c').length > 1) mayDiffer(shell, 'tail with two counts');
    if (/^-?0$/.test(bytesWanted(options) ?? options.text('n') ?? '') && !options.has('f', 'F')) return 0;
    const status = yield* eachInput(shell, 'tail', paths, function* (path) {
      yield* heading(path);
      yield* shell.write(1, endOf(yield* shell.readAll(), options));
    });
    if (status !== 0 && paths.length === 1 && !options.has('F', 'retry')) return status;
    if (options.has('f', 'F') && paths.length > 0)
      yield* follow(shell, paths, options.has('F', 'retry') || options.text('f') === 'name', heading);
    return status;
  },
);

function endOf(all: string, options: Options): string {
  const bytes = bytesWanted(options);
  const text = bytes ?? options.text('n') ?? '10';
  const count = Math.abs(readSize(text));
  const units = bytes === undefined ? linesOf(all) : all;
  const part = text.startsWith('+')
    ? units.slice(Math.max(0, count - 1))
    : count === 0
      ? units.slice(0, 0)
      : units.slice(-count);
  return typeof part === 'string' ? part : part.join('');
}

/** Prints what comes to files until somebody ends it, or its reader has gone. */
function* follow(
  shell: Shell,
  paths: readonly string[],
  byName: boolean,
  heading: (path: string) => Steps<void>,
): Steps<never> {
  const opened = new Map(paths.map((path) => [path, shell.tree.find(shell.path(path))]));
  const bytesOf = (path: string): string => {
    const node = byName ? shell.tree.find(shell.path(path)) : opened.get(path);
    return node?.kind === 'file' ? node.read() : '';
  };
  const seen = new Map(paths.map((path) => [path, bytesOf(path)]));
  let last = paths.at(-1);
  for (;;) {
    yield { untilUs: shell.kernel.nowUs + FOLLOW_US };
    shell.files[1]?.write('');
    for (const path of paths) {
      const bytes = bytesOf(path);
      const before = seen.get(path) as string;
      seen.set(path, bytes);
      if (bytes === before) continue;
      if (path !== last) yield* heading(path);
      last = path;
      const part = newPart(before, bytes);
      if ((before === '' ? opened.get(path) === null : part === bytes) && keepsErrors(shell))
        mayDiffer(shell, 'what tail says of a file that was emptied, replaced or has appeared');
      yield* shell.write(1, part);
    }
  }
}

/** The log of a simulated server loses old lines as it gets new ones; a file that was emptied is new altogether. */
function newPart(before: string, now: string): string {
  let kept = before;
  while (!now.startsWith(kept)) kept = kept.slice(kept.indexOf('\n') + 1 || kept.length);
  return now.slice(kept.length);
}

const COUNTS: readonly (readonly [string, (bytes: string) => number])[] = [
  ['l', (bytes) => bytes.split('\n').length - 1],
  [
    'w',
    (bytes) =>
      toText(bytes)
        .match(/\S+/g)
        ?.filter((word) => widthOf(word) > 0).length ?? 0,
  ],
  ['m', (bytes) => [...toText(bytes)].filter((letter) => letter.isWellFormed()).length],
  ['c', (bytes) => bytes.length],
  [
    'L',
    (bytes) =>
      Math.max(
        0,
        ...toText(bytes)
          .split(/[\n\r\f]/)
          .map((line) =>
            [...line].reduce((width, letter) => (letter === '\t' ? (width | 7) + 1 : width + widthOf(letter)), 0),
          ),
      ),
  ],
];

export const wc = tool(
  {
    name: 'wc',
    usage: '[OPTION]... [FILE]...',
    letters: 'lwcmL',
    names: { lines: 'l', words: 'w', bytes: 'c', chars: 'm', 'max-line-length': 'L' },
  },
  function* (shell, options, paths) {
    const asked = COUNTS.filter(([letter]) => options.has(letter));
    const counts = asked.length > 0 ? asked : COUNTS.filter(([letter]) => 'lwc'.includes(letter));
    const rows: { readonly values: number[]; readonly name: string }[] = [];
    let bytes = 0;
    let isPiped = false;
    const status = yield* eachInput(shell, 'wc', paths, function* (path) {
      const all = yield* shell.readAll();
      bytes += all.length;
      isPiped ||= !(shell.files[0] instanceof FileHandle);
      rows.push({ values: counts.map(([, count]) => count(all)), name: paths.length === 0 ? '' : path });
    });
    for (const [at, name] of paths.entries()) {
      if (shell.tree.find(shell.path(name))?.kind !== 'folder') continue;
      rows.splice(at, 0, { values: counts.map(() => 0), name });
      isPiped = true;
    }
    if (paths.length > 1) {
      const sums = counts.map(([letter], column) =>
        rows
          .map(({ values }) => values[column] as number)
          .reduce((sum, value) => (letter === 'L' ? Math.max(sum, value) : sum + value), 0),
      );
      rows.push({ values: sums, name: 'total' });
    }
    // One number stands alone; those of a pipe, whose size nobody knows before, have seven places.
    const width = counts.length === 1 && rows.length === 1 ? 1 : Math.max(isPiped ? 7 : 1, String(bytes).length);
    for (const { values, name } of rows) {
      const text = values.map((value) => String(value).padStart(width)).join(' ');
      yield* shell.print(`${text}${name === '' ? '' : ` ${name}`}\n`);
    }
    return status;
  },
);

export const tac = tool({ name: 'tac', usage: '[FILE]...' }, (shell, _, paths) =>
  eachInput(shell, 'tac', paths, function* () {
    yield* shell.write(
      1,
      linesOf(yield* shell.readAll())
        .reverse()
        .join(''),
    );
  }),
);

export const rev = tool({ name: 'rev', usage: '[FILE]...' }, (shell, _, paths) =>
  eachInput(shell, 'rev', paths, function* () {
    for (let line = yield* readLine(shell); line !== null; line = yield* readLine(shell)) {
      yield* shell.print([...toText(line.text)].reverse().join('') + (line.ended ? '\n' : ''));
    }
  }),
);

export const nl = tool(
  {
    name: 'nl',
    counts: 'w',
    usage: '[OPTION]... [FILE]...',
    letters: 'b:w:s:v:n:i:',
  },
  function* (shell, options, paths) {
    const width = Number(options.text('w') ?? 6);
    const separator = options.text('s') ?? '\t';
    if (!/^[atn]$/.test(options.text('b') ?? 't')) throw notModelled(`-b ${options.text('b')}`);
    const form = options.text('n') ?? 'rn';
    let number = Number(options.text('v') ?? 1);
    return yield* eachInput(shell, 'nl', paths, function* () {
      for (let line = yield* readLine(shell); line !== null; line = yield* readLine(shell)) {
        if (options.text('b') === 'n' || (line.text === '' && options.text('b') !== 'a')) {
          yield* shell.write(1, `${' '.repeat(width + separator.length)}${line.text}\n`);
          continue;
        }
        const text = String(number);
        number += options.count('i') ?? 1;
        const shown = form === 'ln' ? text.padEnd(width) : text.padStart(width, form === 'rz' ? '0' : ' ');
        yield* shell.write(1, `${shown}${separator}${line.text}\n`);
      }
    });
  },
);

/** Without a terminal a pager copies its input. */
export const pager = tool({ name: 'pager', usage: '[FILE]...', letters: 'FRSXnr' }, (shell, _, paths) => {
  if (paths.length > 0) mayDiffer(shell, 'what a pager prints around a file');
  return cat(shell, paths);
});
