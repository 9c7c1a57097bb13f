import { fail, ints, LimitReached } from '../abi.ts';
import { newMemoryFile } from '../files/mapped-files.ts';
import type { LinuxHost } from '../host.ts';
import { struct, u32, type ValueOf } from '../struct.ts';
import type { MemoryFile } from '../tracing/memory-file.ts';
import { CQE, type Cqe, SETUP, SQE } from './layout.ts';

/** The start of the shared memory. The layout is our own, and programs learn it from `io_uring_setup`. */
// biome-ignore format: a table
const HEADER = struct({
  sqHead: u32, sqTail: u32, sqMask: u32, sqEntries: u32, sqFlags: u32, dropped: u32,
  cqHead: u32, cqTail: u32, cqMask: u32, cqEntries: u32, overflow: u32, cqFlags: u32,
}, 64);
type Field = keyof ValueOf<typeof HEADER>;

const OFF = { SQ_RING: 0, CQ_RING: 0x800_0000, SQES: 0x1000_0000 };
const SQ_NEED_WAKEUP = 1;
const SQ_CQ_OVERFLOW = 2;
const CQ_EVENTFD_DISABLED = 1;
const OVERFLOW_MAX = 1_000_000;

/** The queues of submissions and completions, in memory that the program maps. */
export class Queues {
  readonly memory: MemoryFile;
  readonly sqEntries: number;
  readonly cqEntries: number;
  private readonly host: LinuxHost;
  private readonly sqeBytes: number;
  private readonly cqeBytes: number;
  private readonly arrayAt: number;
  private readonly usualFlags: number;
  /** Completions for which the queue had no room. */
  private readonly overflow: Cqe[] = [];
  private sqHead = 0;
  private cqTail = 0;

  constructor(host: LinuxHost, sqEntries: number, cqEntries: number, setup: number) {
    this.host = host;
    this.sqEntries = sqEntries;
    this.cqEntries = cqEntries;
    this.sqeBytes = setup & SETUP.SQE128 ? 2 * SQE.size : SQE.size;
    this.cqeBytes = setup & SETUP.CQE32 ? 2 * CQE.size : CQE.size;
    this.arrayAt = HEADER.size + this.cqeBytes * cqEntries;
    // The kernel's polling thread is always asleep, so that each submission comes with a system call.
    this.usualFlags = setup & SETUP.SQPOLL ? SQ_NEED_WAKEUP : 0;
    this.memory = newMemoryFile(host.addon, OFF.SQES + this.sqeBytes * sqEntries);
    host.ringMemories.add(this.memory);
    const masks = { sqMask: sqEntries - 1, cqMask: cqEntries - 1 };
    this.write(0, HEADER.encode({ ...masks, sqEntries, cqEntries, sqFlags: this.usualFlags }));
  }

  /** The values of `io_sqring_offsets`, in their order. */
  get sqOffsets(): number[] {
    const { sqHead, sqTail, sqMask, sqEntries, sqFlags, dropped } = HEADER.offsetOf;
    return [sqHead, sqTail, sqMask, sqEntries, sqFlags, dropped, this.arrayAt];
  }

  /** The values of `io_cqring_offsets`, in their order. */
  get cqOffsets(): number[] {
    const { cqHead, cqTail, cqMask, cqEntries, overflow, cqFlags } = HEADER.offsetOf;
    return [cqHead, cqTail, cqMask, cqEntries, overflow, HEADER.size, cqFlags];
  }

  get submissions(): number {
    return Math.min(this.sqEntries, (this.get('sqTail') - this.sqHead) >>> 0);
  }

  get completions(): number {
    return Math.min(this.cqEntries, (this.cqTail - this.get('cqHead')) >>> 0);
  }

  get hasOverflow(): boolean {
    return this.overflow.length > 0;
  }

  get isFull(): boolean {
    return this.hasOverflow || this.completions === this.cqEntries;
  }

  get wantsEvents(): boolean {
    return !(this.get('cqFlags') & CQ_EVENTFD_DISABLED);
  }

  /** Where the part that a program maps at `offset` is in the real memory. */
  realOffset(offset: number): number {
    if (!Object.values(OFF).includes(offset)) fail('EINVAL');
    return offset === OFF.CQ_RING ? OFF.SQ_RING : offset;
  }

  /** The next entry. Undefined if its index is invalid. */
  take(): Buffer | undefined {
    const index = this.read(this.arrayAt + u32.size * (this.sqHead % this.sqEntries), u32.size).readUInt32LE(0);
    this.sqHead = (this.sqHead + 1) >>> 0;
    this.set('sqHead', this.sqHead);
    if (index < this.sqEntries) return this.read(OFF.SQES + this.sqeBytes * index, SQE.size);
    this.set('dropped', this.get('dropped') + 1);
    return undefined;
  }

  post(cqe: Cqe): void {
    if (!this.isFull) this.append(cqe);
    else if (this.overflow.push(cqe) <= OVERFLOW_MAX) this.set('sqFlags', this.usualFlags | SQ_CQ_OVERFLOW);
    else throw new LimitReached(`leaves more than ${OVERFLOW_MAX} completions of io_uring unread`);
  }

  flushOverflow(): void {
    if (!this.hasOverflow) return;
    for (const cqe of this.overflow.splice(0, this.cqEntries - this.completions)) this.append(cqe);
    if (!this.hasOverflow) this.set('sqFlags', this.usualFlags);
  }

  close(): void {
    if (this.host.ringMemories.delete(this.memory)) this.memory.close();
  }

  /** The number of a closed real descriptor may belong to another file by now. */
  private get isOpen(): boolean {
    return this.host.ringMemories.has(this.memory);
  }

  private append(cqe: Cqe): void {
    this.write(HEADER.size + this.cqeBytes * (this.cqTail % this.cqEntries), CQE.encode(cqe));
    this.cqTail = (this.cqTail + 1) >>> 0;
    this.set('cqTail', this.cqTail);
    this.host.ringCompletions.notify();
  }

  private get(field: Field): number {
    return this.read(HEADER.offsetOf[field], u32.size).readUInt32LE(0);
  }

  private set(field: Field, value: number): void {
    this.write(HEADER.offsetOf[field], ints(value));
  }

  private read(at: number, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length).fill(0);
    if (this.isOpen) this.memory.read(bytes, at);
    return bytes;
  }

  private write(at: number, bytes: Buffer): void {
    if (this.isOpen) this.memory.write(bytes, at);
  }
}
