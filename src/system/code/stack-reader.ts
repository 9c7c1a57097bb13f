/** What firedrill asks about the stack of a thread. native-stacks.ts and java/java-stacks.ts answer it. */
import type { Process, Thread } from '../../programs/linux/tasks/tasks.ts';
import type { CodeStack, Waiter } from '../../sim/events.ts';

/** A step shows so many functions. */
export const FRAMES_MAX = 6;

export interface Callers {
  /** The innermost comes first. Standard libraries are left out. */
  readonly names: readonly string[];
  /** By name: the functions that the compiler has inlined into it at this call, the innermost first. */
  readonly inlined: ReadonlyMap<string, readonly string[]>;
  /** False if the call was made by code without names, such as a stripped library. */
  readonly areKnown: boolean;
}

export const UNKNOWN_CALLERS: Callers = { names: [], inlined: new Map(), areKnown: false };

/** A reader finds nothing in a program that is not of its kind. */
export interface StackReader {
  /** The functions that have led to a system call, by names that outlast a new build. Equal stacks give the same object. */
  callersOf(thread: Thread): Callers;
  /** The user's own functions with their lines, for a recorded trace. */
  stackOf(thread: Thread): CodeStack;
  /** The same for a thread that is crashing or exits with an error. */
  crashStackOf(thread: Thread): CodeStack;
  /** The threads, or in Go the goroutines, that are in the user's code. */
  waitersIn(process: Process): readonly Waiter[];
}
