const ENTITIES: Readonly<Record<string, string>> = { amp: '&', lt: '<', gt: '>', quot: '"', apos: "'", nbsp: ' ' };

/** HTML text with its character references replaced. */
export function unescaped(html: string): string {
  return html.replace(/&(?:#(x[\da-f]{1,4}|\d{1,5})|(\w+));/gi, (whole, code, name) =>
    code === undefined ? (ENTITIES[name] ?? whole) : String.fromCharCode(Number(`0${code}`)),
  );
}
