/** Reads the memory of one JVM by the names in its tables. */
import { readLong } from '../struct.ts';
import { binaryAt } from '../symbols/binaries.ts';
import type { CodeMapping, Process } from '../tasks/tasks.ts';
import type { Tracee } from '../tracing/tracee.ts';
import { Packed } from './packed.ts';
import { Tables, UnreadableJvm } from './tables.ts';

/** Nothing that is read at once is larger than the code cache. */
const BYTES_MAX = 1 << 30;

const tablesOfFiles = new Map<string, Tables>();

export class Vm {
  readonly process: Process;
  readonly tables: Tables;
  /** Such as 21. */
  readonly release: number;
  private readonly bias: number;
  private readonly word = Buffer.alloc(8);

  constructor(process: Process, library: CodeMapping) {
    const binary = binaryAt(library.real);
    if (binary === undefined) throw new UnreadableJvm('its library is on the simulated disk');
    this.process = process;
    this.bias = binary.elf.biasOf(library);
    this.tables = tablesOfFiles.get(binary.key) ?? new Tables(binary.elf, this.bias, this.tracee.memory);
    tablesOfFiles.set(binary.key, this.tables);
    this.release = this.int(this.static('Abstract_VM_Version._vm_major_version'));
  }

  /** Any thread reaches the memory. */
  get tracee(): Tracee {
    for (const { tracee } of this.process.threads) return tracee;
    throw new UnreadableJvm('it has ended');
  }

  bytes(address: number, length: number): Buffer {
    if (!(length >= 0 && length <= BYTES_MAX)) throw new UnreadableJvm(`it gives a size of ${length} bytes`);
    return this.fill(Buffer.allocUnsafe(length), address, length);
  }

  long(address: number): number {
    return readLong(this.fill(this.word, address, 8), 0);
  }

  int(address: number): number {
    return this.fill(this.word, address, 4).readInt32LE(0);
  }

  u16(address: number): number {
    return this.fill(this.word, address, 2).readUInt16LE(0);
  }

  u8(address: number): number {
    return this.fill(this.word, address, 1)[0]!;
  }

  /** The beginning of a C string. */
  text(address: number): string {
    return this.tracee.memory.peek(address, 64).toString('latin1').split('\0', 1)[0]!;
  }

  /** The address of a static variable. */
  static(...names: string[]): number {
    return this.bias + this.tables.of(...names);
  }

  /** The pointer in a field of a C++ object. */
  follow(object: number, ...names: string[]): number {
    return this.long(object + this.tables.of(...names));
  }

  longs(address: number, count: number): number[] {
    const bytes = this.bytes(address, 8 * count);
    return Array.from({ length: count }, (_, index) => readLong(bytes, 8 * index));
  }

  /** The elements of one of HotSpot's own arrays of pointers. */
  pointers(array: number): number[] {
    return this.longs(array + this.tables.of('Array<Klass*>._data'), this.int(array));
  }

  symbol(address: number): string {
    const length = this.u16(address + this.tables.of('Symbol._length'));
    return this.bytes(address + this.tables.of('Symbol._body'), length).toString();
  }

  packed(bytes: Buffer, at = 0): Packed {
    return new Packed(bytes, at, this.release);
  }

  /** How many garbage collections have begun. */
  collections(): number {
    const heap = this.long(this.static('Universe._collectedHeap'));
    return this.int(heap + this.tables.of('CollectedHeap._total_collections'));
  }

  private fill(bytes: Buffer, address: number, length: number): Buffer {
    if (length === 0 || (address > 0 && this.tracee.control.read(address, bytes, length) === length)) return bytes;
    throw new UnreadableJvm(`its memory at 0x${address.toString(16)} cannot be read`);
  }
}
