import type { Process, Thread } from '../../programs/linux/tasks/tasks.ts';
import type { CodeStack, Waiter } from '../../sim/events.ts';
import { JavaStacks } from './java/java-stacks.ts';
import { NativeStacks } from './native-stacks.ts';
import { type Callers, type StackReader, UNKNOWN_CALLERS } from './stack-reader.ts';

/** What the names of callers have beside the functions of machine code. */
export interface Naming {
  readonly inlined: boolean;
  readonly java: boolean;
}

export const WHOLE_NAMES: Naming = { inlined: true, java: true };

/** Reads the stacks of any Linux program. Where Java has called the user's native code, that code is the inner part, and counts. */
export class Stacks implements StackReader {
  private readonly readers: readonly StackReader[];

  constructor({ inlined, java }: Naming = { inlined: false, java: true }) {
    this.readers = [new NativeStacks(inlined), ...(java ? [new JavaStacks()] : [])];
  }

  callersOf(thread: Thread): Callers {
    for (const reader of this.readers) {
      const callers = reader.callersOf(thread);
      if (callers.names.length > 0) return callers;
    }
    return UNKNOWN_CALLERS;
  }

  stackOf(thread: Thread): CodeStack {
    return this.firstFound((reader) => reader.stackOf(thread));
  }

  crashStackOf(thread: Thread): CodeStack {
    return this.firstFound((reader) => reader.crashStackOf(thread));
  }

  waitersIn(process: Process): readonly Waiter[] {
    return this.readers.flatMap((reader) => reader.waitersIn(process));
  }

  private firstFound(read: (reader: StackReader) => CodeStack): CodeStack {
    return this.readers.map(read).find(({ length }) => length > 0) ?? [];
  }
}
