/** The breakpoints at the places of one binary in one process, and how a goroutine or a thread sleeps at them. */
import { longBytes } from '../../../programs/linux/abi.ts';
import type { CodeMapping, OnHit, Thread } from '../../../programs/linux/tasks/tasks.ts';
import { REGISTER } from '../../../programs/linux/tracing/tracee.ts';
import type { OwnBinary } from '../own-binary.ts';
import type { SleepPlace } from './places.ts';

const GO_RESULTS = [REGISTER.rax, REGISTER.rbx, REGISTER.rcx];

/** A sleep is a series of short ones, so that an event can end it. This gives the next in nanoseconds, or 0 at the end. */
export type NextNap = () => number;

/** The answer `remove` says that no fault is interested in the place any more. */
type OnPass = (thread: Thread, place: SleepPlace) => 'pass' | 'remove' | NextNap;

interface Goroutine {
  readonly place: SleepPlace;
  readonly nextNap: NextNap;
  /** Its registers when it fell asleep. */
  readonly state: Buffer;
}

export class WatchedCode {
  private readonly own: OwnBinary;
  private readonly code: CodeMapping;
  private readonly onPass: OnPass;
  private readonly watched = new Set<SleepPlace>();
  /** By the address of the goroutine, which Go keeps in r14. */
  private readonly asleep = new Map<number, Goroutine>();

  constructor(own: OwnBinary, code: CodeMapping, onPass: OnPass) {
    this.own = own;
    this.code = code;
    this.onPass = onPass;
  }

  watch(thread: Thread, places: readonly SleepPlace[]): void {
    const { breakpoints } = thread.process;
    const added = places.filter((place) => !this.watched.has(place));
    if (added.length === 0) return;
    for (const place of added) this.watched.add(place);
    // A forked child inherits the breakpoints, but not this object.
    const onHit: OnHit = (caller, index) =>
      caller.process.breakpoints === breakpoints ? this.onHit(caller, added[index]!) : 'remove';
    const addresses = added.map(({ address }) => address);
    this.own.watch(thread, this.code, addresses, onHit);
    // A goroutine comes back to its place after each nap, which failpoints must not count.
    breakpoints.putNewestFirst();
  }

  private onHit(thread: Thread, place: SleepPlace): ReturnType<OnHit> {
    const { tracee } = thread;
    const id = tracee.get(REGISTER.r14);
    if (this.asleep.has(id)) return this.napInGo(thread, id);
    const answer = this.onPass(thread, place);
    if (answer === 'pass') return answer;
    if (answer === 'remove') return this.release(place);
    this.note(thread, place, 'sleep');
    if (!this.own.binary.isGo) return this.hold(thread, place, answer);
    this.asleep.set(id, { place, nextNap: answer, state: Buffer.from(tracee.state) });
    return this.napInGo(thread, id);
  }

  private release(place: SleepPlace): 'pass' | 'remove' {
    if ([...this.asleep.values()].some((each) => each.place === place)) return 'pass';
    this.watched.delete(place);
    return 'remove';
  }

  private hold(thread: Thread, place: SleepPlace, nextNap: NextNap): number {
    thread.nextHoldNs = () => {
      const ns = nextNap();
      if (ns > 0) return ns;
      thread.nextHoldNs = undefined;
      this.note(thread, place, 'wake');
      return 0;
    };
    return nextNap();
  }

  /**
   * A held thread would block Go's collector, and with it the whole program. So the goroutine calls `time.Sleep` and
   * returns to its place. To the runtime, it seems to be still in the call from which it has just returned.
   */
  private napInGo(thread: Thread, id: number): 'pass' {
    const { tracee } = thread;
    const { place, nextNap, state } = this.asleep.get(id)!;
    const ns = nextNap();
    if (ns === 0) {
      for (const register of GO_RESULTS) state.copy(tracee.state, 8 * register, 8 * register, 8 * register + 8);
      this.asleep.delete(id);
      this.note(thread, place, 'wake');
      return 'pass';
    }
    const [rip, rsp] = [tracee.get(REGISTER.rip), tracee.get(REGISTER.rsp) - 8];
    tracee.memory.write(rsp, longBytes(rip));
    tracee.set(REGISTER.rsp, rsp);
    tracee.set(REGISTER.rax, ns);
    tracee.set(REGISTER.rip, rip - place.address + this.own.sleepPlaces().goSleepAt!);
    return 'pass';
  }

  /** The stack is read at the operation, because the instruction after a call may belong to any line. */
  private note({ tracee, process }: Thread, place: SleepPlace, type: 'sleep' | 'wake'): void {
    const rip = tracee.get(REGISTER.rip);
    tracee.set(REGISTER.rip, rip - place.address + place.operationAt);
    process.job.steps?.sleepsOrWakes(type, this.own.binary.isGo, place.operation);
    tracee.set(REGISTER.rip, rip);
  }
}
