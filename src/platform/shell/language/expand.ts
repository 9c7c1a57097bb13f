import { toText } from '../../../sim/byte-strings.ts';
import { Pipe } from '../kernel/open-file.ts';
import type { Steps } from '../kernel/process.ts';
import type { ListItem, Statement, Word, WordPart } from '../syntax/tree.ts';
import { word } from '../syntax/tree.ts';
import type { Integer } from '../text/integers.ts';
import { escapeForRegExp } from '../text/patterns.ts';
import { evaluate } from './assign.ts';
import { expandParameter } from './expand-parameter.ts';
import { FieldBuilder } from './fields.ts';
import { EXTENDED, pathsMatching, underExtglob, writesExtended } from './globbing.ts';
import { AbandonLine, Failure, notModelled } from './leave.ts';
import { keepsErrors, mayDiffer } from './notices.ts';
import { readWhole } from './open.ts';
import { parameter } from './parameters.ts';
import { ended, spawn, substituting } from './processes.ts';
import { reportFailure } from './programs.ts';
import type { Shell } from './shell.ts';

/** Lowest descriptor that process substitutions take, from here downwards. */
const SUBSTITUTION_DESCRIPTOR = 63;

/** The fields of a word as a command gets them: divided, and with its patterns replaced by paths. */
export function* expandFields(shell: Shell, word: Word, into: string[]): Steps<void> {
  if (word.plain !== null) {
    into.push(word.plain);
    return;
  }
  for (const parts of shell.options.has('no-braceexpand') ? [asWritten(word.parts)] : alternatives(word.parts)) {
    const builder = new FieldBuilder(parameter(shell, 'IFS') ?? ' \t\n');
    yield* expandParts(shell, parts, builder, false);
    builder.endField();
    for (const { text, pattern, isPattern: hasWildcard } of builder.fields) {
      if (hasWildcard && text.includes('\\') && writesExtended(word))
        mayDiffer(shell, 'an extended pattern with quotes that matches nothing');
      const isPattern =
        hasWildcard &&
        (/[*?]|\[.+\]/.test(text) || EXTENDED.test(underExtglob(shell, pattern, word))) &&
        !shell.options.has('noglob');
      const paths = isPattern ? pathsMatching(shell, underExtglob(shell, pattern, word)) : [];
      if (paths.length > 0) into.push(...paths);
      else if (isPattern && shell.options.has('failglob'))
        throw new AbandonLine(`no match: ${text}`, 1, shell.options.has('errexit'));
      else if (!isPattern || !shell.options.has('nullglob')) into.push(text);
    }
  }
}

/** The text of a word where nothing is divided: assignments, redirections, `case`. */
export function* expandText(shell: Shell, word: Word): Steps<string> {
  if (word.plain !== null) return word.plain;
  const builder = new FieldBuilder(null, () => '');
  yield* expandParts(shell, word.parts, builder, false);
  return builder.open.text;
}

/** A word as a pattern: what was quoted in it means itself. */
export function* expandPattern(shell: Shell, word: Word): Steps<string> {
  const builder = new FieldBuilder(null);
  yield* expandParts(shell, word.parts, builder, false);
  return builder.open.pattern;
}

/** The same for `=~`, where quotes change nothing within brackets. */
export function* expandRegex(shell: Shell, word: Word): Steps<string> {
  const isInBrackets = (before: string): boolean =>
    before
      .replace(/\[:\w+:\]/g, 'x')
      .replace(/\\.|\[\^?.[^\]]*\]/gs, '')
      .includes('[');
  const builder = new FieldBuilder(null, (text, before) => (isInBrackets(before) ? text : escapeForRegExp(text)));
  yield* expandParts(shell, word.parts, builder, false);
  return builder.open.pattern;
}

/** Value of an arithmetic expression. */
function* expandArithmetic(shell: Shell, expression: Word): Steps<Integer> {
  return evaluate(shell, yield* expandText(shell, expression));
}

/** `{a,b}` written out: each list of parts is a word of its own. */
function alternatives(parts: readonly WordPart[]): readonly (readonly WordPart[])[] {
  if (!parts.some(({ kind }) => kind === 'braces')) return [parts];
  let words: WordPart[][] = [[]];
  for (const part of parts) {
    if (part.kind !== 'braces') {
      words = words.map((word) => joined(word, [part]));
      continue;
    }
    const items = part.items.flatMap((item) => alternatives(item.parts));
    words = words.flatMap((word) => items.map((item) => joined(word, item)));
  }
  return words;
}

/** Braces come before variables, so `$node{1,2}` is `$node1 $node2`. */
function joined(before: readonly WordPart[], item: readonly WordPart[]): WordPart[] {
  const [last, first] = [before.at(-1), item[0]];
  if (last?.kind !== 'parameter' || last.isBare !== true || first?.kind !== 'text' || !/^[A-Za-z_]/.test(last.name))
    return [...before, ...item];
  const [, more = '', text = ''] = /^(\w*)(.*)$/s.exec(first.text) ?? [];
  return [
    ...before.slice(0, -1),
    { ...last, name: last.name + more },
    ...(text === '' ? [] : [{ ...first, text }]),
    ...item.slice(1),
  ];
}

/** `set +B`: braces are only characters. */
function asWritten(parts: readonly WordPart[]): WordPart[] {
  const literal = (text: string): WordPart => ({ kind: 'literal', text });
  return parts.flatMap((part) => {
    if (part.kind !== 'braces') return part;
    if (part.range !== undefined) return literal(part.range);
    return [
      ...part.items.flatMap((item, at) => [literal(at === 0 ? '{' : ','), ...asWritten(item.parts)]),
      literal('}'),
    ];
  });
}

function* expandParts(shell: Shell, parts: readonly WordPart[], builder: FieldBuilder, quoted: boolean): Steps<void> {
  for (const part of parts) yield* expandPart(shell, part, builder, quoted);
}

function* expandPart(shell: Shell, part: WordPart, builder: FieldBuilder, quoted: boolean): Steps<void> {
  switch (part.kind) {
    case 'text':
      if (quoted) builder.addQuoted(part.text);
      else builder.addText(part.text);
      return;
    case 'literal':
      builder.addQuoted(part.text);
      return;
    case 'quoted': {
      const {
        isOpen,
        emptyLists,
        fields: { length },
      } = builder;
      if (part.parts.length === 0) builder.addQuoted('');
      yield* expandParts(shell, part.parts, builder, true);
      // "$empty$@" without arguments is no field.
      if (!isOpen && builder.emptyLists > emptyLists && builder.fields.length === length) builder.dropIfEmpty();
      return;
    }
    case 'tilde':
      builder.addQuoted(homeOf(shell, part.user));
      return;
    case 'command':
      return addResult(builder, yield* substitute(shell, part.body), quoted);
    case 'arithmetic':
      return addResult(builder, String(yield* expandArithmetic(shell, part.expression)), quoted);
    case 'process':
      builder.addQuoted(processFile(shell, part.body, part.direction));
      return;
    case 'parameter':
      return yield* expandParameter(shell, part, builder, quoted, EXPANDER);
    case 'braces':
      throw new Error('braces are written out before their word is expanded');
  }
}

/** What parameter expansion needs of here: the two call each other. */
const EXPANDER = { expandParts, expandText, expandPattern, expandArithmetic } as const;

function addResult(builder: FieldBuilder, text: string, quoted: boolean): void {
  if (quoted) builder.addQuoted(text);
  else builder.addDivided(text);
}

function homeOf(shell: Shell, user: string): string {
  if (user === '+') return shell.directory;
  if (user === '-') return parameter(shell, 'OLDPWD') ?? '~-';
  if (user === '') return parameter(shell, 'HOME') ?? '/root';
  if (/^\+?\d+$/.test(user)) return [shell.directory, ...shell.directories][Number(user)] ?? `~${user}`;
  if (user !== 'root' && shell.host.users.has(user)) throw notModelled(`the home of ${user}`);
  return user === 'root' ? '/root' : `~${user}`;
}

/** `$(...)`: what a subshell prints, without the ends of lines at its end. */
function* substitute(shell: Shell, body: readonly Statement[]): Steps<string> {
  const file = readFileOnly(body);
  if (file !== null) return yield* contentOf(shell, file);
  const pipe = new Pipe(shell.kernel, { room: Number.POSITIVE_INFINITY });
  const reader = pipe.openReader();
  const child = shell.fork();
  child.replaceFile(1, pipe.openWriter());
  child.level++;
  child.loops = shell.loops;
  if (!shell.options.has('inherit_errexit') && !shell.options.has('dash')) child.options.delete('errexit');
  shell.substituted = yield* ended(spawn(shell, shell.name, child, substituting(body)));
  shell.status = shell.substituted;
  while (pipe.writers > 0) yield { on: [pipe.changed] };
  const printed = pipe.buffer;
  reader.release();
  return asValue(shell, toText(printed));
}

/** A variable cannot hold a NUL. Bash warns of that, which only a script that keeps its errors can see. */
function asValue(shell: Shell, text: string): string {
  if (text.includes('\0') && keepsErrors(shell)) mayDiffer(shell, "bash's warning of a NUL in a substitution");
  return text.replaceAll('\0', '').replace(/\n+$/, '');
}

function* contentOf(shell: Shell, file: Word): Steps<string> {
  let text = '';
  try {
    text = yield* readWhole(shell, yield* expandTarget(shell, file));
    shell.status = 0;
  } catch (error) {
    yield* reportFailure(shell, [], error);
  }
  shell.substituted = shell.status;
  return asValue(shell, text);
}

/** The file of a redirection. @throws Failure unless it is one word */
export function* expandTarget(shell: Shell, word: Word): Steps<string> {
  const fields: string[] = [];
  yield* expandFields(shell, word, fields);
  if (fields.length !== 1) throw new Failure(`${word.source}: ambiguous redirect`);
  return fields[0] as string;
}

/** The file of `$(< file)`, which needs no subshell. */
function readFileOnly(body: readonly Statement[]): Word | null {
  const [command, second] = body.flatMap(({ pipelines }) => pipelines.flatMap(({ commands }) => commands));
  if (second !== undefined) return null;
  if (command?.kind !== 'simple' || command.words.length + command.assignments.length > 0) return null;
  const [only, ...more] = command.redirections;
  return only?.operator === '<' && more.length === 0 ? only.target : null;
}

/** `<(...)` and `>(...)`: the path of a descriptor behind which a subshell writes or reads. */
function processFile(shell: Shell, body: readonly Statement[], direction: 'from' | 'to'): string {
  const pipe = new Pipe(shell.kernel);
  const child = shell.fork();
  const [ours, theirs] =
    direction === 'from' ? [pipe.openReader(), pipe.openWriter()] : [pipe.openWriter(), pipe.openReader()];
  child.replaceFile(direction === 'from' ? 1 : 0, theirs);
  let descriptor = SUBSTITUTION_DESCRIPTOR;
  while (shell.files[descriptor] !== undefined) descriptor--;
  shell.files[descriptor] = ours;
  shell.substitutions.push({ descriptor, file: ours });
  const job = spawn(shell, shell.name, child, substituting(body));
  shell.lastJob = job.pid;
  shell.pastJobs.set(job.pid, job);
  return `/dev/fd/${descriptor}`;
}

export interface ExpandedItem {
  readonly key: string | null;
  readonly value: string;
  readonly adds: boolean;
}

/** The elements of `name=(...)`, expanded before the variable changes. */
export function* expandList(shell: Shell, items: readonly ListItem[], isMap = false): Steps<ExpandedItem[]> {
  const expanded: ExpandedItem[] = [];
  for (const { key, value, adds = false } of items) {
    if (key !== null) {
      if (
        adds ||
        value.parts.some((part) =>
          isMap ? part.kind === 'tilde' : part.kind === 'text' && /\{.*(?:,|\.\.)/.test(part.text),
        )
      )
        mayDiffer(shell, '+=, ~ or braces behind a subscript in a list');
      expanded.push({ key: yield* expandText(shell, key), value: yield* expandText(shell, value), adds });
      continue;
    }
    const fields: string[] = [];
    if (isMap) fields.push(yield* expandText(shell, word(asWritten(value.parts))));
    else yield* expandFields(shell, value, fields);
    for (const field of fields) expanded.push({ key: null, value: field, adds });
  }
  return expanded;
}
