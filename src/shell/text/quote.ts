/** `${x@Q}`, `set -x` and `trap -p` quote so. */
export function singleQuoted(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`;
}

/** `printf %q`: backslashes, or `$'...'` when a character cannot be seen. */
export function escaped(text: string): string {
  if (text === '') return "''";
  if (/[\t\n\r]/.test(text) || text.includes('\u001b')) {
    const inner = text
      .replace(/[\\']/g, '\\$&')
      .replaceAll('\n', '\\n')
      .replaceAll('\u001b', '\\E')
      .replaceAll('\t', '\\t')
      .replaceAll('\r', '\\r');
    return `$'${inner}'`;
  }
  return text.replace(/^[#~]|[^\w@%+=:#~./\u0080-\uffff-]/g, '\\$&');
}

/** As `declare -p` prints a value. */
export function doubleQuoted(text: string): string {
  return `"${text.replace(/[\\"$`]/g, '\\$&')}"`;
}
