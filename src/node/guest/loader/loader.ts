import { builtinModules, isBuiltin } from 'node:module';
import { posix } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { GATED, type How, type Sources } from '../../sources.ts';
import { coded } from '../runtime/errors.ts';
import { life, perLife } from '../runtime/life.ts';
import { unsupported } from '../runtime/unsupported.ts';

// biome-ignore lint/suspicious/noExplicitAny: packages patch and fake these objects freely
type Loose = any;

const isOwn = (name: string): boolean => isBuiltin(name) || name === 'firedrill/probes' || name === 'firedrill/node';
const pathOf = (name: unknown): string => (/^file:/.test(`${name}`) ? fileURLToPath(`${name}`) : `${name}`);
const first = (value: unknown) => value;
const state = perLife(() => ({ running: new Map<string, Promise<unknown>>(), waits: new Map<string, boolean>() }));

let sources: Sources;
let builtin: (name: string) => object;
const esModules = new WeakSet<object>();
/** `node:module` of a realm. All that it has loaded belongs to one life. */
export const Module: Loose = function Module(this: Loose, id = '', parent?: Loose) {
  this.id = id;
  this.path = posix.dirname(id);
  this.exports = {};
  this.filename = null;
  this.loaded = false;
  this.children = [];
  this.paths = [];
  this.parent = parent;
  parent?.children?.push(this);
};

function resolve(request: string, folder: string, how: How): string {
  if (isOwn(request)) return request.replace('firedrill/node', 'firedrill/probes');
  const found = sources.resolve(request, folder, how);
  if (typeof found === 'string') return found;
  // Given in `files`, or written by a program.
  for (const end of /^[./]/.test(request) ? ['', '.js', '.json', '/index.js'] : []) {
    const path = posix.resolve(folder, request) + end;
    if (Object(life.host.fileNow(['stat', path])).isFolder === false) return path;
  }
  throw coded(`${how === 'import' && found.code === 'MODULE_NOT_FOUND' ? 'ERR_' : ''}${found.code}`, found.message);
}

const textOf = (file: string) => sources.text(file) ?? Object(builtin('fs')).readFileSync(file, 'utf8');

function opened(file: string, text = textOf(file)) {
  const source = sources.open(file, text);
  if ('code' in source) throw new SyntaxError(source.message);
  return source;
}

function place(module: Loose, file: string): Loose {
  module.filename = file;
  module.paths = [...sources.searched(module.path)];
  return module;
}

function enlist(file: string, parent: Loose): Loose {
  const module = (Module._cache[file] = new Module(file, parent));
  if (parent === null) Object(globalThis.process).mainModule = Object.assign(module, { id: '.' });
  return module;
}

function loadFile(file: string, parent: Loose): unknown {
  if (file[0] !== '/') return builtin(file);
  if (Module._cache[file] !== undefined) return Module._cache[file].exports;
  const module = enlist(file, parent);
  try {
    module.load(file);
  } finally {
    if (!module.loaded) delete Module._cache[file];
  }
  return module.exports;
}

function requireOf(module: Loose): Loose {
  const require = (request: string) => module.require(request);
  require.resolve = (request: string, options?: object) => Module._resolveFilename(request, module, false, options);
  Object(require.resolve).paths = () => module.paths;
  require.main = Object(globalThis.process).mainModule;
  require.extensions = Module._extensions;
  require.cache = Module._cache;
  return require;
}

const namespaceOf = (exports: Loose) => (esModules.has(exports) ? exports : undefined);

function evaluate(module: Loose, { body, how, isRewritten }: ReturnType<typeof opened>, gate?: unknown): unknown {
  const { exports, filename, path } = module;
  const require = requireOf(module);
  if (!isRewritten) return body.call(exports, exports, require, module, filename, path);
  const link = how === 'require' ? require : (request: string) => loadFile(resolve(pathOf(request), path, how), module);
  let meta: object | undefined;
  return body.call(how === 'import' ? undefined : exports, exports, require, module, filename, path, link, {
    first,
    gate,
    namespaceOf,
    own: () => esModules.add(exports) && Object.defineProperty(exports, '__esModule', { value: true }),
    import: (request: unknown) => importLater(pathOf(request), module),
    get meta() {
      const urlOf = (file: string) => (file[0] === '/' ? pathToFileURL(file).href : file);
      const find = (request: string) => urlOf(resolve(request, path, 'import'));
      return (meta ??= { url: urlOf(filename), filename, dirname: path, main: module.id === '.', resolve: find });
    },
  });
}

function importsOf(file: string): string[] {
  const { imports, how } = opened(file);
  return imports.map((request) => resolve(pathOf(request), posix.dirname(file), how));
}

/** Whether a top-level `await` is among all that a file imports. */
function waits(file: string, seen = new Set<string>()): boolean {
  if (file[0] !== '/' || /\.(json|node)$/.test(file) || seen.has(file)) return false;
  seen.add(file);
  return state().waits.get(file) ?? (opened(file).awaits || importsOf(file).some((each) => waits(each, seen)));
}

/** Evaluates at once all that need not wait, in the order of the imports. */
function start(file: string, parent: Loose): Promise<unknown> | undefined {
  const seen = new Set<string>();
  if (file in Module._cache) return state().running.get(file);
  if (!waits(file, seen)) {
    for (const each of seen) state().waits.set(each, false);
    return void loadFile(file, parent);
  }
  const module = place(enlist(file, parent), file);
  const done = evaluate(module, opened(file, textOf(file) + GATED), () => {
    const before = importsOf(file).flatMap((each) => start(each, module) ?? []);
    return before.length > 0 && Promise.all(before);
  }) as Promise<void>;
  state().running.set(
    file,
    done.then(() => (module.loaded = true)),
  );
  return state().running.get(file);
}

async function importLater(request: string, parent: Loose): Promise<unknown> {
  await undefined;
  const file = resolve(request, parent.path, 'import');
  await start(file, parent);
  const exports: Loose = loadFile(file, parent);
  return namespaceOf(exports) ?? { ...exports, default: exports };
}

Object.assign(Module.prototype, {
  require(request: string) {
    return Module._load(request, this, false);
  },
  load(this: Loose, file: string) {
    const { _extensions } = Module;
    (_extensions[posix.extname(file)] ?? _extensions['.js'])(place(this, file), file);
    this.loaded = true;
  },
  _compile(this: Loose, text: string, file: string) {
    const source = opened(file, text);
    if (source.awaits) throw coded('ERR_REQUIRE_ASYNC_MODULE', `${file} has a top-level await`);
    return evaluate(this.filename ? this : place(this, file), source);
  },
});
Object.assign(Module, {
  Module,
  builtinModules: [...builtinModules],
  globalPaths: [],
  isBuiltin,
  syncBuiltinESMExports() {},
  enableCompileCache: () => ({ status: 3 }),
  createRequire: (file: unknown) => requireOf(place(new Module(`${pathOf(file)}`.replace(/\/$/, '/_')), pathOf(file))),
  _cache: null,
  _nodeModulePaths: (folder: string) => [...sources.searched(folder)],
  _load: (request: string, parent: Loose) => loadFile(Module._resolveFilename(request, parent, false), parent),
  _resolveFilename(request: string, parent: Loose, _: boolean, options?: { paths?: string[] }) {
    const folders = options?.paths?.map((each) => posix.resolve(life.folder, each));
    const folder = folders?.find((each) => typeof sources.resolve(request, each, 'require') === 'string');
    return resolve(request, folder ?? folders?.[0] ?? parent?.path ?? life.folder, 'require');
  },
  _extensions: {
    '.js': (module: Loose, file: string) => module._compile(textOf(file), file),
    '.json': (module: Loose, file: string) => (module.exports = JSON.parse(textOf(file).replace(/^\ufeff/, ''))),
    '.node': (_: Loose, file: string) => unsupported(`the native addon ${file}`),
  },
});

/** Tells the loader of a realm where the program's files and the built-in modules come from. */
export function installLoader(files: Sources, load: (name: string) => object): void {
  sources = files;
  builtin = load;
}

/** Runs the entry file: CommonJS at once, so that its errors are thrown, and an ES module from a promise, as Node does. */
export function runMain(entry: string): Promise<unknown> {
  Module._cache = Object.create(null);
  if (opened(entry).how === 'import') return Promise.resolve().then(() => start(entry, null));
  return Promise.resolve(start(entry, null));
}
