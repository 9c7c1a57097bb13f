import { toText } from '../../../../sim/byte-strings.ts';
import type { OpenFile } from '../../kernel/open-file.ts';
import type { Steps } from '../../kernel/process.ts';
import { Failure, WrongUse } from '../../language/leave.ts';
import { printError } from '../../language/notices.ts';
import { FolderHandle, openPath } from '../../language/open.ts';
import type { Shell } from '../../language/shell.ts';

/** The lines of several files, one after the other, with a look at whether another follows. */
export class SedInput {
  status = 0;
  path = '-';
  private readonly shell: Shell;
  private readonly paths: string[];
  private readonly end: string;
  private file: OpenFile | null = null;
  private ahead: { readonly text: string; readonly ended: boolean } | null | undefined;

  constructor(shell: Shell, paths: readonly string[], end: string) {
    this.shell = shell;
    this.paths = [...paths];
    this.end = end;
  }

  *next(): Steps<{ readonly text: string; readonly ended: boolean } | null> {
    const line = this.ahead === undefined ? yield* this.read() : this.ahead;
    this.ahead = undefined;
    return line;
  }

  *isLast(): Steps<boolean> {
    if (this.ahead === undefined) this.ahead = yield* this.read();
    return this.ahead === null;
  }

  /** Whether more is known to be there without waiting for it. */
  get isQuiet(): boolean {
    return this.ahead === undefined && this.file?.peek() === null;
  }

  close(): void {
    this.file?.release();
    this.file = null;
  }

  private *read(): Steps<{ readonly text: string; readonly ended: boolean } | null> {
    const { shell } = this;
    for (;;) {
      if (this.file === null && !(yield* this.open())) return null;
      const before = shell.files;
      shell.files = before.slice();
      shell.files[0] = this.file as OpenFile;
      const { text, end } = yield* shell.readRecord(this.end);
      shell.files = before;
      if (end !== 'end' || text !== '') return { text: toText(text), ended: end === 'delimiter' };
      this.close();
    }
  }

  private *open(): Steps<boolean> {
    for (let path = this.paths.shift(); path !== undefined; path = this.paths.shift()) {
      try {
        const file = path === '-' ? this.shell.files[0]?.hold() : openPath(this.shell, path, 'read');
        if (file === undefined) continue;
        if (file instanceof FolderHandle) throw new Failure(`${path}: Is a directory`, 4);
        this.file = file;
        this.path = path;
        return true;
      } catch (error) {
        if (!(error instanceof Failure) || error instanceof WrongUse) throw error;
        yield* printError(this.shell, `sed: can't read ${error.message}`);
        this.status = Math.max(2, error.code);
      }
    }
    return false;
  }
}
