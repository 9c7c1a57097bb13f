import type { JsonLines } from '../../kernel/json-lines.ts';
import { LimitReached } from '../abi.ts';
import { SeekableFile } from './open-file.ts';
import { madeUpStatus, type Status } from './status.ts';

/** TCGETS and TIOCGWINSZ, by which glibc and musl recognise a terminal, with the sizes of their answers. */
export const TERMINAL_QUESTIONS: ReadonlyMap<number, number> = new Map([
  [0x5401, 36],
  [0x5413, 8],
]);

/**
 * Passes on each line as it is written. It is not on the disk, so that no fault can lose a failed assertion or a state.
 * It poses as a terminal, because stdio and Python then keep no whole line in their buffers.
 */
export class LineFile extends SeekableFile {
  readonly name: string;
  private readonly lines: JsonLines;

  constructor(name: string, lines: JsonLines) {
    super();
    this.name = name;
    this.lines = lines;
  }

  readAt(): Uint8Array {
    return new Uint8Array(0);
  }

  override write(bytes: Uint8Array): number {
    const excess = this.lines.write(bytes, this.name);
    if (excess !== '') throw new LimitReached(excess);
    return bytes.length;
  }

  override writeAt(_offset: number, bytes: Uint8Array): number {
    return this.write(bytes);
  }

  override status(): Status {
    return madeUpStatus('device', this.name, 0o666);
  }
}
