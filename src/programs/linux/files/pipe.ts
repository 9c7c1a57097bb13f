import { OutputMeter } from '../../kernel/output-meter.ts';
import { ERRNO, LimitReached } from '../abi.ts';
import { ByteQueue } from './byte-queue.ts';
import { FLAG, OpenFile, POLL, WOULD_BLOCK } from './open-file.ts';
import { madeUpStatus, type Status } from './status.ts';

/** PIPE_BUF: a write of up to so many bytes is never split. */
const ATOMIC_BYTES = 4_096;

export class Pipe {
  readonly name: string;
  readonly bytes = new ByteQueue();
  readonly readers = new Set<OpenFile>();
  readonly writers = new Set<OpenFile>();
  capacity = 65_536;
  /** How often each end has been opened. A named pipe that is being opened waits for this to grow. */
  readonly openings = { readers: 0, writers: 0 };

  constructor(id: number) {
    this.name = `pipe:[${id}]`;
  }
}

function notify(ends: ReadonlySet<OpenFile>, events: number): void {
  for (const end of ends) end.changes.notify(events);
}

export class PipeEnd extends OpenFile {
  readonly name: string;
  readonly pipe: Pipe;

  constructor(pipe: Pipe, flags: number) {
    super();
    this.name = pipe.name;
    this.pipe = pipe;
    this.flags = flags;
    pipe.openings.readers += Number(this.isReadable);
    pipe.openings.writers += Number(this.isWritable);
    notify(pipe.readers, 0);
    notify(pipe.writers, 0);
    if (this.isReadable) pipe.readers.add(this);
    if (this.isWritable) pipe.writers.add(this);
  }

  override poll(): number {
    const { bytes, capacity, readers, writers, openings } = this.pipe;
    const reading = (bytes.length > 0 ? POLL.IN : 0) | (writers.size === 0 && openings.writers > 0 ? POLL.HUP : 0);
    const writing = (capacity - bytes.length >= ATOMIC_BYTES ? POLL.OUT : 0) | (readers.size === 0 ? POLL.ERR : 0);
    return (this.isReadable ? reading : 0) | (this.isWritable ? writing : 0);
  }

  override read(length: number): Uint8Array | null {
    const { bytes, writers, capacity } = this.pipe;
    if (bytes.length === 0 && writers.size > 0 && length > 0) return null;
    if (capacity - bytes.length < ATOMIC_BYTES) notify(writers, POLL.OUT);
    return bytes.take(length);
  }

  override write(given: Uint8Array): number {
    const { bytes, capacity, readers } = this.pipe;
    if (given.length === 0) return 0;
    if (readers.size === 0) return -ERRNO.EPIPE;
    const count = Math.min(given.length, capacity - bytes.length);
    if (count < Math.min(given.length, ATOMIC_BYTES)) return WOULD_BLOCK;
    bytes.push(given.subarray(0, count));
    notify(readers, POLL.IN);
    return count;
  }

  override unreadBytes(): number {
    return this.pipe.bytes.length;
  }

  override status(): Status {
    return madeUpStatus('pipe', this.name, 0o600);
  }

  protected override close(): void {
    const { readers, writers } = this.pipe;
    if (readers.delete(this) && readers.size === 0) notify(writers, POLL.ERR);
    if (writers.delete(this) && writers.size === 0) notify(readers, POLL.HUP);
  }
}

/** The standard output or error of a program: a pipe whose reader is outside and never falls behind. */
export class Output extends OpenFile {
  readonly name: string;
  private readonly meter = new OutputMeter();
  private readonly take: (bytes: Uint8Array) => void;

  constructor(id: number, take: (bytes: Uint8Array) => void) {
    super();
    this.name = `pipe:[${id}]`;
    this.flags = FLAG.O_WRONLY;
    this.take = take;
  }

  override poll(): number {
    return POLL.OUT;
  }

  override write(bytes: Uint8Array): number {
    const excess = this.meter.add(
      bytes.length,
      Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).lastIndexOf('\n'),
    );
    if (excess !== '') throw new LimitReached(excess);
    this.take(bytes);
    return bytes.length;
  }

  override status(): Status {
    return madeUpStatus('pipe', this.name, 0o600);
  }
}
