/** Reads the stacks of stopped threads and of goroutines. Nothing here changes a program. */
import { PAGE_BYTES } from '../abi.ts';
import { long, pointer, readLong, struct } from '../struct.ts';
import { binaryAt } from '../symbols/binaries.ts';
import type { Binary } from '../symbols/binary.ts';
import type { CodeMapping, Thread } from '../tasks/tasks.ts';
import { SHARED_AT } from '../tracing/addon.ts';
import { REGISTER } from '../tracing/tracee.ts';

const DEPTH_MAX = 100;
const CHUNK_BYTES = 1 << 20;
/** The beginning of Go's `runtime.g`. A goroutine that does not run has its registers here, and `g` points to the whole. */
const G = struct({
  lo: long,
  hi: long,
  guard0: long,
  guard1: long,
  panic: long,
  defer: long,
  m: long,
  sp: long,
  pc: long,
  g: pointer,
});

/** An instruction, by its address in its file. */
export interface StackFrame {
  readonly code: CodeMapping;
  readonly binary: Binary;
  readonly address: number;
}

const binaries = new WeakMap<CodeMapping, Binary | undefined>();

function frameAt({ process }: Thread, pc: number): StackFrame | undefined {
  const code = process.code.find(({ address, length }) => address <= pc && pc < address + length);
  if (code === undefined) return undefined;
  if (!binaries.has(code)) binaries.set(code, binaryAt(code.real));
  const binary = binaries.get(code);
  return binary && { code, binary, address: pc - binary.elf.biasOf(code) };
}

function wordAt({ tracee }: Thread, address: number): number {
  const bytes = tracee.memory.peek(address, 8);
  return bytes.length === 8 ? readLong(bytes, 0) : 0;
}

/** Only one stack is read at a time. */
const page = Buffer.alloc(PAGE_BYTES);

/** Reads whole pages, because a read costs a real system call and the frames of a stack lie close together. */
function wordReader(thread: Thread): (address: number) => number {
  let [from, length] = [0, 0];
  return (address) => {
    if (address < from || address >= from + length) {
      from = address - (address % PAGE_BYTES);
      length = Math.max(0, thread.tracee.control.read(from, page, PAGE_BYTES));
    }
    return address >= from && address + 8 <= from + length ? readLong(page, address - from) : wordAt(thread, address);
  };
}

function unwind(thread: Thread, pc: number, registers: { rsp: number; rbp: number }): StackFrame[] {
  const frames: StackFrame[] = [];
  const read = wordReader(thread);
  for (let frame = frameAt(thread, pc); frame !== undefined && frames.push(frame) < DEPTH_MAX;) {
    const rule = frame.binary.ruleAt(frame.address);
    if (rule === undefined) break;
    registers.rsp = registers[rule.register] + rule.offset;
    if (rule.savedRbp !== 0) registers.rbp = read(registers.rsp + rule.savedRbp);
    // A return address may belong to the next line already. The byte before it is part of the call.
    frame = frameAt(thread, read(registers.rsp - 8) - 1);
  }
  return frames;
}

/** The innermost frame comes first. The stack ends early at generated code and at a signal handler. */
export function stackOf(thread: Thread): StackFrame[] {
  const { tracee } = thread;
  return unwind(thread, tracee.get(REGISTER.rip), { rsp: tracee.get(REGISTER.rsp), rbp: tracee.get(REGISTER.rbp) });
}

/** After a call through a bad pointer the thread is in no code, and its stack begins with the return address. */
export function crashedStackOf(thread: Thread): StackFrame[] {
  const { tracee } = thread;
  if (tracee.memory.peek(tracee.get(REGISTER.rip), 1).length > 0) return stackOf(thread);
  const rsp = tracee.get(REGISTER.rsp);
  return unwind(thread, wordAt(thread, rsp) - 1, { rsp: rsp + 8, rbp: tracee.get(REGISTER.rbp) });
}

/** The address of the goroutine that a thread of a Go program runs. */
export const goroutineOf = (thread: Thread): number => wordAt(thread, thread.tracee.get(REGISTER.threadPointer) - 8);

/** The stacks of the goroutines that wait. A stripped binary does not say where their list is, so the heap is searched. */
export function goroutineStacks(thread: Thread): StackFrame[][] {
  const stacks: StackFrame[][] = [];
  const bytes = Buffer.alloc(CHUNK_BYTES + G.size - 8);
  const halves = new Int32Array(bytes.buffer, bytes.byteOffset, bytes.length >> 2);
  for (const { from, to, rights, path } of thread.tracee.mappings()) {
    if (rights !== 'rw-p' || path.startsWith('/') || from >= SHARED_AT) continue;
    for (let start = from; start < to; start += CHUNK_BYTES) {
      const length = thread.tracee.control.read(start, bytes, Math.min(bytes.length, to - start));
      const lower = start | 0;
      for (let at = 0; at + G.size <= length; at += 8) {
        const place = at + G.offsetOf.g;
        // A heap has many millions of words, and the lower half rules nearly all of them out.
        if (halves[place >> 2] !== ((lower + at) | 0) || readLong(bytes, place) !== start + at) continue;
        const { lo, hi, sp, pc } = G.read(bytes, at);
        if (lo < sp && sp < hi) stacks.push(unwind(thread, pc - 1, { rsp: sp, rbp: 0 }));
      }
    }
  }
  return stacks;
}
