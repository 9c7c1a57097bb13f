import { byteText, toBytes, toText } from '../../../sim/byte-strings.ts';

const LETTERS: ReadonlyMap<string, string> = new Map([
  ['n', '\n'],
  ['t', '\t'],
  ['r', '\r'],
  ['a', '\u0007'],
  ['b', '\b'],
  ['f', '\f'],
  ['v', '\v'],
  ['e', '\u001b'],
  ['E', '\u001b'],
  ['\\', '\\'],
]);

const ESCAPE = /\\(?:x([\da-fA-F]{1,2})|(u[\da-fA-F]{1,4}|U0{0,3}[\da-fA-F]{1,5})|(0?[0-7]{1,3})|([\s\S]))/g;

function resolved(text: string, more: string, bareOctal = true): string {
  return text.replace(ESCAPE, (whole, hex?: string, unicode?: string, octal?: string, letter?: string) => {
    if (hex !== undefined) return byteText(Number.parseInt(hex, 16));
    if (unicode !== undefined) return String.fromCodePoint(Number.parseInt(unicode.slice(1), 16));
    if (octal !== undefined && (bareOctal || octal.startsWith('0'))) return byteText(Number.parseInt(octal, 8) & 255);
    if (letter === undefined) return whole;
    return more.includes(letter) ? letter : (LETTERS.get(letter) ?? whole);
  });
}

/** The text of `$'...'`. */
export function unescapeAnsi(text: string): string {
  // Here an octal number has three digits at most, its zero included.
  const plain = text.replace(/\\(?:c(.)|([0-7]{1,3})|.)/gs, (whole, control?: string, octal?: string) => {
    const byte =
      control === undefined
        ? Number.parseInt(octal ?? '', 8) % 256
        : control === '?'
          ? 127
          : control.charCodeAt(0) & 31;
    return Number.isNaN(byte) ? whole : `\\x${byte.toString(16).padStart(2, '0')}`;
  });
  return toText(toBytes(resolved(plain, '\'"?'))).split('\0')[0] as string;
}

/** The escapes of a `printf` format. */
export function unescapeFormat(text: string): string {
  return resolved(text, '"\'?');
}

/** `echo -e` and `%b`: `\c` ends the output. Without `bareOctal` a number has to begin with 0. */
export function unescapeEcho(text: string, bareOctal = true): { readonly text: string; readonly ended: boolean } {
  const end = /^(?:[^\\]|\\[^c])*?\\c/.exec(text);
  return end === null
    ? { text: resolved(text, '', bareOctal), ended: false }
    : { text: resolved(end[0].slice(0, -2), '', bareOctal), ended: true };
}
