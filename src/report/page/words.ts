/** A moment of a run: seconds with all six digits, so that two events of one millisecond differ. */
export function momentOf(us: number): string {
  return `${(us / 1_000_000).toFixed(6)} s`;
}

export function secondsOf(us: number): string {
  return `${(Math.floor(us / 1_000) / 1_000).toFixed(3)} s`;
}

/** Minutes and seconds with a tenth, as in `2:05.3`. */
export function clockOf(us: number): string {
  const tenths = Math.round(us / 100_000);
  return `${Math.floor(tenths / 600)}:${((tenths % 600) / 10).toFixed(1).padStart(4, '0')}`;
}

export function countOf(count: number, one: string, many = `${one}s`): string {
  return `${grouped(count)} ${count === 1 ? one : many}`;
}

export function sentenceOf(text: string): string {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

/** 1,234,567 */
export function grouped(count: number): string {
  return String(count).replace(/\B(?=(\d{3})+(?!\d))/g, ',');
}

/** True where every word of the search stands somewhere in the text, whatever the case. */
export function matches(search: string, text: string): boolean {
  const lower = text.toLowerCase();
  return search
    .toLowerCase()
    .split(/\s+/)
    .every((word) => lower.includes(word));
}
