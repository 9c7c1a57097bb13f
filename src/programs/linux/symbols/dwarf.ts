/** The variables, functions and types in `.debug_info`. binutils only print this section, as gigabytes of text for a large server. */
import { lastAtMost } from '../tracing/breakpoints.ts';
import { UnreadableDwarf } from './binutils.ts';
import { Cursor, debugSection, formOf, IMPLICIT_CONSTANT, type Meaning, readValue } from './dwarf-forms.ts';
import { type Elf, textAt } from './elf.ts';

// biome-ignore format: a table
export const TAG = {
  array: 0x01, class: 0x02, enumeration: 0x04, parameter: 0x05, member: 0x0d, pointer: 0x0f, reference: 0x10,
  struct: 0x13, typedef: 0x16, union: 0x17, inheritance: 0x1c, base: 0x24, const: 0x26, function: 0x2e,
  variable: 0x34, volatile: 0x35, restrict: 0x37, namespace: 0x39, atomic: 0x47,
} as const;
export const RECORDS: readonly number[] = [TAG.struct, TAG.class, TAG.union];

/** A debugging information entry, with the attributes that are used here. References are offsets in the section. */
export interface Entry {
  readonly tag: number;
  readonly offset: number;
  readonly hasChildren: boolean;
  /** Where its first child or the next entry begins. */
  end: number;
  name?: string;
  symbol?: string;
  type?: number;
  /** The declaration that this entry completes. */
  origin?: number;
  /** Of a variable that has a fixed place. */
  address?: number;
  memberOffset?: number;
  bytes?: number;
  bits?: number;
  encoding?: number;
  declaration?: number;
  count?: number;
  upperBound?: number;
  stringsBase?: number;
  addressesBase?: number;
}

// biome-ignore format: a table
const ATTRIBUTES = new Map<number, keyof Entry>([
  [0x02, 'address'], [0x03, 'name'], [0x0b, 'bytes'], [0x0d, 'bits'], [0x2f, 'upperBound'], [0x31, 'origin'],
  [0x37, 'count'], [0x38, 'memberOffset'], [0x3c, 'declaration'], [0x3e, 'encoding'], [0x47, 'origin'], [0x49, 'type'],
  [0x6e, 'symbol'], [0x72, 'stringsBase'], [0x73, 'addressesBase'], [0x2007, 'symbol'],
]);
const [OP_ADDR, OP_PLUS_UCONST, OP_ADDRX] = [0x03, 0x23, 0xa1];
const [UT_COMPILE, UT_PARTIAL] = [1, 3];

interface Abbreviation {
  readonly tag: number;
  readonly hasChildren: boolean;
  readonly fields: { key: keyof Entry | undefined; meaning: Meaning; bytes: number; constant: number | undefined }[];
}

interface Unit {
  readonly start: number;
  readonly abbreviations: ReadonlyMap<number, Abbreviation>;
  root?: Entry;
}

function abbreviationsAt(cursor: Cursor): Map<number, Abbreviation> {
  const table = new Map<number, Abbreviation>();
  for (let code = cursor.varying(); code !== 0; code = cursor.varying()) {
    const row: Abbreviation = { tag: cursor.varying(), hasChildren: cursor.fixed(1) === 1, fields: [] };
    for (;;) {
      const [attribute, form] = [cursor.varying(), cursor.varying()];
      if (form === 0) break;
      const [meaning, bytes] = formOf(form);
      const constant = form === IMPLICIT_CONSTANT ? cursor.varying() : undefined;
      row.fields.push({ key: ATTRIBUTES.get(attribute), meaning, bytes, constant });
    }
    table.set(code, row);
  }
  return table;
}

export class Dwarf {
  /** Those with a fixed address. */
  readonly variables: Entry[] = [];
  readonly functions: Entry[] = [];
  private readonly records: Entry[] = [];
  /** By the offset of an entry: the namespaces and classes around it, as in `raft::Node::`. */
  private readonly scopes = new Map<number, string>();
  private readonly units: Unit[] = [];
  private readonly starts: number[] = [];
  private readonly info: Buffer;
  private readonly strings: Buffer;
  private readonly stringOffsets: Buffer;
  private readonly addresses: Buffer;

  constructor(elf: Elf) {
    this.info = debugSection(elf, 'info');
    this.strings = debugSection(elf, 'str');
    this.stringOffsets = debugSection(elf, 'str_offsets');
    this.addresses = debugSection(elf, 'addr');
    const abbreviations = debugSection(elf, 'abbrev');
    for (let start = 0; start < this.info.length;) start = this.readUnit(start, abbreviations);
  }

  entryAt(offset: number): Entry {
    return this.decode(this.units[lastAtMost(this.starts, offset)]!, offset);
  }

  childrenOf(parent: Entry): Entry[] {
    const children: Entry[] = [];
    for (let at = parent.end, depth = Number(parent.hasChildren); depth > 0;) {
      const entry = this.entryAt(at);
      if (entry.tag === 0) depth--;
      else if (depth === 1) children.push(entry);
      if (entry.hasChildren) depth++;
      at = entry.end;
    }
    return children;
  }

  /** An attribute of the entry, or else of its declaration. */
  inherited<Key extends keyof Entry>(entry: Entry, key: Key): Entry[Key] {
    if (entry[key] !== undefined || entry.origin === undefined) return entry[key];
    return this.inherited(this.entryAt(entry.origin), key);
  }

  /** With its namespaces and classes. */
  nameOf({ origin, offset, name = '' }: Entry): string {
    return origin === undefined ? (this.scopes.get(offset) ?? '') + name : this.nameOf(this.entryAt(origin));
  }

  /** A source file may only declare a struct that another one defines. */
  definitionOf(type: Entry): Entry {
    if (!type.declaration) return type;
    return this.records.find((each) => each.name === type.name && this.nameOf(each) === this.nameOf(type)) ?? type;
  }

  /** Returns where the next unit starts. */
  private readUnit(start: number, abbreviations: Buffer): number {
    const cursor = new Cursor(this.info, start);
    const end = cursor.fixed(4) + cursor.at;
    const version = cursor.fixed(2);
    if (end > this.info.length || version < 2 || version > 5)
      throw new UnreadableDwarf('a unit is damaged, or is not in the 32-bit format of DWARF 2 to 5');
    // The size of an address is the second of these bytes. Earlier versions have it at the end of the header.
    const kind = version === 5 ? cursor.fixed(2) & 0xff : UT_COMPILE;
    if (kind !== UT_COMPILE && kind !== UT_PARTIAL) return end;
    const unit: Unit = { start, abbreviations: abbreviationsAt(new Cursor(abbreviations, cursor.fixed(4))) };
    unit.root = this.decode(unit, cursor.at + (version === 5 ? 0 : 1));
    this.units.push(unit);
    this.starts.push(start);
    const scopes: string[] = [];
    for (let at = unit.root.end; at < end;) {
      const entry = this.decode(unit, at);
      const scope = scopes.at(-1) ?? '';
      if (entry.tag === 0) scopes.pop();
      else this.index(entry, scope);
      if (entry.hasChildren) scopes.push(entry.name === undefined ? scope : `${scope}${entry.name}::`);
      at = entry.end;
    }
    return end;
  }

  private index(entry: Entry, scope: string): void {
    const { tag, declaration, address } = entry;
    // The linker gives the address 0 to a variable that it has discarded.
    if (tag === TAG.variable && address) this.variables.push(entry);
    else if (tag === TAG.function && !declaration) this.functions.push(entry);
    else if (RECORDS.includes(tag) && !declaration) this.records.push(entry);
    else if (!declaration) return;
    if (scope !== '') this.scopes.set(entry.offset, scope);
  }

  /** The entry that ends a list of children has the tag 0. */
  private decode(unit: Unit, offset: number): Entry {
    const cursor = new Cursor(this.info, offset);
    const code = cursor.varying();
    if (code === 0) return { tag: 0, offset, hasChildren: false, end: cursor.at };
    const row = unit.abbreviations.get(code);
    if (row === undefined) throw new UnreadableDwarf(`the entry at ${offset} is damaged`);
    const entry: Entry = { tag: row.tag, offset, hasChildren: row.hasChildren, end: 0 };
    for (const { key, meaning, bytes, constant } of row.fields) {
      const raw = constant ?? readValue(cursor, meaning, bytes);
      if (key === undefined) continue;
      if (meaning === 'block') Reflect.set(entry, key, this.placeIn(unit, raw, cursor.at));
      else if (key !== 'address') Reflect.set(entry, key, this.interpret(unit, meaning, raw));
    }
    entry.end = cursor.at;
    return entry;
  }

  private interpret({ start, root }: Unit, meaning: Meaning, raw: number): number | string | undefined {
    if (meaning === 'number') return raw;
    if (meaning === 'in-unit') return start + raw;
    if (meaning === 'text') return textAt(this.info, raw);
    if (meaning === 'string') return textAt(this.strings, raw);
    if (meaning === 'elsewhere' || root?.stringsBase === undefined) return undefined;
    return textAt(this.strings, this.stringOffsets.readUInt32LE(root.stringsBase + 4 * raw));
  }

  /** The value of an expression that is only an address or an offset. */
  private placeIn({ root }: Unit, from: number, to: number): number | undefined {
    const cursor = new Cursor(this.info, from + 1);
    const operation = from < to ? this.info[from] : undefined;
    if (operation !== OP_ADDR && operation !== OP_ADDRX && operation !== OP_PLUS_UCONST) return undefined;
    const operand = operation === OP_ADDR ? cursor.fixed(8) : cursor.varying();
    if (cursor.at !== to) return undefined;
    if (operation !== OP_ADDRX) return operand;
    return new Cursor(this.addresses, (root?.addressesBase ?? 0) + 8 * operand).fixed(8);
  }
}
