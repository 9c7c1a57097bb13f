import { StringDecoder } from 'node:string_decoder';
import { attempt } from '../../../plan/attempt.ts';
import { LimitReached } from '../abi.ts';
import { SeekableFile } from '../files/open-file.ts';
import { madeUpStatus, type Status } from '../files/status.ts';
import { parseSdkJson } from './sdk-json.ts';

const FOLDER = '/dev/antithesis';
export const ASSERTION_PATH = `${FOLDER}/sdk.jsonl`;
/** The SDKs of Antithesis read the first variable. The second is for programs that write the lines themselves. */
export const ASSERTION_VARIABLES = { ANTITHESIS_SDK_LOCAL_OUTPUT: ASSERTION_PATH, ANTITHESIS_OUTPUT_DIR: FOLDER };
const LINE_LENGTH_MAX = 16 << 20;

/** TCGETS and TIOCGWINSZ, by which glibc and musl recognise a terminal, with the sizes of their answers. */
export const TERMINAL_QUESTIONS: ReadonlyMap<number, number> = new Map([
  [0x5401, 36],
  [0x5413, 8],
]);

/**
 * Passes on each line as it is written. It is not on the disk, so that no fault can lose a failed assertion.
 * It poses as a terminal, because stdio and Python then keep no whole line in their buffers.
 */
export class AssertionFile extends SeekableFile {
  readonly name = ASSERTION_PATH;
  private readonly onLine: (line: string) => void;
  private readonly decoder = new StringDecoder();
  private rest = '';

  constructor(onLine: (line: string) => void) {
    super();
    this.onLine = onLine;
  }

  readAt(): Uint8Array {
    return new Uint8Array(0);
  }

  override write(bytes: Uint8Array): number {
    const lines = (this.rest + this.decoder.write(Buffer.from(bytes))).split('\n');
    // Some SDKs write the newline by itself, and a crash may come before it.
    this.rest = isWhole(lines.at(-1)!) ? '' : lines.pop()!;
    if (this.rest.length > LINE_LENGTH_MAX) throw new LimitReached(`writes a line of more than 16 MiB to ${this.name}`);
    for (const line of lines) if (line.trim() !== '') this.onLine(line);
    return bytes.length;
  }

  override writeAt(_offset: number, bytes: Uint8Array): number {
    return this.write(bytes);
  }

  override status(): Status {
    return madeUpStatus('device', this.name, 0o666);
  }
}

function isWhole(text: string): boolean {
  return attempt(() => text.endsWith('}') && Boolean(parseSdkJson(text)), false);
}
