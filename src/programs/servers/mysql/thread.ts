/** The other end of preload/mysqld.c: one stepped thread of the real server. */
import { UserError } from '../../../plan/user-error.ts';
import type { Daemon, Link } from '../daemon.ts';
import { shortened } from '../sql/text.ts';
import { objectsOf } from './values.ts';
import { type Answer, answerIn, COMMAND, type Failure, NO_BYTES, packet, type Result } from './wire.ts';

const [ORDER_BYTES, REPORT_BYTES] = [24, 22];
const SLEEP = 1;
/** A statement of firedrill's own may meet a background thread, and is given so many milliseconds of real time to get past it. */
const NAPS_MAX = 10_000;

/** The time of a turn. A `seed` starts the numbers of `UUID()` and `RANDOM_BYTES()` anew. */
export interface Clock {
  readonly unixUs: number;
  /** On the monotonic clock, since the last turn of any thread. */
  readonly elapsedUs?: number;
  readonly seed?: number;
}

/** MySQL has rejected a statement of firedrill's own sessions. */
export class SqlError extends Error {
  readonly failure: Failure;

  constructor(failure: Failure) {
    super(failure.message);
    this.failure = failure;
  }
}

export class Thread {
  /** `waits anew` means that it has got further since its last report. */
  state: 'idle' | 'waits anew' | 'waits still' | 'ended' = 'ended';
  isSleeping = false;
  /** When its wait will time out by itself, or -1. */
  leftUs = -1;
  /** The `max_execution_time` of its statement, or 0. */
  limitUs = 0;
  /** The real server's number for the connection. No program sees it. */
  id = 0;
  private link: Link | undefined;

  get isWaiting(): boolean {
    return this.state === 'waits anew' || this.state === 'waits still';
  }

  /** Returns what the thread says first. */
  open(daemon: Daemon, socketName: string): Buffer {
    this.link = daemon.connect(socketName);
    return this.report(() => 'a login');
  }

  close(): void {
    this.link?.close();
    this.state = 'ended';
  }

  /** Gives it one whole command, or nothing to let it try again. Returns what it has sent when it stands still. */
  turn(input: Buffer, { unixUs, elapsedUs = 0, seed = 0 }: Clock, doing: () => string): Buffer {
    const order = Buffer.allocUnsafe(ORDER_BYTES + input.length);
    order.writeUInt32LE(input.length, 0);
    order.writeUInt32LE(seed, 4);
    order.writeBigInt64LE(BigInt(Math.floor(unixUs)), 8);
    order.writeBigInt64LE(BigInt(Math.floor(elapsedUs)), 16);
    input.copy(order, ORDER_BYTES);
    this.link!.write(order);
    return this.report(doing);
  }

  /** Runs statements of firedrill's own to their end. It throws an `SqlError` if one fails. */
  ask(sql: string, unixUs: number): Answer['results'] {
    const doing = (): string => shortened(sql.slice(0, 1_000));
    const output = [this.turn(packet(0, [COMMAND.query], sql), { unixUs }, doing)];
    for (let naps = 0; this.isWaiting; naps++) {
      if (naps > NAPS_MAX)
        throw new UserError(
          `mysql: this statement waits for a lock that a program holds: ${doing()}`,
          'read without locking, and let the programs release their tables',
        );
      if (this.isSleeping) unixUs += this.leftUs;
      else Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1);
      output.push(this.turn(NO_BYTES, { unixUs }, doing));
    }
    const { results, error } = answerIn(Buffer.concat(output));
    if (error !== undefined) throw new SqlError(error);
    return results;
  }

  private report(doing: () => string): Buffer {
    const pieces: Buffer[] = [];
    for (let size = 0, needed = Infinity; size < needed;) {
      pieces.push(Buffer.from(this.link!.read(doing)));
      size += pieces.at(-1)!.length;
      if (needed === Infinity && size >= 4) needed = REPORT_BYTES + Buffer.concat(pieces, 4).readUInt32LE(0);
    }
    const bytes = pieces.length === 1 ? pieces[0]! : Buffer.concat(pieces);
    this.state = STATES[String.fromCharCode(bytes[4]!)]!;
    this.isSleeping = bytes[5] === SLEEP;
    this.leftUs = Number(bytes.readBigInt64LE(6));
    this.limitUs = Number(bytes.readBigInt64LE(14));
    return bytes.subarray(REPORT_BYTES);
  }
}

const STATES: Readonly<Record<string, Thread['state']>> = { I: 'idle', W: 'waits anew', S: 'waits still', E: 'ended' };

/** The rows of the last statement that has returned any columns. */
export function rowsOf<Row = Record<string, unknown>>(results: readonly Result[]): Row[] {
  const last = results.findLast(({ columns }) => columns.length > 0);
  return last === undefined ? [] : (objectsOf(last) as Row[]);
}
