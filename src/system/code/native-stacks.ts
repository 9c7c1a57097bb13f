/** The user's own functions on the stacks of machine code. */

import { shortFile, shortName } from '../../plan/own-code.ts';
import { ignoreUserError } from '../../plan/user-error.ts';
import { goroutineStacks, type StackFrame, stackOf } from '../../programs/linux/debugging/stacks.ts';
import { ignoreUnreadable } from '../../programs/linux/symbols/elf.ts';
import type { Process, Thread } from '../../programs/linux/tasks/tasks.ts';
import { lastAtMost } from '../../programs/linux/tracing/breakpoints.ts';
import type { CodeStack, Waiter } from '../../sim/events.ts';
import { CallerNames } from './callers.ts';
import { ownBinaryIn } from './own-binary.ts';
import { type Callers, FRAMES_MAX, type StackReader } from './stack-reader.ts';

/** The functions in which Go and Rust wait for a lock. */
const WAITS_FOR_LOCK = /Semacquire(RW)?Mutex|Mutex\)\.(R?Lock|lockSlow)|(lock|read|write)_contended|lock_\w*slow/;
const CALL_BYTES_MAX = 6;

function ownFrames(thread: Thread, frames: readonly StackFrame[]): CodeStack {
  return frames
    .flatMap(({ code, address }) => ownBinaryIn(thread, code)?.functionsAt(address) ?? [])
    .map(({ name, file, line }) => ({ name: shortName(name), source: file && `${shortFile(file)}:${line}` }))
    .slice(0, FRAMES_MAX);
}

function waitsForLock(thread: Thread, { code, binary, address }: StackFrame): boolean {
  if (WAITS_FOR_LOCK.test(binary.routineAt(address)?.name ?? '')) return true;
  // libc has no symbols, but the call into it is known. Go's places include channels, on which idle goroutines wait.
  const places = binary.isGo ? [] : (ownBinaryIn(thread, code)?.lockPlaces() ?? []);
  return address - (places[lastAtMost(places, address)] ?? -Infinity) < CALL_BYTES_MAX;
}

/** A trace can do without stacks if a tool is missing. The stack of a crash is a part of its name, so it cannot. */
const IGNORE = { trace: ignoreUserError, crash: ignoreUnreadable };
type Use = keyof typeof IGNORE;

export class NativeStacks implements StackReader {
  private readonly callers: CallerNames;
  private readonly broken = new Set<Use>();

  constructor(namesInlined: boolean) {
    this.callers = new CallerNames(namesInlined);
  }

  callersOf(thread: Thread): Callers {
    return this.callers.of(thread);
  }

  stackOf(thread: Thread): CodeStack {
    return this.read('trace', thread, () => ownFrames(thread, stackOf(thread)));
  }

  crashStackOf(thread: Thread): CodeStack {
    return this.read('crash', thread, () => ownFrames(thread, stackOf(thread)));
  }

  waitersIn({ threads, code }: Process): readonly Waiter[] {
    const [thread] = threads;
    if (thread === undefined) return [];
    return this.read('trace', thread, () => {
      const isGo = code.some((each) => ownBinaryIn(thread, each)?.binary.isGo);
      return (isGo ? goroutineStacks(thread) : [...threads].map(stackOf))
        .map((frames) => ({
          stack: ownFrames(thread, frames),
          isAtLock: frames.some((each) => waitsForLock(thread, each)),
        }))
        .filter(({ stack }) => stack.length > 0);
    });
  }

  /** A failure must still be explained where symbols cannot be read. */
  private read<Item>(use: Use, thread: Thread, items: () => readonly Item[]): readonly Item[] {
    if (this.broken.has(use) || !thread.process.code.some((code) => ownBinaryIn(thread, code))) return [];
    try {
      return items();
    } catch (error) {
      IGNORE[use](error);
      this.broken.add(use);
      thread.process.job.launch.note(`has no stacks in this trace, because ${(error as Error).message}`);
      return [];
    }
  }
}
