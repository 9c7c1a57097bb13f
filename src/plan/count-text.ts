/** "1 run", "2 runs". */
export function countText(count: number, one: string, several = `${one}s`): string {
  return `${count} ${count === 1 ? one : several}`;
}

/** "a", "a and b", "a, b and c". */
export function listText(items: readonly string[]): string {
  return items.length <= 1 ? (items[0] ?? '') : `${items.slice(0, -1).join(', ')} and ${items.at(-1)}`;
}

/** "a, b", or "a, b and 3 more" if there are more than `most`. */
export function fewText(items: readonly string[], most: number): string {
  return items.slice(0, most).join(', ') + (items.length > most ? ` and ${items.length - most} more` : '');
}

/** The first so many characters, and three dots if there were more. */
export function beginningText(text: string, length: number): string {
  return text.length > length ? `${text.slice(0, length)}...` : text;
}
