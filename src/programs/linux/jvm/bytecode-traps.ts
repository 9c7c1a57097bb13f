/**
 * Stops the threads of a JVM before chosen bytecodes, without the JVM's knowledge. A bytecode cannot be replaced by a
 * breakpoint, because the JVM itself reads it. So the interpreter's tables are made to lead through a filter
 * (filter-code.ts), which has a `nop` for a breakpoint of the processor. A thread passes that `nop`
 *   - before a bytecode of a class that has not been marked as known, which is how classes are found as they begin to run;
 *   - before a bytecode whose address has been added;
 *   - before each bytecode of a frame that lies at or above a chosen one.
 *
 * Sleeping threads, the entries of rare methods and a debugger each have a stage of their own. Compiled code passes no filter.
 *
 * The filter leaves no trace in a run. It lies in memory that programs do not see, it keeps all registers that are in use,
 * and a single step passes it as a whole (`step` in tracing/tracee.ts).
 */
import { LimitReached, longBytes, MAP, PROT } from '../abi.ts';
import type { Thread } from '../tasks/tasks.ts';
import { FILTER_AT } from '../tracing/space.ts';
import { REGISTER } from '../tracing/tracee.ts';
import type { JavaClass } from './classes.ts';
import {
  FILTER_BYTES,
  filterCode,
  HOME_SLOTS,
  lowestFrameOf,
  SET_SLOTS,
  setOf,
  TABLE_COPY_AT,
  tableCopy,
} from './filter-code.ts';
import { SLOT } from './frames.ts';
import { Interpreter, TABLE_BYTES } from './interpreter.ts';
import type { Jvm } from './jvm.ts';
import type { Vm } from './vm.ts';

/** A debugger comes last, so that it sees a bytecode once, however many naps a thread takes before it. */
const USERS = ['sleeps', 'entries', 'debugger'] as const;
/** No stack is so high. */
const NO_FRAME = 2 ** 62;
/** It keeps the slot of a removed address, so that searches go on past it. */
const REMOVED = 1;

function write(vm: Vm, address: number, bytes: Uint8Array): void {
  vm.tracee.control.write(address, bytes);
}

class Filter {
  readonly interpreter: Interpreter;
  readonly traps: readonly number[];
  private readonly vm: Vm;
  private readonly original: Buffer;
  private readonly users = new Set<object>();

  constructor({ vm, code }: Jvm) {
    this.vm = vm;
    this.interpreter = new Interpreter(vm, code);
    const { tables } = this.interpreter;
    const { bytes, traps } = filterCode();
    this.traps = traps;
    this.original = vm.bytes(tables[0], TABLE_BYTES);
    const [rights, flags] = [PROT.READ | PROT.WRITE | PROT.EXEC, MAP.PRIVATE | MAP.ANONYMOUS | MAP.FIXED];
    if (vm.tracee.perform('mmap', FILTER_AT, FILTER_BYTES, rights, flags, -1, 0) !== FILTER_AT)
      throw new LimitReached('could not get real memory for the traps in its Java code');
    write(vm, FILTER_AT, bytes);
    write(vm, TABLE_COPY_AT, tableCopy(this.original, tables[0]));
  }

  /** The filter makes the interpreter slower, so it is in the tables only while it has a user. */
  setUsed(user: object, isUsed: boolean): void {
    const wasUsed = this.users.size > 0;
    if (isUsed) this.users.add(user);
    else this.users.delete(user);
    if (wasUsed === this.users.size > 0) return;
    for (const table of this.interpreter.tables) write(this.vm, table, wasUsed ? this.original : filterCode().table);
  }
}

const filters = new WeakMap<Jvm, Filter>();

export class BytecodeTraps {
  /** Its user sets a breakpoint here. A thread that stands at it has the address of its next bytecode in r13. */
  readonly trapAt: number;
  readonly interpreter: Interpreter;
  private readonly jvm: Jvm;
  private readonly filter: Filter;
  private readonly stage: number;
  /** What the slots of the set have that are not free. */
  private readonly slots = new Map<number, number>();
  private readonly slotsOfAddresses = new Map<number, number>();
  private lowestFrame: number | undefined;

  /** Throws UnreadableJvm if the interpreter is not understood. */
  constructor(jvm: Jvm, user: (typeof USERS)[number]) {
    this.jvm = jvm;
    this.filter = filters.get(jvm) ?? new Filter(jvm);
    filters.set(jvm, this.filter);
    this.stage = USERS.indexOf(user);
    this.trapAt = this.filter.traps[this.stage]!;
    this.interpreter = this.filter.interpreter;
    this.trapFramesFrom();
  }

  setActive(isActive: boolean): void {
    this.filter.setUsed(this, isActive);
  }

  /** For a thread at the trap: the class of its method, unless that is known. It is known from now on. */
  takeNewClass({ tracee }: Thread): JavaClass | undefined {
    const { vm, classes } = this.jvm;
    const frame = tracee.get(REGISTER.rbp);
    const cache = vm.long(frame + SLOT.cache);
    if (this.slotsOfAddresses.has(cache)) return undefined;
    this.add(cache);
    this.jvm.refresh();
    return classes.methodAt(vm.long(frame + SLOT.method)).holder;
  }

  /** For a thread at the trap: where it lets a garbage collection happen, and then comes to the trap again. */
  detourOf({ tracee }: Thread): number {
    return this.interpreter.safepointEntry(tracee.get(REGISTER.r10) - TABLE_COPY_AT);
  }

  add(address: number): void {
    if (this.slotsOfAddresses.has(address)) return;
    let slot = address % HOME_SLOTS;
    while ((this.slots.get(slot) ?? REMOVED) !== REMOVED) slot++;
    // The last slot stays free, so that every search ends.
    if (slot >= SET_SLOTS - 1) throw new LimitReached('has too many classes and traps in its Java code');
    this.slotsOfAddresses.set(address, slot);
    this.fill(slot, address);
  }

  remove(address: number): void {
    const slot = this.slotsOfAddresses.get(address);
    if (this.slotsOfAddresses.delete(address)) this.fill(slot!, REMOVED);
  }

  /** Removes all addresses, and makes all classes unknown. */
  clear(): void {
    if (this.slots.size > 0) write(this.jvm.vm, setOf(this.stage), Buffer.alloc(8 * SET_SLOTS));
    this.slots.clear();
    this.slotsOfAddresses.clear();
  }

  /** This holds for whichever thread runs. 0 stands for all frames, and no argument for none. */
  trapFramesFrom(lowest = NO_FRAME): void {
    if (lowest !== this.lowestFrame) write(this.jvm.vm, lowestFrameOf(this.stage), longBytes(-lowest));
    this.lowestFrame = lowest;
  }

  private fill(slot: number, address: number): void {
    this.slots.set(slot, address);
    write(this.jvm.vm, setOf(this.stage) + 8 * slot, longBytes(-address));
  }
}
