/** A cell as printf's `%*s` pads it: to the right end of `width`, to the left one when that is negative. */
export function padded(text: string | number, width: number): string {
  return width < 0 ? String(text).padEnd(-width) : String(text).padStart(width);
}

/** printf's `%*.*f`. */
export function fixed(value: number, width: number, decimals: number): string {
  return value.toFixed(decimals).padStart(width);
}

/** Length of the longest cell of a column. */
export function widthOf(rows: readonly (readonly string[])[], column: number): number {
  return Math.max(...rows.map((row) => row[column]?.length ?? 0));
}

/** Rows as Go's tabwriter sets them for kubectl and docker: three spaces apart, columns at least `widthMin` wide. */
export function tabbed(rows: readonly (readonly string[])[], widthMin: number): string {
  const cell = (text: string, column: number, row: readonly string[]): string =>
    column === row.length - 1 ? text : text.padEnd(Math.max(widthMin, widthOf(rows, column) + 3));
  return rows.map((row) => `${row.map(cell).join('')}\n`).join('');
}

/** As procps cuts what does not fit. */
export function clipped(text: string, width: number): string {
  return text.length > width ? `${text.slice(0, Math.max(0, width - 1))}+` : text;
}

/** Order of numbers, or of texts as in the C locale. */
export function ascending<Value extends string | number>(left: Value, right: Value): number {
  return Number(left > right) - Number(left < right);
}
