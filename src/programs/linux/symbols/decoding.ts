/** Decodes machine code with iced-x86, so that no breakpoint lands in the middle of an instruction. */
import { createRequire } from 'node:module';
import type { Instruction } from 'iced-x86';
import type { Elf, Routine } from './elf.ts';

/** The functions of libc, Go, Rust and C++ that take a lock or use a channel. The names may be mangled. */
export const LOCKING =
  /^_*(pthread_(mutex_lock|rwlock_(rd|wr)lock|spin_lock)|mtx_lock|sem_wait)$|^sync\.\(\*(RW)?Mutex\)\.R?Lock$|^runtime\.(chansend1|chanrecv[12]|selectgo|closechan)$|(Mutex|RwLock|5mutex).*(4lock|4read|5write)(17h|Ev|[BC]|$)/;
const PLT_ENTRY_BYTES = 16;

let library: typeof import('iced-x86') | undefined;

/** It is loaded at its first use, because most runs decode nothing. */
export function iced(): typeof import('iced-x86') {
  library ??= createRequire(import.meta.url)('iced-x86');
  return library!;
}

/** The addresses of the wanted instructions. A function that cannot be decoded may hold data, so it has none. */
export function instructionsOf(
  elf: Elf,
  { from, to }: Pick<Routine, 'from' | 'to'>,
  isWanted: (instruction: Instruction, address: number) => boolean,
): number[] {
  const decoder = new (iced().Decoder)(64, elf.bytesAt(from, to - from), iced().DecoderOptions.None);
  const instruction = new (iced().Instruction)();
  const found: number[] = [];
  decoder.ip = BigInt(from);
  try {
    for (let address = from; decoder.canDecode; address += instruction.length) {
      decoder.decodeOut(instruction);
      if (instruction.isInvalid) return [];
      if (isWanted(instruction, address)) found.push(address);
    }
    return found;
  } finally {
    instruction.free();
    decoder.free();
  }
}

export const targetOf = (instruction: Instruction): number =>
  Number(instruction.isIpRelMemoryOperand ? instruction.ipRelMemoryAddress : instruction.nearBranchTarget);

/** A jump may lead into the middle of a line's code, past its first instruction. So each target becomes a row of that line too. */
export function withJumpTargets<Row extends { readonly address: number }>(
  elf: Elf,
  routine: Routine,
  rows: readonly Row[],
): Row[] {
  const targets = new Set<number>();
  const starts = instructionsOf(elf, routine, (instruction) => {
    targets.add(Number(instruction.nearBranchTarget));
    return true;
  });
  const byAddress = new Map(rows.map((row) => [row.address, row]));
  let current: Row | undefined;
  return starts.flatMap((address) => {
    current = byAddress.get(address) ?? current;
    return current !== undefined && (byAddress.has(address) || targets.has(address)) ? [{ ...current, address }] : [];
  });
}

/** The functions with such names, their slots in the GOT, and their entries in the PLT. */
export function callTargets(elf: Elf, routines: readonly Routine[], names: RegExp): Set<number> {
  const targets = new Set(routines.filter(({ name }) => names.test(name)).map(({ from }) => from));
  for (const { address, symbol, addend } of elf.relocations())
    if (symbol === '' ? targets.has(addend) : names.test(symbol)) targets.add(address);
  for (const [name, { address, size }] of elf.sections) {
    if (!name.startsWith('.plt')) continue;
    for (const jump of instructionsOf(elf, { from: address, to: address + size }, (each) =>
      targets.has(targetOf(each)),
    ))
      targets.add(jump).add(jump - (jump % PLT_ENTRY_BYTES));
  }
  return targets;
}

/**
 * Where the `chosen` functions synchronise: calls of locks and channels, and the atomic instructions of inlined locks.
 * In a program without data races, only the order in which threads pass these places matters.
 */
export function lockPlaces(elf: Elf, routines: readonly Routine[], chosen: readonly Routine[]): Float64Array {
  const targets = callTargets(elf, routines, LOCKING);
  const { Call, Jmp, Cmpxchg, Xadd } = iced().Mnemonic;
  const synchronises = (instruction: Instruction): boolean => {
    const { mnemonic } = instruction;
    if (mnemonic === Call || mnemonic === Jmp) return targets.has(targetOf(instruction));
    return (mnemonic === Cmpxchg || mnemonic === Xadd) && instruction.hasLockPrefix;
  };
  return Float64Array.from(new Set(chosen.flatMap((routine) => instructionsOf(elf, routine, synchronises)))).sort();
}
