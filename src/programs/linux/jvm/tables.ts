/** The layout of one build of HotSpot, from the tables that its library exports. A stripped library has them too. */
import { PAGE_BYTES } from '../abi.ts';
import { readLong } from '../struct.ts';
import { type Elf, textAt } from '../symbols/elf.ts';
import type { Memory } from '../tracing/memory.ts';

const SYMBOL_BYTES = 24;
const SYMBOL_VALUE_OFFSET = 8;
const PREFIX = 'gHotSpotVM';

/** The tables lack a name, or the memory of the JVM is not as they describe it. */
export class UnreadableJvm extends Error {}

/** Gives undefined where the JVM cannot be read. Bytes that are not what they should be also end in a RangeError. */
export function ifReadable<Value>(read: () => Value): Value | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof UnreadableJvm || error instanceof RangeError) return undefined;
    throw error;
  }
}

/** The tables have thousands of rows and names, so they are read by pages. */
class Pages {
  private readonly memory: Memory;
  private readonly pages = new Map<number, Buffer>();

  constructor(memory: Memory) {
    this.memory = memory;
  }

  long(address: number): number {
    return readLong(this.from(address), 0);
  }

  int(address: number): number {
    return this.from(address).readInt32LE(0);
  }

  text(address: number): string {
    const bytes = this.from(address);
    const end = bytes.indexOf(0);
    return end >= 0 ? bytes.toString('latin1', 0, end) : bytes.toString('latin1') + this.text(address + bytes.length);
  }

  private from(address: number): Buffer {
    const start = address - (address % PAGE_BYTES);
    const page = this.pages.get(start) ?? this.memory.peek(start, PAGE_BYTES);
    if (page.length === 0) throw new UnreadableJvm('its tables cannot be read');
    this.pages.set(start, page);
    return page.subarray(address - start);
  }
}

/** Names have the forms `Type.field` for an offset or a static variable, `Type` for a size, and `Type::constant`. */
export class Tables {
  private readonly numbers = new Map<string, number>();

  /** The JVM fills the tables when its library is loaded. The addresses of static variables are kept without `bias`. */
  constructor(elf: Elf, bias: number, memory: Memory) {
    const pages = new Pages(memory);
    const exported = new Map<string, number>();
    const [symbols, names] = [elf.section('.dynsym'), elf.section('.dynstr')];
    for (let at = 0; at < symbols.length; at += SYMBOL_BYTES) {
      const name = textAt(names, symbols.readUInt32LE(at));
      if (!name.startsWith(PREFIX)) continue;
      exported.set(name.slice(PREFIX.length), pages.long(bias + readLong(symbols, at + SYMBOL_VALUE_OFFSET)));
    }
    /** Each row gives the address of a column. The row whose `key` is null ends its table. */
    function* rowsOf(table: string, key: string): Generator<(column: string) => number> {
      for (let row = exported.get(`${table}s`) ?? 0; row !== 0; row += exported.get(`${table}EntryArrayStride`)!) {
        const addressOf = (column: string): number => row + exported.get(`${table}Entry${column}Offset`)!;
        if (pages.long(addressOf(key)) === 0) return;
        yield addressOf;
      }
    }
    const text = (address: number): string => pages.text(pages.long(address));
    for (const row of rowsOf('Struct', 'TypeName')) {
      const value = pages.int(row('IsStatic')) ? pages.long(row('Address')) - bias : pages.long(row('Offset'));
      this.numbers.set(`${text(row('TypeName'))}.${text(row('FieldName'))}`, value);
    }
    for (const row of rowsOf('Type', 'TypeName')) this.numbers.set(text(row('TypeName')), pages.long(row('Size')));
    // Of the long constants, only small ones are needed.
    for (const table of ['IntConstant', 'LongConstant'])
      for (const row of rowsOf(table, 'Name')) this.numbers.set(text(row('Name')), pages.int(row('Value')));
  }

  has(name: string): boolean {
    return this.numbers.has(name);
  }

  /** The first of these that the build has. Releases rename fields and move them between types. */
  of(...names: string[]): number {
    for (const name of names) {
      const value = this.numbers.get(name);
      if (value !== undefined) return value;
    }
    throw new UnreadableJvm(`its library does not describe ${names[0]}`);
  }
}
