/** The traps at the first bytecodes of a JVM's own methods. Compiled code passes no trap, but a rare method stays interpreted. */
import { BytecodeTraps } from '../../../programs/linux/jvm/bytecode-traps.ts';
import { ACCESS, type JavaClass } from '../../../programs/linux/jvm/classes.ts';
import type { Jvm } from '../../../programs/linux/jvm/jvm.ts';
import { ifReadable } from '../../../programs/linux/jvm/tables.ts';
import type { OnHit, Thread } from '../../../programs/linux/tasks/tasks.ts';
import { REGISTER } from '../../../programs/linux/tracing/tracee.ts';
import { functionName, ownClassesOf } from '../java/own-classes.ts';

type OnEntry = (thread: Thread, name: string) => ReturnType<OnHit>;

export class JvmEntries {
  private readonly jvm: Jvm;
  private readonly onEntry: OnEntry;
  /** Undefined if the interpreter is not understood. */
  private readonly traps: BytecodeTraps | undefined;
  /** The own methods of the classes that have run, by the address of their first bytecode. */
  private readonly methods = new Map<number, string>();
  private wants: ((name: string) => boolean) | undefined;

  constructor(jvm: Jvm, onEntry: OnEntry) {
    const { process, tracee } = jvm.vm;
    this.jvm = jvm;
    this.onEntry = onEntry;
    this.traps = ifReadable(() => new BytecodeTraps(jvm, 'entries'));
    if (this.traps) process.breakpoints.set(tracee.memory, [this.traps.trapAt], (thread) => this.atBytecode(thread));
  }

  /** Without `wants`, the interpreter runs at its full speed again. */
  watch(wants: ((name: string) => boolean) | undefined): void {
    this.wants = wants;
    for (const [address, name] of this.methods) if (wants?.(name)) this.traps?.add(address);
    this.traps?.setActive(wants !== undefined);
  }

  private atBytecode(thread: Thread): ReturnType<OnHit> {
    const traps = this.traps!;
    const address = thread.tracee.get(REGISTER.r13);
    ifReadable(() => this.addMethodsOf(traps.takeNewClass(thread)));
    const name = this.methods.get(address);
    const answer = name === undefined ? 'pass' : this.onEntry(thread, name);
    if (typeof answer === 'number') return answer;
    if (answer === 'remove') traps.remove(address);
    thread.tracee.set(REGISTER.rip, traps.trapAt + 1);
    return 'pass';
  }

  private addMethodsOf(holder: JavaClass | undefined): void {
    const { vm, classes } = this.jvm;
    if (holder === undefined || ownClassesOf(vm.process).originOf(holder.name) !== 'own') return;
    for (const method of classes.methodsOf(holder)) {
      if (method.codeBytes === 0 || method.flags & ACCESS.bridge) continue;
      const name = functionName(holder.name, method.name);
      this.methods.set(method.codeAt, name);
      if (this.wants?.(name)) this.traps!.add(method.codeAt);
    }
  }
}
