import { linesOf, toBytes } from '../../../sim/byte-strings.ts';
import { OpenFile } from '../kernel/open-file.ts';

/**
 * The input of a shell that reads its script from there: a command that reads, `ssh` above all, takes the lines behind it,
 * and they do not run.
 */
export class ScriptInput extends OpenFile {
  readonly text: string;
  private readonly lines: string[];
  /** Index of the first line that nobody has read. */
  private next = 0;
  private readonly taken = new Set<number>();

  constructor(text: string) {
    super();
    this.text = text;
    this.lines = linesOf(toBytes(text));
  }

  /** Whether the statement of `line` is still there for the shell, which then has read up to `nextLine`. */
  offers(line: number, nextLine: number): boolean {
    this.next = Math.max(this.next, nextLine - 1);
    return !this.taken.has(line - 1);
  }

  peek(): string {
    return this.lines.slice(this.next).join('');
  }

  skip(bytes: number): void {
    for (let left = bytes; left > 0; left -= this.lines[this.next++]?.length ?? left) this.taken.add(this.next);
  }

  write(bytes: string): number {
    return bytes.length;
  }
}
