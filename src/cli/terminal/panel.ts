/** The progress on a terminal: a few lines below everything that has been printed, which are replaced in place. */

const ERASE_BELOW = '\r\x1b[J';
/** A line that wraps would make the panel higher than it has counted. */
const [WRAP_OFF, WRAP_ON] = ['\x1b[?7l', '\x1b[?7h'];
const up = (rows: number): string => (rows === 0 ? '' : `\x1b[${rows}A`);

/**
 * It draws at once, because a run in this process lets no timer through. The cursor waits at the panel's beginning, so that
 * a write which goes past it can neither leave old lines above it nor be erased in their place.
 */
export class Panel {
  private readonly write: (text: string) => void;
  private readonly rows: () => number;
  private lines: readonly string[] = [];
  private isDrawn = false;
  /** The last text has not ended its line, as a question does. */
  private isInLine = false;

  constructor(write: (text: string) => void, rows: () => number) {
    this.write = write;
    this.rows = rows;
  }

  /** The lines must hold no control characters. With none, the panel goes away. */
  show(lines: readonly string[]): void {
    this.lines = lines;
    const shown = this.isInLine ? [] : lines.slice(0, this.rows() - 1);
    const erasure = this.isDrawn ? ERASE_BELOW : '';
    this.isDrawn = shown.length > 0;
    const drawing = this.isDrawn ? `${WRAP_OFF}${shown.join('\n')}${WRAP_ON}\r${up(shown.length - 1)}` : '';
    if (erasure + drawing !== '') this.write(erasure + drawing);
  }

  /** Has `write` put a text on the same terminal, above the panel. */
  printAbove(text: string, write: (text: string) => void): void {
    const { lines } = this;
    this.show([]);
    write(text);
    if (text !== '') this.isInLine = !text.endsWith('\n');
    this.show(lines);
  }
}
