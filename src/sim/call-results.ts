/** Words of a row. Times are differences, which compress well. */
export const CALL_ROW = { afterUs: 0, host: 1, thread: 2, call: 3, result: 4, hashBefore: 5, words: 6 } as const;
const ROWS_MAX = 1 << 21;

/** The system calls of a run as numbers. They are cheap to keep for every run, and show where a second run has differed. */
export class CallResults {
  nameOf: (call: number) => string = (call) => `${call}`;
  private words = new Int32Array(0);
  private length = 0;
  private lastUs = 0;

  get rows(): Int32Array {
    return this.words.subarray(0, this.length);
  }

  /** `hash` is a word of the trace's hash before this call. */
  add(atUs: number, host: number, thread: number, call: number, result: number, hash: number): void {
    const at = this.length;
    if (at === this.words.length) {
      if (at >= ROWS_MAX * CALL_ROW.words) return;
      const larger = new Int32Array(Math.max(2 * at, 1_024 * CALL_ROW.words));
      larger.set(this.words);
      this.words = larger;
    }
    const { words } = this;
    words[at + CALL_ROW.afterUs] = atUs - this.lastUs;
    words[at + CALL_ROW.host] = host;
    words[at + CALL_ROW.thread] = thread;
    words[at + CALL_ROW.call] = call;
    words[at + CALL_ROW.result] = result;
    words[at + CALL_ROW.hashBefore] = hash & 0xff;
    this.length += CALL_ROW.words;
    this.lastUs = atUs;
  }
}
