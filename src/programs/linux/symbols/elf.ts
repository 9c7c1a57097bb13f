/** The headers and plain tables of an executable or library, as elf(5) describes them. */
import { statSync } from 'node:fs';
import { firstIndex } from '../../../plan/first-index.ts';
import { UserError } from '../../../plan/user-error.ts';
import { readReal } from '../files/plain-files.ts';
import { array, type CType, long, struct, u8, u16, u32 } from '../struct.ts';

// biome-ignore format: a table
export const EHDR = struct({
  ident: array(u8, 16), type: u16, machine: u16, version: u32, entry: long, phoff: long, shoff: long,
  flags: u32, ehsize: u16, phentsize: u16, phnum: u16, shentsize: u16, shnum: u16, shstrndx: u16,
});
export const PHDR = struct(
  { type: u32, flags: u32, offset: long, address: long, paddr: long, size: long, memsz: long },
  56,
);
const SHDR = struct({ name: u32, type: u32, flags: long, address: long, offset: long, size: long }, 64);
const SYM = struct({ name: u32, info: u8, other: u8, shndx: u16, value: long, size: long });
const RELA = struct({ address: long, type: u32, symbol: u32, addend: long });
const [PT_LOAD, PF_X, SHT_RELA, SHT_NOBITS, STT_FUNC] = [1, 1, 4, 8, 2];

/** The version and the encodings with which linkers write `.eh_frame_hdr`: a count, and pairs of 32-bit offsets. */
const USUAL_INDEX = 0x3b03_1b01;
const PT_GNU_EH_FRAME = 0x6474_e550;

interface Part {
  readonly type: number;
  readonly flags: number;
  readonly address: number;
  readonly offset: number;
  readonly size: number;
}

/** A function that has machine code of its own. */
export interface Routine {
  readonly name: string;
  readonly from: number;
  readonly to: number;
}

export const textAt = (bytes: Buffer, at: number): string => bytes.toString('utf8', at, bytes.indexOf(0, at));

const rowsOf = <Row>(table: Buffer, type: CType<Row>): Row[] =>
  array(type, Math.floor(table.length / type.size)).read(table, 0);

/** The fault is in the file, so every machine meets it. */
export class UnreadableBinary extends UserError {}

/** A program whose symbols cannot be read must still run. Any other error, such as a missing tool, must not change a run. */
export function ignoreUnreadable(error: unknown): undefined {
  if (!(error instanceof UnreadableBinary)) throw error;
}

export const damaged = (path: string, problem: string): UserError =>
  new UnreadableBinary(`the executable ${path} is damaged or truncated: ${problem}`, 'build, copy or install it again');

export class Elf {
  readonly path: string;
  readonly segments: readonly Part[];
  readonly sections = new Map<string, Part>();
  private readonly size: number;
  private readonly frameIndex: Part | undefined;
  private frameIndexBytes: Buffer | undefined;

  constructor(path: string) {
    this.path = path;
    this.size = statSync(path).size;
    const table = <Row>(offset: number, count: number, type: CType<Row>): Row[] =>
      rowsOf(this.read({ offset, size: count * type.size }), type);
    const { phoff, phnum, shoff, shnum, shstrndx } = table(0, 1, EHDR)[0]!;
    const headers = table(phoff, phnum, PHDR);
    this.segments = headers.filter(({ type }) => type === PT_LOAD);
    this.frameIndex = headers.find(({ type }) => type === PT_GNU_EH_FRAME);
    if (this.segments.length === 0) throw damaged(path, 'it has nothing to load');
    for (const segment of this.segments) this.check(segment);
    const sections = table(shoff, shnum, SHDR);
    const names = this.read(sections[shstrndx]);
    for (const each of sections) if (each.type !== SHT_NOBITS) this.sections.set(textAt(names, each.name), each);
  }

  read(part: Pick<Part, 'offset' | 'size'> = { offset: 0, size: 0 }): Buffer {
    this.check(part);
    return readReal(this.path, part.offset, part.size);
  }

  /** Empty if there is no such section. */
  section(name: string): Buffer {
    return this.read(this.sections.get(name));
  }

  /** Up to `length` bytes, by their address. */
  bytesAt(address: number, length: number): Buffer {
    const segment = this.segments.find((each) => each.address <= address && address < each.address + each.size);
    if (segment === undefined) return Buffer.alloc(0);
    const within = address - segment.address;
    return this.read({ offset: segment.offset + within, size: Math.min(length, segment.size - within) });
  }

  /** What is added to the file's addresses where its code from `offset` on is mapped at `address`. */
  biasOf({ address, offset }: Pick<Part, 'address' | 'offset'>): number {
    const segment = this.segments.find((each) => each.flags & PF_X && offset < each.offset + each.size);
    return address - offset - (segment === undefined ? 0 : segment.address - segment.offset);
  }

  executableSegments(): Part[] {
    return this.segments.filter(({ flags }) => flags & PF_X);
  }

  /** Where the function around an address begins, by the index of `.eh_frame`, which stripped files have too. */
  unwoundFrom(address: number): number | undefined {
    const base = this.frameIndex?.address ?? 0;
    const index = (this.frameIndexBytes ??= this.read(this.frameIndex));
    if (index.length < 20 || index.readUInt32LE(0) !== USUAL_INDEX) return undefined;
    const count = Math.min(index.readUInt32LE(8), (index.length - 12) >> 3);
    const low = firstIndex(1, count, (at) => base + index.readInt32LE(12 + 8 * at) > address) - 1;
    const from = base + index.readInt32LE(12 + 8 * low);
    const entry = this.bytesAt(base + index.readInt32LE(16 + 8 * low), 16);
    return entry.length === 16 && from <= address && address < from + entry.readUInt32LE(12) ? from : undefined;
  }

  /** The functions of a symbol table in ascending order, with mangled names. Aliases have the same address. */
  routines(table: '.symtab' | '.dynsym' = '.symtab'): Routine[] {
    const names = this.section(table === '.symtab' ? '.strtab' : '.dynstr');
    return rowsOf(this.section(table), SYM)
      .filter(({ info, value, size }) => (info & 15) === STT_FUNC && value > 0 && size > 0)
      .map(({ name, value, size }) => ({ name: textAt(names, name), from: value, to: value + size }))
      .sort((one, other) => one.from - other.from);
  }

  /** The first of these names that the file defines or imports. */
  firstSymbolOf(wanted: readonly string[]): string | undefined {
    for (const table of ['.dynsym', '.symtab']) {
      const names = this.section(table === '.symtab' ? '.strtab' : '.dynstr');
      // The end of a longer name fits too, so only the symbols can confirm these.
      const likely = wanted.filter((name) => names.includes(`${name}\0`));
      const symbols = likely.length > 0 ? this.section(table) : Buffer.alloc(0);
      for (let at = 0; at + SYM.size <= symbols.length; at += SYM.size) {
        const name = textAt(names, symbols.readUInt32LE(at));
        if (likely.includes(name)) return name;
      }
    }
    return undefined;
  }

  /** What the loader stores at each `address`: the address of a symbol, or without one the `addend`. */
  relocations(): { address: number; symbol: string; addend: number }[] {
    const names = this.section('.dynstr');
    const symbols = rowsOf(this.section('.dynsym'), SYM).map(({ name }) => textAt(names, name));
    return [...this.sections.values()]
      .filter(({ type, address }) => type === SHT_RELA && address > 0)
      .flatMap((section) => rowsOf(this.read(section), RELA))
      .map((row) => ({ ...row, symbol: symbols[row.symbol] ?? '' }));
  }

  private check({ offset, size }: Pick<Part, 'offset' | 'size'>): void {
    if (size === 0 || (offset >= 0 && size > 0 && offset + size <= this.size)) return;
    throw damaged(this.path, `it has ${this.size} bytes, and its headers describe ${offset + size}`);
  }
}
