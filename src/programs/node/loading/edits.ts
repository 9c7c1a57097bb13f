/** Changes to a text at positions that a parser found. Every line keeps its number. */
export class Edits {
  readonly text: string;
  private readonly changes: [start: number, end: number, replacement: string][] = [];

  constructor(text: string) {
    this.text = text;
  }

  replace(start: number, end: number, replacement: string): void {
    this.changes.push([start, end, replacement + this.text.slice(start, end).replace(/[^\n]/g, '')]);
  }

  /** Insertions at one position come out in the order in which they were made. */
  insert(at: number, addition: string): void {
    this.changes.push([at, at, addition]);
  }

  toString(): string {
    let [result, from] = ['', 0];
    for (const [start, end, replacement] of this.changes.sort(
      (left, right) => left[0] - right[0] || left[1] - right[1],
    )) {
      result += this.text.slice(from, start) + replacement;
      from = end;
    }
    return result + this.text.slice(from);
  }
}
