/** `${x@Q}`, `set -x` and `trap -p` quote so. */
export function singleQuoted(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`;
}

export function quotedIfNeeded(text: string): string {
  return text === '' || /^[#~]|[:=]~|[^\w@%+=:,.#~/\u0080-\uffff-]/.test(text) ? singleQuoted(text) : text;
}

/** `$'...'` when a character cannot be seen; else null. */
export function ansiQuoted(text: string): string | null {
  if (!/[\p{Cc}\p{Cs}]/u.test(text)) return null;
  const spelt = (letter: string): string =>
    "abtnvfrE\\'"["\x07\b\t\n\v\f\r\x1b\\'".indexOf(letter)] ??
    (letter.charCodeAt(0) & 255).toString(8).padStart(3, '0');
  return `$'${text.replace(/[\p{Cc}\p{Cs}\\']/gu, (letter) => `\\${spelt(letter)}`)}'`;
}

/** `printf %q` */
export function escaped(text: string): string {
  if (text === '') return "''";
  return ansiQuoted(text) ?? text.replace(/^[#~]|(?<=[:=])~|[^\w@%+=:#~./\u0080-\uffff-]/g, '\\$&');
}

/** As `declare -p` prints a value. */
export function doubleQuoted(text: string): string {
  return ansiQuoted(text) ?? `"${text.replace(/[\\"$`]/g, '\\$&')}"`;
}

/** As GNU's tools show a word that may be pasted into a shell. */
export function toolQuoted(text: string): string {
  return /^$|^[#~]|^[{}]$|[\p{Cc} !"$&'()*;<=>?[\\^`|]/u.test(text) ? nameQuoted(text) : text;
}

/** As GNU's tools name a file under `-v`: always in quotes. */
export function nameQuoted(text: string): string {
  if (text.includes("'") && /^[#~]?[\w %'+,./:@\]\u00a0-\uffff-]*$/.test(text)) return `"${text}"`;
  const spelt = (unseen: string): string => `'${ansiQuoted(unseen)?.replaceAll('\\E', '\\033')}'`;
  const quoted = singleQuoted(text).replace(/\p{Cc}+/gu, spelt);
  return /\p{Cc}$/u.test(text) ? quoted.slice(0, -2) : quoted;
}
