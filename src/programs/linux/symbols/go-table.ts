/**
 * Reads the table from which Go's runtime prints its stacks, so stripping leaves it in. binutils cannot read it, and the
 * libraries that can need a Go toolchain. The layouts are those of runtime/symtab.go, from Go 1.13 on.
 */
import { longBytes } from '../abi.ts';
import { readLong } from '../struct.ts';
import { lastAtMost } from '../tracing/breakpoints.ts';
import type { Frame } from './code-map.ts';
import { damaged, type Elf, type Routine, textAt } from './elf.ts';

/** By the first byte of the table: the release of Go that introduced its layout. */
const LAYOUTS: Readonly<Record<number, number>> = { 251: 2, 250: 16, 240: 18, 241: 20 };
const REST_OF_MAGIC = Buffer.of(0xff, 0xff, 0xff, 0, 0, 1, 8);
/** The fields of `_func` after its entry, in units of four bytes. */
const FUNC = { nameOff: 0, args: 1, pcsp: 3, pcfile: 4, pcln: 5, npcdata: 6, cuOffset: 7 };
/** Words of `moduledata`. Releases have inserted fields before `gofunc`, so it is one of several. */
const MODULEDATA = { text: 22, gofuncFirst: 38, words: 48 };
const [PCDATA_INL_TREE_INDEX, PF_W, INLINED_DEPTH_MAX] = [2, 2, 1_000];

export interface GoRoutine extends Routine {
  /** Where its fields are in the table. */
  readonly at: number;
}

/** A value that depends on the address. It changes only between two instructions. */
interface Steps {
  readonly starts: number[];
  readonly values: number[];
}

const valueAt = ({ starts, values }: Steps, address: number): number => values[lastAtMost(starts, address)] ?? -1;

export class GoTable {
  readonly routines: readonly GoRoutine[];
  private readonly elf: Elf;
  private readonly table: Buffer;
  private readonly layout: number;
  private readonly offsets: Readonly<Record<'names' | 'units' | 'files' | 'steps', number>>;
  private readonly texts = new Map<number, string>();
  /** Undefined if the trees of inlined calls were not found, as in a release of Go that has changed them. */
  readonly gofunc: number | undefined;

  /** Undefined for a binary in another language, or of a release of Go whose layout is not known here. */
  static of(elf: Elf): GoTable | undefined {
    if (!elf.sections.has('.go.buildinfo')) return undefined;
    // An external linker merges the table into the last of these.
    for (const name of ['.gopclntab', '.data.rel.ro.gopclntab', '.data.rel.ro']) {
      const bytes = elf.section(name);
      const at = bytes.indexOf(REST_OF_MAGIC) - 1;
      if (bytes[at]! in LAYOUTS) return new GoTable(elf, bytes.subarray(at), elf.sections.get(name)!.address + at);
    }
    return undefined;
  }

  private constructor(elf: Elf, table: Buffer, address: number) {
    this.elf = elf;
    this.table = table;
    this.layout = LAYOUTS[table[0]!]!;
    const isRelative = this.layout >= 18;
    const count = readLong(table, 8);
    if (count < 1 || count > table.length / 8) throw damaged(elf.path, "Go's table of functions has a wrong length");
    const header = (word: number): number =>
      this.layout < 16 ? 0 : readLong(table, 8 * (word + (isRelative ? 4 : 3)));
    const units = this.layout < 16 ? table.readUInt32LE(24 + 16 * count) : header(1);
    this.offsets = { names: header(0), units, files: header(2), steps: header(3) };
    if (!isRelative) this.relocate(table, address);
    const module = isRelative ? this.moduledata(address) : [];
    const [text, list, width] = [module[MODULEDATA.text] ?? 0, header(4) || 16, isRelative ? 4 : 8];
    const listed = (index: number): number => table.readUInt32LE(list + width * index);
    this.routines = Array.from({ length: count }, (_, index) => {
      const at = header(4) + listed(2 * index + 1) + width;
      const [from, to] = [text + listed(2 * index), text + listed(2 * index + 2)];
      if (to < from) throw damaged(elf.path, "Go's table of functions is out of order");
      return { name: this.name(table.readInt32LE(at)), from, to, at };
    });
    this.gofunc = isRelative ? this.gofuncAmong(module.slice(MODULEDATA.gofuncFirst)) : 0;
  }

  /** The names of the functions that have been inlined into this one. */
  inlinedIn(routine: GoRoutine): string[] {
    return this.tree(routine, this.gofunc).map(({ nameAt }) => this.name(nameAt));
  }

  /** The file in which a function begins. */
  fileOf(routine: GoRoutine): string {
    return this.file(routine, this.steps(routine, FUNC.pcfile).values[0] ?? -1);
  }

  /** Each address at which the line changes, with its frames. The innermost inlined function comes first. */
  lines(routine: GoRoutine): { address: number; frames: Frame[] }[] {
    const [files, lines] = [this.steps(routine, FUNC.pcfile), this.steps(routine, FUNC.pcln)];
    const [indexes, tree] = [this.treeIndexes(routine), this.tree(routine, this.gofunc)];
    const framesAt = (address: number, depth: number): Frame[] => {
      const call = depth < INLINED_DEPTH_MAX ? tree[valueAt(indexes, address)] : undefined;
      const name = call === undefined ? routine.name : this.name(call.nameAt);
      const frame = { name, file: this.file(routine, valueAt(files, address)), line: valueAt(lines, address) };
      if (call !== undefined) return [frame, ...framesAt(routine.from + call.parentPc, depth + 1)];
      // Old compilers leave some inlined instructions out of the tree.
      return valueAt(files, address) === files.values[0] ? [frame] : [];
    };
    return [...new Set([...files.starts, ...lines.starts, ...indexes.starts])]
      .sort((one, other) => one - other)
      .map((address) => ({ address, frames: framesAt(address, 0) }));
  }

  /** How far above the stack pointer the return address is, or -1. */
  frameBytes(routine: GoRoutine, address: number): number {
    return valueAt(this.steps(routine, FUNC.pcsp), address);
  }

  /** The room that a caller keeps for its arguments, including those in registers. It is negative if unknown. */
  argumentBytes(routine: GoRoutine): number {
    return this.field(routine, FUNC.args) | 0;
  }

  /** An address that each call passes once. The first instructions run again when the stack had to grow. */
  entryOf(routine: GoRoutine): number {
    return this.steps(routine, FUNC.pcsp).starts[1] ?? routine.from;
  }

  private field({ at }: GoRoutine, index: number): number {
    return this.table.readUInt32LE(at + 4 * index);
  }

  /** The index of the first field after the fixed ones. */
  private get pcdata(): number {
    return this.layout < 16 ? 8 : this.layout < 20 ? 9 : 10;
  }

  /** All instances of a generic function get one name, as in Go's own stacks. */
  private name(offset: number): string {
    return this.text(this.offsets.names + offset).replace(/\[.*\]/, '[...]');
  }

  private file(routine: GoRoutine, index: number): string {
    const { units, files } = this.offsets;
    const first = this.layout < 16 ? 0 : this.field(routine, FUNC.cuOffset);
    return index < 0 ? '' : this.text(files + this.table.readUInt32LE(units + 4 * (first + index)));
  }

  private text(at: number): string {
    if (!this.texts.has(at)) this.texts.set(at, textAt(this.table, at));
    return this.texts.get(at)!;
  }

  /** Decodes pairs of varints: the change of the value in zigzag form, and the number of bytes for which it holds. */
  private steps(routine: GoRoutine, field: number): Steps {
    const steps: Steps = { starts: [], values: [] };
    let at = this.offsets.steps + this.field(routine, field);
    if (at === this.offsets.steps) return steps;
    const varint = (): number => {
      const byte = this.table.readUInt8(at++);
      return byte < 128 ? byte : byte - 128 + 128 * varint();
    };
    for (let address = routine.from, value = -1; address < routine.to; address += varint()) {
      const change = varint();
      if (change === 0 && steps.starts.length > 0) break;
      value += -(change & 1) ^ (change >>> 1);
      steps.starts.push(address);
      steps.values.push(value);
    }
    return steps;
  }

  private treeIndexes(routine: GoRoutine): Steps {
    const hasTree = this.field(routine, FUNC.npcdata) > PCDATA_INL_TREE_INDEX;
    return hasTree ? this.steps(routine, this.pcdata + PCDATA_INL_TREE_INDEX) : { starts: [], values: [] };
  }

  /** The `inlinedCall` entries of a function. */
  private tree(routine: GoRoutine, gofunc: number | undefined): { nameAt: number; parentPc: number }[] {
    const count = this.treeIndexes(routine).values.reduce((most, index) => Math.max(most, index + 1), 0);
    if (count === 0 || gofunc === undefined) return [];
    const { layout, table } = this;
    const funcdata = routine.at + 4 * (this.pcdata + this.field(routine, FUNC.npcdata));
    const slot = layout < 16 ? 4 : 3;
    const address =
      layout < 18
        ? readLong(table, funcdata + (funcdata & 4) + 8 * slot)
        : gofunc + table.readUInt32LE(funcdata + 4 * slot);
    const [size, nameOffset] = layout < 20 ? [20, 12] : [16, 4];
    const bytes = this.elf.bytesAt(address, count * size);
    return Array.from({ length: Math.floor(bytes.length / size) }, (_, index) => ({
      nameAt: bytes.readUInt32LE(index * size + nameOffset),
      parentPc: bytes.readUInt32LE(index * size + nameOffset + 4),
    }));
  }

  /** The right base is the one with which the trees of some functions make sense. */
  private gofuncAmong(candidates: readonly number[]): number | undefined {
    const samples = this.routines.slice(0, 500).filter((each) => this.treeIndexes(each).starts.length > 1);
    const fits = (base: number, routine: GoRoutine): boolean => {
      const [{ nameAt = 0, parentPc = 0 } = {}] = this.tree(routine, base);
      return nameAt > 0 && this.table[this.offsets.names + nameAt - 1] === 0 && parentPc < routine.to - routine.from;
    };
    return candidates.find((base) => samples.filter((each) => fits(base, each)).length >= 0.9 * samples.length);
  }

  /** It begins with the addresses of the table and of the names in it. */
  private moduledata(address: number): number[] {
    for (const segment of this.elf.segments.filter(({ flags }) => flags & PF_W)) {
      const bytes = this.elf.read(segment);
      this.relocate(bytes, segment.address);
      const at = bytes.indexOf(Buffer.concat([address, address + this.offsets.names].map(longBytes)));
      if (at >= 0) return Array.from({ length: MODULEDATA.words }, (_, word) => readLong(bytes, at + 8 * word));
    }
    throw damaged(this.elf.path, "nothing refers to Go's table of functions");
  }

  /** A position-independent executable may leave its pointers for the loader to fill in. */
  private relocate(bytes: Buffer, from: number): void {
    for (const { address, symbol, addend } of this.elf.relocations())
      if (symbol === '' && address >= from && address + 8 <= from + bytes.length)
        bytes.set(longBytes(addend), address - from);
  }
}
