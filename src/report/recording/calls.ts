import { PART_BYTES_MAX } from '../../campaign/storage/bundles/recording-file.ts';
import type { Part } from '../../campaign/storage/bundles/recording-form.ts';
import { IS_CI, withholdsText } from '../../plan/publishing/mode.ts';

const WITH_DATA =
  /^[^(]* (p?read(64)?|p?write(64)?|send\w*|recv\w*|getrandom|setsockopt|IORING_OP_(READ|WRITE|SEND|RECV)\w*)\(/;
/** Whether a line has the data or its address depends on the known secrets, so both become the same. */
const DATA = /(\(|, )(?:".*"(?:\.{3})?|0x[\da-f]+(?=, [^"]*$))/s;

/**
 * The line of a call as `strace -s 0` prints it. With `publishText` CI publishes recordings, and no masking can follow a secret
 * through a program's copies, encodings and reads of single bytes.
 */
export const withoutData = (line: string): string => (WITH_DATA.test(line) ? line.replace(DATA, '$1""...') : line);

/** The line of a call for the terminal. */
export const shownCall = (line: string): string => (IS_CI && withholdsText() ? withoutData(line) : line);

/** The system calls of a run. Of more than a recording can hold, it keeps the last. */
export class CallList {
  readonly kept: Part<'calls'> = { leftOut: 0, items: [] };
  private length = 0;

  readonly addGap = (fromUs: number): void => void (this.kept.gapsUs ??= []).push(fromUs);

  readonly add = (whole: string, atUs: number, host: number): void => {
    const { kept } = this;
    const line = withoutData(whole);
    kept.items.push([atUs, host, line]);
    this.length += line.length;
    if (this.length <= PART_BYTES_MAX) return;
    for (const [, , dropped] of kept.items.splice(0, Math.ceil(kept.items.length / 3))) {
      this.length -= dropped.length;
      kept.leftOut++;
    }
  };
}
