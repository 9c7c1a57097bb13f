/**
 * What a terminal or a text direction would obey instead of showing: control characters but tab and line feed, and the marks that
 * turn the order of letters about.
 */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what it looks for
const ORDERS = /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u202a-\u202e\u2066-\u2069]/g;

/** A text from a file, a name or a command's output, with everything in it shown: an escape stands there as `\u001b`. */
export function plainText(text: string): string {
  return text
    .replaceAll('\r\n', '\n')
    .replace(ORDERS, (sign) => `\\u${sign.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

/** The same for every text inside a value, such as a row or a page. */
export function plainTexts<Value>(value: Value): Value {
  if (typeof value === 'string') return plainText(value) as Value;
  if (Array.isArray(value)) return value.map(plainTexts) as Value;
  if (value === null || typeof value !== 'object') return value;
  return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, plainTexts(each)])) as Value;
}

/** Colours that `painter` sets; nothing else of what a terminal obeys may pass with them. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: colours begin with one
const COLOURS = /(\u001b\[(?:2|22|3[1239])m)/;

/** `plainText` of all but the colours. */
export function plainPainted(text: string): string {
  return text
    .split(COLOURS)
    .map((part, index) => (index % 2 === 1 ? part : plainText(part)))
    .join('');
}

/**
 * CI services take a line that begins with `::` for an order, blanks before it or not; a space parts the colons. `##[` is
 * one anywhere in a line, so also within JSON: it gets an escape that JSON reads as the same text.
 */
export function withoutOrders(text: string): string {
  return text.replace(/^([^\S\n]*):(?=:)/gm, '$1: ').replace(/##(?=(vso)?\[)/g, '#\\u0023');
}
