import { FileProblem } from './file-problem.ts';
import type { Kernel } from './kernel.ts';
import { Watched } from './process.ts';
import { SIGPIPE, Signalled } from './signals.ts';

/**
 * What a descriptor stands for. Everything that is read or written is bytes, as text with one character for each. Several
 * descriptors and processes may hold it; it is closed with the last.
 */
export abstract class OpenFile {
  /** Who waits for it to become readable or writable waits on this. */
  readonly changed: Watched = new Watched();
  private holders = 1;

  /** What can be read now; '' at the end, null when the reader has to wait. */
  abstract peek(): string | null;
  abstract skip(bytes: number): void;
  /** Takes what there is room for; answers how many bytes that was. */
  abstract write(bytes: string): number;
  protected close(): void {}

  /** Where what is written ends up. */
  get destination(): OpenFile {
    return this;
  }

  hold(): this {
    this.holders++;
    return this;
  }

  release(): void {
    if (--this.holders === 0) this.close();
  }
}

/** Bytes that a pipe holds before its writer waits (pipe(7)). */
const PIPE_BYTES = 65_536;

/** Bytes from one process to another. A named one waits for its other end instead of failing. */
export class Pipe {
  buffer = '';
  readers = 0;
  writers = 0;
  /** Whether a named pipe has had that end since it was last left by all. */
  hadReader = false;
  hadWriter = false;
  readonly changed = new Watched();
  readonly room: number;
  readonly named: boolean;
  readonly kernel: Kernel;

  constructor(kernel: Kernel, { room = PIPE_BYTES, named = false } = {}) {
    this.kernel = kernel;
    this.room = room;
    this.named = named;
  }

  wake(): void {
    this.kernel.wake(this.changed);
  }

  openReader(): OpenFile {
    this.readers++;
    this.hadReader = true;
    this.wake();
    return new PipeEnd(this, 'readers');
  }

  openWriter(): OpenFile {
    this.writers++;
    this.hadWriter = true;
    this.wake();
    return new PipeEnd(this, 'writers');
  }
}

export class PipeEnd extends OpenFile {
  override readonly changed: Watched;
  private readonly pipe: Pipe;
  private readonly side: 'readers' | 'writers';

  constructor(pipe: Pipe, side: 'readers' | 'writers') {
    super();
    this.changed = pipe.changed;
    this.pipe = pipe;
    this.side = side;
  }

  /** Whether it is a named pipe whose other end nobody has opened yet. */
  get isAlone(): boolean {
    return this.pipe.named && !(this.pipe.hadReader && this.pipe.hadWriter);
  }

  peek(): string | null {
    const { pipe } = this;
    if (pipe.buffer !== '') return pipe.buffer;
    return pipe.writers > 0 || (pipe.named && !pipe.hadWriter) ? null : '';
  }

  skip(bytes: number): void {
    this.pipe.buffer = this.pipe.buffer.slice(bytes);
    this.pipe.wake();
  }

  write(bytes: string): number {
    const { pipe } = this;
    if (pipe.readers === 0) {
      if (pipe.named && !pipe.hadReader) return 0;
      throw new Signalled(SIGPIPE);
    }
    const taken = Math.max(0, Math.min(bytes.length, pipe.room - pipe.buffer.length));
    if (taken === 0) return 0;
    pipe.buffer += taken === bytes.length ? bytes : bytes.slice(0, taken);
    pipe.wake();
    return taken;
  }

  protected override close(): void {
    const { pipe } = this;
    pipe[this.side]--;
    if (pipe.readers + pipe.writers === 0) pipe.hadReader = pipe.hadWriter = false;
    pipe.wake();
  }
}

/** Text to be read once: here-documents. */
export class TextInput extends OpenFile {
  private rest: string;

  constructor(bytes: string) {
    super();
    this.rest = bytes;
  }

  peek(): string {
    return this.rest;
  }

  skip(bytes: number): void {
    this.rest = this.rest.slice(bytes);
  }

  write(): number {
    throw new FileProblem('Bad file descriptor', 'write error');
  }
}

/** Gives what it is written to somebody outside, at once. */
export class Outlet extends OpenFile {
  private readonly take: (bytes: string) => void;

  constructor(take: (bytes: string) => void) {
    super();
    this.take = take;
  }

  peek(): string {
    return '';
  }

  skip(): void {}

  write(bytes: string): number {
    this.take(bytes);
    return bytes.length;
  }
}

/** /dev/null, /dev/zero and their kin: `fill` makes what is read. */
export class Device extends OpenFile {
  private readonly fill: () => string;

  constructor(fill: () => string = () => '') {
    super();
    this.fill = fill;
  }

  peek(): string {
    return this.fill();
  }

  skip(): void {}

  write(bytes: string): number {
    return bytes.length;
  }
}
