/**
 * Walks the Java stack of a stopped thread. Before a thread leaves Java code, HotSpot notes its last Java frame for the
 * garbage collector. Every system call comes after that, so the walk is exact and needs no native unwinding.
 */
import { readLong } from '../struct.ts';
import type { Classes, JavaMethod } from './classes.ts';
import type { CodeCache, Compiled } from './code-cache.ts';
import { UnreadableJvm } from './tables.ts';
import type { Vm } from './vm.ts';

/** Bytes from the frame pointer of an interpreted frame on x86-64. The tables have only the first two. */
export const SLOT = { callerSp: -8, lastSp: -16, method: -24, profile: -40, cache: -48, locals: -56, bytecode: -64 };
/** As many frames as Java itself prints. */
const DEPTH_MAX = 1_024;
/** The frames of a stack lie close together, and each read is a real system call. */
const [WINDOW_BYTES, BYTES_BELOW] = [8_192, 128];

/** The registers of a frame. */
export interface Start {
  readonly sp: number;
  readonly fp: number;
  readonly pc: number;
  /** For a thread that stands in the interpreter, which has not stored this address in its frame yet. */
  readonly bytecode?: number;
}

export interface JavaFrame {
  readonly method: JavaMethod;
  readonly bci: number;
  /** The frame pointer of an interpreted frame, or the stack pointer of a compiled one. Inlined frames share theirs. */
  readonly base: number;
  readonly compiled?: Compiled;
  readonly localsAt?: number;
}

export interface JavaStack {
  /** The innermost comes first. */
  readonly frames: readonly JavaFrame[];
  /** False if the outer frames are missing. A virtual thread that has waited may have left them in the heap. */
  readonly isWhole: boolean;
}

interface Parts {
  readonly vm: Vm;
  readonly classes: Classes;
  readonly code: CodeCache;
}

/** The frame in a `JavaFrameAnchor`. Undefined if it has none. */
export function anchorAt(vm: Vm, address: number): Start | undefined {
  const sp = vm.follow(address, 'JavaFrameAnchor._last_Java_sp');
  if (sp === 0) return undefined;
  const pc = vm.follow(address, 'JavaFrameAnchor._last_Java_pc') || vm.long(sp - 8);
  return { sp, fp: vm.follow(address, 'JavaFrameAnchor._last_Java_fp'), pc };
}

const window = Buffer.alloc(WINDOW_BYTES);

function wordReader({ tracee }: Vm): (address: number) => number {
  let [from, length] = [0, 0];
  return (address) => {
    if (address < from || address + 8 > from + length) {
      from = address - BYTES_BELOW;
      length = from > 0 ? tracee.control.read(from, window, WINDOW_BYTES) : 0;
      if (length < BYTES_BELOW + 8) throw new UnreadableJvm('a frame lies outside the stack');
    }
    return readLong(window, address - from);
  };
}

/** The frames below this one are those of the thread that carries a virtual thread. */
const entersVirtualThread = ({ name, holder }: JavaMethod): boolean =>
  name === 'enterSpecial' && holder.name === 'jdk.internal.vm.Continuation';

export function walk({ vm, classes, code }: Parts, start: Start): JavaStack {
  const word = wordReader(vm);
  const fromNativeCode = vm.long(vm.static('StubRoutines._call_stub_return_address'));
  const frames: JavaFrame[] = [];
  let at: Start | undefined = start;
  while (at !== undefined && frames.length < DEPTH_MAX) {
    const { sp, fp, pc }: Start = at;
    if (code.isInterpreter(pc)) {
      const method = classes.methodAt(word(fp + SLOT.method));
      const bci = (at.bytecode ?? word(fp + SLOT.bytecode)) - method.codeAt;
      // A native method has no bytecode.
      frames.push({ method, bci: bci >= 0 && bci < method.codeBytes ? bci : 0, base: fp });
      at = { sp: word(fp + SLOT.callerSp), fp: word(fp), pc: word(fp + 8) };
    } else if (pc === fromNativeCode) {
      // Native code has called Java here, and has saved the frame at which it had left Java before.
      const wrapper = word(fp + 8 * vm.tables.of('frame::entry_frame_call_wrapper_offset'));
      at = anchorAt(vm, wrapper + vm.tables.of('JavaCallWrapper._anchor'));
    } else {
      const { name, frameBytes, compiled } = code.blobAt(pc);
      // This stub fetches further frames of a virtual thread from the heap.
      if (/^StubRoutines.*continuation/.test(name)) break;
      if (frameBytes <= 0) throw new UnreadableJvm(`a frame is in ${name}`);
      if (compiled !== undefined) {
        const scopes = code.scopesAt(compiled, compiled.handlers.includes(pc) ? word(sp + compiled.originalPcAt) : pc);
        if (entersVirtualThread(scopes[0]!.method)) return { frames, isWhole: true };
        for (const scope of scopes) frames.push({ ...scope, base: sp, compiled });
      }
      const end: number = sp + frameBytes;
      at = { sp: end, fp: word(end - 16), pc: word(end - 8) };
    }
  }
  return { frames, isWhole: at === undefined };
}
