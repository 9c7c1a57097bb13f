/**
 * Files and pipes carry bytes, one character for each; the shell's variables hold text. Almost everything is ASCII, where
 * both are the same.
 */
const BEYOND_ASCII = /[\u0080-\uffff]/;

/** A byte that is no part of a character stands in text as a lone surrogate, and so comes out again as it went in. */
const LONE_BYTE = 0xdc00;
const CHARACTER =
  /[\xc2-\xdf][\x80-\xbf]|(?:\xe0[\xa0-\xbf]|\xed[\x80-\x9f]|[\xe1-\xec\xee\xef][\x80-\xbf])[\x80-\xbf]|(?:\xf0[\x90-\xbf]|[\xf1-\xf3][\x80-\xbf])[\x80-\xbf]{2}|[\x80-\xff]/g;

export function isAscii(text: string): boolean {
  return !BEYOND_ASCII.test(text);
}

/** Columns on a terminal: two for East Asian letters and emoji, none for marks and control characters. */
export function widthOf(text: string): number {
  if (/^[ -~]*$/.test(text)) return text.length;
  const wide = /[\p{Emoji_Presentation}\u1100-\u115f\u2e80-\ua4cf\uac00-\ud7a3\uff01-\uff60]/gu;
  return [...text.replace(/[\p{Mn}\p{C}]/gu, '').replace(wide, '..')].length;
}

/** One byte as text. */
export function byteText(byte: number): string {
  return String.fromCharCode(byte < 128 ? byte : LONE_BYTE + byte);
}

export function toBytes(text: string): string {
  if (!BEYOND_ASCII.test(text)) return text;
  return text.replace(/\P{ASCII}/gu, (letter) => {
    const lone = letter.charCodeAt(0) - LONE_BYTE;
    return String.fromCharCode(...(lone >= 128 && lone < 256 ? [lone] : new TextEncoder().encode(letter)));
  });
}

export function toText(bytes: string): string {
  if (!BEYOND_ASCII.test(bytes)) return bytes;
  return bytes.replace(CHARACTER, (some) => {
    if (some.length === 1) return byteText(some.charCodeAt(0));
    let point = some.charCodeAt(0) & (0x7f >> some.length);
    for (const byte of some.slice(1)) point = (point << 6) | (byte.charCodeAt(0) & 0x3f);
    return String.fromCodePoint(point);
  });
}

/** Splits after each end of line; the last line may lack one. */
export function linesOf(text: string): string[] {
  return text.match(/[^\n]*\n|[^\n]+$/g) ?? [];
}

/** Comparison by code unit, as with LC_ALL=C. */
export function compareText(one: string, other: string): number {
  if (one === other) return 0;
  return one < other ? -1 : 1;
}
