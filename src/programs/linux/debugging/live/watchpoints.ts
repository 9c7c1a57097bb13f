/** Watchpoints in the debug registers of x86-64. */
import type { Tracee } from '../../tracing/tracee.ts';

export interface Watchpoint {
  readonly address: number;
  readonly length: number;
  /** Otherwise it is hit only when the value changes. */
  readonly seesReads: boolean;
}

const SLOTS = 4;
const [STATUS_REGISTER, CONTROL_REGISTER] = [6, 7];
/** The bits of a slot in the control register. */
const [ON_WRITE, ON_ACCESS] = [1, 3];
const LENGTH_BITS: Readonly<Record<number, number>> = { 1: 0, 2: 4, 4: 12, 8: 8 };

interface Slot {
  readonly owner: Watchpoint;
  readonly address: number;
  readonly length: number;
}

/** A register watches 1, 2, 4 or 8 aligned bytes. The list ends as soon as it is too long. */
function slotsOf(watchpoints: readonly Watchpoint[]): Slot[] {
  const slots: Slot[] = [];
  for (const owner of watchpoints) {
    const end = owner.address + owner.length;
    for (let address = owner.address; address < end && slots.length <= SLOTS;) {
      const length = [8, 4, 2].find((size) => address % size === 0 && address + size <= end) ?? 1;
      slots.push({ owner, address, length });
      address += length;
    }
  }
  return slots;
}

/** The debug registers of one thread. */
export class DebugRegisters {
  private readonly tracee: Tracee;
  private watchpoints: readonly Watchpoint[] = [];
  private slots: readonly Slot[] = [];

  constructor(tracee: Tracee) {
    this.tracee = tracee;
  }

  /** Returns whether the processor has taken them all. */
  load(watchpoints: readonly Watchpoint[]): boolean {
    const loaded = this.watchpoints;
    if (watchpoints.length === loaded.length && watchpoints.every((each, at) => each === loaded[at])) return true;
    const { control } = this.tracee;
    const slots = slotsOf(watchpoints);
    // Linux checks each new address against the length that its slot still has.
    control.setDebugRegister(CONTROL_REGISTER, 0);
    this.watchpoints = this.slots = [];
    if (slots.length > SLOTS) return false;
    let enabled = 0;
    for (const [at, { owner, address, length }] of slots.entries()) {
      if (control.setDebugRegister(at, address) < 0) return false;
      enabled |= (1 << (2 * at)) | (((owner.seesReads ? ON_ACCESS : ON_WRITE) | LENGTH_BITS[length]!) << (16 + 4 * at));
    }
    if (control.setDebugRegister(CONTROL_REGISTER, enabled >>> 0) < 0) return false;
    this.watchpoints = watchpoints;
    this.slots = slots;
    return true;
  }

  /** The watchpoints that the last instruction has triggered. To be called after a debug exception. */
  triggered(): Watchpoint[] {
    if (this.slots.length === 0) return [];
    const { control } = this.tracee;
    const status = control.debugRegister(STATUS_REGISTER);
    control.setDebugRegister(STATUS_REGISTER, 0);
    return this.slots.filter((_, at) => status & (1 << at)).map(({ owner }) => owner);
  }
}
