/**
 * What `cpuid` answers. Programs see the same processor on every machine: x86-64-v3 with AES and PCLMULQDQ. It has one core,
 * no source of randomness, no transactions and no AVX-512.
 */
import type { Addon } from './addon.ts';

type Identifying = Pick<Addon, 'identify'>;
/** EAX, EBX, ECX and EDX. */
type Answer = readonly number[];

const [EAX, EBX, ECX, EDX] = [0, 1, 2, 3];
const bits = (...numbers: number[]): number => numbers.reduce((all, number) => all + 2 ** number, 0);
const words = (text: string): number[] => [...new Uint32Array(Uint8Array.from(Buffer.from(text)).buffer)];

export const PROCESSOR_NAME = 'x86-64-v3';
/** Libraries take their oldest paths on a processor whose maker they do not know. So this is an Intel of model 0x3c. */
const [VENDOR_B = 0, VENDOR_D = 0, VENDOR_C = 0] = words('GenuineIntel');
const BRAND = words(`firedrill ${PROCESSOR_NAME}`.padEnd(48, '\0'));
/** SSE3, PCLMULQDQ, SSSE3, FMA, CMPXCHG16B, SSE4.1, SSE4.2, MOVBE, POPCNT, AES, XSAVE, OSXSAVE, AVX and F16C. */
const BASIC_C = bits(0, 1, 9, 12, 13, 19, 20, 22, 23, 25, 26, 27, 28, 29);
/** FPU, TSC, CMPXCHG8B, CMOV, CLFLUSH, MMX, FXSR, SSE and SSE2. Every x86-64 has them. */
export const BASIC_D = bits(0, 4, 8, 15, 19, 23, 24, 25, 26);
/** BMI1, AVX2 and BMI2. */
const STRUCTURED_B = bits(3, 5, 8);
/** It says that `rep movsb` is fast, which the real processor need not bear out. */
const ERMS = bits(9);
/** LAHF and LZCNT; SYSCALL, NX, RDTSCP and the 64-bit mode. */
const [EXTENDED_C, EXTENDED_D] = [bits(0, 5), bits(11, 20, 27, 29)];
/** What `xgetbv` answers: the registers of x87, SSE and AVX. */
export const ENABLED_STATE = bits(0, 1, 2);
/** 832 bytes would hold those registers. But a real processor with AVX-512 writes up to here if XSAVE is asked for more. */
export const XSAVE_BYTES = 2_696;
const INVARIANT_TSC = bits(8);

function cache(kind: number, level: number, ways: number, kilobytes: number): Answer {
  return [kind | (level << 5) | 0x100, ((ways - 1) << 22) | 63, (kilobytes * 16) / ways - 1, 0];
}

/** By leaf, or by leaf and subleaf, in hexadecimal. All other answers are zero. */
const ANSWERS = new Map<string, Answer>([
  ['0', [0xd, VENDOR_B, VENDOR_C, VENDOR_D]],
  ['1', [0x3_06c3, 0x1_0800, BASIC_C, BASIC_D]],
  // The one descriptor refers to leaf 4.
  ['2', [0xff01, 0, 0, 0]],
  ['4.0', cache(1, 1, 8, 32)],
  ['4.1', cache(2, 1, 8, 32)],
  ['4.2', cache(3, 2, 8, 256)],
  ['4.3', cache(3, 3, 16, 8_192)],
  ['7.0', [0, STRUCTURED_B + ERMS, 0, 0]],
  ['b.0', [0, 1, 0x100, 0]],
  ['b.1', [0, 1, 0x201, 0]],
  ['d.0', [ENABLED_STATE, XSAVE_BYTES, XSAVE_BYTES, 0]],
  ['d.2', [256, 576, 0, 0]],
  ['80000000', [0x8000_0008, 0, 0, 0]],
  ['80000001', [0, 0, EXTENDED_C, EXTENDED_D]],
  ['80000002', BRAND.slice(0, 4)],
  ['80000003', BRAND.slice(4, 8)],
  ['80000004', BRAND.slice(8)],
  ['80000006', [0, 0, 0x0100_6040, 0]],
  ['80000007', [0, 0, 0, INVARIANT_TSC]],
  ['80000008', [0x3027, 0, 0, 0]],
]);

export function cpuid(leaf: number, subleaf: number): Answer {
  const key = (leaf >>> 0).toString(16);
  return ANSWERS.get(key) ?? ANSWERS.get(`${key}.${subleaf}`) ?? [0, 0, 0, 0];
}

const [RDRAND, RDSEED, RDPID, TRANSACTIONS] = [bits(30), bits(18), bits(22), bits(4, 11)];
const TOPOLOGY_LEAVES = [0xb, 0x1f];
const AMD_TOPOLOGY_LEAF = 0x8000_001e;

/** The real processor's answer, without sources of randomness and the number of the core. */
export function realCpuid(addon: Identifying, leaf: number, subleaf: number): Answer {
  const registers = Uint32Array.of(leaf, 0, subleaf, 0);
  addon.identify(registers);
  const [a = 0, b = 0, c = 0, d = 0] = registers;
  if (leaf === 1) return [a, b & 0xff_ffff, (c & ~RDRAND) >>> 0, d];
  if (leaf === 7 && subleaf === 0) return [a, (b & ~(RDSEED | TRANSACTIONS)) >>> 0, (c & ~RDPID) >>> 0, d];
  if (leaf >>> 0 === AMD_TOPOLOGY_LEAF) return [0, 0, 0, 0];
  return [a, b, c, TOPOLOGY_LEAVES.includes(leaf) ? 0 : d];
}

/** Whether the real processor can run the code that programs choose for ours. */
export function hasOurFeatures(addon: Identifying): boolean {
  const has = (leaf: number, register: number, wanted: number): boolean =>
    (realCpuid(addon, leaf, 0)[register]! & wanted) >>> 0 === wanted;
  const hasLeaves = realCpuid(addon, 0, 0)[EAX]! >= 7;
  return hasLeaves && has(1, ECX, BASIC_C) && has(7, EBX, STRUCTURED_B) && has(0x8000_0001, ECX, EXTENDED_C);
}

/** Libraries choose their code by the family and the feature bits. */
export function realProcessorName(addon: Identifying): string {
  const [basic, structured] = [realCpuid(addon, 1, 0), realCpuid(addon, 7, 0)];
  return [basic[EAX]!, basic[ECX]!, basic[EDX]!, structured[EBX]!, structured[ECX]!]
    .map((word) => word.toString(16).padStart(8, '0'))
    .join(' ');
}
