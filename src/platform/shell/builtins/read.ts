import { toBytes, toText } from '../../../sim/byte-strings.ts';
import { FileProblem } from '../kernel/file-problem.ts';
import type { Steps } from '../kernel/process.ts';
import { assign, assignTo, finished } from '../language/assign.ts';
import { Failure, notModelled, WrongUse } from '../language/leave.ts';
import { mayDiffer } from '../language/notices.ts';
import { parameter } from '../language/parameters.ts';
import type { Shell } from '../language/shell.ts';
import type { ReadRecord } from '../language/state.ts';

interface ReadOptions {
  raw: boolean;
  values: Map<string, string>;
  names: readonly string[];
}

/** Exit code of `read -t` when the time was up. */
const TIMED_OUT = 142;

function readOptions(shell: Shell, args: readonly string[], withValue: string, without: string): ReadOptions {
  const values = new Map<string, string>();
  let raw = false;
  let at = 0;
  for (; args[at]?.startsWith('-') === true && args[at] !== '-'; at++) {
    const word = args[at] as string;
    if (word === '--') {
      at++;
      break;
    }
    for (let letter = 1; letter < word.length; letter++) {
      const option = word[letter] as string;
      if (withValue.includes(option)) {
        const rest = word.slice(letter + 1);
        values.set(option, rest === '' ? (args[++at] ?? '') : rest);
        break;
      }
      if (!without.includes(option)) throw new WrongUse('unknown-option', `-${option}: invalid option`, 2);
      raw ||= option === 'r';
      values.set(option, '');
    }
  }
  for (const [option, text] of values)
    if (withValue.includes(option) && 'nNOsu'.includes(option) && !/^\d+$/.test(text))
      throw new Failure(`${text}: invalid number`);
  if (shell.files[Number(values.get('u') ?? 0)] === undefined)
    throw new Failure(`${values.get('u') ?? 0}: invalid file descriptor: Bad file descriptor`);
  return { raw, values, names: args.slice(at) };
}

export function* read(shell: Shell, args: readonly string[]): Steps<number> {
  const { raw, values, names } = readOptions(shell, args, 'ptdnNaiu', 'res');
  const seconds = values.get('t') ?? (Number(shell.text('TMOUT')) > 0 ? shell.text('TMOUT') : undefined);
  if (!/^\+?\d*\.?\d*$/.test(seconds ?? '')) throw new Failure(`${seconds}: invalid timeout specification`);
  if (Number(seconds) === 0) return shell.files[Number(values.get('u') ?? 0)]?.peek() === null ? 1 : 0;
  const exactly = values.get('N');
  const limits = {
    descriptor: Number(values.get('u') ?? 0),
    untilUs:
      seconds === undefined ? Number.POSITIVE_INFINITY : shell.kernel.nowUs + Math.ceil(Number(seconds) * 1_000_000),
    bytesMax: Number(exactly ?? values.get('n') ?? Number.POSITIVE_INFINITY),
  };
  const delimiter = exactly === undefined ? delimiterOf(values.get('d')) : '';
  let record = yield* shell.readRecord(delimiter, limits);
  let { text } = record;
  // -n counts characters.
  while (
    record.end === 'full' &&
    [...toText(raw ? text : unescaped(text)).replace(/[\udc80-\udcff]{1,3}$/u, '')].length < limits.bytesMax
  ) {
    record = yield* shell.readRecord(delimiter, { ...limits, bytesMax: 1 });
    text += record.text;
  }
  // A backslash at the end of a line joins the next one to it.
  while (!raw && record.end === 'delimiter' && /(?:^|[^\\])(?:\\\\)*\\$/.test(text)) {
    if (values.has('n')) throw notModelled('-n with a continued line');
    record = yield* shell.readRecord(delimiter, limits);
    text = (delimiter === '\n' ? text.slice(0, -1) : text + delimiter) + record.text;
  }
  store(shell, toText(text).replaceAll('\0', ''), { raw, values, names });
  if (record.end === 'time') return TIMED_OUT;
  return record.end === 'end' ? 1 : 0;
}

const unescaped = (text: string): string => text.replace(/\\(?:\n|(.?))/gs, '$1');

function delimiterOf(text: string | undefined): string {
  return text === undefined ? '\n' : text === '' ? '\0' : toBytes(text.charAt(0));
}

function store(shell: Shell, text: string, { raw, values, names }: ReadOptions): void {
  const separators = parameter(shell, 'IFS') ?? ' \t\n';
  const plain = (part: string): string => (raw ? part : unescaped(part));
  const list = values.get('a');
  if (list !== undefined) {
    storeList(shell, list, divide(text, separators, Number.POSITIVE_INFINITY, raw).map(plain));
    return;
  }
  if (names.length === 0) {
    assign(shell, 'REPLY', null, plain(text), false);
    return;
  }
  const parts = values.has('N') ? [text] : divide(text, separators, names.length, raw);
  if (!raw && /\\[ \t]$/.test(parts[names.length - 1] ?? ''))
    mayDiffer(shell, 'what read keeps of an escaped blank at the end');
  for (const [index, target] of names.entries()) assignTo(shell, target, plain(parts[index] ?? ''));
}

function storeList(shell: Shell, name: string, list: string[]): void {
  if (!/^[A-Za-z_]\w*$/.test(name)) throw new Failure(`\`${name}': not a valid identifier`);
  const variable = shell.variables.own(name);
  if (variable.readonly === true) throw new Failure(`${name}: readonly variable`);
  if (variable.map !== undefined) throw new Failure(`${name}: not an indexed array`);
  delete variable.text;
  Object.assign(variable, {
    list: list.map((text) => finished(shell, variable, '', text.split('\0')[0] as string, false)),
    isBare: false,
  });
}

/** Divides a line into at most `count` parts; the last one takes the rest. Backslashes protect unless `raw`. */
function divide(text: string, separators: string, count: number, raw: boolean): string[] {
  const isSeparator = (at: number): boolean =>
    at < text.length && (raw || text[at] !== '\\') && separators.includes(text[at] as string);
  const isBlank = (at: number): boolean => isSeparator(at) && ' \t\n'.includes(text[at] as string);
  const parts: string[] = [];
  let at = 0;
  while (isBlank(at)) at++;
  while (at < text.length) {
    if (parts.length === count - 1) {
      parts.push(lastPart(text.slice(at), separators, raw));
      break;
    }
    const begin = at;
    while (at < text.length && !isSeparator(at)) at += text[at] === '\\' && !raw ? 2 : 1;
    parts.push(text.slice(begin, at));
    while (isBlank(at)) at++;
    if (isSeparator(at)) {
      at++;
      while (isBlank(at)) at++;
    }
  }
  return parts;
}

/** The rest of a line without blanks at its end, and without a single separator when it holds nothing else. */
function lastPart(text: string, separators: string, raw: boolean): string {
  let end = text.length;
  while (end > 0 && separators.includes(text[end - 1] as string) && ' \t\n'.includes(text[end - 1] as string)) {
    if (!raw && text[end - 2] === '\\') break;
    end--;
  }
  const rest = text.slice(0, end);
  const [only = '', second] = divide(rest, separators, Number.POSITIVE_INFINITY, raw);
  return second === undefined ? only : rest;
}

/** To mapfile, what cannot be read is empty. */
function* recordOrEnd(shell: Shell, delimiter: string, descriptor: number): Steps<ReadRecord> {
  try {
    return yield* shell.readRecord(delimiter, { descriptor });
  } catch (error) {
    if (error instanceof FileProblem) return { text: '', end: 'end' };
    throw error;
  }
}

/** `mapfile` and `readarray` */
export function* mapfile(shell: Shell, args: readonly string[]): Steps<number> {
  const { values, names } = readOptions(shell, args, 'dnOsuCc', 't');
  if (values.has('C')) throw notModelled('option -C');
  const delimiter = delimiterOf(values.get('d'));
  const descriptor = Number(values.get('u') ?? 0);
  const lines: string[] = [];
  const skipped = Number(values.get('s') ?? 0);
  const wanted = Number(values.get('n') ?? 0) || Number.POSITIVE_INFINITY;
  for (let count = 0; lines.length < wanted; count++) {
    const { text, end } = yield* recordOrEnd(shell, delimiter, descriptor);
    if (end === 'end' && text === '') break;
    if (count >= skipped)
      lines.push(toText(text) + (values.has('t') || delimiter === '\0' || end === 'end' ? '' : delimiter));
  }
  const name = names[0] ?? 'MAPFILE';
  const first = Number(values.get('O') ?? 0);
  const list = values.has('O') ? (shell.variables.find(name)?.list?.slice() ?? []) : [];
  for (const [index, line] of lines.entries()) list[first + index] = line;
  storeList(shell, name, list);
  return 0;
}
