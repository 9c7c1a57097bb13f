/** The stored form of the rows that the view takes apart. Only this file writes and reads it, and it must not change. */

/** `unit` is the program, or its file and line. */
export const printedRow = (unit: string, line: string): string => `${unit}: prints ${line}`;

export function printedIn(row: string): string | undefined {
  return /^(?:\[\d+\] )?prints (.*)/s.exec(row.slice(row.indexOf(': ') + 2))?.[1];
}
