/** Finds the generated code around an address, and the Java frames for which a call in compiled code stands. */
import { readLong } from '../struct.ts';
import { ACCESS, type Classes, type JavaMethod } from './classes.ts';
import { ifReadable, UnreadableJvm } from './tables.ts';
import type { Vm } from './vm.ts';

/** The mark of a free segment in the map of a heap. */
const FREE = 255;

export interface Scope {
  readonly method: JavaMethod;
  readonly bci: number;
  /** Where the locations of its locals begin in `Compiled.scopes`, or 0. */
  readonly localsAt: number;
}

/** The machine code of one method, which HotSpot calls an nmethod. */
export interface Compiled {
  readonly address: number;
  readonly id: number;
  readonly methodAt: number;
  /** A frame whose code was thrown away returns to one of these, and has its true address at `originalPcAt`. */
  readonly handlers: readonly number[];
  readonly originalPcAt: number;
  /** By the return address of a call: where its innermost scope begins. */
  readonly calls: ReadonlyMap<number, number>;
  readonly scopes: Buffer;
  /** Where it has the addresses of the methods and classes that it refers to. */
  readonly metadataAt: number;
  readonly metadataEnd: number;
}

export interface Blob {
  readonly name: string;
  readonly frameBytes: number;
  /** Undefined for a stub. */
  readonly compiled: Compiled | undefined;
}

interface Heap {
  readonly from: number;
  readonly to: number;
  /** The address of its `VirtualSpace`. */
  readonly space: number;
  /** Each segment has a byte there, which says how far to go back towards the beginning of its block. */
  readonly map: number;
  readonly segmentBytes: number;
}

export class CodeCache {
  readonly interpreter: { readonly from: number; readonly to: number };
  private readonly vm: Vm;
  private readonly classes: Classes;
  private readonly heaps: readonly Heap[];
  private readonly blobs = new Map<number, Blob>();
  private readonly blobsOfPcs = new Map<number, { readonly address: number; readonly blob: Blob }>();

  constructor(vm: Vm, classes: Classes) {
    const { tables } = vm;
    this.vm = vm;
    this.classes = classes;
    const queue = vm.long(vm.static('AbstractInterpreter._code'));
    const from = vm.follow(queue, 'StubQueue._stub_buffer');
    this.interpreter = { from, to: from + vm.int(queue + tables.of('StubQueue._queue_end')) };
    const list = vm.long(vm.static('CodeCache._heaps'));
    const count = vm.int(list + tables.of('GrowableArrayBase._len'));
    this.heaps = vm.longs(vm.follow(list, 'GrowableArray<int>._data'), count).map((heap) => {
      const space = heap + tables.of('CodeHeap._memory');
      return {
        from: vm.follow(space, 'VirtualSpace._low_boundary'),
        to: vm.follow(space, 'VirtualSpace._high_boundary'),
        space,
        map: vm.follow(heap + tables.of('CodeHeap._segmap'), 'VirtualSpace._low'),
        segmentBytes: 1 << vm.int(heap + tables.of('CodeHeap._log2_segment_size')),
      };
    });
  }

  isInterpreter(pc: number): boolean {
    return this.interpreter.from <= pc && pc < this.interpreter.to;
  }

  blobAt(pc: number): Blob {
    const known = this.blobsOfPcs.get(pc);
    if (known !== undefined && this.isCurrent(known.address, known.blob)) return known.blob;
    const heap = this.heaps.find(({ from, to }) => from <= pc && pc < to);
    if (heap === undefined) throw new UnreadableJvm('a frame returns to no generated code');
    let index = Math.floor((pc - heap.from) / heap.segmentBytes);
    for (let hop = this.vm.u8(heap.map + index); hop !== 0; hop = this.vm.u8(heap.map + index)) {
      if (hop === FREE) throw new UnreadableJvm('a frame returns to code that has been freed');
      index -= hop;
    }
    const address = heap.from + index * heap.segmentBytes + this.vm.tables.of('HeapBlock');
    const blob = this.blobFrom(address);
    this.blobsOfPcs.set(pc, { address, blob });
    return blob;
  }

  /** The innermost comes first. All but the last have been inlined. */
  scopesAt(compiled: Compiled, pc: number): Scope[] {
    const { vm, classes } = this;
    const scopes: Scope[] = [];
    for (let at = compiled.calls.get(pc) ?? 0; at !== 0;) {
      const stream = vm.packed(compiled.scopes, at);
      at = stream.number();
      const method = classes.methodAt(vm.long(compiled.metadataAt + 8 * (stream.number() - 1)));
      // The entry of a synchronized method counts as -1.
      scopes.push({ method, bci: Math.max(0, stream.number() - 1), localsAt: stream.number() });
    }
    if (scopes.length > 0) return scopes;
    const method = classes.methodAt(compiled.methodAt);
    if (method.flags & ACCESS.native) return [{ method, bci: 0, localsAt: 0 }];
    throw new UnreadableJvm('a compiled frame is at no known call');
  }

  /** The addresses of the method and of those that it may have inlined, among others. */
  methodsIn({ methodAt, metadataAt, metadataEnd }: Compiled): number[] {
    return [methodAt, ...this.vm.longs(metadataAt, (metadataEnd - metadataAt) >> 3)];
  }

  stillHas({ address, id }: Compiled): boolean {
    return this.vm.int(address + this.vm.tables.of('nmethod._compile_id')) === id;
  }

  /** The compiled methods that `seen` does not have yet. It gets their ids, by their addresses. */
  newMethods(seen: Map<number, number>): Compiled[] {
    const { vm } = this;
    const { tables } = vm;
    const [usedAt, headerBytes] = [tables.of('HeapBlock::Header._used'), tables.of('HeapBlock')];
    const [idAt, stateAt] = [tables.of('nmethod._compile_id'), tables.of('nmethod._state')];
    const found: Compiled[] = [];
    for (const { from, space, segmentBytes } of this.heaps) {
      const heap = vm.bytes(from, vm.follow(space, 'VirtualSpace._high') - from);
      const end = heap.length - headerBytes - tables.of('nmethod');
      for (let block = 0; block < end && heap.readInt32LE(block) > 0; block += heap.readInt32LE(block) * segmentBytes) {
        const at = block + headerBytes;
        const id = heap.readInt32LE(at + idAt);
        // The state is negative while a compiler installs the code.
        if (!heap[block + usedAt] || seen.get(from + at) === id || heap.readInt8(at + stateAt) < 0) continue;
        const blob = ifReadable(() => this.blobFrom(from + at));
        if (blob !== undefined) seen.set(from + at, id);
        if (blob?.compiled !== undefined) found.push(blob.compiled);
      }
    }
    return found;
  }

  private blobFrom(address: number): Blob {
    const { vm } = this;
    const known = this.blobs.get(address);
    if (known !== undefined && this.isCurrent(address, known)) return known;
    const name = vm.text(vm.follow(address, 'CodeBlob._name'));
    const frameBytes = 8 * vm.int(address + vm.tables.of('CodeBlob._frame_size'));
    const blob = { name, frameBytes, compiled: name.endsWith('nmethod') ? this.readCompiled(address) : undefined };
    this.blobs.set(address, blob);
    return blob;
  }

  /** The JVM reuses the room of code that it has thrown away. */
  private isCurrent(address: number, { name, compiled }: Blob): boolean {
    const { vm } = this;
    if (compiled === undefined) return vm.text(vm.follow(address, 'CodeBlob._name')) === name;
    return this.stillHas(compiled);
  }

  private readCompiled(address: number): Compiled {
    const { vm } = this;
    const { tables } = vm;
    const header = vm.bytes(address, tables.of('nmethod'));
    const int = (name: string): number => header.readInt32LE(tables.of(name));
    const long = (name: string): number => readLong(header, tables.of(name));
    const parts = tables.has('nmethod._immutable_data') ? partsApart : partsWithin;
    const { codeAt, callsAt, callsEnd, scopesAt, scopesEnd, ...rest } = parts(address, int, long);
    const rows = vm.bytes(callsAt, callsEnd - callsAt);
    const rowBytes = tables.of('PcDesc');
    const [pcAt, scopeAt] = [tables.of('PcDesc._pc_offset'), tables.of('PcDesc._scope_decode_offset')];
    const calls = new Map<number, number>();
    for (let at = 0; at + rowBytes <= rows.length; at += rowBytes) {
      const scope = rows.readInt32LE(at + scopeAt);
      if (scope !== 0) calls.set(codeAt + rows.readInt32LE(at + pcAt), scope);
    }
    const scopes = vm.bytes(scopesAt, calls.size === 0 ? 0 : scopesEnd - scopesAt);
    const [id, originalPcAt] = [int('nmethod._compile_id'), int('nmethod._orig_pc_offset')];
    return { ...rest, address, id, originalPcAt, calls, scopes };
  }
}

type Parts = Pick<Compiled, 'methodAt' | 'handlers' | 'metadataAt' | 'metadataEnd'> &
  Readonly<Record<'codeAt' | 'callsAt' | 'callsEnd' | 'scopesAt' | 'scopesEnd', number>>;
type Field = (name: string) => number;

/** Java 17 and 21 have the debug information of a method behind its code. */
function partsWithin(address: number, int: Field, long: Field): Parts {
  const callsAt = address + int('nmethod._scopes_pcs_offset');
  return {
    methodAt: long('CompiledMethod._method'),
    handlers: [long('CompiledMethod._deopt_handler_begin'), long('CompiledMethod._deopt_mh_handler_begin')],
    metadataAt: address + int('nmethod._metadata_offset'),
    metadataEnd: long('CompiledMethod._scopes_data_begin'),
    codeAt: long('CodeBlob._code_begin'),
    callsAt,
    callsEnd: address + int('nmethod._dependencies_offset'),
    scopesAt: long('CompiledMethod._scopes_data_begin'),
    scopesEnd: callsAt,
  };
}

/** Java 25 keeps it outside the code cache. */
function partsApart(address: number, int: Field, long: Field): Parts {
  const data = long('nmethod._immutable_data');
  const scopesAt = data + int('nmethod._scopes_data_offset');
  return {
    methodAt: long('nmethod._method'),
    handlers: [address + int('nmethod._deopt_handler_offset'), address + int('nmethod._deopt_mh_handler_offset')],
    metadataAt: long('CodeBlob._mutable_data') + int('CodeBlob._relocation_size'),
    metadataEnd: long('CodeBlob._mutable_data') + int('CodeBlob._mutable_data_size'),
    codeAt: address + int('CodeBlob._code_offset'),
    callsAt: data + int('nmethod._scopes_pcs_offset'),
    callsEnd: scopesAt,
    scopesAt,
    scopesEnd: data + int('nmethod._immutable_data_size'),
  };
}
