import { isAscii } from '../../../sim/byte-strings.ts';
import { unescapeAnsi } from '../text/escapes.ts';
import type { Memo } from '../text/memo.ts';
import { globSource } from '../text/patterns.ts';
import { ansiQuoted, doubleQuoted, quotedIfNeeded, singleQuoted } from '../text/quote.ts';
import { posixRegExp } from '../text/regex.ts';
import { AbandonLine, notModelled } from './leave.ts';
import type { Shell } from './shell.ts';
import type { Variable } from './variables.ts';
import { keysOf } from './variables.ts';

type Change = (value: string) => string;

/** `${x#p}`, `${x##p}`, `${x%p}` and `${x%%p}` */
export function removePart(memo: Memo, pattern: string, side: 'front' | 'back', longest: boolean): Change {
  if (/[?*+@!]\(/.test(pattern)) {
    const whole = memo.get('glob', pattern, () => posixRegExp(`^(?:${globSource(pattern)})$`));
    return (value) => {
      const ends = Array.from({ length: value.length + 1 }, (_, at) => (longest ? value.length - at : at));
      if (side === 'back')
        return value.slice(
          0,
          ends.findLast((begin) => whole.test(value.slice(begin))),
        );
      return value.slice(ends.find((end) => whole.test(value.slice(0, end))) ?? 0);
    };
  }
  if (side === 'front') {
    const front = memo.get(`front${longest}`, pattern, () => posixRegExp(`^(?:${globSource(pattern, !longest)})`));
    return (value) => value.replace(front, '');
  }
  // The longest end is the first match; the shortest is what the longest beginning leaves over.
  const source = globSource(pattern);
  const back = memo.get(`back${longest}`, pattern, () =>
    posixRegExp(`${longest ? '^([^]*?)' : '^([^]*)'}(?:${source})$`),
  );
  return (value) => back.exec(value)?.[1] ?? value;
}

/** `${x/p/by}` and its kin. `by` comes as a pattern: a quoted `&` is escaped in it, an unquoted one is the match. */
export function replacePart(
  memo: Memo,
  pattern: string,
  where: 'first' | 'all' | 'front' | 'back',
  by: string,
  flags: string,
): Change {
  if (pattern === '' && (where === 'first' || where === 'all')) return (value) => value;
  const expression = memo.get(`replace-${where}${flags}`, pattern, () => {
    const source = `(?:${globSource(pattern)})`;
    const anchored = where === 'front' ? `^${source}` : where === 'back' ? `${source}$` : source;
    return where === 'all' ? posixRegExp(`(?!(?<=.)$)${source}`, `g${flags}`) : posixRegExp(anchored, flags);
  });
  const replacement = (match: string): string => by.replace(/\\([\s\S])|&/g, (_, letter?: string) => letter ?? match);
  return (value) => value.replace(expression, replacement);
}

export function changeCase(memo: Memo, pattern: string | null, to: 'upper' | 'lower', all: boolean): Change {
  const which = pattern === null ? null : memo.get('case', pattern, () => posixRegExp(`^(?:${globSource(pattern)})$`));
  const change = (letter: string): string => {
    if (which !== null && !which.test(letter)) return letter;
    const other = to === 'upper' ? letter.toUpperCase() : letter.toLowerCase();
    return other.length === letter.length ? other : letter;
  };
  return (value) =>
    all ? [...value].map(change).join('') : value === '' ? '' : change(value.charAt(0)) + value.slice(1);
}

export function sliceText(text: string, from: number, length: number | null): string {
  const letters = isAscii(text) ? text : [...text];
  const begin = from < 0 ? letters.length + from : from;
  if (begin < 0 || begin > letters.length) return '';
  const end = length === null ? letters.length : length + (length < 0 ? letters.length : begin);
  if (end < begin) throw new AbandonLine(`${length}: substring expression < 0`);
  const part = letters.slice(begin, end);
  return typeof part === 'string' ? part : part.join('');
}

export function sliceList(list: readonly string[], from: number, length: number | null): readonly string[] {
  const begin = from < 0 ? list.length + from : from;
  if (begin < 0 || begin >= list.length) return [];
  if (length !== null && length < 0) throw new AbandonLine(`${length}: substring expression < 0`);
  return list.slice(begin, length === null ? undefined : begin + length);
}

/** `${x@Q}` and its kin. */
export function transform(shell: Shell, name: string, letter: string): Change {
  const variable = shell.variables.find(name);
  switch (letter) {
    case 'Q':
    case 'K':
    case 'k':
      if (letter !== 'Q' && (variable?.list ?? variable?.map) !== undefined)
        throw notModelled(`@${letter} of an array`);
      return (value) => ansiQuoted(value) ?? singleQuoted(value);
    case 'U':
      return (value) => value.toUpperCase();
    case 'L':
      return (value) => value.toLowerCase();
    case 'u':
      return (value) => value.charAt(0).toUpperCase() + value.slice(1);
    case 'a':
      return () => attributeLetters(variable ?? {});
    case 'A':
      return (value) =>
        `${attributeLetters(variable ?? {}).replace(/.+/, 'declare -$& ')}${name}=${singleQuoted(value)}`;
    case 'E':
      return unescapeAnsi;
    default:
      return (value) => value.replace(/\\.|[$`]/g, (sign) => promptPart(shell, sign));
  }
}

function promptPart({ host, inherited, directory }: Shell, sign: string): string {
  const folder = directory.replace(/^\/root(?=\/|$)/, '~');
  const parts: Record<string, string> = {
    u: inherited.user,
    h: host.name,
    H: host.name,
    w: folder,
    W: folder.replace(/.*\/(?=.)/, ''),
    n: '\n',
    $: '#',
    '\\': '\\',
  };
  const part = parts[sign.charAt(1)];
  if (part === undefined) throw notModelled(`${sign} in a prompt`);
  return part;
}

/** As `declare -p` shows them. */
export function attributeLetters(variable: Variable): string {
  const { list, map, integer, letters, reference, readonly, exported } = variable;
  return [
    list === undefined ? '' : 'a',
    map === undefined ? '' : 'A',
    integer === true ? 'i' : '',

    reference === true ? 'n' : '',
    readonly === true ? 'r' : '',
    exported === true ? 'x' : '',
    letters?.charAt(0) ?? '',
  ].join('');
}

export function valueText({ text, list: values, map, isBare }: Variable): string {
  if (isBare === true) return '';
  if (values !== undefined) {
    const items = Object.entries(values).map(([index, value]) => `[${index}]=${doubleQuoted(value)}`);
    return `=(${items.join(' ')})`;
  }
  if (map !== undefined)
    return `=(${keysOf({ map })
      .map(
        (key) =>
          `[${key !== '@' && quotedIfNeeded(key) === key ? key : doubleQuoted(key)}]=${doubleQuoted(map.get(key) as string)} `,
      )
      .join('')})`;
  return text === undefined ? '' : `=${doubleQuoted(text)}`;
}
