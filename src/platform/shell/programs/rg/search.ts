import { linesOf, toBytes, toText } from '../../../../sim/byte-strings.ts';
import type { Steps } from '../../kernel/process.ts';
import { notModelled } from '../../language/leave.ts';
import type { Shell } from '../../language/shell.ts';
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

  /** Reads descriptor 0. Under `-U`, `matches` are those in all of it. */
  *run(path: string, matches: RegExpExecArray[] | null): Steps<Tally> {
    const { options } = this;
    const most =
      options.has('q', 'l', 'without') && !options.has('stats')
        ? 1
        : (options.count('m', 0, 2) ?? Number.POSITIVE_INFINITY);
    const tally = new Tally();
    this.tally = tally;
    const kept: Line[] = [];
    for (let number = 1, owed = 0, at = 0; tally.lines < most || owed > 0;) {
      const read = yield* this.read(matches, at);
      if (read === null) break;
      const line = { ...read, number, offset: tally.bytesSearched };
      number += line.text.split('\n').length;
      at += line.text.length + 1;
      tally.bytesSearched += toBytes(line.text + line.end).length;
      if (tally.lines < most && line.found.length > 0 !== options.has('v')) {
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

  /** The line that begins `at` a character, and those into which its matches reach. */
  private *read(matches: RegExpExecArray[] | null, at: number): Steps<Omit<Line, 'number' | 'offset'> | null> {
    let read = yield* readLine(this.shell);
    if (read === null) return null;
    let text = toText(read.text);
    const found = matches === null ? [...text.matchAll(this.expression)] : [];
    while (matches?.[0] !== undefined && matches[0].index <= at + text.length) {
      const match = matches.shift() as RegExpExecArray;
      match.index -= at;
      found.push(match);
      while (match.index + match[0].length > text.length + 1) {
        read = yield* readLine(this.shell);
        text += `\n${toText(read?.text ?? '')}`;
      }
    }
    return { text, found, end: read?.ended ? '\n' : '' };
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
    this.last = { path, number: line.number + line.text.split('\n').length - 1 };
    const name = this.named && !heading ? path + (options.has('0') ? '\0' : mark) : '';
    for (const match of options.has('o', 'vimgrep') && line.found.length > 0 ? line.found : [line.found[0]])
      for (const fields of this.rows(line, match)) yield* this.print(`${name}${fields.join(mark)}\n`);
  }

  private rows({ number, offset, text, found }: Line, match: RegExpExecArray | undefined): (number | string)[][] {
    const { options } = this;
    const column = toBytes(text.slice(0, match?.index ?? 0)).length;
    const hasColumn = options.has('column', 'vimgrep') && !options.has('no-column');
    const replaced = (each: RegExpExecArray): string =>
      options.text('r')?.replace(/\$(?:\$|(\w+)|\{(\w+)\})/g, (_, bare, braced) => {
        const name: string | undefined = bare ?? braced;
        return name === undefined ? '$' : (each[Number(name)] ?? each.groups?.[name] ?? '');
      }) ?? each[0];
    // rg 13 prints what follows such a match too, later ones do not.
    if (options.has('r') && !options.has('o') && text.includes('\n'))
      throw notModelled('-r for a match of several lines');
    const shown =
      options.has('o') && match !== undefined
        ? replaced(match)
        : found.reduceRight(
            (all, each) => all.slice(0, each.index) + replaced(each) + all.slice(each.index + each[0].length),
            text,
          );
    return shown
      .replace(/\n$/, '')
      .split('\n', options.has('vimgrep') ? 1 : undefined)
      .map((part, at) => [
        ...((options.last('nN') || (hasColumn ? 'n' : '')) === 'n' ? [number + at] : []),
        ...(hasColumn && match !== undefined ? [column + 1] : []),
        ...(options.has('b')
          ? [offset + (options.has('o') ? column : toBytes(linesOf(text).slice(0, at).join('')).length)]
          : []),
        part,
      ]);
  }
}
