/** The registers of x86-64 in gdb's order, and their description for a client. */
import { padded } from '../../abi.ts';
import { REGISTER, type Tracee } from '../../tracing/tracee.ts';

interface Register {
  readonly name: string;
  readonly bytes: number;
  readonly type: string;
  /** `vectors` reads the area of FXSAVE. */
  read(state: Buffer, vectors: () => Buffer): Buffer;
}

/** The places in `struct user_regs_struct` that only a debugger needs. */
const PLACES = { ...REGISTER, cs: 17, ss: 20, gs_base: 22, ds: 23, es: 24, fs: 25, gs: 26 };
const FXSAVE = { tags: 4, mxcsr: 24, st: 32, xmm: 160, size: 512 };
const FLAGS = { CF: 0, PF: 2, AF: 4, ZF: 6, SF: 7, TF: 8, IF: 9, DF: 10, OF: 11 };
// biome-ignore format: a table
const LANES = [
  ['v4_float', 'ieee_single', 4], ['v2_double', 'ieee_double', 2], ['v16_int8', 'int8', 16],
  ['v8_int16', 'int16', 8], ['v4_int32', 'int32', 4], ['v2_int64', 'int64', 2],
] as const;

function general(name: string, bytes: number, type: string, place = PLACES[name as keyof typeof PLACES]): Register {
  return { name, bytes, type, read: (state) => state.subarray(8 * place, 8 * place + bytes) };
}

function saved(name: string, bytes: number, type: string, offset: number, stored = bytes): Register {
  return { name, bytes, type, read: (_, vectors) => padded(bytes, vectors().subarray(offset, offset + stored)) };
}

/** FXSAVE has one bit for each x87 register. The full form has two, which are both set for an empty one. */
function fullTags(vectors: Buffer): Buffer {
  const tags = Buffer.alloc(4);
  for (let at = 0; at < 8; at++) if (!(vectors[FXSAVE.tags]! & (1 << at))) tags[at >> 2]! |= 3 << (2 * (at % 4));
  return tags;
}

const numbered = (count: number, make: (at: number) => Register): Register[] =>
  Array.from({ length: count }, (_, at) => make(at));

// biome-ignore format: a table
const FEATURES: Readonly<Record<string, readonly Register[]>> = {
  core: [
    ...['rax', 'rbx', 'rcx', 'rdx', 'rsi', 'rdi'].map((name) => general(name, 8, 'int64')),
    general('rbp', 8, 'data_ptr'), general('rsp', 8, 'data_ptr'),
    ...numbered(8, (at) => general(`r${8 + at}`, 8, 'int64')),
    general('rip', 8, 'code_ptr'), general('eflags', 4, 'i386_eflags', REGISTER.flags),
    ...['cs', 'ss', 'ds', 'es', 'fs', 'gs'].map((name) => general(name, 4, 'int32')),
    ...numbered(8, (at) => saved(`st${at}`, 10, 'i387_ext', FXSAVE.st + 16 * at)),
    saved('fctrl', 4, 'int', 0, 2), saved('fstat', 4, 'int', 2, 2),
    { name: 'ftag', bytes: 4, type: 'int', read: (_, vectors) => fullTags(vectors()) },
    saved('fiseg', 4, 'int', 12), saved('fioff', 4, 'int', 8), saved('foseg', 4, 'int', 20), saved('fooff', 4, 'int', 16),
    saved('fop', 4, 'int', 6, 2),
  ],
  sse: [...numbered(16, (at) => saved(`xmm${at}`, 16, 'vec128', FXSAVE.xmm + 16 * at)), saved('mxcsr', 4, 'int', FXSAVE.mxcsr)],
  linux: [general('orig_rax', 8, 'int', REGISTER.call)],
  segments: [general('fs_base', 8, 'int', REGISTER.threadPointer), general('gs_base', 8, 'int')],
};
const ALL = Object.values(FEATURES).flat();

const TYPES: Readonly<Record<string, readonly string[]>> = {
  core: [
    '<flags id="i386_eflags" size="4">',
    ...Object.entries(FLAGS).map(([name, bit]) => `<field name="${name}" start="${bit}" end="${bit}"/>`),
    '</flags>',
  ],
  sse: [
    ...LANES.map(([name, type, count]) => `<vector id="${name}" type="${type}" count="${count}"/>`),
    '<union id="vec128">',
    ...LANES.map(([name]) => `<field name="${name}" type="${name}"/>`),
    '<field name="uint128" type="uint128"/></union>',
  ],
};

export const TARGET_XML = [
  '<?xml version="1.0"?><target version="1.0"><architecture>i386:x86-64</architecture><osabi>GNU/Linux</osabi>',
  ...Object.entries(FEATURES).flatMap(([feature, registers]) => [
    `<feature name="org.gnu.gdb.i386.${feature}">`,
    ...(TYPES[feature] ?? []),
    ...registers.map(({ name, bytes, type }) => `<reg name="${name}" bitsize="${8 * bytes}" type="${type}"/>`),
    '</feature>',
  ]),
  '</target>',
].join('');

function readAll(tracee: Tracee, registers: readonly Register[]): Buffer {
  let area: Buffer | undefined;
  const vectors = (): Buffer => (area ??= padded(FXSAVE.size, tracee.vectors()));
  return Buffer.concat(registers.map(({ read }) => read(tracee.state, vectors)));
}

export const allRegisters = (tracee: Tracee): Buffer => readAll(tracee, ALL);

/** Empty for an unknown number. */
export const oneRegister = (tracee: Tracee, number: number): Buffer => readAll(tracee, ALL.slice(number, number + 1));
