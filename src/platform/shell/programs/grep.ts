import { isAscii, linesOf, toText } from '../../../sim/byte-strings.ts';
import type { TreeNode } from '../kernel/file-nodes.ts';
import { TextInput } from '../kernel/open-file.ts';
import type { Steps } from '../kernel/process.ts';
import { Failure, notModelled } from '../language/leave.ts';
import { mayDiffer, noticeLocale, printError } from '../language/notices.ts';
import type { Command, Shell } from '../language/shell.ts';
import { basicToExtended, escapeForRegExp, extendedSource, globSource, withoutClasses } from '../text/patterns.ts';
import { posixRegExp } from '../text/regex.ts';
import { plainBytes } from './archives/gzip.ts';
import { eachInput, loseBlock, readLine, readPathOr } from './inputs.ts';
import { type Options, tool } from './tool.ts';

/** What stands before `\K` has to be there and is not part of the match. */
const PERL_ESCAPES: Readonly<Record<string, string>> = {
  K: '(?<kept>)',
  A: '(?<![^])',
  z: '(?![^])',
  Z: '(?![^])',
  h: '[ \\t]',
  e: '\\x1b',
  a: '\\x07',
};

export function perlSource(pattern: string): string {
  const source = withoutClasses(pattern)
    .replace(/\\.|\[(\^?)(\]?)((?:\\.|[^\]])*\])/gs, (all, not, first, rest) => (first ? `[${not}\\]${rest}` : all))
    .replace(/\\Q(.*?)(?:\\E|$)|\\x\{(\w{1,4})\}|\\(.)/gs, (all, quoted?: string, point?: string, letter = '') => {
      if (point !== undefined) return `\\u${point.padStart(4, '0')}`;
      return quoted === undefined ? (PERL_ESCAPES[letter] ?? all) : escapeForRegExp(quoted);
    })
    .replaceAll('(?P<', '(?<');
  if (/\\[gGHNRVX]|\\p\w|\(\?[^:=!<]|\(\*|[*+?]\+|\[[^\]]*\[ \\t\]/.test(source.replace(/\\[\\*+?([]/g, '.')))
    throw notModelled(`the expression ${pattern}`);
  return source;
}

/** The patterns of a call as one expression. @throws Failure when one cannot be read */
export function expressionOf(patterns: readonly string[], options: Options): RegExp {
  try {
    return compiled(patterns, options);
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;
    if (options.has('P') && !/Unterminated|Unmatched|Nothing to repeat/.test(error.message))
      throw notModelled(`the expression ${patterns.join(' ')}`);
    throw new Failure(`Invalid regular expression: ${patterns.join(' ')}`, 2);
  }
}

function compiled(patterns: readonly string[], options: Options): RegExp {
  const kind = options.last('EFGP');
  let flags = options.has('i', 'y') ? 'i' : '';
  const sources = patterns
    .flatMap((pattern) => pattern.split('\n'))
    .map((pattern) => {
      if (kind === 'F') return escapeForRegExp(pattern);
      if (/^[^[]*(?<!\\)\[:\w+:\]/.test(pattern))
        throw new Failure('character class syntax is [[:space:]], not [:space:]', 2);
      if (kind === 'E') return extendedSource(pattern, 'grep', true);
      if (kind !== 'P') return extendedSource(basicToExtended(pattern), 'grep', true);
      if (/(?<!\\)\[[^\]]*\\[dsw]-[^\]]/.test(pattern)) throw new Failure('invalid range in character class', 2);
      const [lead = ''] = /^\(\?[ims]+\)/.exec(pattern) ?? [];
      flags += lead.replace(/[^ims]/g, '') + (/\\[pP]\{/.test(pattern) ? 'u' : '');
      return perlSource(pattern.slice(lead.length));
    });
  const whole = sources.map((source) => {
    if (options.has('x')) return `^(?:${source})$`;
    return options.has('w') ? `(?<!\\w)(?:${source})(?!\\w)` : source;
  });

  if (sources.slice(1).some((source) => /\(\?:\\\d/.test(source)))
    throw notModelled('a back reference in a second pattern');
  const source = whole.length === 0 ? '(?!)' : whole.join('|');
  return kind === 'P'
    ? new RegExp(source, [...new Set(`${flags}dg${options.has('z') ? '' : 's'}`)].join(''))
    : posixRegExp(source, `${flags}g`);
}

/** Files below the folders that are searched. */
function filesBelow(shell: Shell, paths: readonly string[], options: Options): string[] {
  const found: string[] = [];
  const named = (letter: string): RegExp[] =>
    options.all(letter).map((glob) => new RegExp(`^(?:${globSource(glob)})$`));
  const [only, never, skipped] = [named('include'), named('exclude'), named('skip')];
  const visit = (path: string, node: TreeNode | null): void => {
    if (node?.kind === 'folder' && options.has('r', 'R')) {
      if (path !== '.' && skipped.some((pattern) => pattern.test(path.replace(/^.*\//, '')))) return;
      for (const name of node.names()) visit(`${path.replace(/\/$/, '')}/${name}`, node.get(name) ?? null);
      return;
    }
    const name = path.slice(path.lastIndexOf('/') + 1);
    if (node?.kind === 'link' && options.has('R')) {
      visit(path, shell.tree.find(shell.path(path)));
      return;
    }
    if (node?.kind === 'folder') found.push(path);
    if (node !== null && node.kind !== 'file') return;
    if (only.length > 0 && !only.some((pattern) => pattern.test(name))) return;
    if (!never.some((pattern) => pattern.test(name))) found.push(path);
  };
  for (const path of paths.length === 0 ? ['.'] : paths) visit(path, shell.tree.find(shell.path(path)));
  return paths.length === 0 ? found.map((path) => path.slice(2)) : found;
}

/** Lines of one input that match, with those around them. */
class Search {
  matches = 0;
  private readonly shell: Shell;
  private readonly options: Options;
  private readonly expression: RegExp;
  private readonly prefix: string;
  private readonly after: number;
  private readonly before: number;
  private readonly kept: { readonly number: number; readonly text: string }[] = [];
  private owed = 0;
  private lastShown: number;

  constructor(shell: Shell, options: Options, expression: RegExp, prefix: string, follows: boolean) {
    // Lines of an earlier file are apart from any of this one.
    this.lastShown = follows ? -1 : 0;
    this.shell = shell;
    this.options = options;
    this.expression = expression;
    this.prefix = prefix;
    this.after = options.count('A', 0, 2) ?? options.count('C', 0, 2) ?? 0;
    this.before = options.count('B', 0, 2) ?? options.count('C', 0, 2) ?? 0;
  }

  *run(): Steps<void> {
    const { shell, options } = this;
    const most = (options.text('m') === '-1' ? undefined : options.count('m', 0, 2)) ?? Number.POSITIVE_INFINITY;
    const silent = options.has('q', 'l', 'L', 'c');
    const end = options.has('z') ? '\0' : '\n';
    if (most === 0) return;
    let isBinary = false;
    for (let number = 1; ; number++) {
      const line = yield* readLine(shell, end);
      if (line === null) return;
      const text = toText(line.text);
      noticeLocale(shell, text);
      if (!isAscii(text) && (options.has('P') || !text.isWellFormed()))
        mayDiffer(shell, 'what grep makes of these bytes beyond ASCII');
      const ahead = number === 1 ? (shell.files[0]?.peek() ?? '') : '';
      isBinary ||= (text.includes('\0') || ahead.includes('\0')) && !options.has('a', 'z');
      if (isBinary && options.has('I')) return;
      this.expression.lastIndex = 0;
      if (this.matches < most && this.expression.test(text) !== options.has('v')) {
        this.matches++;
        if (options.has('q', 'l', 'L')) return;
        if (isBinary && !silent) return yield* printError(shell, 'grep: binary file matches');
        if (!silent) yield* this.showMatch(number, text);
        if (this.matches >= most && this.owed === 0) return;
      } else if (this.owed > 0 && !silent) {
        yield* this.show(number, text, '-');
        if (--this.owed === 0 && this.matches >= most) return;
      } else if (this.before > 0) {
        this.kept.push({ number, text });
        if (this.kept.length > this.before) this.kept.shift();
      }
    }
  }

  private *showMatch(number: number, text: string): Steps<void> {
    const first = this.kept[0]?.number ?? number;
    if (this.options.has('A', 'B', 'C') && this.lastShown !== 0 && first > this.lastShown + 1)
      yield* this.shell.print('--\n');
    for (const each of this.kept.splice(0)) yield* this.show(each.number, each.text, '-');
    yield* this.show(number, text, ':');
    this.owed = this.after;
  }

  private partsOf(text: string): string[] {
    this.expression.lastIndex = 0;
    return [...text.matchAll(this.expression)]
      .map((found) => text.slice(found.indices?.groups?.['kept']?.[0] ?? found.index, found.index + found[0].length))
      .filter((part) => part !== '');
  }

  private *show(number: number, text: string, mark: string): Steps<void> {
    this.lastShown = number;
    const name = this.prefix === '' ? '' : this.prefix + (this.options.has('Z') ? '\0' : mark);
    const parts = !this.options.has('o') ? [text] : (mark === ':') === this.options.has('v') ? [] : this.partsOf(text);
    for (const part of parts)
      yield* this.shell.print(
        `${name}${this.options.has('n') ? number + mark : ''}${part}${this.options.has('z') ? '\0' : '\n'}`,
      );
  }
}

/** Half of what a pipe holds, so that a writer of much still meets SIGPIPE. */
const READ_BYTES = 32_768;

const NAMES = {
  'extended-regexp': 'E',
  'fixed-strings': 'F',
  'basic-regexp': 'G',
  'perl-regexp': 'P',
  'ignore-case': 'i',
  'invert-match': 'v',
  'line-number': 'n',
  count: 'c',
  'files-with-matches': 'l',
  'files-without-match': 'L',
  quiet: 'q',
  silent: 'q',
  'no-messages': 's',
  'only-matching': 'o',
  'word-regexp': 'w',
  'line-regexp': 'x',
  recursive: 'r',
  'dereference-recursive': 'R',
  'max-count': 'm',
  regexp: 'e',
  file: 'f',
  'after-context': 'A',
  'before-context': 'B',
  context: 'C',
  'no-filename': 'h',
  'with-filename': 'H',
  text: 'a',
  'null-data': 'z',
  'exclude-dir': 'skip:',
  null: 'Z',
  include: 'include:',
  exclude: 'exclude:',
  color: 'color?',
  colour: 'color?',
  'line-buffered': 'buffered',
} as const;

/** Takes the pattern from the operands where no option gives one. */
function* readPatterns(shell: Shell, options: Options, operands: string[]): Steps<string[]> {
  const patterns = options.has('e', 'f') ? options.all('e') : operands.splice(0, 1);
  for (const path of options.all('f'))
    patterns.push(...linesOf(toText(yield* readPathOr(shell, path, 2))).map((line) => line.replace(/\n$/, '')));
  if (patterns.length === 0 && !options.has('f'))
    throw new Failure("usage: grep [OPTION]... PATTERNS [FILE]...\nTry 'grep --help' for more information.", 2);
  if (options.has('P') && patterns.join('\n').includes('\n'))
    throw new Failure('the -P option only supports a single pattern', 2);
  return patterns;
}

/** `unpacks`: compressed files are searched by what is in them. */
const searcher = (unpacks: boolean, ...always: readonly string[]): Command =>
  tool(
    {
      name: 'grep',
      usage: '[OPTION]... PATTERNS [FILE]...',
      letters: 'EFGPivnclLqsoHhwxrRazZyIm:e:f:A:B:C:',
      names: NAMES,
      spell: (args) => [...always, ...args],
      digits: 'C',
      exclusive: ['EFGP'],
      wrong: 2,
    },
    function* (shell, options, operands) {
      const patterns = yield* readPatterns(shell, options, operands);
      const recursive = options.has('r', 'R');
      const expression = expressionOf(patterns, options);
      const chooses = recursive || (operands.length > 0 && options.has('include', 'exclude'));
      const paths = chooses ? filesBelow(shell, operands, options) : operands;
      if (chooses && paths.length === 0) return 1;
      const isOneFile = operands.length === 1 && shell.tree.find(shell.path(operands[0] as string))?.kind !== 'folder';
      const named =
        options.last('Hh') === 'H' || (!options.has('h') && (operands.length > 1 || (recursive && !isOneFile)));
      if (options.text('m') === '0' && !options.has('L')) return 1;
      if (options.has('c', 'L') && paths.some((path) => shell.tree.find(shell.path(path))?.kind === 'folder'))
        mayDiffer(shell, 'the line of grep for a folder');
      let found = false;
      const search = function* (path: string): Steps<void> {
        const name = path === '-' ? '(standard input)' : path;
        const each = new Search(shell, options, expression, named ? name : '', found);
        const input = shell.files[0];
        if (unpacks) shell.files[0] = new TextInput(plainBytes(yield* shell.readAll()));
        yield* each.run();
        if (each.matches > 0) loseBlock(input, READ_BYTES, !options.has('q', 'l', 'L'));
        shell.files[0] = input;
        found ||= each.matches > 0;
        if (options.has('q')) return;
        if (options.has('l') || options.has('L')) {
          if ((options.last('lL') === 'L') === (each.matches === 0))
            yield* shell.print(name + (options.has('Z') ? '\0' : '\n'));
        } else if (options.has('c'))
          yield* shell.print(`${named ? name + (options.has('Z') ? '\0' : ':') : ''}${each.matches}\n`);
      };
      const errors = shell.files[2];
      // With -s nobody hears of files that are missing.
      if (options.has('s')) shell.files = shell.files.with(2, undefined);
      const status = yield* eachInput(shell, 'grep', paths, search);
      if (options.has('s')) shell.files = shell.files.with(2, errors);
      if (status !== 0 && !(options.has('q') && found)) return 2;
      return found ? 0 : 1;
    },
  );

export const grep = searcher(false);
export const zgrep = searcher(true);
export const egrep = searcher(false, '-E');
export const fgrep = searcher(false, '-F');
