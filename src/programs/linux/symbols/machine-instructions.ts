/** Finds the instructions by which code depends on the real processor. Their bytes also occur in operands and in tables. */
import type { Instruction } from 'iced-x86';
import type { Binary } from './binary.ts';
import { iced } from './decoding.ts';

export type Kind = 'cpuid' | 'xgetbv' | 'random' | 'avx-512' | 'state-mask';

/** Where the opcode of such an instruction begins, after any prefixes. */
export interface Found {
  readonly kind: Kind;
  readonly address: number;
}

interface Pattern {
  readonly kind: Kind;
  readonly bytes: Buffer;
  /** A quick test of the following bytes. */
  readonly goesOn?: (next: Buffer) => boolean;
  readonly matches: (instruction: Instruction) => boolean;
}

function named(...names: string[]): Pattern['matches'] {
  return ({ mnemonic }) => names.includes(iced().Mnemonic[mnemonic]!);
}

const QUESTIONS: readonly Pattern[] = [
  { kind: 'cpuid', bytes: Buffer.of(0x0f, 0xa2), matches: named('Cpuid') },
  { kind: 'xgetbv', bytes: Buffer.of(0x0f, 0x01, 0xd0), matches: named('Xgetbv') },
];
/** `mov eax, 0xee; xor edx, edx`, by which glibc's loader asks XSAVE and XRSTOR for all vector registers. */
const STATE_MASK: Pattern = {
  kind: 'state-mask',
  bytes: Buffer.of(0xb8, 0xee, 0x00),
  goesOn: (next) => /^0[08]0031d2(..)*0fae/.test(next.toString('hex')),
  matches: named('Mov'),
};
/** Code that asks first leaves these alone, and a library that is certified checks that its code is unchanged. */
const WITHOUT_ASKING: readonly Pattern[] = [
  {
    kind: 'random',
    bytes: Buffer.of(0x0f, 0xc7),
    goesOn: ([operand = 0]) => operand >= 0xf0,
    matches: named('Rdrand', 'Rdseed', 'Rdpid'),
  },
  ...[0xf1, 0xf2].map(
    (map): Pattern => ({
      kind: 'avx-512',
      bytes: Buffer.of(0x62, map),
      // Moves and broadcasts without a mask, of which all such code has some.
      goesOn: ([first = 0, second = 0]) => (first & 0x7c) === 0x7c && (second & 0x9f) === 0x08,
      matches: ({ encoding }) => encoding === iced().EncodingKind.EVEX,
    }),
  ),
];

/** `mov eax` with the number of a leaf, and perhaps the setting of `ecx`, in hexadecimal. No table has these by chance. */
const SETS_LEAF = /^(..)*b8[0-2].0000[048]0(31c9|b9..000000)?$/;
const SETS_LEAF_BYTES = 10;
const FOLLOWING_BYTES = 128;
const PREFIX_BYTES_MAX = 2;
/** Decoding that begins inside an instruction finds the true boundaries after a few instructions. */
const LEADS = [64, 63, 62, 61, 60, 59, 58, 57, 56, 55, 54];
const [TRAIL_BYTES, INSTRUCTION_BYTES_MAX] = [24, 15];
/** Compilers hardly write these, but a third of all random bytes decode to one of them or to nothing. */
const ODD =
  /^(F|In[st]?[bwd1]?$|Out|Iret|Retf|Xlat|[LS]ahf|Cmc|Cl[ci]$|St[cdi]$|Enter|Loop|Jrcxz|Wait|Lods|Scas|Rc[lr]$)/;

/** Calls `visit` for each instruction until that returns false. */
function decode(code: Buffer, visit: (instruction: Instruction, offset: number) => boolean): void {
  const decoder = new (iced().Decoder)(64, code, iced().DecoderOptions.None);
  const instruction = new (iced().Instruction)();
  try {
    for (let offset = 0; decoder.canDecode; offset = decoder.position) {
      decoder.decodeOut(instruction);
      if (!visit(instruction, offset)) return;
    }
  } finally {
    instruction.free();
    decoder.free();
  }
}

/** Whether decoding from the first byte comes to the wanted instruction, with its opcode at `at`. */
function reaches(code: Buffer, at: number, { matches }: Pattern, isLenient = false): boolean {
  let isReached = false;
  decode(code, (instruction, offset) => {
    if (offset + instruction.length <= at) return isLenient || !instruction.isInvalid;
    isReached = at - offset <= PREFIX_BYTES_MAX && matches(instruction);
    return false;
  });
  return isReached;
}

/** Whether the instructions around `at` are ordinary ones, and one before it sets the register that a question reads. */
function looksLikeCode(code: Buffer, at: number): boolean {
  const { Mnemonic, Register, FlowControl } = iced();
  const inputs = [Register.EAX, Register.RAX, Register.ECX, Register.RCX];
  let [isOrdinary, setsInput] = [true, false];
  decode(code, (instruction, offset) => {
    const name = Mnemonic[instruction.mnemonic]!;
    if (instruction.isInvalid || ODD.test(name)) isOrdinary = false;
    if (offset < at && /^(Mov|Xor|Lea)/.test(name) && inputs.includes(instruction.op0Register)) setsInput = true;
    const leaves = [FlowControl.Return, FlowControl.UnconditionalBranch].includes(instruction.flowControl);
    return isOrdinary && offset < at + TRAIL_BYTES && !(offset > at && leaves);
  });
  return isOrdinary && setsInput;
}

/** For code whose functions are not known. A wrong guess would change a table, so most of several decodings must agree. */
function seemsToBegin(code: Buffer, at: number, pattern: Pattern): boolean {
  // In a series of stores, a decoding that begins at the wrong byte can stay wrong for long.
  const before = code.toString('hex', Math.max(0, at - SETS_LEAF_BYTES), at);
  if (pattern.kind === 'cpuid' && SETS_LEAF.test(before)) return true;
  const parts = LEADS.map((wanted) => Math.min(wanted, at)).map(
    (lead) => [code.subarray(at - lead, at + TRAIL_BYTES + 2 * INSTRUCTION_BYTES_MAX), lead] as const,
  );
  const agreeing = parts.filter(([part, lead]) => reaches(part, lead, pattern, true));
  return agreeing.length > LEADS.length / 2 && agreeing.some(([part, lead]) => looksLikeCode(part, lead));
}

type FunctionStart = (address: number) => number | undefined;

function search(code: Buffer, base: number, patterns: readonly Pattern[], startOf: FunctionStart): Found[] {
  const found: Found[] = [];
  for (const pattern of patterns) {
    const { kind, bytes, goesOn = () => true } = pattern;
    for (let at = code.indexOf(bytes); at >= 0; at = code.indexOf(bytes, at + 1)) {
      if (!goesOn(code.subarray(at + bytes.length, at + FOLLOWING_BYTES))) continue;
      const from = (startOf(base + at) ?? -Infinity) - base;
      const isInstruction =
        from < 0
          ? seemsToBegin(code, at, pattern)
          : reaches(code.subarray(from, at + INSTRUCTION_BYTES_MAX), at - from, pattern);
      if (!isInstruction) continue;
      found.push({ kind, address: base + at });
      if (kind === 'avx-512') break;
    }
  }
  return found;
}

/** By the addresses in the file. */
export function machineInstructionsOf(binary: Binary): Found[] {
  const { elf } = binary;
  const startOf: FunctionStart = (address) => elf.unwoundFrom(address) ?? binary.routineAt(address)?.from;
  const segments = elf.executableSegments().map((segment) => ({ base: segment.address, code: elf.read(segment) }));
  const inAll = (patterns: readonly Pattern[]): Found[] =>
    segments.flatMap(({ code, base }) => search(code, base, patterns, startOf));
  const questions = inAll(QUESTIONS);
  return [...questions, ...inAll(questions.length > 0 ? [STATE_MASK] : WITHOUT_ASKING)];
}

/** For code that a program has generated. `base` is the address of its first byte. */
export const questionsIn = (code: Buffer, base: number): Found[] => search(code, base, QUESTIONS, () => undefined);
