/** The user's own functions on the stacks of a Linux program. Only recorded runs and crashes ask for them. */

import { shortFile, shortName } from '../../plan/own-code.ts';
import { ignoreUserError } from '../../plan/user-error.ts';
import { goroutineStacks, type StackFrame, stackOf } from '../../programs/linux/debugging/stacks.ts';
import { ignoreUnreadable } from '../../programs/linux/symbols/elf.ts';
import type { Process, Thread } from '../../programs/linux/tasks/tasks.ts';
import { lastAtMost } from '../../programs/linux/tracing/breakpoints.ts';
import type { CodeStack, Waiter } from '../../sim/events.ts';
import { ownBinaryIn } from './own-binary.ts';

const FRAMES_MAX = 6;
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

export class OwnStacks {
  private isBroken = false;
  private readonly ignore: (error: unknown) => void;

  /** A trace can do without stacks if a tool is missing. The stack of a crash is a part of its name, so it cannot. */
  constructor(use: 'trace' | 'crash') {
    this.ignore = use === 'trace' ? ignoreUserError : ignoreUnreadable;
  }

  of(thread: Thread): CodeStack {
    return this.read(thread, () => ownFrames(thread, stackOf(thread)));
  }

  /** The threads, or in Go the goroutines, that are in the user's code. */
  waitersIn({ threads, code }: Process): readonly Waiter[] {
    const [thread] = threads;
    if (thread === undefined) return [];
    return this.read(thread, () => {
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
  private read<Item>(thread: Thread, items: () => readonly Item[]): readonly Item[] {
    if (this.isBroken || !thread.process.code.some((code) => ownBinaryIn(thread, code))) return [];
    try {
      return items();
    } catch (error) {
      this.ignore(error);
      this.isBroken = true;
      thread.process.job.launch.note(`has no stacks in this trace, because ${(error as Error).message}`);
      return [];
    }
  }
}
