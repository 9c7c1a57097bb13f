import type { Binding, Compiled, Linkage } from '../../sources.ts';
import { isPlaceholder } from './addons.ts';
import { Module } from './commonjs.ts';
import { allows, compiledOf, fileAt, type Loose, resolve, type SourceFile, sources, textOf } from './files.ts';
import { hasHooks } from './sync-hooks.ts';

/** Reads the present value of an exported variable. */
export type Cell = () => unknown;

/** Two `export *` offer different variables under one name. */
export const AMBIGUOUS: Cell = () => undefined;

const NO_NAMES: ReadonlySet<string> = new Set();

/** A module as `import` sees it, in one life. */
export abstract class ModuleRecord {
  readonly id: string;
  /** A function that always gives the same namespace, for `import * as`. */
  readonly namespace: Cell = () => (this.madeNamespace ??= this.makeNamespace());
  /** Called once when the module has run. */
  afterRun: (() => void) | undefined;
  private madeNamespace: object | undefined;
  private replaceable: Map<string, { read: Cell; readonly cell: Cell }> | undefined;

  constructor(id: string) {
    this.id = id;
  }

  /** `visited` holds the modules, or the modules and names, that a search has passed, since re-exports can form a circle. */
  abstract names(visited?: Set<unknown>): ReadonlySet<string>;
  abstract cellOf(name: string, visited?: Set<unknown>): Cell | undefined;

  /** For a name that {@link cellOf} lacks: the property that a bundler would look up when the program runs. */
  abstract looseCell(name: string, visited: Set<unknown>): Cell | undefined;

  /** As {@link cellOf}, for an importer, who also sees what instrumentation puts in a variable's place. */
  exported(name: string, visited?: Set<unknown>): Cell | undefined {
    return this.replaceable?.get(name)?.cell ?? this.replaceableCell(name, this.cellOf(name, visited));
  }

  /** Lets {@link replace} reach those who import the module from now on. False if it did so already. */
  allowReplacing(): boolean {
    if (this.replaceable !== undefined) return false;
    this.replaceable = new Map();
    this.madeNamespace = undefined;
    return true;
  }

  replace(name: string, value: unknown): void {
    if (this.exported(name) !== undefined) this.replaceable!.get(name)!.read = () => value;
  }

  hasRun(): void {
    const { afterRun } = this;
    this.afterRun = undefined;
    afterRun?.();
  }

  private replaceableCell(name: string, read: Cell | undefined): Cell | undefined {
    if (this.replaceable === undefined || read === undefined || read === AMBIGUOUS) return read;
    const slot = { read, cell: (): unknown => slot.read() };
    this.replaceable.set(name, slot);
    return slot.cell;
  }

  makeNamespace(added: Readonly<Record<string, Cell>> = {}): object {
    const namespace = Object.create(null, { [Symbol.toStringTag]: { value: 'Module' } });
    for (const name of [...this.names(), ...Object.keys(added)].sort()) {
      const get = (Object.hasOwn(added, name) ? added[name] : undefined) ?? this.exported(name);
      if (get !== undefined && get !== AMBIGUOUS) Object.defineProperty(namespace, name, { get, enumerable: true });
    }
    for (const name of this.looseNames()) {
      // `await` would call a `then`, and code that tests for `__esModule` must see what it sees in Node.
      if (name in namespace || name === 'then' || name === '__esModule') continue;
      const cell = this.looseCell(name, new Set())!;
      Object.defineProperty(namespace, name, { get: () => allows('name') && cell() });
    }
    return Object.preventExtensions(namespace);
  }

  /** The names that a bundler's namespace has, which may be more than Node's. */
  protected looseNames(): readonly string[] {
    return [];
  }
}

/** An ES module. */
export class SourceRecord extends ModuleRecord {
  readonly file: SourceFile;
  readonly compiled: Compiled;
  readonly linkage: Linkage;
  /** One for each request. */
  readonly requested: ModuleRecord[] = [];
  state: 'new' | 'linked' | 'running' | 'waiting' | 'done' = 'new';
  /** Set by the module's own function before it first yields. */
  cells: readonly Cell[] = [];
  bind: (imports: readonly Cell[]) => void = () => {};
  /** One for each imported variable. */
  imported: readonly Cell[] = [];
  body!: Generator | AsyncGenerator;
  /** The fields of ECMAScript's algorithm for evaluation, which is in evaluate.ts. */
  failure: { readonly error: unknown } | null = null;
  index = 0;
  lowest = 0;
  cycleRoot: SourceRecord = this;
  /** When it began to wait for a top-level `await`, its own or another module's; 0 if it does not wait. */
  waitsSince = 0;
  pending = 0;
  readonly waiters: SourceRecord[] = [];
  finished: PromiseWithResolvers<void> | undefined;
  /** What `require` gives. */
  required: unknown;
  private allNames: ReadonlySet<string> | undefined;

  constructor(id: string, file: SourceFile, compiled: Compiled) {
    super(id);
    this.file = file;
    this.compiled = compiled;
    this.linkage = compiled.linkage!;
  }

  names(visited?: Set<unknown>): ReadonlySet<string> {
    if (this.allNames !== undefined) return this.allNames;
    if (visited?.has(this)) return NO_NAMES;
    const { exports, stars } = this.linkage;
    const names = new Set(exports.keys());
    const passed = (visited ?? new Set()).add(this);
    for (const star of stars)
      for (const name of this.requested[star]!.names(passed)) if (name !== 'default') names.add(name);
    // In the middle of another module's search, the list may lack what that search has passed.
    if (visited === undefined || stars.length === 0) this.allNames = names;
    return names;
  }

  cellOf(name: string, visited?: Set<unknown>): Cell | undefined {
    const own = this.linkage.exports.get(name);
    if (typeof own === 'number') return this.cells[own];
    const stars = own === undefined && name !== 'default' ? this.starsOffering(name) : [];
    // Most re-exports lead straight to a variable, and need no guard against circles.
    const next =
      own === undefined ? (stars.length === 1 ? this.requested[stars[0]!] : undefined) : this.requested[own.request];
    const nextName = own === undefined ? name : own.name;
    if (next instanceof SourceRecord && nextName !== null && typeof next.linkage.exports.get(nextName) === 'number') {
      return next.exported(nextName);
    }
    const key = `${this.id}\0${name}`;
    if (visited?.has(key)) return undefined;
    const passed = (visited ?? new Set()).add(key);
    if (own !== undefined) return this.cellFor(own, passed);
    let found: Cell | undefined;
    for (const star of stars) {
      const cell = this.requested[star]!.exported(name, passed);
      if (cell !== undefined && found !== undefined && cell !== found) return AMBIGUOUS;
      found ??= cell;
    }
    return found;
  }

  /** Packages have files that pass on hundreds of names, and their answers are the same in every life. */
  private starsOffering(name: string): readonly number[] {
    const remembered = this.file.isInstalled && !hasHooks() ? this.file.starsByName : undefined;
    let stars = remembered?.get(name);
    if (stars === undefined) {
      stars = this.linkage.stars.filter((star) => this.requested[star]!.names().has(name));
      remembered?.set(name, stars);
    }
    return stars;
  }

  looseCell(name: string, visited: Set<unknown>): Cell | undefined {
    if (visited.has(this)) return undefined;
    visited.add(this);
    const own = this.linkage.exports.get(name);
    if (typeof own === 'object') return this.looseCellFor(own, visited);
    const cells = this.linkage.stars.flatMap((star) => this.requested[star]!.looseCell(name, visited) ?? []);
    if (cells.length === 0 || name === 'default') return undefined;
    return () => cells.map((cell) => cell()).find((value) => value !== undefined);
  }

  looseCellFor({ request, name }: Binding, visited = new Set<unknown>()): Cell | undefined {
    return name === null ? undefined : this.requested[request]!.looseCell(name, visited);
  }

  cellFor({ request, name }: Binding, visited?: Set<unknown>): Cell | undefined {
    const other = this.requested[request]!;
    if (name === null) return other.namespace;
    // TypeScript is often run through a bundler or as CommonJS, where any property can be imported.
    return (
      other.exported(name, visited) ??
      (this.compiled.isTyped && other instanceof ValueRecord ? other.anyCell(name) : undefined)
    );
  }
}

/** A CommonJS, JSON or built-in module. As in Node, its named exports are copied once, when it has been loaded; those of TypeScript stay live. */
export class ValueRecord extends ModuleRecord {
  readonly kind: 'commonjs' | 'typescript' | 'json' | 'builtin';
  private exports: Loose;
  private isLoaded = false;
  failure: { readonly error: unknown } | null = null;
  private readonly values = new Map<string, { value: unknown; readonly cell: Cell }>();
  private readonly fetch: () => unknown;

  constructor(id: string, kind: ValueRecord['kind'], fetch: () => unknown = () => Module._load(id, undefined, false)) {
    super(id);
    this.kind = kind;
    this.fetch = fetch;
    if (kind === 'builtin') this.load();
  }

  load(): void {
    if (this.failure !== null) throw this.failure.error;
    if (this.isLoaded) return;
    try {
      this.exports = this.fetch();
    } catch (error) {
      this.failure = { error };
      throw error;
    }
    this.isLoaded = true;
    this.copy();
  }

  /** Takes the present values of the exports. */
  copy(): void {
    for (const [name, slot] of this.values) slot.value = this.read(name);
  }

  names(): ReadonlySet<string> {
    if (this.kind === 'json') return new Set(['default']);
    return this.kind === 'builtin' ? new Set(['default', ...Object.keys(this.exports)]) : namesIn(fileAt(this.id));
  }

  cellOf(name: string): Cell | undefined {
    const isUnknown = this.id.startsWith('node:') && name !== 'default' && !(name in this.exports);
    if (isUnknown && !sources.builtinHas(this.id, name)) return undefined;
    // A built-in module or a substitute may lack a function of the real one, and then fails where that is used.
    const isOpen = this.kind === 'builtin' || this.kind === 'typescript' || sources.isSubstitute(this.id);
    return isOpen || this.names().has(name) ? this.anyCell(name) : undefined;
  }

  looseCell(name: string): Cell {
    return () => this.read(name);
  }

  protected override looseNames(): readonly string[] {
    const isOpen = !sources.isStrict && this.kind !== 'builtin' && Object(this.exports) === this.exports;
    return isOpen && !Array.isArray(this.exports) && !isPlaceholder(this.exports) ? Object.keys(this.exports) : [];
  }

  anyCell(name: string): Cell {
    if (!this.values.has(name)) {
      const slot = {
        value: this.isLoaded ? this.read(name) : undefined,
        cell: (): unknown => (this.kind === 'typescript' ? this.read(name) : slot.value),
      };
      this.values.set(name, slot);
    }
    return this.values.get(name)!.cell;
  }

  private read(name: string): unknown {
    const { exports } = this;
    if (name === 'module.exports' || (name === 'default' && !(this.kind === 'typescript' && exports?.__esModule)))
      return exports;
    try {
      return exports?.[name];
    } catch {
      // Node ignores a getter that throws.
      return undefined;
    }
  }
}

const commonNames = new WeakMap<object, ReadonlySet<string>>();

/** The names that Node's lexer finds in a CommonJS file, and in the files whose exports it passes on. */
function namesIn(file: SourceFile): ReadonlySet<string> {
  const text = textOf(file);
  const compiled = compiledOf(file, text);
  if (commonNames.has(compiled)) return commonNames.get(compiled)!;
  const { exports, reexports } = sources.commonNames(file.path, text);
  const names = new Set(['default', ...exports]);
  if (!compiled.isTyped) names.add('module.exports');
  commonNames.set(compiled, names);
  for (const request of reexports) {
    const found = resolve(request, file, 'require');
    if (typeof found !== 'string' || found[0] !== '/' || /\.(json|node)$/.test(found)) continue;
    for (const name of namesIn(fileAt(found))) names.add(name);
  }
  return names;
}
