/**
 * The traps at the places of one JVM, and how a Java thread sleeps at them. A held thread would block the garbage
 * collector, and with it all threads. So after each nap the thread goes through the interpreter's own entry for safepoints,
 * which leads back to the same bytecode.
 */
import { longBytes } from '../../../programs/linux/abi.ts';
import { BytecodeTraps } from '../../../programs/linux/jvm/bytecode-traps.ts';
import { codeOf, instructionAt, isCall } from '../../../programs/linux/jvm/bytecodes.ts';
import type { JavaClass } from '../../../programs/linux/jvm/classes.ts';
import { SLOT } from '../../../programs/linux/jvm/frames.ts';
import type { Jvm } from '../../../programs/linux/jvm/jvm.ts';
import { ifReadable } from '../../../programs/linux/jvm/tables.ts';
import type { OnHit, Thread } from '../../../programs/linux/tasks/tasks.ts';
import { REGISTER } from '../../../programs/linux/tracing/tracee.ts';
import { IN_CALLER, type JavaPlace, placesIn } from '../java/java-places.ts';
import { shownStack } from '../java/java-stacks.ts';
import { ownClassesOf } from '../java/own-classes.ts';
import type { NextNap } from './watched-code.ts';

/** The JDK's synchronized methods have the same entry as the user's, and each pass costs tens of microseconds. */
const ENTRIES_MAX = 50_000;
const CALL_BYTES_MAX = 5;

type Place = JavaPlace<ReturnType<typeof codeOf>[number]>;
type OnPass = (thread: Thread, place: Place) => 'pass' | 'remove' | NextNap;

interface Sleep {
  readonly place: Place;
  /** The bytecode before which the thread sleeps. */
  readonly address: number;
  readonly nextNap: NextNap;
  hasBegun?: true;
}

export class WatchedJvm {
  private readonly jvm: Jvm;
  private readonly traps: BytecodeTraps;
  private readonly onPass: OnPass;
  /** By the address and the name of a class. */
  private readonly ofClasses = new Map<string, readonly Place[]>();
  private readonly ofBytecodes = new Map<number, Place[]>();
  /** By the address of a synchronized method. */
  private readonly ofMethods = new Map<number, Place[]>();
  private readonly asleep = new Map<Thread, Sleep>();
  /** For each thread, the places after the synchronized methods that it is in, by the bytecodes to which they return. */
  private returns = new WeakMap<Thread, Map<number, Place>>();
  /** These threads have slept before a synchronized method, and now call it again. */
  private readonly woken = new WeakSet<Thread>();
  private entryAt: number | undefined;
  private entries = 0;
  private isWanted = false;

  constructor(jvm: Jvm, onPass: OnPass) {
    const { process, tracee } = jvm.vm;
    this.jvm = jvm;
    this.traps = new BytecodeTraps(jvm, 'sleeps');
    this.onPass = onPass;
    process.breakpoints.set(tracee.memory, [this.traps.trapAt], (thread) => this.atBytecode(thread));
  }

  /** Begins to watch all places, also those that earlier faults have given up. */
  watch(): void {
    this.traps.clear();
    this.ofBytecodes.clear();
    this.ofMethods.clear();
    this.returns = new WeakMap();
    this.entries = 0;
    for (const { address } of this.asleep.values()) this.traps.add(address);
    this.isWanted = true;
    this.traps.setActive(true);
  }

  /** The threads that sleep go on doing so. */
  stop(): void {
    this.isWanted = false;
    if (this.asleep.size === 0) this.traps.setActive(false);
  }

  private atBytecode(thread: Thread): ReturnType<OnHit> {
    const { tracee } = thread;
    const address = tracee.get(REGISTER.r13);
    const holder = ifReadable(() => this.traps.takeNewClass(thread));
    if (holder !== undefined && this.isWanted) ifReadable(() => this.addPlacesOf(holder));
    const sleep = this.asleep.get(thread) ?? (this.isWanted ? this.offerBytecode(thread, address) : undefined);
    const ns = sleep?.address === address ? this.nap(thread, sleep) : 0;
    if (ns > 0) return ns;
    this.release(address);
    tracee.set(REGISTER.rip, this.traps.trapAt + 1);
    return 'pass';
  }

  private addPlacesOf(holder: JavaClass): void {
    const { vm } = this.jvm;
    if (ownClassesOf(vm.process).originOf(holder.name) !== 'own') return;
    const key = `${holder.address} ${holder.name}`;
    if (!this.ofClasses.has(key)) this.ofClasses.set(key, placesIn(holder.name, codeOf(this.jvm, holder)));
    for (const place of this.ofClasses.get(key)!) {
      const { method, bci } = place;
      const [known, address] =
        bci === IN_CALLER ? [this.ofMethods, method.address] : [this.ofBytecodes, method.codeAt + bci];
      known.set(address, [...(known.get(address) ?? []), place]);
      if (bci !== IN_CALLER) this.traps.add(address);
      else if (this.entryAt === undefined) this.watchEntry(vm.follow(address, 'Method._i2i_entry'));
    }
  }

  private offerBytecode(thread: Thread, address: number): Sleep | undefined {
    const returns = this.returns.get(thread);
    const returned = returns?.get(address);
    returns?.delete(address);
    const sleep = returned && this.offer(thread, returned, address, this.ofMethods, returned.method.address);
    if (sleep !== undefined) return sleep;
    for (const place of this.ofBytecodes.get(address) ?? []) {
      const begun = this.offer(thread, place, address, this.ofBytecodes, address);
      if (begun !== undefined) return begun;
    }
    return undefined;
  }

  /** The place is one of those that `known` has under `key`. */
  private offer(thread: Thread, place: Place, address: number, known: Map<number, Place[]>, key: number) {
    const nextNap = this.onPass(thread, place);
    if (nextNap === 'remove') known.set(key, known.get(key)?.filter((each) => each !== place) ?? []);
    if (typeof nextNap === 'function') {
      this.asleep.set(thread, { place, address, nextNap });
      // If its fault was the last one that waited, the traps have just been stopped. Without them it would take only one nap.
      this.traps.setActive(true);
    }
    return this.asleep.get(thread);
  }

  private release(address: number): void {
    const isAwaited = (thread: Thread): boolean =>
      this.asleep.get(thread)?.address === address || this.returns.get(thread)?.has(address) === true;
    if (this.ofBytecodes.get(address)?.length || [...this.jvm.vm.process.threads].some(isAwaited)) return;
    this.traps.remove(address);
  }

  /** Returns 0 when the thread wakes up. */
  private nap(thread: Thread, sleep: Sleep): number {
    const { tracee } = thread;
    if (!sleep.hasBegun) this.note(thread, sleep.place, 'sleep');
    sleep.hasBegun = true;
    const ns = sleep.nextNap();
    if (ns === 0) {
      this.note(thread, sleep.place, 'wake');
      this.asleep.delete(thread);
      if (sleep.place.bci === IN_CALLER && sleep.place.operation === 'lock') this.woken.add(thread);
      if (!this.isWanted) this.stop();
      return 0;
    }
    thread.nextHoldNs = () => {
      thread.nextHoldNs = undefined;
      thread.isAtBreakpoint = false;
      tracee.set(REGISTER.rip, this.traps.detourOf(thread));
      return 0;
    };
    return ns;
  }

  private watchEntry(entry: number): void {
    const { vm, code } = this.jvm;
    if (!code.isInterpreter(entry)) return;
    this.entryAt = entry;
    vm.process.breakpoints.set(vm.tracee.memory, [entry], (thread) => {
      if (this.isWanted && ++this.entries <= ENTRIES_MAX) return ifReadable(() => this.atEntry(thread)) ?? 'pass';
      this.entryAt = undefined;
      this.woken.delete(thread);
      return 'remove';
    });
  }

  /** The thread is about to run an interpreted synchronized method, which has no frame yet. */
  private atEntry(thread: Thread): 'pass' {
    const { vm, code } = this.jvm;
    const { tracee } = thread;
    const [method, sp, frame] = [tracee.get(REGISTER.rbx), tracee.get(REGISTER.rsp), tracee.get(REGISTER.rbp)];
    const hasSlept = this.woken.delete(thread);
    const places = this.ofMethods.get(method) ?? [];
    if (places.length === 0 || !code.isInterpreter(vm.long(sp))) return 'pass';
    const address = vm.long(frame + SLOT.bytecode);
    const { opcode, next } = instructionAt(tracee.memory.peek(address, CALL_BYTES_MAX), 0);
    if (!isCall(opcode)) return 'pass';
    const [lock, unlock] = ['lock', 'unlock'].map((name) => places.find(({ operation }) => operation === name));
    // A caller that collects a profile has moved on in it, so it cannot make its call again.
    const canRepeat = !hasSlept && vm.long(frame + SLOT.profile) === 0;
    if (lock && canRepeat && this.offer(thread, lock, address, this.ofMethods, method)) {
      this.traps.add(address);
      this.undoCall(thread, address);
    } else if (unlock) {
      this.returns.set(thread, (this.returns.get(thread) ?? new Map()).set(address + next, unlock));
      this.traps.add(address + next);
    }
    return 'pass';
  }

  /** The arguments are still on the caller's stack. */
  private undoCall({ tracee }: Thread, address: number): void {
    tracee.memory.write(tracee.get(REGISTER.rbp) + SLOT.lastSp, longBytes(0));
    tracee.set(REGISTER.rsp, tracee.get(REGISTER.rsp) + 8);
    tracee.set(REGISTER.r13, address);
    tracee.set(REGISTER.rip, this.traps.interpreter.safepointEntry());
  }

  /** The step has the line of the operation, because the bytecode after it may belong to any line. */
  private note(thread: Thread, { method, bci, operation, operationBci }: Place, type: 'sleep' | 'wake'): void {
    const { steps } = thread.process.job;
    if (steps === undefined) return;
    const [top, ...callers] = this.jvm.stackOf(thread).frames;
    const own = { method: this.jvm.classes.methodAt(method.address), bci: operationBci };
    // After a synchronized method, the thread stands behind the call.
    const caller = top && bci === IN_CALLER ? [{ ...top, bci: top.bci - Number(operation === 'unlock') }] : [];
    steps.sleepsOrWakes(type, false, operation, shownStack(thread.process, [own, ...caller, ...callers]));
  }
}
