/** The instructions that would show a program the real machine. The processor traps them, and they are answered here. */
import type { Addon } from './addon.ts';
import { REGISTER, type Tracee } from './tracee.ts';

const [RDTSC, RDTSCP, CPUID] = ['0f31', '0f01f9', '0fa2'];
const [RDRAND, RDSEED, RDPID, TRANSACTIONS] = [1 << 30, 1 << 18, 1 << 22, (1 << 4) | (1 << 11)];
const TOPOLOGY_LEAVES = [0xb, 0x1f];

/** EAX, EBX, ECX and EDX of `cpuid`, without sources of randomness and the number of the core. */
export function cpuid(addon: Pick<Addon, 'identify'>, leaf: number, subleaf: number): number[] {
  const registers = Uint32Array.of(leaf, 0, subleaf, 0);
  addon.identify(registers);
  const [a = 0, b = 0, c = 0, d = 0] = registers;
  if (leaf === 1) return [a, b & 0xff_ffff, (c & ~RDRAND) >>> 0, d];
  if (leaf === 7 && subleaf === 0) return [a, (b & ~(RDSEED | TRANSACTIONS)) >>> 0, (c & ~RDPID) >>> 0, d];
  return [a, b, c, TOPOLOGY_LEAVES.includes(leaf) ? 0 : d];
}

/** Carries out the instruction at which a thread got SIGSEGV. False if it is none of these. The counter runs at 1 GHz. */
export function emulateInstruction(tracee: Tracee, nowNs: number): boolean {
  const { rax, rbx, rcx, rdx, rip } = REGISTER;
  const code = tracee.memory.peek(tracee.get(rip), 3).toString('hex');
  const instruction = [RDTSC, RDTSCP, CPUID].find((each) => code.startsWith(each));
  if (instruction === undefined) return false;
  if (instruction === CPUID) {
    const values = cpuid(tracee.addon, tracee.getInt(rax), tracee.getInt(rcx));
    for (const [index, register] of [rax, rbx, rcx, rdx].entries()) tracee.set(register, values[index]!);
  } else {
    tracee.set(rax, nowNs >>> 0);
    tracee.set(rdx, Math.floor(nowNs / 2 ** 32));
    if (instruction === RDTSCP) tracee.set(rcx, 0);
  }
  tracee.set(rip, tracee.get(rip) + instruction.length / 2);
  return true;
}
