import { type Binding, type Compiled, type Request, STAND_IN } from '../../sources.ts';
import { coded } from '../runtime/errors.ts';
import { life, perLife } from '../runtime/life.ts';
import { importing } from './addons.ts';
import { createRequire, Module, requireOf } from './commonjs.ts';
import { CommonJsHelpers, DECORATOR_HELPERS } from './compiler-helpers.ts';
import { evaluate } from './evaluate.ts';
import {
  allows,
  builtin,
  compiledOf,
  fileAt,
  isPath,
  type Loose,
  notFound,
  pathOf,
  resolve,
  resolveLoosely,
  type SourceFile,
  siteOf,
  sources,
  textOf,
} from './files.ts';
import { instrument } from './import-hooks.ts';
import { kept } from './kept.ts';
import { AMBIGUOUS, type Cell, type ModuleRecord, SourceRecord, ValueRecord } from './records.ts';
import { hasHooks, urlOf } from './sync-hooks.ts';

/** The modules that a life has imported, by their ids with any query. */
export const registry = perLife(() => new Map<string, ModuleRecord>());
const NOTHING: Cell = () => undefined;

/** The `$fd` of a rewritten file. */
class Helpers extends CommonJsHelpers {
  private readonly file: SourceFile;
  private readonly record: SourceRecord | null;
  private madeMeta: object | undefined;
  private madeLent: object | undefined;

  constructor(file: SourceFile, record: SourceRecord | null) {
    super();
    this.file = file;
    this.record = record;
  }

  declare(cells: Cell[], bind: SourceRecord['bind']): void {
    this.record!.cells = cells;
    this.record!.bind = bind;
  }

  import(specifier: unknown, options?: { with?: { type?: string } }): Promise<unknown> {
    return importFrom(this.file, specifier, options);
  }

  code(code: unknown): unknown {
    return typeof code === 'string' ? sources.withImports(code, '$fd.import') : code;
  }

  /** Stands where the text assigns to an imported variable. */
  set constant(_: unknown) {
    throw new TypeError('Assignment to constant variable.');
  }

  get lent(): object {
    return (this.madeLent ??= lentTo(this.file));
  }

  get meta(): object {
    const { file } = this;
    return (this.madeMeta ??= Object.assign(Object.create(null), {
      dirname: file.folder,
      filename: file.path,
      main: file.path === life.host.argv[0],
      resolve: (specifier: string) =>
        isPath(specifier) ? new URL(specifier, urlOf(file.path)).href : urlOf(locate(specifier, file).id),
      url: urlOf(file.path) + (this.record?.id.slice(file.path.length) ?? ''),
    }));
  }
}

/** The variables of CommonJS for an ES module. A program may have made them globals itself. */
function lentTo({ path, folder }: SourceFile): object {
  const lent = {};
  for (const [name, value] of Object.entries({ require: createRequire(path), __filename: path, __dirname: folder })) {
    const get = (): unknown => {
      if (name in globalThis) return Reflect.get(globalThis, name);
      if (allows('variable')) return value;
      const message = `${name} is not defined in ES module scope`;
      life.host.cannotLoad(message, '', 'use import or import.meta, or take out `strictModules`');
      throw new ReferenceError(message);
    };
    Object.defineProperty(lent, name, { get });
  }
  return lent;
}

/** A specifier of a file is a URL: it may have escapes, and a query that makes another instance of the module. */
function locate(specifier: string, parent: SourceFile, line?: number): { id: string; query: string } {
  if (specifier.startsWith('data:')) return { id: specifier, query: '' };
  let [request, query] = [specifier, ''];
  if (specifier.startsWith('file:') || (/[?#%]/.test(specifier) && isPath(specifier))) {
    const url = new URL(specifier, urlOf(parent.path));
    [request, query] = [pathOf(url), url.search + url.hash];
  }
  const exact = resolve(request, parent, 'import');
  const found = typeof exact === 'string' ? exact : (resolveLoosely(request, parent, 'import', line) ?? exact);
  if (typeof found !== 'string') throw notFound(found, request, parent, line === undefined ? '' : siteOf(parent, line));
  return {
    id: found[0] !== '/' && sources.isBuiltin(found) && !found.startsWith('node:') ? `node:${found}` : found,
    query,
  };
}

function recordFor(
  { specifier, type, line }: Omit<Request, 'line'> & { line?: number },
  parent: SourceFile,
): ModuleRecord {
  const { id, query } = locate(specifier, parent, line);
  const isJson = id.endsWith('.json');
  if ((type === 'text' || type === 'bytes') && allows('asset', parent, line)) {
    const bytes = () => builtin('fs').readFileSync(id);
    return new ValueRecord(id, 'json', () => (type === 'text' ? String(bytes()) : new Uint8Array(bytes())));
  }
  // TypeScript's compilers and bundlers do not ask for the attribute.
  const lacksType = isJson && type !== 'json' && parent.latest?.compiled && !Object(parent.latest.compiled).isTyped;
  if (lacksType && !allows('json', parent, line)) {
    const message = `Module "${urlOf(id)}" needs an import attribute of "type: json"`;
    life.host.cannotLoad(message, line === undefined ? '' : siteOf(parent, line), "add with { type: 'json' }");
    throw coded('ERR_IMPORT_ATTRIBUTE_MISSING', message, TypeError);
  }
  const record = recordOf(id, query);
  instrument(record, specifier);
  return record;
}

function knownRecord(id: string): ModuleRecord | undefined {
  return registry().get(id) ?? (kept?.records.get(id) as ModuleRecord | undefined);
}

export function recordOf(id: string, query = ''): ModuleRecord {
  let record = knownRecord(id + query);
  if (record === undefined) registry().set(id + query, (record = makeRecord(id, query)));
  return record;
}

function makeRecord(id: string, query: string): ModuleRecord {
  if (id.startsWith(STAND_IN)) return new ValueRecord(id, 'builtin');
  if (id[0] !== '/' && !id.startsWith('data:')) return new ValueRecord(id, 'builtin', () => builtin(id));
  const file = fileAt(id);
  if (
    /^\.(json|node)$/.test(file.extension) ||
    (/^\.(txt|css)$/.test(file.extension) && !sources.isStrict && !hasHooks())
  )
    return new ValueRecord(id, 'json');
  const compiled = compiledOf(file, textOf(file));
  if (compiled.linkage !== null) return new SourceRecord(id + query, file, compiled);
  if (id.startsWith('data:')) return new ValueRecord(id, 'json', () => compiled.body());
  return new ValueRecord(id, compiled.isTyped ? 'typescript' : 'commonjs');
}

/** Finds all that a module imports, and connects the variables. */
function link(root: ModuleRecord): void {
  const found = new Set<SourceRecord>();
  const isNew = (record: ModuleRecord): record is SourceRecord =>
    record instanceof SourceRecord && record.state === 'new';
  if (isNew(root)) found.add(root);
  for (const record of found) {
    // An earlier attempt may have failed halfway.
    record.requested.length = 0;
    for (const request of record.linkage.requests) {
      const isAbsent = request.mayBeTypes && typeof resolve(request.specifier, record.file, 'import') !== 'string';
      const requested = isAbsent ? recordOf(`${STAND_IN}nothing`) : recordFor(request, record.file);
      record.requested.push(requested);
      if (isNew(requested)) found.add(requested);
    }
    if (record.body !== undefined) continue;
    record.body = record.compiled.body.call(
      undefined,
      new Helpers(record.file, record),
      DECORATOR_HELPERS,
    ) as Generator;
    record.body.next();
  }
  for (const record of found) {
    record.imported = record.linkage.imports.map((binding) =>
      withInterop(record, binding, importedCell(record, binding)),
    );
    record.bind(record.imported);
    if (record.compiled.isTyped) continue;
    for (const each of record.linkage.exports.values()) if (typeof each !== 'number') importedCell(record, each);
  }
  for (const record of found) record.state = 'linked';
}

function importedCell(record: SourceRecord, binding: Binding): Cell {
  const cell = record.cellFor(binding);
  if (cell !== undefined && cell !== AMBIGUOUS) return cell;
  // A compiler that sees one file at a time cannot tell that this is a type, which it keeps for decorator metadata or to export it.
  if (record.compiled.isTyped && binding.mayBeType) return NOTHING;
  const { specifier, line } = record.linkage.requests[binding.request]!;
  const loose = cell === undefined && !sources.isStrict ? record.looseCellFor(binding) : undefined;
  if (loose !== undefined && allows('name', record.file, line)) return loose;
  const isCommon = Object(record.requested[binding.request]).kind === 'commonjs';
  const problem =
    cell === AMBIGUOUS ? 'contains conflicting star exports for name' : 'does not provide an export named';
  const message = isCommon
    ? `Named export '${binding.name}' not found. The requested module '${specifier}' is a CommonJS module`
    : `The requested module '${specifier}' ${problem} '${binding.name}'`;
  life.host.cannotLoad(
    message,
    siteOf(record.file, line),
    isCommon ? 'import its default export instead' : 'fix the name',
  );
  throw new SyntaxError(message);
}

/**
 * In Node, the default export of a compiled module is its whole `exports`. For bundlers and tsx it is `exports.default`,
 * unless the importer is declared an ES module. The properties that the importer names show which of the two it expects.
 */
function withInterop(record: SourceRecord, { request, members }: Binding, cell: Cell): Cell {
  if (members === undefined || sources.isStrict || Object(record.requested[request]).kind !== 'commonjs') return cell;
  let isInner: boolean | undefined;
  return () => {
    const exports: Loose = cell();
    if (typeof exports !== 'object' || exports === null) return exports;
    isInner ??=
      exports.__esModule === true &&
      'default' in exports &&
      (members.length === 0 || !members.every((name) => name in exports)) &&
      !members.includes('default') &&
      allows('default', record.file, record.linkage.requests[request]!.line);
    return isInner ? exports.default : exports;
  };
}

/** Links a module and runs it. The result settles when the module has run to its end. */
export async function importRecord(find: () => ModuleRecord): Promise<ModuleRecord> {
  await undefined;
  const record = find();
  link(record);
  // An asynchronous generator needs a turn of the queue to reach its first yield.
  if (hasAwait(record)) await undefined;
  const waiting = evaluate(record);
  if (waiting !== undefined) await waiting;
  return record;
}

/** `import()` in a file. */
export async function importFrom(
  parent: SourceFile,
  specifier: unknown,
  options?: { with?: { type?: string } },
): Promise<unknown> {
  const request = { specifier: `${specifier}`, type: options?.with?.type };
  const { begins, ends } = importing();
  const find = (): ModuleRecord => {
    begins();
    return recordFor(request, parent);
  };
  try {
    return (await importRecord(find)).namespace();
  } finally {
    ends();
  }
}

/** Whether a top-level `await` is still ahead in a module or in what it imports. */
function hasAwait(root: ModuleRecord): boolean {
  const found = new Set([root]);
  for (const record of found) {
    if (!(record instanceof SourceRecord) || record.state === 'done') continue;
    if (record.linkage.awaits) return true;
    for (const requested of record.requested) found.add(requested);
  }
  return false;
}

function requireModule(file: SourceFile, compiled: Compiled): unknown {
  if (knownRecord(file.path) === undefined) registry().set(file.path, new SourceRecord(file.path, file, compiled));
  const record = knownRecord(file.path) as SourceRecord;
  if (record.required !== undefined) return record.required;
  if (record.state === 'running' && allows('cycle')) return record.makeNamespace({ __esModule: () => true });
  if (record.state === 'running')
    throw coded('ERR_REQUIRE_CYCLE_MODULE', `Cannot require() ES Module ${file.path} in a cycle.`);
  link(record);
  if (record.linkage.awaits || hasAwait(record)) {
    throw coded(
      'ERR_REQUIRE_ASYNC_MODULE',
      `require() cannot be used on an ESM graph with top-level await: ${file.path}`,
    );
  }
  evaluate(record);
  const names = record.names();
  if (names.has('module.exports')) return record.cellOf('module.exports')!();
  const needsMarker = names.has('default') && !names.has('__esModule');
  return (record.required = needsMarker ? record.makeNamespace({ __esModule: () => true }) : record.namespace());
}

/** Runs a rewritten file for `require`. */
export function runRewritten(module: Loose, file: SourceFile, compiled: Compiled): unknown {
  if (compiled.linkage !== null) return void (module.exports = requireModule(file, compiled));
  const { exports } = module;
  const helpers = new Helpers(file, null);
  return compiled.body.call(
    exports,
    exports,
    requireOf(module),
    module,
    file.path,
    file.folder,
    helpers,
    DECORATOR_HELPERS,
  );
}

Module.syncBuiltinESMExports = () => {
  for (const record of registry().values())
    if (record instanceof ValueRecord && record.kind === 'builtin') record.copy();
};
