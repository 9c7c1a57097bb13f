import type { Steps } from '../kernel/process.ts';
import { isStar } from '../syntax/parameters.ts';
import type { Operation, ParameterPart, Word, WordPart } from '../syntax/tree.ts';
import type { Integer } from '../text/integers.ts';
import { assign, codeOfMissing, keyOf, unbound, writtenKey } from './assign.ts';
import type { FieldBuilder } from './fields.ts';
import { underExtglob } from './globbing.ts';
import { AbandonLine } from './leave.ts';
import { mayDiffer, noticeLocale } from './notices.ts';
import {
  attributeLetters,
  changeCase,
  removePart,
  replacePart,
  sliceList,
  sliceText,
  transform,
  valueText,
} from './operations.ts';
import { isOn } from './options.ts';
import { parameter, parameterElement, parameterKeys, parameterList } from './parameters.ts';
import type { Shell } from './shell.ts';
import type { Key } from './variables.ts';

/** The expansion of words, handed in by expand.ts, which calls this file. */
export interface Expander {
  expandParts(shell: Shell, parts: readonly WordPart[], builder: FieldBuilder, quoted: boolean): Steps<void>;
  expandText(shell: Shell, word: Word): Steps<string>;
  expandPattern(shell: Shell, word: Word): Steps<string>;
  expandArithmetic(shell: Shell, expression: Word): Steps<Integer>;
}

/** What is expanded: one value, or a list of them. */
interface Subject {
  readonly name: string;
  readonly key: Key | null;
  value: string | undefined;
  /** null for a single value. */
  list: readonly string[] | null;
  /** `*` rather than `@`: joined when it is quoted. */
  readonly joined: boolean;
}

export function* expandParameter(
  shell: Shell,
  part: ParameterPart,
  builder: FieldBuilder,
  quoted: boolean,
  expander: Expander,
): Steps<void> {
  const subject = yield* subjectOf(shell, part, expander);
  if (part.operation?.kind === 'keys' || part.operation?.kind === 'names') {
    if (subject.joined && !quoted && builder.separators === '')
      mayDiffer(shell, 'names that are joined under an empty IFS');
  }
  // Keys and names are the subject itself.
  const operation = part.operation?.kind === 'keys' || part.operation?.kind === 'names' ? null : part.operation;
  if (subject.list !== null && !subject.joined) noticeJoining(shell, builder, part.operation, quoted);
  if (operation !== null) noticeLocale(shell, subject.value ?? '');
  if (operation !== null && 'orEmpty' in operation) {
    if (part.indirect && operation.orEmpty && subject.list?.[0] === '')
      mayDiffer(shell, 'whether a list that is named indirectly counts as empty');
    if (yield* takeOther(shell, subject, operation, builder, quoted, expander)) return;
  } else if (operation?.kind === 'length') {
    if (subject.list === null && subject.key === null) demandSet(shell, subject);
    else if (shell.options.has('nounset') && isUnsetArray(shell, subject))
      throw new AbandonLine(`${subject.name}: unbound variable`);
    subject.value = String(subject.list?.length ?? [...(subject.value ?? '')].length);
    subject.list = null;
  } else {
    if (subject.list === null) demandSet(shell, subject);
    if (operation !== null) yield* operate(shell, subject, operation, expander);
  }
  addSubject(shell, subject, builder, quoted);
}

/** Under an IFS of its own bash joins `$@` now by a blank and now by that. */
function noticeJoining(shell: Shell, builder: FieldBuilder, operation: Operation | null, quoted: boolean): void {
  const isJoined =
    builder.separators === null ? operation !== null && operation.kind !== 'length' : builder.dividesText && !quoted;
  if (isJoined && parameter(shell, 'IFS')?.startsWith(' ') === false)
    mayDiffer(shell, 'what joins the elements of a list under this IFS');
}

function isUnsetArray(shell: Shell, { name }: Subject): boolean {
  const variable = shell.variables.find(name);
  return variable === undefined
    ? parameterList(shell, name).length === 0 && !/^(?:[@*]|BASH_\w+)$/.test(name)
    : variable.isBare === true;
}

function demandSet(shell: Shell, { name, key, value }: Subject): void {
  if (value === undefined && shell.options.has('nounset'))
    throw unbound(shell, key === null ? name : `${name}[${key}]`);
}

function* subjectOf(shell: Shell, part: ParameterPart, expander: Expander): Steps<Subject> {
  const { name, subscript, operation } = part;
  const joined = name === '*' || isStar(subscript);
  if (operation?.kind === 'keys')
    return { name, key: null, value: undefined, list: parameterKeys(shell, name), joined };
  if (operation?.kind === 'names') {
    const list = shell.variables
      .names()
      .filter((each) => each.startsWith(name) && shell.variables.entry(each)?.isBare !== true);
    return { name, key: null, value: undefined, list, joined: operation.joined };
  }
  const text = subscript === null || joined ? null : yield* expander.expandText(shell, subscript);
  const all = name === '@' || joined || (text === '@' && subscript?.plain === '@');
  if (part.indirect) return indirect(shell, part, text);
  if (all) return { name, key: null, value: undefined, list: parameterList(shell, name), joined };
  if (text === null) return { name, key: null, value: parameter(shell, name), list: null, joined };
  const key = keyOf(shell, name, text);
  return { name, key, value: parameterElement(shell, name, key), list: null, joined };
}

/** `${!name}`: what the value of `name` names, with a subscript if it has one. */
function indirect(shell: Shell, { name }: ParameterPart, subscript: string | null): Subject {
  const entry = shell.variables.entry(name);
  if (entry?.reference === true) return { name, key: null, value: entry.text, list: null, joined: false };
  const target =
    subscript === '@' || name === '@'
      ? parameterList(shell, name).join(' ')
      : subscript === null
        ? parameter(shell, name)
        : parameterElement(shell, name, keyOf(shell, name, subscript));
  if (target === undefined && (entry !== undefined || /^\d/.test(name)))
    return { name: `!${name}`, key: null, value: undefined, list: null, joined: false };
  const found = /^([A-Za-z_]\w*|\d+|[@*#?$!-])(?:\[(.*)\])?$/s.exec(target ?? '');
  if (found === null) throw new AbandonLine(`${name}: invalid indirect expansion`);
  const [, to = '', at] = found;
  if (to === '@' || to === '*' || at === '@' || at === '*') {
    const joined = to === '*' || at === '*';
    return { name: to, key: null, value: undefined, list: parameterList(shell, to), joined };
  }
  if (at === undefined) return { name: to, key: null, value: parameter(shell, to), list: null, joined: false };
  const key = writtenKey(shell, to, at);
  return { name: to, key, value: parameterElement(shell, to, key), list: null, joined: false };
}

type OtherValue = Extract<Operation, { readonly orEmpty: boolean }>;

/** `:-`, `:=`, `:?` and `:+`; answers whether the other word was used and nothing is left to add. */
function* takeOther(
  shell: Shell,
  subject: Subject,
  { kind, orEmpty, word }: OtherValue,
  builder: FieldBuilder,
  quoted: boolean,
  expander: Expander,
): Steps<boolean> {
  const { list, value } = subject;
  const isMissing =
    list === null
      ? value === undefined || (orEmpty && value === '')
      : list.length === 0 || (orEmpty && list.join(subject.joined && quoted ? parameter(shell, 'IFS') : ' ') === '');
  if (kind === 'alternative' ? isMissing : !isMissing) {
    if (kind !== 'alternative') return false;
    if (quoted && (list?.length !== 0 || subject.joined)) builder.addQuoted('');
    return true;
  }
  if (kind === 'demand') {
    const message = (yield* expander.expandText(shell, word)) || `parameter ${orEmpty ? 'null or ' : ''}not set`;
    throw new AbandonLine(`${subject.name}: ${message}`, codeOfMissing(shell), true);
  }
  if (kind === 'assign') {
    if (!/^[A-Za-z_]/.test(subject.name)) throw new AbandonLine(`$${subject.name}: cannot assign in this way`);
    subject.value = yield* expander.expandText(shell, word);
    if (list !== null) throw new AbandonLine(`${subject.name}[@]: bad array subscript`);
    assign(shell, subject.name, subject.key, subject.value, false);
    subject.value = parameterElement(shell, subject.name, subject.key ?? 0);
    return false;
  }
  if (quoted && word.parts.length === 0) builder.addQuoted('');
  if (word.parts.some((part) => part.kind === 'text' && part.text.includes(':~')))
    mayDiffer(shell, '~ behind a colon in an expansion');
  const before = builder.dividesText;
  builder.dividesText = !quoted && builder.separators !== null;
  yield* expander.expandParts(shell, word.parts, builder, quoted);
  builder.dividesText = before;
  return true;
}

function* operate(shell: Shell, subject: Subject, operation: Operation, expander: Expander): Steps<void> {
  if (operation.kind === 'slice') {
    const from = Number(yield* expander.expandArithmetic(shell, operation.from));
    const length = operation.length === null ? null : Number(yield* expander.expandArithmetic(shell, operation.length));
    if (subject.list === null) subject.value = sliceText(subject.value ?? '', from, length);
    else {
      // $0 stands before the positional parameters, but only where it is asked for.
      const positional = subject.name === '@' || subject.name === '*';
      const gapped = shell.variables.find(subject.name)?.list;
      // The offset is an index, the length counts elements.
      if (gapped !== undefined)
        subject.list = sliceList(
          sliceList(gapped, from, null).filter(() => true),
          0,
          length,
        );
      else if (shell.variables.find(subject.name)?.map !== undefined) {
        mayDiffer(shell, 'a slice of a map');
        subject.list = sliceList(subject.list, from > 0 ? from - 1 : from, length);
      } else if (shell.variables.find(subject.name)?.text !== undefined)
        subject.list = subject.list.map((text) => sliceText(text, from, length));
      else subject.list = sliceList(positional ? [shell.name, ...subject.list] : subject.list, from, length);
    }
    return;
  }
  const whole = subject.list === null ? undefined : shell.variables.find(subject.name);
  if (operation.kind === 'transform' && operation.letter === 'A' && (whole?.list || whole?.map)) {
    subject.list = ['declare', `-${attributeLetters(whole)}`, subject.name + valueText(whole)];
    return;
  }
  const change = yield* changeOf(shell, subject, operation, expander);
  if (subject.list !== null) subject.list = subject.list.map(change);
  else if (subject.value !== undefined || (operation.kind === 'transform' && operation.letter === 'a'))
    subject.value = change(subject.value ?? '');
}

/** What an operation does to each value, its patterns expanded once. */
function* changeOf(
  shell: Shell,
  subject: Subject,
  operation: Operation,
  expander: Expander,
): Steps<(value: string) => string> {
  const { memo } = shell.host;
  switch (operation.kind) {
    case 'remove': {
      const pattern = yield* expander.expandPattern(shell, operation.pattern);
      return removePart(memo, underExtglob(shell, pattern), operation.side, operation.longest);
    }
    case 'replace': {
      const pattern = yield* expander.expandPattern(shell, operation.pattern);
      if (
        operation.by.parts.some(
          (part) =>
            part.kind === 'quoted' &&
            part.parts.some(
              (each) => each.kind === 'parameter' && (each.name === '@' || each.subscript?.plain === '@'),
            ),
        )
      )
        mayDiffer(shell, 'an empty element of a list in a replacement');
      if (/\[[!^]\]/.test(pattern)) mayDiffer(shell, 'a replacement of [^]]');
      const by = isOn(shell.options, 'patsub_replacement')
        ? yield* expander.expandPattern(shell, operation.by)
        : (yield* expander.expandText(shell, operation.by)).replace(/[\\&]/g, '\\$&');
      return replacePart(
        memo,
        underExtglob(shell, pattern),
        operation.where,
        by,
        shell.options.has('nocasematch') ? 'i' : '',
      );
    }
    case 'case': {
      const pattern = operation.pattern === null ? null : yield* expander.expandPattern(shell, operation.pattern);
      return changeCase(memo, pattern, operation.to, operation.all);
    }
    case 'transform':
      return transform(shell, subject.name, operation.letter);
    default:
      throw new Error(`${operation.kind} changes no value`);
  }
}

function addSubject(shell: Shell, { value, list, joined }: Subject, builder: FieldBuilder, quoted: boolean): void {
  if (list === null) {
    if (quoted) builder.addQuoted(value ?? '');
    else builder.addDivided(value ?? '');
    return;
  }
  if ((joined && quoted) || builder.separators === null) {
    const separators = parameter(shell, 'IFS');
    builder.addQuoted(list.join(joined ? (separators === undefined ? ' ' : separators.slice(0, 1)) : ' '));
    return;
  }
  if (list.length === 0) builder.emptyLists++;
  if (!quoted && /^\S/.test(builder.separators)) {
    builder.addDivided(list.join(builder.separators.charAt(0)));
    return;
  }
  for (const [index, each] of list.entries()) {
    if (index > 0) builder.endField();
    if (quoted) builder.addQuoted(each);
    else builder.addDivided(each);
  }
}
