/** What a search has met. */
export class Tally {
  searches = 0;
  searchesWithMatch = 0;
  bytesSearched = 0;
  bytesPrinted = 0;
  lines = 0;
  matches = 0;

  add(other: Tally): void {
    for (const key of ['searches', 'searchesWithMatch', 'bytesSearched', 'bytesPrinted', 'lines', 'matches'] as const)
      this[key] += other[key];
  }

  /** For `--json`. */
  toJSON(): object {
    return {
      elapsed: NO_TIME,
      searches: this.searches,
      searches_with_match: this.searchesWithMatch,
      bytes_searched: this.bytesSearched,
      bytes_printed: this.bytesPrinted,
      matched_lines: this.lines,
      matches: this.matches,
    };
  }

  /** For `--stats`. */
  text(): string {
    return `
${this.matches} matches
${this.lines} matched lines
${this.searchesWithMatch} files contained matches
${this.searches} files searched
${this.bytesPrinted} bytes printed
${this.bytesSearched} bytes searched
0.000000 seconds spent searching
0.000000 seconds
`;
  }
}

/** A search takes no virtual time. */
export const NO_TIME = { secs: 0, nanos: 0, human: '0.000000s' } as const;

/** A line of `--json`. */
export const message = (type: string, data: object): string => `${JSON.stringify({ type, data })}\n`;
