/** Finds the entries of `.eh_frame` and `.debug_frame`, as the Linux Standard Base and section 6.4 of DWARF 5 describe them. */
import { lastAtMost } from '../tracing/breakpoints.ts';
import { Cursor, debugSection } from './dwarf-forms.ts';
import { damaged, type Elf, textAt } from './elf.ts';
import { type FrameProgram, type FrameRule, ruleOf } from './frame-rules.ts';

const LONG_FORMAT = 0xffff_ffff;
const [ABSOLUTE, UNSIGNED_LEB, SIGNED_LEB, SIGNED, FROM_HERE] = [0, 1, 9, 8, 0x10];
/** By the low three bits of a pointer's encoding. */
const POINTER_BYTES = [8, 0, 2, 4, 8];

interface Section {
  readonly bytes: Buffer;
  /** Undefined for `.debug_frame`, which is not loaded. */
  readonly address: number | undefined;
}

/** A common information entry, which many functions share. */
interface Common extends Omit<FrameProgram, 'from' | 'instructions'> {
  readonly encoding: number;
  readonly hasAugmentation: boolean;
}

interface Entry {
  readonly from: number;
  readonly to: number;
  readonly common: Common;
  readonly bytes: Buffer;
  /** Where its instructions begin and end in those bytes. */
  readonly at: number;
  readonly end: number;
}

function numberIn(cursor: Cursor, encoding: number): number {
  if ((encoding & 15) === UNSIGNED_LEB) return cursor.varying();
  if ((encoding & 15) === SIGNED_LEB) return cursor.signed();
  const length = POINTER_BYTES[encoding & 7] ?? 8;
  const isSigned = (encoding & SIGNED) !== 0 || length === 8;
  if (!isSigned) return cursor.fixed(length);
  cursor.at += length;
  return cursor.bytes.readIntLE(cursor.at - length, Math.min(length, 6));
}

function pointerIn(cursor: Cursor, encoding: number, { address = 0 }: Section): number {
  const base = (encoding & 0x70) === FROM_HERE ? address + cursor.at : 0;
  return base + numberIn(cursor, encoding);
}

/** Leaves the cursor behind the head. `commonAt` is undefined for a common entry, and for the zeros that end a table. */
function headAt(cursor: Cursor, section: Section): { end: number; commonAt: number | undefined } {
  const short = cursor.fixed(4);
  if (short === 0) return { end: cursor.at, commonAt: undefined };
  const length = short === LONG_FORMAT ? cursor.fixed(8) : short;
  const idAt = cursor.at;
  const id = cursor.fixed(short === LONG_FORMAT ? 8 : 4);
  if (section.address === undefined) return { end: idAt + length, commonAt: id >= LONG_FORMAT ? undefined : id };
  return { end: idAt + length, commonAt: id === 0 ? undefined : idAt - id };
}

/** Returns the encoding of the functions' addresses. */
function readAugmentation(cursor: Cursor, letters: string): number {
  const end = cursor.varying() + cursor.at;
  let encoding = ABSOLUTE;
  for (const letter of letters) {
    if (letter === 'R') encoding = cursor.fixed(1);
    else if (letter === 'L') cursor.at++;
    else if (letter === 'P') numberIn(cursor, cursor.fixed(1));
  }
  cursor.at = end;
  return encoding;
}

function commonEntryAt(section: Section, at: number): Common {
  const cursor = new Cursor(section.bytes, at);
  const { end } = headAt(cursor, section);
  const version = cursor.fixed(1);
  const letters = textAt(section.bytes, cursor.at);
  // From version 4 on, the sizes of an address and of a segment follow.
  cursor.at += letters.length + 1 + (version >= 4 ? 2 : 0);
  const [codeFactor, dataFactor] = [cursor.varying(), cursor.signed()];
  const returnRegister = version === 1 ? cursor.fixed(1) : cursor.varying();
  const hasAugmentation = letters.startsWith('z');
  const encoding = hasAugmentation ? readAugmentation(cursor, letters) : ABSOLUTE;
  const initial = section.bytes.subarray(cursor.at, end);
  return { codeFactor, dataFactor, returnRegister, initial, encoding, hasAugmentation };
}

function entriesIn(section: Section): Entry[] {
  const { bytes } = section;
  const commons = new Map<number, Common>();
  const entries: Entry[] = [];
  for (const cursor = new Cursor(bytes, 0); cursor.at + 4 <= bytes.length;) {
    const { end, commonAt } = headAt(cursor, section);
    if (commonAt !== undefined) {
      const common = commons.get(commonAt) ?? commonEntryAt(section, commonAt);
      commons.set(commonAt, common);
      const from = pointerIn(cursor, common.encoding, section);
      const to = from + numberIn(cursor, common.encoding);
      const skipped = common.hasAugmentation ? cursor.varying() : 0;
      entries.push({ from, to, common, bytes, at: cursor.at + skipped, end });
    }
    cursor.at = end;
  }
  return entries;
}

/** Code that was built without unwind tables has its entries here. */
function debugFrames(elf: Elf): Section {
  try {
    return { bytes: debugSection(elf, 'frame'), address: undefined };
  } catch (error) {
    if (!/^(Z_|ZSTD_)/.test(Object(error).code)) throw error;
    throw damaged(elf.path, 'its section .debug_frame cannot be decompressed');
  }
}

/** How to get from a function to its caller without frame pointers. Runs depend on this, so it needs no outside program. */
export class CallFrames {
  private readonly entries: readonly Entry[];
  private readonly starts: readonly number[];

  constructor(elf: Elf) {
    const loaded = elf.sections.get('.eh_frame');
    const sections = loaded ? [{ bytes: elf.read(loaded), address: loaded.address }, debugFrames(elf)] : [];
    this.entries = sections.flatMap(entriesIn).sort((one, other) => one.from - other.from);
    this.starts = this.entries.map(({ from }) => from);
  }

  ruleAt(address: number): FrameRule | undefined {
    const entry = this.entries[lastAtMost(this.starts, address)];
    if (entry === undefined || address >= entry.to) return undefined;
    const { common, from, bytes, at, end } = entry;
    return ruleOf({ ...common, from, instructions: bytes.subarray(at, end) }, address);
  }
}
