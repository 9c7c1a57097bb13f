/** Reads the objects of a JVM and the fields of their classes. */
import { ACCESS, type JavaClass } from './classes.ts';
import type { Jvm } from './jvm.ts';
import { UnreadableJvm } from './tables.ts';
import type { Vm } from './vm.ts';

export interface Field {
  readonly name: string;
  readonly signature: string;
  readonly flags: number;
  readonly offset: number;
}

/** The little-endian bytes of a primitive, or the address of an object, which is 0 for null. */
export type Value = Buffer | number;

/** By the first letter of a signature. Objects are not among them. */
export const PRIMITIVE_BYTES: Readonly<Record<string, number>> = { B: 1, Z: 1, C: 2, S: 2, I: 4, F: 4, J: 8, D: 8 };

/** These collectors move objects while the program runs, and leave pointers that only they can follow. */
const CONCURRENT_COLLECTORS = ['UseZGC', 'UseShenandoahGC'];

/** The names of the options that begin with `Use` and are on. */
function optionsInUse(vm: Vm): Set<string> {
  const first = vm.long(vm.static('JVMFlag.flags'));
  const used = new Set<string>();
  // The last row only ends the table.
  for (let index = 0; index < vm.long(vm.static('JVMFlag.numFlags')) - 1; index++) {
    const flag = first + index * vm.tables.of('JVMFlag');
    const name = vm.text(vm.follow(flag, 'JVMFlag._name'));
    if (name.startsWith('Use') && vm.u8(vm.follow(flag, 'JVMFlag._addr')) === 1) used.add(name);
  }
  return used;
}

export class Objects {
  private readonly jvm: Jvm;
  private readonly vm: Vm;
  private readonly options: ReadonlySet<string>;

  constructor(jvm: Jvm) {
    this.jvm = jvm;
    this.vm = jvm.vm;
    this.options = optionsInUse(jvm.vm);
    const collector = CONCURRENT_COLLECTORS.find((name) => this.options.has(name));
    if (collector !== undefined) throw new UnreadableJvm(`it has the option -XX:+${collector}`);
  }

  classOf(object: number): JavaClass {
    const { vm, options } = this;
    if (!options.has('UseCompressedClassPointers')) return this.jvm.classes.classAt(vm.long(object + 8));
    const narrow = options.has('UseCompactObjectHeaders')
      ? vm.int(object + 4) >>> (vm.tables.of('markWord::klass_shift') - 32)
      : vm.int(object + 8) >>> 0;
    return this.jvm.classes.classAt(this.widened(narrow, 'CompressedKlassPointers', '_narrow_klass'));
  }

  /** The instance of `java.lang.Class`, which also has the static fields. */
  mirrorOf({ address }: JavaClass): number {
    return this.vm.long(this.vm.follow(address, 'Klass._java_mirror'));
  }

  /** Those that the class itself declares. */
  fieldsOf(holder: JavaClass): Field[] {
    if (holder.pool === 0) return [];
    return this.vm.tables.has('InstanceKlass._fields') ? this.fieldsInRows(holder) : this.fieldsInStream(holder);
  }

  /** `object` does not matter for a static field. */
  fieldValue(holder: JavaClass, { flags, offset, signature }: Field, object: number): Value {
    return this.valueAt((flags & ACCESS.static ? this.mirrorOf(holder) : object) + offset, signature);
  }

  /** A field of the JDK's class `holderName`, which a subclass may have hidden. */
  fieldNamed(object: number, holderName: string, name: string): Value {
    const holder = this.jvm.classes.withSuperclasses(this.classOf(object)).find((each) => each.name === holderName);
    const field = holder && this.fieldsOf(holder).find((each) => each.name === name);
    if (field === undefined) throw new UnreadableJvm(`an object has no field ${name}`);
    return this.fieldValue(holder!, field, object);
  }

  valueAt(address: number, signature: string): Value {
    const { vm } = this;
    const bytes = PRIMITIVE_BYTES[signature[0]!];
    if (bytes !== undefined) return vm.bytes(address, bytes);
    if (!this.options.has('UseCompressedOops')) return vm.long(address);
    return this.widened(vm.int(address) >>> 0, 'CompressedOops', '_narrow_oop');
  }

  arrayOf(object: number): { length: number; elementsAt: number; elementBytes: number } {
    const { vm, options } = this;
    // It has the size of the header in its third byte, and the logarithm of the size of an element in its first.
    const layout = vm.int(this.classOf(object).address + vm.tables.of('Klass._layout_helper'));
    const classBytes = options.has('UseCompactObjectHeaders') ? 0 : options.has('UseCompressedClassPointers') ? 4 : 8;
    return {
      length: vm.int(object + 8 + classBytes),
      elementsAt: object + ((layout >> 16) & 255),
      elementBytes: 1 << (layout & 63),
    };
  }

  textOf(string: number): string {
    const { elementsAt, length } = this.arrayOf(this.fieldNamed(string, 'java.lang.String', 'value') as number);
    const [isWide] = this.fieldNamed(string, 'java.lang.String', 'coder') as Buffer;
    return this.vm.bytes(elementsAt, length).toString(isWide ? 'utf16le' : 'latin1');
  }

  private widened(narrow: number, type: string, formerPart: string): number {
    const { vm } = this;
    const variable = (name: string): number => vm.static(`${type}.${name}`, `${type}.${formerPart}.${name}`);
    return narrow && vm.long(variable('_base')) + narrow * 2 ** vm.int(variable('_shift'));
  }

  /** Java 17 has a row of numbers for each field. */
  private fieldsInRows({ address, pool }: JavaClass): Field[] {
    const { vm, classes } = this.jvm;
    const { tables } = vm;
    const rows = vm.follow(address, 'InstanceKlass._fields') + tables.of('Array<u2>._data');
    const length = vm.u16(address + tables.of('InstanceKlass._java_fields_count'));
    return Array.from({ length }, (_, index) => {
      const at = (column: string): number =>
        rows + 2 * (index * tables.of('FieldInfo::field_slots') + tables.of(`FieldInfo::${column}_offset`));
      return {
        name: classes.textIn(pool, vm.u16(at('name_index'))),
        signature: classes.textIn(pool, vm.u16(at('signature_index'))),
        flags: vm.u16(at('access_flags')),
        offset: vm.int(at('low_packed')) >> tables.of('FIELDINFO_TAG_SIZE'),
      };
    });
  }

  private fieldsInStream({ address, pool }: JavaClass): Field[] {
    const { vm, classes } = this.jvm;
    const array = vm.follow(address, 'InstanceKlass._fieldinfo_stream');
    const stream = vm.packed(vm.bytes(array + vm.tables.of('Array<u1>._data'), vm.int(array)));
    // The second number counts the fields that the JVM has added for itself.
    const [length] = [stream.number(), stream.number()];
    return Array.from({ length }, () => {
      const [name, signature] = [classes.textIn(pool, stream.number()), classes.textIn(pool, stream.number())];
      const [offset, flags, extras] = [stream.number(), stream.number(), stream.number()];
      for (const extra of ['initialized', 'generic', 'contended'])
        if (extras & (1 << vm.tables.of(`FieldInfo::FieldFlags::_ff_${extra}`))) stream.number();
      return { name, signature, offset, flags };
    });
  }
}
