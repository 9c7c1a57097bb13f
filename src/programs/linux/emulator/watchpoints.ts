/**
 * QEMU 7.2 raises two debug exceptions when a single step hits a watchpoint, and the kernel never recovers from the second one.
 * So watchpoints are turned off for a step, and their bytes are compared. That cannot show a read, so those are refused.
 */
import { ERRNO } from '../abi.ts';
import { filled, type Link } from './link.ts';

const SLOTS = [0, 1, 2, 3];
const [STATUS_REGISTER, CONTROL_REGISTER] = [6, 7];
/** The bits of all slots in the control register that make them see reads too. */
const SEES_READS = 0x2222_0000;
/** By the two bits for the length of a slot. */
const LENGTHS = [1, 2, 8, 4];

export class Watchpoints {
  private readonly link: Link;
  /** By pid, what has been written to its debug registers. */
  private readonly registers = new Map<number, number[]>();
  /** The bits of the slots that the last step has changed. */
  private hits = 0;

  constructor(link: Link) {
    this.link = link;
  }

  debugRegister(pid: number, index: number, value: number, writes: number): number {
    if (writes && index === CONTROL_REGISTER && value & SEES_READS) return -ERRNO.EINVAL;
    const result = this.link.ask('debugRegister', pid, index, value, writes);
    if (result < 0) return result;
    if (!writes) return index === STATUS_REGISTER ? (result | this.hits) >>> 0 : result;
    if (index === STATUS_REGISTER) this.hits = 0;
    if (!this.registers.has(pid)) this.registers.set(pid, []);
    this.registers.get(pid)![index] = value;
    return result;
  }

  /** Returns the result of `resume`. */
  around(pid: number, isOneStep: number, resume: () => number): number {
    const registers = this.registers.get(pid) ?? [];
    const control = registers[CONTROL_REGISTER] ?? 0;
    this.hits = 0;
    if (!isOneStep || control === 0) return resume();
    const slots = SLOTS.filter((slot) => control & (1 << (2 * slot)));
    const bytesOf = (slot: number): Buffer => {
      const bytes = Buffer.alloc(LENGTHS[(control >>> (18 + 4 * slot)) & 3]!);
      this.link.ask('copy', pid, registers[slot]!, filled(bytes), bytes.length, 0);
      return bytes;
    };
    const before = slots.map(bytesOf);
    this.link.tell('debugRegister', [pid, CONTROL_REGISTER, 0, 1]);
    const stop = resume();
    this.link.tell('debugRegister', [pid, CONTROL_REGISTER, control, 1]);
    for (const [at, slot] of slots.entries()) if (!bytesOf(slot).equals(before[at]!)) this.hits |= 1 << slot;
    return stop;
  }

  forget(pid: number): void {
    this.registers.delete(pid);
  }
}
