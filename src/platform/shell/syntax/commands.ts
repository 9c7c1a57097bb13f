import { readAssignment } from './assignments.ts';
import { readCondition } from './conditions.ts';
import { readDocuments, readRedirection } from './redirections.ts';
import { type Source, skipBlanks } from './source.ts';
import type { Assignment, Command, Pipeline, Redirection, Statement, Word } from './tree.ts';
import { readExpression, readWord } from './words.ts';

const KEYWORD =
  /(?:if|then|elif|else|fi|for|while|until|do|done|case|esac|function|select|coproc|time|\{|\}|!|\[\[)(?=[ \t\n;&|()<>]|$)/y;

/** Keywords that end a list of statements rather than begin one. */
const CLOSING = /(?:then|elif|else|fi|do|done|esac|\})(?=[ \t\n;&|()<>]|$)|;[;&]|\)/y;

/** Builtins whose arguments may be assignments. */
const DECLARES = ['declare', 'typeset', 'local', 'export', 'readonly'];
/** Behind those bash ends the word at the blank. */
const SPACED_SUBSCRIPT = /^\w+\[[^\]'"`(\\]*[ \t]/;

/** Statements up to a closing keyword or parenthesis, which is left to the caller. */
export function readStatements(source: Source): Statement[] {
  const statements: Statement[] = [];
  for (;;) {
    skipLines(source);
    if (source.ended || source.look(CLOSING) !== null) return statements;
    statements.push(readStatement(source));
  }
}

/** Blanks, comments and ends of lines; the here-documents of a line that ends are read here. */
export function skipLines(source: Source): void {
  for (;;) {
    skipBlanks(source);
    if (!source.take('\n')) return;
    readDocuments(source);
  }
}

export function readStatement(source: Source): Statement {
  const { line } = source;
  const begin = source.at;
  const pipelines = [readPipeline(source)];
  const operators: ('&&' | '||')[] = [];
  for (;;) {
    skipBlanks(source);
    const operator = source.match(/&&|\|\|/y)?.[0];
    if (operator === undefined) break;
    operators.push(operator as '&&' | '||');
    skipLines(source);
    pipelines.push(readPipeline(source));
  }
  const text = source.text.slice(begin, source.at).trimEnd();
  const background = source.match(/&(?![&>])/y) !== null;
  if (
    !background &&
    source.match(/;(?![;&])/y) === null &&
    !source.ended &&
    source.peek() !== '\n' &&
    source.look(CLOSING) === null
  ) {
    source.unexpected();
  }
  return { line, lastLine: line + text.split('\n').length - 1, text, background, pipelines, operators };
}

function readPipeline(source: Source): Pipeline {
  let negated = false;
  let timed = false;
  for (;;) {
    if (source.match(/!(?=[ \t\n(])/y) !== null) negated = !negated;
    else if (source.look(/time[ \t]+-p\s/y) !== null) source.refuse('time -p');
    else if (source.match(/time(?=[ \t\n;]|$)/y) !== null) timed = true;
    else break;
    skipBlanks(source);
  }
  const commands: Command[] = [];

  if (timed && source.look(/[\n;]|$/y) !== null) return { text: 'time', negated, timed, commands };
  for (;;) {
    const begin = source.at;
    commands.push(readCommand(source));
    const text = source.text.slice(begin, source.at).trimEnd();
    skipBlanks(source);
    const pipe = source.match(/\|&|\|(?!\|)/y);
    if (pipe === null) return { text, negated, timed, commands };
    if (pipe[0] === '|&') {
      const last = commands.pop() as Command;
      commands.push({ ...last, redirections: [...last.redirections, ...readRedirections(source.within('2>&1'))] });
    }
    skipLines(source);
  }
}

function readCommand(source: Source): Command {
  const { line } = source;
  const compound = readCompound(source, line);
  if (compound === null) return readFunction(source, line) ?? readSimple(source, line);
  const redirections = readRedirections(source);
  if (redirections.length === 0) return compound;
  const hasWords = ['for', 'counting', 'case'].includes(compound.kind);
  return { knownAt: hasWords ? line : source.line, ...compound, redirections };
}

function readRedirections(source: Source): Redirection[] {
  const redirections: Redirection[] = [];
  for (;;) {
    skipBlanks(source);
    const next = readRedirection(source);
    if (next === null) return redirections;
    redirections.push(next);
  }
}

/** `name() COMMAND` */
function readFunction(source: Source, line: number): Command | null {
  const found = source.match(/(?!\w+(?:\[.*\])?\+?=)([^ \t\n;&|<>()$`'"\\{}]+)[ \t]*\([ \t]*\)/y);
  if (found === null) return null;
  return functionOf(source, line, found[1] as string);
}

function functionOf(source: Source, line: number, name: string, hasKeyword = false): Command {
  skipLines(source);
  const body = readCommand(source);
  if (body.kind === 'simple' || body.kind === 'function') source.unexpected();
  return { kind: 'function', line, redirections: [], name, hasKeyword, body };
}

function readSimple(source: Source, line: number): Command {
  const assignments: Assignment[] = [];
  const words: (Word | Assignment)[] = [];
  const redirections: Redirection[] = [];
  let declares = false;
  let knownAt = line;
  for (let read = 0, needed = 1; ; read++) {
    // A first word could still be the name of a function.
    if (read === 1) needed += words.length;
    if (read <= needed) knownAt = source.line;
    skipBlanks(source);
    const redirection = readRedirection(source);
    if (redirection !== null) {
      redirections.push(redirection);
      continue;
    }
    const assignment = words.length === 0 || declares ? readAssignment(source) : null;
    if (assignment !== null) {
      if (words.length === 0) assignments.push(assignment);
      else if (SPACED_SUBSCRIPT.test(assignment.source)) source.refuse('a blank in the subscript of a declaration');
      else words.push(assignment);
      continue;
    }
    const next = readWord(source);
    if (next === null) break;
    words.push(next);
    if (DECLARES.includes(next.plain ?? '')) declares = words.length === 1 || declares;
  }
  if (source.peek() === '(' && /^(?:let|eval)$/.test(words[0]?.source ?? ''))
    source.refuse(`a bare parenthesis behind ${words[0]?.source}`);
  if (words.length + assignments.length + redirections.length === 0 || source.peek() === '(') source.unexpected();
  return { kind: 'simple', line, knownAt, assignments, words, redirections };
}

function readCompound(source: Source, line: number): Command | null {
  const base = { line, redirections: [] };
  const begin = source.at;
  const within = (): string => source.text.slice(begin + 2, source.at - 2);
  if (source.peek() === '(') {
    const expression = source.peek(1) === '(' ? readExpression(source, 0) : null;
    if (expression !== null) return { ...base, kind: 'arithmetic', expression, source: within(), knownAt: source.line };
    source.at++;
    return { ...base, kind: 'subshell', body: closed(source, ')'), knownAt: source.line };
  }
  const keyword = source.match(KEYWORD)?.[0];
  switch (keyword) {
    case undefined:
      return null;
    case '{':
      return { ...base, kind: 'group', body: closed(source, '}') };
    case '[[':
      return { ...base, kind: 'condition', condition: readCondition(source), source: within(), knownAt: source.line };
    case 'if':
      return readIf(source, line);
    case 'while':
    case 'until': {
      const condition = closed(source, 'do');
      return { ...base, kind: keyword, condition, body: closed(source, 'done') };
    }
    case 'for':
      return readFor(source, line);
    case 'case':
      return readCase(source, line);
    case 'function': {
      skipBlanks(source);
      const name = source.match(/([^ \t\n;&|<>()]+)(?:[ \t]*\([ \t]*\))?/y) ?? source.unexpected();
      return functionOf(source, line, name[1] as string, true);
    }
    case 'select':
    case 'coproc':
      return source.refuse(keyword);
    default:
      source.at -= keyword.length;
      return source.unexpected();
  }
}

/** Statements and the word that closes them. A list without any is an error, as in bash. */
function closed(source: Source, end: string): Statement[] {
  const body = readStatements(source);
  if (body.length === 0 || source.look(CLOSING)?.[0] !== end) source.unexpected();
  source.at += end.length;
  return body;
}

function readIf(source: Source, line: number): Command {
  const clauses = [{ condition: closed(source, 'then'), body: readStatements(source) }];
  let otherwise: Statement[] | null = null;
  for (;;) {
    if (clauses.at(-1)?.body.length === 0) source.unexpected();
    const next = source.match(CLOSING)?.[0];
    if (next === 'elif') clauses.push({ condition: closed(source, 'then'), body: readStatements(source) });
    else if (next === 'else') {
      otherwise = closed(source, 'fi');
      break;
    } else if (next === 'fi') break;
    else {
      source.at -= next?.length ?? 0;
      source.unexpected();
    }
  }
  return { kind: 'if', line, redirections: [], clauses, otherwise };
}

function readFor(source: Source, line: number): Command {
  const base = { line, redirections: [] };
  skipBlanks(source);
  if (source.text.startsWith('((', source.at)) return readCounting(source, line);
  const variable = source.match(/[A-Za-z_]\w*/y)?.[0] ?? source.unexpected();
  skipLines(source);
  let words: Word[] | null = null;
  if (source.match(/in(?=[ \t\n;])/y) !== null) {
    words = [];
    for (skipBlanks(source); ; skipBlanks(source)) {
      const next = readWord(source);
      if (next === null) break;
      words.push(next);
    }
  }
  source.take(';');
  return { ...base, kind: 'for', variable, words, body: readDo(source) };
}

/** `do ... done`, or the braces that bash takes as well. */
function readDo(source: Source): Statement[] {
  skipLines(source);
  const open = source.match(/(?:do|\{)(?=\s)/y)?.[0] ?? source.unexpected();
  return closed(source, open === 'do' ? 'done' : '}');
}

function readCounting(source: Source, line: number): Command {
  const end = source.at;
  const whole = readExpression(source, 0) ?? source.unexpected();
  const text = source.text.slice(end + 2, source.at - 2);
  const pieces = text.split(';');
  if (whole.kind !== 'word' || pieces.length !== 3) source.fail('syntax error: arithmetic expression required', false);
  const parts = pieces.map((piece) =>
    piece.trim() === '' ? null : (readExpression(source.within(`((${piece}))`, line), 0) ?? null),
  ) as [Word | null, Word | null, Word | null];
  skipBlanks(source);
  source.take(';');
  return { kind: 'counting', line, redirections: [], source: text, parts, body: readDo(source) };
}

function readCase(source: Source, line: number): Command {
  skipBlanks(source);
  const subject = readWord(source) ?? source.unexpected();
  skipLines(source);
  if (source.match(/in(?=\s)/y) === null) source.unexpected();
  const items: { patterns: Word[]; body: Statement[]; end: ';;' | ';&' | ';;&' }[] = [];
  for (skipLines(source); source.match(/esac(?=[ \t\n;&|()<>]|$)/y) === null; skipLines(source)) {
    source.take('(');
    const patterns: Word[] = [];
    do {
      skipBlanks(source);
      patterns.push(readWord(source, { ends: /[ \t\n;&|<>()]/ }) ?? source.unexpected());
      skipBlanks(source);
    } while (source.take('|'));
    if (!source.take(')')) source.unexpected();
    const body = readStatements(source);
    const end = (source.match(/;;&|;;|;&/y)?.[0] ?? ';;') as ';;' | ';&' | ';;&';
    items.push({ patterns, body, end });
  }
  return { kind: 'case', line, redirections: [], word: subject, items };
}
