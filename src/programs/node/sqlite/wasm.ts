/** SQLite's official WebAssembly build, without its JavaScript. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { attempt } from '../../../plan/attempt.ts';
import type { Internal } from '../outside.ts';

const PACKAGE = '@sqlite.org/sqlite-wasm';
/** The build that the tests compare with the real drivers. */
export const INSTALL = `npm install --save-dev ${PACKAGE}@3.55.0-build1`;
/** Older builds shorten the names of their exports, or lack some of those that are used here. */
const NEWEST_EXPORT = 'sqlite3_column_origin_name';
const PAGE_BYTES = 65_536;
/** The build asks for a memory of 8 MiB that may grow to 2 GiB. */
const [PAGES, PAGES_MAX] = [128, 32_768];
const IDLE_MAX = 8;

const Wasm: Internal = Reflect.get(globalThis, 'WebAssembly');

/** A function for C to call. Its parameters are `i` for 32 bits and `j` for 64, and `v` at the end says that it returns nothing. */
export type Callback = readonly [signature: string, action: (...args: number[]) => unknown];

/** The compiled build, and its instances that wait for a process. */
export class Build {
  readonly version: string;
  /** The names of the result codes, such as `SQLITE_BUSY`. */
  readonly codeNames: ReadonlyMap<number, string>;
  private readonly module: object;
  private readonly idle: Instance[] = [];

  constructor(module: object) {
    this.module = module;
    const instance = this.take();
    const codes: Record<string, number> = JSON.parse(instance.text(instance.c.sqlite3__wasm_enum_json())!).resultCodes;
    this.codeNames = new Map(Object.entries(codes).map(([name, code]) => [code, name]));
    this.version = instance.text(instance.c.sqlite3_libversion())!;
    this.giveBack(instance);
  }

  /** An instance whose memory is that of a new one. */
  take(): Instance {
    return this.idle.pop() ?? new Instance(this.module);
  }

  /** V8 counts each new memory towards a full garbage collection, so instances are used again. */
  giveBack(instance: Instance): void {
    if (this.idle.length < IDLE_MAX && instance.reset()) this.idle.push(instance);
  }
}

const builds = new Map<string, Build | null>();

/** The build that a project has installed, or else one beside firedrill. Null if neither has a usable one. */
export function buildFor(root: string): Build | null {
  if (!builds.has(root)) builds.set(root, load(join(root, 'package.json')) ?? load(import.meta.url));
  return builds.get(root)!;
}

function load(from: string): Build | null {
  const file = attempt(() => createRequire(from).resolve(`${PACKAGE}/sqlite3.wasm`), undefined);
  if (file === undefined) return null;
  if (!builds.has(file)) {
    const module = new Wasm.Module(readFileSync(file));
    const isUsable = Wasm.Module.exports(module).some(({ name }: { name: string }) => name === NEWEST_EXPORT);
    builds.set(file, isUsable ? new Build(module) : null);
  }
  return builds.get(file)!;
}

/** One copy of SQLite with a memory of its own. */
export class Instance {
  /** The C functions. */
  readonly c: Internal;
  private readonly memory = new Wasm.Memory({ initial: PAGES, maximum: PAGES_MAX });
  private view = Buffer.from(this.memory.buffer);
  private readonly pristine: Buffer;
  private readonly stack: number;
  /** By name, the slots of the function table. They outlast a reset, and only their actions change. */
  private readonly slots = new Map<string, { readonly pointer: number; action: Callback[1] }>();

  constructor(module: object) {
    const known: Record<string, unknown> = {
      memory: this.memory,
      emscripten_get_heap_max: () => 2 ** 31 - 1,
      emscripten_resize_heap: (size: number) => this.grow(size >>> 0),
      _localtime_js: (seconds: bigint, to: number) => this.putTime(new Date(Number(seconds) * 1_000), to),
    };
    // The other imports serve the build's own file system, which is never used.
    const imports = new Proxy({}, { get: (_, name: string) => known[name] ?? (() => 0) });
    this.c = new Wasm.Instance(module, { env: imports, wasi_snapshot_preview1: imports }).exports;
    this.c.__wasm_call_ctors();
    this.c.sqlite3_initialize();
    this.stack = this.c.emscripten_stack_get_current();
    // No gap in the heap is so large, so this block lies above all that is in use.
    this.pristine = Buffer.from(this.view.subarray(0, this.c.malloc(PAGE_BYTES) + 2 * PAGE_BYTES));
  }

  /** The memory. It is another object after any call that allocates. */
  get heap(): Buffer {
    return this.view;
  }

  /** False if the memory has grown, which cannot be undone. */
  reset(): boolean {
    if (this.view.length > PAGES * PAGE_BYTES) return false;
    this.view.fill(0, this.pristine.length).set(this.pristine);
    this.c._emscripten_stack_restore(this.stack);
    for (const slot of this.slots.values()) slot.action = () => 0;
    return true;
  }

  text(at: number): string | null {
    return at === 0 ? null : this.view.toString('utf8', at, this.view.indexOf(0, at));
  }

  /** A copy in the heap, with a NUL behind it. The caller frees it. */
  allocate(data: string | Uint8Array): number {
    const length = typeof data === 'string' ? Buffer.byteLength(data) : data.length;
    const at = this.c.malloc(length + 1);
    if (typeof data === 'string') this.view.write(data, at);
    else this.view.set(data, at);
    this.view[at + length] = 0;
    return at;
  }

  holding<Result>(data: string | Uint8Array, action: (at: number, length: number) => Result): Result {
    const at = this.allocate(data);
    const result = action(at, typeof data === 'string' ? Buffer.byteLength(data) : data.length);
    this.c.free(at);
    return result;
  }

  /** A C function pointer. Asking again under the same name gives the same pointer a new action. */
  pointer(name: string, [signature, action]: Callback): number {
    if (!this.slots.has(name)) {
      const slot = { action, pointer: 0 };
      const call = signature.includes('j')
        ? (...args: unknown[]) => slot.action(...args.map(Number))
        : (...args: number[]) => slot.action(...args);
      slot.pointer = this.c.__indirect_function_table.grow(1, exported(signature, call));
      this.slots.set(name, slot);
    }
    return Object.assign(this.slots.get(name)!, { action }).pointer;
  }

  private grow(bytes: number): number {
    const pages = Math.ceil(bytes / PAGE_BYTES);
    if (pages > PAGES_MAX) return 0;
    this.memory.grow(Math.min(PAGES_MAX, pages + (pages >> 2)) - this.view.length / PAGE_BYTES);
    this.view = Buffer.from(this.memory.buffer);
    return 1;
  }

  /** The beginning of a `struct tm`, which is all that SQLite reads. Simulated hosts keep UTC. */
  private putTime(date: Date, to: number): void {
    const clock = [date.getUTCSeconds(), date.getUTCMinutes(), date.getUTCHours()];
    const fields = [...clock, date.getUTCDate(), date.getUTCMonth(), date.getUTCFullYear() - 1_900];
    for (const [index, value] of fields.entries()) this.view.writeInt32LE(value, to + 4 * index);
  }
}

/** A table takes only functions of WebAssembly. So a tiny module imports the function and exports it again. */
function exported(signature: string, action: (...args: number[]) => unknown): unknown {
  const parameters = [...signature.replace('v', '')].map((each) => (each === 'j' ? 0x7e : 0x7f));
  const type = [1, 0x60, parameters.length, ...parameters, ...(signature.endsWith('v') ? [0] : [1, 0x7f])];
  const [head, rest] = [Buffer.from('0061736d01000000', 'hex'), Buffer.from('02070101650166000007050101660000', 'hex')];
  const module = new Wasm.Module(Buffer.concat([head, Buffer.from([1, type.length, ...type]), rest]));
  return new Wasm.Instance(module, { e: { f: action } }).exports.f;
}
