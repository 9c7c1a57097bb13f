import { PART_BYTES_MAX } from '../../campaign/bundles/recording-file.ts';
import type { Part } from '../../campaign/bundles/recording-form.ts';

/** The system calls of a run. Of more than a recording can hold, it keeps the last. */
export class CallList {
  readonly kept: Part<'calls'> = { leftOut: 0, items: [] };
  private length = 0;

  readonly add = (line: string, atUs: number, host: number): void => {
    const { kept } = this;
    kept.items.push([atUs, host, line]);
    this.length += line.length;
    if (this.length <= PART_BYTES_MAX) return;
    for (const [, , dropped] of kept.items.splice(0, Math.ceil(kept.items.length / 3))) {
      this.length -= dropped.length;
      kept.leftOut++;
    }
  };
}
