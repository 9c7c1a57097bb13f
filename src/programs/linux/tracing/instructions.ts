/**
 * The instructions that would show a program the real machine. Every processor can trap the two that read the time. Only some
 * can trap `cpuid`, and none the rest. So one byte of those is changed in memory, which makes them privileged instructions.
 */
import type { Found, Kind } from '../symbols/machine-instructions.ts';
import { cpuid, ENABLED_STATE, realCpuid } from './processor.ts';
import { REGISTER, type Tracee } from './tracee.ts';

const [RDTSC, RDTSCP, CPUID] = ['0f31', '0f01f9', '0fa2'];
const [RDMSR, XSETBV] = ['0f32', '0f01d1'];
/** `wrmsr` between the prefixes and the operand of `rdrand`, `rdseed` or `rdpid`. */
const WRMSR = /^(66|f3)?(?:4(.))?0f30f(.)/;
const [REX_B, REX_W] = [1, 8];
const NUMBERED = 'rax rcx rdx rbx rsp rbp rsi rdi r8 r9 r10 r11 r12 r13 r14 r15'.split(
  ' ',
) as (keyof typeof REGISTER)[];
const [CARRY_FLAG, STATUS_FLAGS] = [1, 0x8d5];

const CHANGES: Partial<Record<Kind, { offset: number; bytes: Uint8Array; hidesFeatures?: true }>> = {
  cpuid: { offset: 1, bytes: Uint8Array.of(0x32) },
  random: { offset: 1, bytes: Uint8Array.of(0x30) },
  xgetbv: { offset: 2, bytes: Uint8Array.of(0xd1), hidesFeatures: true },
  // Otherwise the real processor would decide how much of the stack is overwritten, which uninitialised bytes then show.
  'state-mask': { offset: 1, bytes: Uint8Array.of(0x06, 0, 0), hidesFeatures: true },
};

/** Changes instructions of a private mapping, so no file changes. */
export function setTraps({ memory, space }: Tracee, instructions: readonly Found[]): void {
  for (const { kind, address } of instructions) {
    const change = CHANGES[kind];
    if (change && !(change.hidesFeatures && space.seesRealProcessor))
      memory.patch(address + change.offset, change.bytes);
  }
  memory.close();
}

const codeAt = (tracee: Tracee): string => tracee.memory.peek(tracee.get(REGISTER.rip), 5).toString('hex');

function finish(tracee: Tracee, instruction: string): true {
  tracee.set(REGISTER.rip, tracee.get(REGISTER.rip) + instruction.length / 2);
  return true;
}

/**
 * Answers the question about the processor at which a thread got SIGSEGV. False if it stands at none. `onMissed` hears of
 * one that only the real processor has trapped.
 */
export function answerQuestion(tracee: Tracee, onMissed: () => void): boolean {
  const { rax, rbx, rcx, rdx } = REGISTER;
  const code = codeAt(tracee);
  if (code.startsWith(XSETBV)) {
    tracee.set(rax, ENABLED_STATE);
    tracee.set(rdx, 0);
    return finish(tracee, XSETBV);
  }
  if (code.startsWith(CPUID)) onMissed();
  else if (!code.startsWith(RDMSR)) return false;
  const [leaf, subleaf] = [tracee.getInt(rax), tracee.getInt(rcx)];
  const answer = tracee.space.seesRealProcessor ? realCpuid(tracee.addon, leaf, subleaf) : cpuid(leaf, subleaf);
  for (const [index, register] of [rax, rbx, rcx, rdx].entries()) tracee.set(register, answer[index]!);
  return finish(tracee, CPUID);
}

function giveRandom(tracee: Tracee, [instruction, prefix, rex = '0', operand]: RegExpExecArray, random: Buffer): true {
  const extension = Number.parseInt(rex, 16);
  const register = REGISTER[NUMBERED[(Number.parseInt(operand!, 16) & 7) + (extension & REX_B ? 8 : 0)]!];
  if (prefix === 'f3') tracee.set(register, 0);
  else {
    if (extension & REX_W || prefix === '66') random.copy(tracee.state, 8 * register, 0, extension & REX_W ? 8 : 2);
    else tracee.set(register, random.readUInt32LE(0));
    tracee.set(REGISTER.flags, (tracee.getInt(REGISTER.flags) & ~STATUS_FLAGS) | CARRY_FLAG);
  }
  return finish(tracee, instruction);
}

/** Carries out the instruction for time or randomness at which a thread got SIGSEGV. The counter runs at 1 GHz. */
export function emulateInstruction(
  tracee: Tracee,
  nowNs: number,
  host: { randomBytes(length: number): Buffer },
): boolean {
  const { rax, rcx, rdx } = REGISTER;
  const code = codeAt(tracee);
  const random = WRMSR.exec(code);
  if (random !== null) return giveRandom(tracee, random, host.randomBytes(8));
  const instruction = [RDTSC, RDTSCP].find((each) => code.startsWith(each));
  if (instruction === undefined) return false;
  tracee.set(rax, nowNs >>> 0);
  tracee.set(rdx, Math.floor(nowNs / 2 ** 32));
  if (instruction === RDTSCP) tracee.set(rcx, 0);
  return finish(tracee, instruction);
}
