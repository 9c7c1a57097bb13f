/** The files whose contents are one 64-bit number. */
import { fail, longBytes } from '../abi.ts';
import { type FineClock, IntervalTimer } from '../clock.ts';
import { OpenFile, POLL, WOULD_BLOCK } from './open-file.ts';

const COUNT_MAX = 2n ** 64n - 2n;

export class EventFile extends OpenFile {
  readonly name = 'anon_inode:[eventfd]';
  private count: bigint;
  private readonly isSemaphore: boolean;

  constructor(count: number, isSemaphore: boolean) {
    super();
    this.count = BigInt(count);
    this.isSemaphore = isSemaphore;
  }

  override poll(): number {
    return (this.count > 0n ? POLL.IN : 0) | (this.count < COUNT_MAX ? POLL.OUT : 0);
  }

  override read(length: number): Uint8Array | null {
    if (length < 8) fail('EINVAL');
    if (this.count === 0n) return null;
    const taken = this.isSemaphore ? 1n : this.count;
    this.count -= taken;
    this.changes.notify(POLL.OUT);
    return new Uint8Array(BigUint64Array.of(taken).buffer);
  }

  override write(bytes: Uint8Array): number {
    const added = bytes.length < 8 ? fail('EINVAL') : Buffer.from(bytes).readBigUInt64LE(0);
    if (added > COUNT_MAX) fail('EINVAL');
    if (this.count + added > COUNT_MAX) return WOULD_BLOCK;
    this.count += added;
    this.changes.notify(POLL.IN);
    return 8;
  }
}

export class TimerFile extends OpenFile {
  readonly name = 'anon_inode:[timerfd]';
  readonly timer: IntervalTimer;
  expiries = 0;

  constructor(clock: FineClock, clockId: number) {
    super();
    this.timer = new IntervalTimer(clock, clockId, (count) => {
      this.expiries += count;
      this.changes.notify(POLL.IN);
    });
  }

  override poll(): number {
    return this.expiries > 0 ? POLL.IN : 0;
  }

  override read(length: number): Uint8Array | null {
    const { expiries } = this;
    if (length < 8) fail('EINVAL');
    this.expiries = 0;
    return expiries === 0 ? null : longBytes(expiries);
  }

  protected override close(): void {
    this.timer.set(0);
  }
}
