/** Reads the classes and methods that a JVM has loaded. */
import { ifReadable } from './tables.ts';
import type { Vm } from './vm.ts';

/** The flags of classes, methods and fields, as in a class file. */
export const ACCESS = { static: 0x8, synchronized: 0x20, bridge: 0x40, native: 0x100, interface: 0x200 } as const;

/** In a table of lines, this byte announces a step that does not fit into one byte. */
const LONG_STEP = 255;

export interface JavaClass {
  readonly address: number;
  /** With dots, as in `java.util.Map$Entry`. That of an array begins with `[`. */
  readonly name: string;
  /** The name of its source file, or ''. */
  readonly file: string;
  /** The address of its constant pool. An array has none. */
  readonly pool: number;
}

/** Each row has the index of a bytecode, which HotSpot calls its bci, and the line that begins there. */
export type LineTable = readonly (readonly [bci: number, line: number])[];

export interface JavaMethod {
  readonly address: number;
  readonly holder: JavaClass;
  readonly name: string;
  readonly signature: string;
  readonly flags: number;
  /** The address of its `ConstMethod`, which the bytecodes follow. */
  readonly constant: number;
  readonly codeAt: number;
  readonly codeBytes: number;
  readonly lines: LineTable;
}

/** It is -1 in a method without lines. */
export function lineAt(lines: LineTable, bci: number): number {
  let best: LineTable[number] = [-1, -1];
  for (const row of lines) {
    if (row[0] === bci) return row[1];
    if (row[0] < bci && row[0] >= best[0]) best = row;
  }
  return best[1];
}

export class Classes {
  private readonly vm: Vm;
  private readonly classes = new Map<number, JavaClass>();
  private readonly methods = new Map<number, JavaMethod>();

  constructor(vm: Vm) {
    this.vm = vm;
  }

  /** To be called after a garbage collection, which may unload classes and give their memory to others. */
  forget(): void {
    this.classes.clear();
    this.methods.clear();
  }

  classAt(address: number): JavaClass {
    if (!this.classes.has(address)) this.classes.set(address, this.readClass(address));
    return this.classes.get(address)!;
  }

  methodAt(address: number): JavaMethod {
    if (!this.methods.has(address)) this.methods.set(address, this.readMethod(address));
    return this.methods.get(address)!;
  }

  methodsOf({ address, pool }: JavaClass): JavaMethod[] {
    const { vm } = this;
    return pool === 0 ? [] : vm.pointers(vm.follow(address, 'InstanceKlass._methods')).map((at) => this.methodAt(at));
  }

  flagsOf({ address }: JavaClass): number {
    return this.vm.u16(address + this.vm.tables.of('Klass._access_flags'));
  }

  /** The class itself comes first. */
  withSuperclasses(first: JavaClass): JavaClass[] {
    const above = this.vm.follow(first.address, 'Klass._super');
    return [first, ...(above === 0 ? [] : this.withSuperclasses(this.classAt(above)))];
  }

  /** Those that the class itself names. */
  interfacesOf({ address, pool }: JavaClass): JavaClass[] {
    const { vm } = this;
    const addresses = pool === 0 ? [] : vm.pointers(vm.follow(address, 'InstanceKlass._local_interfaces'));
    return addresses.map((each) => this.classAt(each));
  }

  /** All classes that are ready to run, and those of arrays. */
  linked(): JavaClass[] {
    const { vm } = this;
    const isLinked = ({ address, pool }: JavaClass): boolean =>
      pool === 0 || vm.u8(address + vm.tables.of('InstanceKlass._init_state')) >= vm.tables.of('InstanceKlass::linked');
    const found: JavaClass[] = [];
    const first = vm.long(vm.static('ClassLoaderDataGraph._head'));
    for (let loader = first; loader !== 0; loader = vm.follow(loader, 'ClassLoaderData._next'))
      for (let at = vm.follow(loader, 'ClassLoaderData._klasses'); at !== 0; at = vm.follow(at, 'Klass._next_link')) {
        // A class that is being parsed has no constants yet.
        const each = ifReadable(() => this.classAt(at));
        if (each !== undefined && isLinked(each)) found.push(each);
      }
    return found;
  }

  /** The address of an entry of a constant pool. */
  entryOf(pool: number, index: number): number {
    return pool + this.vm.tables.of('ConstantPool') + 8 * index;
  }

  textIn(pool: number, index: number): string {
    return index === 0 ? '' : this.vm.symbol(this.vm.long(this.entryOf(pool, index)));
  }

  /** The name in an entry for a class, whether or not that is loaded. */
  classNameIn(pool: number, index: number): string {
    return this.textIn(pool, this.vm.u16(this.entryOf(pool, index) + 2)).replaceAll('/', '.');
  }

  /** Whether a method has one of the optional tables that follow its bytecodes. */
  hasTable(constant: number, name: string): boolean {
    const { tables } = this.vm;
    const flags = this.vm.u16(constant + tables.of('ConstMethod._flags', 'ConstMethod._flags._flags'));
    return (flags & tables.of(`ConstMethod::_has_${name}`, `ConstMethodFlags::_misc_has_${name}`)) !== 0;
  }

  /** Where those tables end. */
  endOf(constant: number): number {
    return constant + 8 * this.vm.int(constant + this.vm.tables.of('ConstMethod._constMethod_size'));
  }

  private readClass(address: number): JavaClass {
    const { vm } = this;
    const name = vm.symbol(vm.follow(address, 'Klass._name')).replaceAll('/', '.');
    if (name.startsWith('[')) return { address, name, file: '', pool: 0 };
    const pool = vm.follow(address, 'InstanceKlass._constants');
    const file = this.textIn(pool, vm.u16(pool + vm.tables.of('ConstantPool._source_file_name_index')));
    return { address, name, file, pool };
  }

  private readMethod(address: number): JavaMethod {
    const { vm } = this;
    const constant = vm.follow(address, 'Method._constMethod');
    const pool = vm.follow(constant, 'ConstMethod._constants');
    const field = (name: string): number => vm.u16(constant + vm.tables.of(name));
    const codeAt = constant + vm.tables.of('ConstMethod');
    const codeBytes = field('ConstMethod._code_size');
    return {
      address,
      holder: this.classAt(vm.follow(pool, 'ConstantPool._pool_holder')),
      name: this.textIn(pool, field('ConstMethod._name_index')),
      signature: this.textIn(pool, field('ConstMethod._signature_index')),
      flags: vm.u16(address + vm.tables.of('Method._access_flags')),
      constant,
      codeAt,
      codeBytes,
      lines: this.hasTable(constant, 'linenumber_table')
        ? this.readLines(codeAt + codeBytes, this.endOf(constant))
        : [],
    };
  }

  /** A byte has the step of the bci in its upper five bits, and that of the line in the others. 0 ends the table. */
  private readLines(from: number, to: number): LineTable {
    const stream = this.vm.packed(this.vm.bytes(from, to - from));
    const lines: [number, number][] = [];
    let [bci, line] = [0, 0];
    for (let byte = stream.byte(); byte !== 0; byte = stream.byte()) {
      bci += byte === LONG_STEP ? stream.signed() : byte >> 3;
      line += byte === LONG_STEP ? stream.signed() : byte & 7;
      lines.push([bci, line]);
    }
    return lines;
  }
}
