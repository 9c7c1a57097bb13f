import { toText } from '../../../../sim/byte-strings.ts';
import { Device, TextInput } from '../../kernel/open-file.ts';
import type { Steps } from '../../kernel/process.ts';
import { Failure, notModelled } from '../../language/leave.ts';
import type { Shell } from '../../language/shell.ts';
import { plainBytes } from '../archives/gzip.ts';
import { expressionOf } from '../grep.ts';
import { captured, eachInput, readPath } from '../inputs.ts';
import { Options, type ToolSpec, tool } from '../tool.ts';
import { filesOf, preprocessorOf, typeList } from './files.ts';
import { Search } from './search.ts';
import { message, NO_TIME, Tally } from './tally.ts';

const RG: ToolSpec = {
  name: 'rg',
  usage: '[OPTION]... PATTERN [PATH]...',
  letters: '0FHILNPSUabcilnoqsuvwxzA:B:C:T:d:e:f:g:j:m:r:t:',
  names: {
    'after-context': 'A',
    'before-context': 'B',
    'byte-offset': 'b',
    'case-sensitive': 's',
    color: 'color:',
    column: 'column',
    'context-separator': 'separator:',
    context: 'C',
    'count-matches': 'matches',
    count: 'c',
    file: 'f',
    'files-with-matches': 'l',
    'files-without-match': 'without',
    files: 'files',
    'fixed-strings': 'F',
    follow: 'L',
    glob: 'g',
    heading: 'heading',
    hidden: 'hidden',
    iglob: 'iglob:',
    'ignore-case': 'i',
    'include-zero': 'zero',
    'invert-match': 'v',
    json: 'json',
    stats: 'stats',
    'glob-case-insensitive': 'fold',
    'ignore-file': 'ignore:',
    'no-column': 'no-column',
    'no-ignore-dot': 'no-dot',
    'no-ignore-vcs': 'no-vcs',
    'type-clear': 'type-clear:',
    'line-buffered': 'buffered',
    'line-number': 'n',
    'line-regexp': 'x',
    'max-count': 'm',
    'max-depth': 'd',
    'max-filesize': 'size:',
    'multiline-dotall': 'dotall',
    multiline: 'U',
    'no-filename': 'I',
    'no-heading': 'no-heading',
    'no-ignore': 'all',
    'no-line-number': 'N',
    null: '0',
    'only-matching': 'o',
    passthru: 'passthru',
    pcre2: 'P',
    pre: 'pre:',
    'pre-glob': 'pre-glob:',
    quiet: 'q',
    regexp: 'e',
    replace: 'r',
    'search-zip': 'z',
    'smart-case': 'S',
    sort: 'sort:',
    text: 'a',
    threads: 'j',
    'type-add': 'type-add:',
    'type-list': 'types',
    'type-not': 'T',
    type: 't',
    unrestricted: 'u',
    vimgrep: 'vimgrep',
    'with-filename': 'H',
    'word-regexp': 'w',
  },
  demand: demandModelled,
  wrong: 2,
};

/** Takes the pattern from the operands where no option gives one. */
function* readExpression(shell: Shell, options: Options, operands: string[]): Steps<RegExp> {
  const patterns = options.has('e', 'f') ? options.all('e') : operands.splice(0, 1);
  for (const path of options.all('f')) patterns.push(...(toText(yield* readPath(shell, path)).match(/.+/g) ?? []));
  if (patterns.length === 0 && !options.has('f')) throw new Failure('a pattern is required', 2);
  const all = options.has('F') ? '' : patterns.join().replaceAll('\\\\', '');
  if (!options.has('P') && /(?<!\\)\(\?<?[=!]|\\[1-9K]/.test(all))
    throw new Failure('regex parse error: this needs --pcre2', 2);
  if (!options.has('P') && /\{(?!\d)|\\[/"' <>:=]/.test(all.replace(/\\[pPx]?\{|\[[^\]]*\]/g, '')))
    throw new Failure('regex parse error: a lone brace or an unknown escape', 2);
  if (all.includes('\\K')) throw notModelled('\\K');
  const casing = options.last('isS');
  const folds = casing === 'i' || (casing === 'S' && !/(?<!\\)[A-Z]/.test(patterns.join()));
  const letters = ['P', ...[...'Fwx'].filter((letter) => options.has(letter)), ...(folds ? ['i'] : [])];
  const { source, flags } = expressionOf(patterns, new Options(letters.map((letter) => [letter, ''])));
  const dropped = options.has('dotall') || /^\(\?\w*s/.test(all) ? /m/g : /[ms]/g;
  return new RegExp(source, options.has('U') ? `${flags.replace(dropped, '')}m` : flags);
}

function summary(options: Options, path: string, named: boolean, stats: Tally): string {
  const { lines, matches } = stats;
  if (options.has('q')) return '';
  if (options.has('json'))
    return lines === 0 ? '' : message('end', { path: { text: path }, binary_offset: null, stats });
  if (options.has('l', 'without')) return options.has('l') === lines > 0 ? path + (options.has('0') ? '\0' : '\n') : '';
  if (!options.has('c', 'matches') || (lines === 0 && !options.has('zero'))) return '';
  return `${named ? path + (options.has('0') ? '\0' : ':') : ''}${options.has('matches', 'o', 'U') ? matches : lines}\n`;
}

function demandModelled(options: Options): void {
  if (!['path', 'none'].includes(options.text('sort') ?? 'path')) throw notModelled('sorting by time');
  if (!['never', 'auto'].includes(options.text('color') ?? 'auto')) throw notModelled('colour');
}

/** ripgrep 13 as it prints to a pipe. */
export const rg = tool(RG, function* (shell, options, operands) {
  if (options.has('types')) {
    shell.notice('firedrill: rg --type-list has fewer types here');
    yield* shell.print(typeList(options));
    return 0;
  }
  if (options.has('files')) {
    const paths = filesOf(shell, options, operands);
    if (paths.length === 0) return 1;
    const end = options.has('0') ? '\0' : '\n';
    return (yield* eachInput(shell, 'rg', paths, (path) => shell.print(path + end))) === 0 ? 0 : 2;
  }
  const expression = yield* readExpression(shell, options, operands);
  if (operands.length === 0 && !(shell.files[0] instanceof Device)) operands.push('-');
  const paths = filesOf(shell, options, operands);
  if (paths.length === 0) return operands.length === 0 ? 2 : 1;
  const several = operands.length > 1 || paths[0] !== operands[0] || options.has('vimgrep');
  const named = (options.last('HI') || (several ? 'H' : '')) === 'H';
  const search = new Search(shell, options, expression, named);
  const total = new Tally();
  let found = false;
  const status = yield* eachInput(shell, 'rg', paths, function* (path) {
    const name = path === '-' ? '<stdin>' : path;
    const { files } = shell;
    const program = preprocessorOf(shell, options, path);
    const made = program ? yield* captured(shell, [program, path]) : null;
    if (made?.code) throw new Failure(`${path}: preprocessor command failed`);
    const read = made?.printed ?? (options.has('z', 'U') ? yield* shell.readAll() : null);
    const whole = read !== null && options.has('z') ? plainBytes(read) : read;
    const skipsBinary = !operands.includes(path) && !options.has('a') && options.all('u').length < 3;
    if (skipsBinary && (whole ?? files[0]?.peek())?.includes('\0')) return;
    if (whole !== null) shell.files = files.with(0, new TextInput(whole));
    try {
      const tally = yield* search.run(name, options.has('U') ? [...toText(whole ?? '').matchAll(expression)] : null);
      if (tally.lines > 0 || !options.has('json')) total.add(tally);
      found ||= tally.lines > 0 !== options.has('without');
      yield* shell.print(summary(options, name, named, tally));
    } finally {
      shell.files = files;
    }
  });
  if (options.has('json')) yield* shell.print(message('summary', { elapsed_total: NO_TIME, stats: total }));
  else if (options.has('stats')) yield* shell.print(total.text());
  if (status !== 0 && !(found && options.has('q'))) return 2;
  return found ? 0 : 1;
});
