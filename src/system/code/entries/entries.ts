/** Tells a listener when the services enter functions of their own code. A thread that is not held leaves no trace in the run. */
import type { Jvm } from '../../../programs/linux/jvm/jvm.ts';
import { jvmOf } from '../../../programs/linux/jvm/jvm.ts';
import type { CodeMapping, OnHit, Process, Thread } from '../../../programs/linux/tasks/tasks.ts';
import { entriesOf } from '../failpoints.ts';
import { type OwnBinary, ownBinaryIn } from '../own-binary.ts';
import { JvmEntries } from './jvm-entries.ts';

/** A fault comes between two events, so the thread stays at the entry until the next one. */
const UNTIL_FAULT_NS = 1_000;

export interface EntryListener {
  /** A function that it has once turned down is not reported again. */
  wants(name: string): boolean;
  /** Returns whether the thread is to stay there until the next event. */
  enters(host: number, name: string, thread: Thread): boolean;
}

export class Entries {
  private readonly processes: () => Process[];
  private readonly jvms = new WeakMap<Jvm, JvmEntries>();
  private listener: EntryListener | undefined;
  private observer: EntryListener | undefined;
  /** The breakpoints of an earlier generation are removed at their next hit. */
  private generation = 0;

  constructor(processes: () => Process[]) {
    this.processes = processes;
  }

  /** It takes the place of the former listener. */
  listen(listener: EntryListener | undefined): void {
    this.listener = listener;
    this.setBreakpoints();
  }

  /** An observer hears of entries beside the listener, and holds no thread. A further call sets its breakpoints again. */
  observe(observer: EntryListener): void {
    this.observer = observer;
    this.setBreakpoints();
  }

  private get wants(): ((name: string) => boolean) | undefined {
    const all = [this.listener ?? [], this.observer ?? []].flat();
    return all.length === 0 ? undefined : (name) => all.some((each) => each.wants(name));
  }

  private setBreakpoints(): void {
    const { wants } = this;
    this.generation++;
    for (const process of this.processes().filter(({ job }) => job.isAlive)) {
      const [thread] = process.threads;
      for (const code of wants === undefined ? [] : process.code) {
        const own = ownBinaryIn(thread!, code);
        if (own !== undefined) this.onCode(thread!, code, own);
      }
      const jvm = jvmOf(process);
      if (jvm === undefined) continue;
      if (this.jvms.has(jvm)) this.jvms.get(jvm)!.watch(wants);
      else this.onJvm(jvm);
    }
  }

  onCode(thread: Thread, code: CodeMapping, own: OwnBinary): void {
    const { wants, generation } = this;
    if (wants === undefined) return;
    const { addresses, names } = entriesOf(own, wants);
    own.watch(thread, code, addresses, (caller, index) =>
      generation === this.generation ? this.onEntry(caller, names[index]!) : 'remove',
    );
  }

  /** To be called before the user's code runs in a JVM. Further calls do nothing. */
  onJvm(jvm: Jvm): void {
    const { wants } = this;
    if (wants === undefined || this.jvms.has(jvm)) return;
    const entries = new JvmEntries(jvm, (thread, name) => this.onEntry(thread, [name]));
    this.jvms.set(jvm, entries);
    entries.watch(wants);
  }

  /** Inlined functions may begin at one address. */
  private onEntry(thread: Thread, names: readonly string[]): ReturnType<OnHit> {
    const { listener, observer } = this;
    const host = thread.process.job.surroundings.machine.id;
    const observed = names.filter((name) => observer?.wants(name));
    for (const name of observed) observer!.enters(host, name, thread);
    const wanted = names.filter((name) => listener?.wants(name));
    if (wanted.filter((name) => listener!.enters(host, name, thread)).length > 0) return UNTIL_FAULT_NS;
    return wanted.length + observed.length > 0 ? 'pass' : 'remove';
  }
}
