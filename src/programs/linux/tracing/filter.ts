import { MAP, PAGE_BYTES, PROT } from '../abi.ts';
import { CALL_NUMBERS } from './call-names.ts';

/** These change only the memory or the registers of their caller, so they take no time and leave no trace in a run. */
export const HARMLESS_CALLS: readonly string[] = ['brk', 'munmap', 'mprotect', 'mremap', 'madvise', 'arch_prctl'];
/** From this size on, the place of a mapping would depend on the kernel and on the file system. */
export const LARGE_BYTES = 2 << 20;

/** Instructions of classic BPF, and the verdicts of seccomp. */
const [LOAD, AND, IF_EQUAL, IF_ABOVE, IF_ANY_BIT, RETURN] = [0x20, 0x54, 0x15, 0x25, 0x45, 0x06];
const [ALLOW, STOP, TRAP] = [0x7fff_0000, 0x7ff0_0000, 0x0003_0000];
/** Offsets in `struct seccomp_data`. */
const [NUMBER, ARCHITECTURE, ADDRESS_LOW, ADDRESS_HIGH] = [0, 4, 8, 12];
const [FIRST, SECOND, SECOND_HIGH, THIRD, FOURTH] = [16, 24, 28, 32, 40];
const X86_64 = 0xc000_003e;
const MADV_DONTNEED = 4;
/** ARCH_SET_GS, ARCH_SET_FS, ARCH_GET_FS and ARCH_GET_GS. */
const SEGMENT_REQUESTS = [0x1001, 0x1002, 0x1003, 0x1004];

type Instruction = readonly [code: number, value: number, skipIfTrue?: number, skipIfFalse?: number];

const returnIf = (test: number, value: number, verdict: number): Instruction[] => [
  [test, value, 0, 1],
  [RETURN, verdict],
];
const allowIf = (value: number): Instruction[] => returnIf(IF_EQUAL, value, ALLOW);

/** A call that its rules do not allow causes a stop. */
function forCall(name: string, ...rules: Instruction[]): Instruction[] {
  return [[IF_EQUAL, CALL_NUMBERS.get(name)!, 0, rules.length + 1], ...rules, [RETURN, STOP]];
}

/** The calls that every kernel carries out alike. address-space.ts answers their other forms. */
// biome-ignore format: a table
const WITHOUT_STOP: readonly Instruction[] = [
  ...forCall('munmap', [RETURN, ALLOW]),
  ...forCall('madvise', [LOAD, THIRD], ...allowIf(MADV_DONTNEED)),
  ...forCall('mprotect', [LOAD, THIRD], ...allowIf(PROT.NONE), ...allowIf(PROT.READ | PROT.WRITE)),
  ...forCall('arch_prctl', [LOAD, FIRST], ...SEGMENT_REQUESTS.flatMap(allowIf)),
  ...forCall(
    'mmap',
    [LOAD, SECOND_HIGH], ...returnIf(IF_ABOVE, 0, STOP),
    [LOAD, SECOND], ...returnIf(IF_ABOVE, LARGE_BYTES - PAGE_BYTES, STOP),
    [LOAD, THIRD], ...returnIf(IF_ANY_BIT, PROT.EXEC, STOP),
    [LOAD, FOURTH], [AND, MAP.ANONYMOUS | MAP.HUGETLB | MAP.LOCKED], ...allowIf(MAP.ANONYMOUS),
  ),
];

/** The seccomp program that stops a thread at every call, except those above and those that end at `gateEnd`. */
export function filterBytes(gateEnd: number): Buffer {
  const program: Instruction[] = [
    [LOAD, ARCHITECTURE],
    [IF_EQUAL, X86_64, 1, 0],
    [RETURN, TRAP],
    [LOAD, ADDRESS_HIGH],
    [IF_EQUAL, Math.floor(gateEnd / 2 ** 32), 0, 3],
    [LOAD, ADDRESS_LOW],
    ...allowIf(gateEnd >>> 0),
    [LOAD, NUMBER],
    ...WITHOUT_STOP,
    [RETURN, STOP],
  ];
  const bytes = Buffer.alloc(8 * program.length);
  for (const [index, [code, value, skipIfTrue = 0, skipIfFalse = 0]] of program.entries()) {
    bytes.set([code, 0, skipIfTrue, skipIfFalse], 8 * index);
    bytes.writeUInt32LE(value, 8 * index + 4);
  }
  return bytes;
}
