/** A run keeps all lines in memory, and a string of JavaScript cannot have 512 Mi characters. */
const LINE_MIB_MAX = 64;
const TOTAL_MIB_MAX = 500;

/** Counts what a program writes to its standard output or error. */
export class OutputMeter {
  private total = 0;
  private unfinished = 0;

  /** Returns the limit that this piece passes, or ''. `lastLineFeed` is an index into the piece, or -1. */
  add(length: number, lastLineFeed: number): string {
    this.total += length;
    this.unfinished = lastLineFeed < 0 ? this.unfinished + length : length - lastLineFeed - 1;
    if (this.unfinished > LINE_MIB_MAX << 20) return `prints a line of more than ${LINE_MIB_MAX} MiB`;
    return this.total > TOTAL_MIB_MAX << 20 ? `prints more than ${TOTAL_MIB_MAX} MiB` : '';
  }
}
