import type { Steps } from '../../kernel/process.ts';
import { notModelled } from '../../language/leave.ts';
import type { Shell } from '../../language/shell.ts';
import { toBytes, toText } from '../../text/bytes.ts';
import { readLine } from '../inputs.ts';
import type { Options } from '../tool.ts';
import { message, Tally } from './tally.ts';

interface Line {
  readonly number: number;
  /** In bytes. */
  readonly offset: number;
  readonly text: string;
  readonly end: string;
  readonly found: readonly RegExpExecArray[];
}

/** Searches the inputs of one call, and prints their lines. */
export class Search {
  private readonly shell: Shell;
  private readonly options: Options;
  private readonly expression: RegExp;
  private readonly named: boolean;
  private tally = new Tally();
  private last: { readonly path: string; readonly number: number } | null = null;

  constructor(shell: Shell, options: Options, expression: RegExp, named: boolean) {
    this.shell = shell;
    this.options = options;
    this.expression = expression;
    this.named = named;
  }

  /** Reads descriptor 0. `spanned` are the lines that matches of `-U` touch. */
  *run(path: string, spanned: ReadonlySet<number> | null): Steps<Tally> {
    const { shell, options } = this;
    const most =
      options.has('q', 'l', 'without') && !options.has('stats')
        ? 1
        : (options.count('m', 0, 2) ?? Number.POSITIVE_INFINITY);
    const tally = new Tally();
    this.tally = tally;
    const kept: Line[] = [];
    for (let number = 1, owed = 0; tally.lines < most || owed > 0; number++) {
      const read = yield* readLine(shell);
      if (read === null) break;
      const text = toText(read.text);
      const line = {
        number,
        offset: tally.bytesSearched,
        text,
        end: read.ended ? '\n' : '',
        found: [...text.matchAll(this.expression)],
      };
      tally.bytesSearched += read.text.length + line.end.length;
      if (tally.lines < most && (spanned?.has(number) ?? line.found.length > 0) !== options.has('v')) {
        tally.lines++;
        tally.matches += line.found.length || 1;
        for (const each of kept.splice(0)) yield* this.show(path, each, '-');
        yield* this.show(path, line, ':');
        owed = this.around('A');
      } else if (owed-- > 0 || options.has('passthru')) yield* this.show(path, line, '-');
      else if (kept.push(line) > this.around('B')) kept.shift();
    }
    return Object.assign(tally, { searches: 1, searchesWithMatch: Math.min(1, tally.lines) });
  }

  private print(text: string): Steps<void> {
    this.tally.bytesPrinted += toBytes(text).length;
    return this.shell.print(text);
  }

  private *showJson(path: { text: string }, { number, offset, text, end, found }: Line, type: string): Steps<void> {
    if (this.tally.bytesPrinted === 0) yield* this.print(message('begin', { path }));
    const byteAt = (index: number): number => toBytes(text.slice(0, index)).length;
    const submatches = found.map(({ 0: part, index }) => ({
      match: { text: part },
      start: byteAt(index),
      end: byteAt(index + part.length),
    }));
    yield* this.print(
      message(type, { path, lines: { text: text + end }, line_number: number, absolute_offset: offset, submatches }),
    );
  }

  private around(letter: string): number {
    return this.options.count(letter, 0, 2) ?? this.options.count('C', 0, 2) ?? 0;
  }

  private *show(path: string, line: Line, mark: string): Steps<void> {
    const { options, last } = this;
    if (options.has('q', 'l', 'without', 'c', 'matches')) return;
    if (line.text.includes('\0') && !options.has('a')) throw notModelled('a match in binary data');
    if (options.has('json')) return yield* this.showJson({ text: path }, line, mark === ':' ? 'match' : 'context');
    const heading = this.named && options.has('heading') && !options.has('no-heading');
    const isApart = last !== null && (last.path !== path || line.number > last.number + 1);
    if (heading && last?.path !== path) yield* this.print(`${last === null ? '' : '\n'}${path}\n`);
    else if (isApart && this.around('A') + this.around('B') > 0)
      yield* this.print(`${options.text('separator') ?? '--'}\n`);
    this.last = { path, number: line.number };
    const name = this.named && !heading ? path + (options.has('0') ? '\0' : mark) : '';
    for (const match of options.has('o', 'vimgrep') && line.found.length > 0 ? line.found : [line.found[0]])
      yield* this.print(`${name}${this.fields(line, match).join(mark)}\n`);
  }

  private fields({ number, offset, text, found }: Line, match: RegExpExecArray | undefined): (number | string)[] {
    const { options } = this;
    const column = toBytes(text.slice(0, match?.index ?? 0)).length;
    const hasColumn = options.has('column', 'vimgrep') && !options.has('no-column');
    const replaced = (each: RegExpExecArray): string =>
      options.text('r')?.replace(/\$(?:\$|(\w+)|\{(\w+)\})/g, (_, bare, braced) => {
        const name: string | undefined = bare ?? braced;
        return name === undefined ? '$' : (each[Number(name)] ?? each.groups?.[name] ?? '');
      }) ?? each[0];
    return [
      ...((options.last('nN') || (hasColumn ? 'n' : '')) === 'n' ? [number] : []),
      ...(hasColumn && match !== undefined ? [column + 1] : []),
      ...(options.has('b') ? [offset + (options.has('o') ? column : 0)] : []),
      options.has('o') && match !== undefined
        ? replaced(match)
        : found.reduceRight(
            (all, each) => all.slice(0, each.index) + replaced(each) + all.slice(each.index + each[0].length),
            text,
          ),
    ];
  }
}

/** The numbers of the lines that matches touch. */
export function linesSpanned(text: string, expression: RegExp): Set<number> {
  const numbers = new Set<number>();
  let [number, at] = [1, 0];
  for (const match of text.matchAll(expression)) {
    for (; at < match.index; at++) if (text[at] === '\n') number++;
    for (const more of match[0].slice(0, -1).split('\n').keys()) numbers.add(number + more);
  }
  return numbers;
}
