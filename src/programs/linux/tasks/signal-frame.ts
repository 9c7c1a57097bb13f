/** Calls a signal handler as Linux does. Runtimes read and change the saved registers, so the layout must be exact. */
import { int, long, pointer, readLong, struct, writeLong } from '../struct.ts';
import { XSAVE_BYTES } from '../tracing/processor.ts';
import { REGISTER } from '../tracing/tracee.ts';
import { restoreVectors, savedVectors } from '../tracing/vectors.ts';
import { ACTION, BLOCKABLE, bitOf, SIGINFO } from './signals.ts';
import type { PendingSignal, SignalAction, Thread } from './tasks.ts';

/** The order of the registers in `struct sigcontext`. */
const SAVED = 'r8 r9 r10 r11 r12 r13 r14 r15 rdi rsi rbp rbx rdx rax rcx rsp rip flags'
  .split(' ')
  .map((name) => REGISTER[name as keyof typeof REGISTER]);
/** Offsets in `struct rt_sigframe`, which begins with the return address. */
const AT = { context: 8, stack: 24, registers: 48, faultAddress: 224, vectorsPointer: 232, mask: 304, info: 312 };
/** The vector registers follow at a multiple of 64, and the frame begins 8 bytes below one, as after a call. */
const VECTORS_OFFSET = 456;
const RED_ZONE_BYTES = 128;
const DIRECTION_FLAG = 0x400;
/** Real processors set it after a fault, and emulated ones do not. */
const RESUME_FLAG = 0x1_0000;
const SS_ONSTACK = 1;
export const SS_DISABLE = 2;
export const STACK_T = struct({ ss_sp: pointer, ss_flags: int, ss_size: long });

export function isOnSignalStack({ signalStack, tracee }: Thread): boolean {
  const rsp = tracee.get(REGISTER.rsp);
  return signalStack !== null && rsp > signalStack.address && rsp <= signalStack.address + signalStack.size;
}

/** Its `stack_t`. */
export function signalStackBytes(thread: Thread): Buffer {
  const { signalStack: stack } = thread;
  return stack === null
    ? STACK_T.encode({ ss_flags: SS_DISABLE })
    : STACK_T.encode({ ss_sp: stack.address, ss_flags: isOnSignalStack(thread) ? SS_ONSTACK : 0, ss_size: stack.size });
}

/** False if the stack has no room for the frame. */
export function enterHandler(thread: Thread, { number, info }: PendingSignal, action: SignalAction): boolean {
  const { tracee, signalStack } = thread;
  const switches = action.flags & ACTION.onStack && signalStack !== null && !isOnSignalStack(thread);
  const top = switches ? signalStack.address + signalStack.size : tracee.get(REGISTER.rsp) - RED_ZONE_BYTES;
  const vectorsAt = Math.floor((top - XSAVE_BYTES) / 64) * 64;
  const frameAt = vectorsAt - VECTORS_OFFSET;
  const frame = Buffer.alloc(VECTORS_OFFSET + XSAVE_BYTES);
  writeLong(frame, 0, action.restorer);
  frame.set(signalStackBytes(thread), AT.stack);
  tracee.set(REGISTER.flags, tracee.getInt(REGISTER.flags) & ~RESUME_FLAG);
  for (const [index, register] of SAVED.entries())
    tracee.state.copy(frame, AT.registers + 8 * index, 8 * register, 8 * register + 8);
  info.copy(frame, AT.faultAddress, 16, 24);
  writeLong(frame, AT.vectorsPointer, vectorsAt);
  frame.writeBigUInt64LE(thread.blockedBefore ?? thread.blocked, AT.mask);
  info.copy(frame, AT.info, 0, SIGINFO.size);
  savedVectors(tracee).copy(frame, VECTORS_OFFSET);
  if (!tracee.memory.tryWrite(frameAt, frame)) return false;
  tracee.set(REGISTER.rdi, number);
  tracee.set(REGISTER.rsi, frameAt + AT.info);
  tracee.set(REGISTER.rdx, frameAt + AT.context);
  tracee.set(REGISTER.rax, 0);
  tracee.set(REGISTER.rsp, frameAt);
  tracee.set(REGISTER.rip, action.handler);
  tracee.set(REGISTER.flags, tracee.getInt(REGISTER.flags) & ~DIRECTION_FLAG);
  thread.blockedBefore = null;
  thread.blocked = (thread.blocked | action.mask | (action.flags & ACTION.noDefer ? 0n : bitOf(number))) & BLOCKABLE;
  if (action.flags & ACTION.once) thread.process.actions.delete(number);
  return true;
}

export function leaveHandler(thread: Thread): void {
  const { tracee } = thread;
  const frame = tracee.memory.read(tracee.get(REGISTER.rsp) - AT.context, AT.info);
  restoreVectors(tracee, tracee.memory.read(readLong(frame, AT.vectorsPointer), XSAVE_BYTES));
  for (const [index, register] of SAVED.entries())
    frame.copy(tracee.state, 8 * register, AT.registers + 8 * index, AT.registers + 8 * index + 8);
  thread.blocked = frame.readBigUInt64LE(AT.mask) & BLOCKABLE;
}
