/** The user's own methods on the stacks of a JVM. Whether a frame is interpreted, compiled or inlined changes nothing here. */
import { isEnteringMonitor } from '../../../programs/linux/jvm/bytecodes.ts';
import { ACCESS, lineAt } from '../../../programs/linux/jvm/classes.ts';
import type { JavaFrame } from '../../../programs/linux/jvm/frames.ts';
import { jvmOf } from '../../../programs/linux/jvm/jvm.ts';
import type { Process, Thread } from '../../../programs/linux/tasks/tasks.ts';
import { CALL_NUMBERS } from '../../../programs/linux/tracing/call-names.ts';
import type { CodeStack, Waiter } from '../../../sim/events.ts';
import { type Callers, FRAMES_MAX, type StackReader, UNKNOWN_CALLERS } from '../stack-reader.ts';
import { functionName, type Origin, ownClassesOf } from './own-classes.ts';

const EXIT_GROUP = CALL_NUMBERS.get('exit_group');
const LOCKS = /^java\.util\.concurrent\.locks\.(Reentrant|Stamped)/;

type Frame = Pick<JavaFrame, 'method' | 'bci'>;

/** Compilers add bridges and accessors, which only call the method that the source has. */
function originOf(process: Process, { method: { holder, name, flags } }: Frame): Origin {
  const isAdded = (flags & ACCESS.bridge) !== 0 || name.startsWith('access$');
  return isAdded ? 'runtime' : ownClassesOf(process).originOf(holder.name);
}

const framesFrom = (origin: Origin, process: Process, frames: readonly Frame[]): Frame[] =>
  frames.filter((frame) => originOf(process, frame) === origin);

/** A library's own thread has no frame of the user's, and then those of the library say what it does. */
function tellingFrames(process: Process, frames: readonly Frame[]): Frame[] {
  const own = framesFrom('own', process, frames);
  return own.length > 0 ? own : framesFrom('library', process, frames);
}

function nameOf({ method: { holder, name } }: Frame): string {
  return functionName(holder.name.slice(holder.name.lastIndexOf('.') + 1), name);
}

function sourceOf({ method: { holder, lines }, bci }: Frame): string {
  const line = lineAt(lines, bci);
  return holder.file === '' || line < 0 ? '' : `${holder.file}:${line}`;
}

/** The frames as a step shows them. */
export function shownStack(process: Process, frames: readonly Frame[]): CodeStack {
  return tellingFrames(process, frames)
    .slice(0, FRAMES_MAX)
    .map((frame) => ({ name: nameOf(frame), source: sourceOf(frame) }));
}

const framesOf = (thread: Thread): readonly JavaFrame[] => jvmOf(thread.process)?.stackOf(thread).frames ?? [];

function waitsForLock(thread: Thread, frames: readonly JavaFrame[]): boolean {
  const top = frames[0]!;
  if (top.method.flags & ACCESS.native) return frames.some(({ method }) => LOCKS.test(method.holder.name));
  // A thread at a breakpoint sleeps.
  return !thread.isAtBreakpoint && isEnteringMonitor(jvmOf(thread.process)!, top);
}

export class JavaStacks implements StackReader {
  private readonly callers = new Map<string, Callers>();

  /** Only a whole stack gives the same names at each pass. */
  callersOf(thread: Thread): Callers {
    const { process } = thread;
    const stack = jvmOf(process)?.stackOf(thread);
    if (!stack?.isWhole) return UNKNOWN_CALLERS;
    const frames = tellingFrames(process, stack.frames);
    const [first] = frames;
    if (first === undefined) return UNKNOWN_CALLERS;
    // A set makes all depths of a recursion alike.
    const names = [...new Set(frames.map(nameOf))];
    // A library or a native method may make many different calls for one of these.
    const innermost = stack.frames.find((frame) => originOf(process, frame) !== 'runtime');
    const areKnown = innermost === first && (first.method.flags & ACCESS.native) === 0;
    const key = `${areKnown} ${names.join(' ')}`;
    if (!this.callers.has(key)) this.callers.set(key, { names, inlined: UNKNOWN_CALLERS.inlined, areKnown });
    return this.callers.get(key)!;
  }

  stackOf(thread: Thread): CodeStack {
    return shownStack(thread.process, framesOf(thread));
  }

  /**
   * The JVM prints the stack of an uncaught exception itself, and handles many signals that are no crashes. So only an exit
   * has a stack here. A thread of the JVM's own carries it out for the one that has asked for it.
   */
  crashStackOf({ process, call }: Thread): CodeStack {
    if (call !== EXIT_GROUP) return [];
    const halting = [...process.threads].map(framesOf).find(([frame]) => frame?.method.name === 'halt0');
    return shownStack(process, halting ?? []);
  }

  waitersIn(process: Process): readonly Waiter[] {
    return [...process.threads].flatMap((thread) => {
      const frames = framesOf(thread);
      const stack = shownStack(process, framesFrom('own', process, frames));
      return stack.length === 0 ? [] : [{ stack, isAtLock: waitsForLock(thread, frames) }];
    });
  }
}
