import { CALL_NUMBERS } from './call-names.ts';

/** These change only the memory or the registers of their caller, so Linux carries them out without a stop. */
export const HARMLESS_CALLS: readonly string[] = ['brk', 'munmap', 'mprotect', 'mremap', 'madvise', 'arch_prctl'];

/** Instructions of classic BPF, and the verdicts of seccomp. */
const [LOAD, AND, IF_EQUAL, IF_AT_LEAST, RETURN] = [0x20, 0x54, 0x15, 0x35, 0x06];
const [ALLOW, STOP, TRAP] = [0x7fff_0000, 0x7ff0_0000, 0x0003_0000];
/** Offsets in `struct seccomp_data`. */
const [NUMBER, ARCHITECTURE, ADDRESS_LOW, ADDRESS_HIGH, SECOND_ARGUMENT, FOURTH_ARGUMENT] = [0, 4, 8, 12, 24, 40];
const X86_64 = 0xc000_003e;
const [MAP_ANONYMOUS, MAP_HUGETLB] = [0x20, 0x4_0000];
/** MAP_PRIVATE, MAP_FIXED and MAP_ANONYMOUS, with which runtimes begin to use a part of the heap that they have reserved. */
const [HEAP_FLAGS, HEAP_BYTES_MIN] = [0x32, 4 << 20];

type Instruction = readonly [code: number, value: number, skipIfTrue?: number, skipIfFalse?: number];

/** The seccomp program that stops a thread at every call, except the harmless ones and those that end at `gateEnd`. */
export function filterBytes(gateEnd: number): Buffer {
  const allowIf = (value: number): Instruction[] => [
    [IF_EQUAL, value, 0, 1],
    [RETURN, ALLOW],
  ];
  const program: Instruction[] = [
    [LOAD, ARCHITECTURE],
    [IF_EQUAL, X86_64, 1, 0],
    [RETURN, TRAP],
    [LOAD, ADDRESS_HIGH],
    [IF_EQUAL, Math.floor(gateEnd / 2 ** 32), 0, 3],
    [LOAD, ADDRESS_LOW],
    ...allowIf(gateEnd >>> 0),
    [LOAD, NUMBER],
    ...HARMLESS_CALLS.flatMap((name) => allowIf(CALL_NUMBERS.get(name)!)),
    [IF_EQUAL, CALL_NUMBERS.get('mmap')!, 0, 7],
    [LOAD, FOURTH_ARGUMENT],
    [IF_EQUAL, HEAP_FLAGS, 0, 2],
    [LOAD, SECOND_ARGUMENT],
    [IF_AT_LEAST, HEAP_BYTES_MIN, 3, 2],
    [AND, MAP_ANONYMOUS | MAP_HUGETLB],
    ...allowIf(MAP_ANONYMOUS),
    [RETURN, STOP],
  ];
  const bytes = Buffer.alloc(8 * program.length);
  for (const [index, [code, value, skipIfTrue = 0, skipIfFalse = 0]] of program.entries()) {
    bytes.set([code, 0, skipIfTrue, skipIfFalse], 8 * index);
    bytes.writeUInt32LE(value, 8 * index + 4);
  }
  return bytes;
}
