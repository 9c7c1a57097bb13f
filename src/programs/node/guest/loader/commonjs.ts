import { posix } from 'node:path';
import { type Compiled, STAND_IN } from '../../sources.ts';
import { coded } from '../runtime/errors.ts';
import { life } from '../runtime/life.ts';
import { loadAddon, loadInstalled, noteMissingAddon } from './addons.ts';
import {
  allows,
  builtin,
  compiledOf,
  fileAt,
  isPath,
  type Loose,
  notFound,
  packageFolders,
  pathOf,
  resolve,
  resolveLoosely,
  type SourceFile,
  sources,
  textOf,
} from './files.ts';
import { evaluating, kept } from './kept.ts';

/** What CommonJS needs of the rest of the loader, which in turn builds on it. */
export interface Beyond {
  /** Runs a file that was rewritten, or that turned out to be an ES module. */
  run(module: Loose, file: SourceFile, compiled: Compiled): unknown;
  standIn(name: string): unknown;
}

let beyond: Beyond;
let mainModule: Loose;
const searched = new Map<string, readonly string[]>();

/** `node:module`. Its members call each other as Node's do, because packages hook into loading by replacing them. */
export const Module: Loose = function Module(this: Loose, id = '', parent?: Loose) {
  this.id = id;
  this.path = fileAt(id).folder;
  this.exports = {};
  this.filename = null;
  this.loaded = false;
  this.children = [];
  this.paths = undefined;
  this.parent = parent;
  parent?.children?.push(this);
};

export function installCommonJs(given: Beyond): void {
  beyond = given;
}

/** All that was loaded belongs to one life. Returns the new cache. */
export function forgetModules(): Record<string, Loose> {
  Module._cache = Object.create(null);
  Module._pathCache = Object.create(null);
  mainModule = undefined;
  return Module._cache;
}

/** The file from which a module's requests are resolved. Packages pass made-up parents, or none. */
function fileOf(parent: Loose): SourceFile {
  return fileAt(typeof parent?.filename === 'string' ? posixOf(parent.filename) : `${life.folder}/[none]`);
}

const posixOf = (path: string): string => (path[0] === '/' ? path : posix.resolve(life.folder, path));

function pathsFrom(folder: string): string[] {
  if (!searched.has(folder)) searched.set(folder, packageFolders(posixOf(folder)));
  return searched.get(folder)!.slice();
}

export function requireOf(module: Loose): Loose {
  const require = (request: string) => module.require(request);
  const resolve = (request: string, options?: object) => Module._resolveFilename(request, module, false, options);
  resolve.paths = (request: string) => Module._resolveLookupPaths(request, module);
  require.resolve = resolve;
  require.main = mainModule;
  require.extensions = Module._extensions;
  require.cache = Module._cache;
  return require;
}

export function createRequire(name: unknown): Loose {
  const path = pathOf(name).replace(/\/$/, '/noop.js');
  if (path[0] !== '/')
    throw coded('ERR_INVALID_ARG_VALUE', "The argument 'filename' must be a file URL or an absolute path", TypeError);
  const module = new Module(path);
  module.filename = path;
  module.paths = pathsFrom(module.path);
  return requireOf(module);
}

function keptModule(id: string): Loose {
  const module = kept?.modules.get(id);
  if (module !== undefined) Module._cache[id] = module;
  return module;
}

function load(request: string, parent: Loose, isMain = false): unknown {
  const id = Module._resolveFilename(request, parent, isMain);
  const cached = Module._cache[id] ?? keptModule(id);
  if (cached !== undefined && !id.startsWith('node:')) {
    if (parent?.children?.includes(cached) === false) parent.children.push(cached);
    return cached.exports;
  }
  if (id[0] !== '/') return id.startsWith(STAND_IN) ? beyond.standIn(id.slice(STAND_IN.length)) : builtin(id);
  const module = new Module(id, parent);
  if (isMain) Object(globalThis.process).mainModule = mainModule = Object.assign(module, { id: '.' });
  Module._cache[id] = module;
  let hasThrown = true;
  try {
    const file = fileAt(id);
    if (file.isInstalled && !isMain) loadInstalled(module, () => evaluating(file, () => module.load(id)));
    else evaluating(file, () => module.load(id));
    hasThrown = false;
  } finally {
    if (hasThrown) {
      delete Module._cache[id];
      if (parent?.children?.at(-1) === module) parent.children.pop();
    }
  }
  return module.exports;
}

function resolveFilename(request: string, parent: Loose, _isMain?: boolean, options?: { paths?: string[] }): string {
  const from = options?.paths?.map((folder) => fileAt(`${posixOf(folder).replace(/\/$/, '')}/[none]`));
  const file = from?.[0] ?? fileOf(parent);
  const found = resolve(request, file, 'require');
  if (typeof found === 'string') return found;
  const further = found.code === 'MODULE_NOT_FOUND' ? findFurther(request, parent, from?.slice(1)) : undefined;
  const other = further ?? resolveLoosely(request, file, 'require');
  if (other !== undefined) return other;
  if (file.isInstalled && request.endsWith('.node')) noteMissingAddon(posix.resolve(file.folder, request));
  const error = notFound(found, request, file);
  if (found.code !== 'MODULE_NOT_FOUND') throw error;
  const requireStack: string[] = [];
  for (let each = parent; each; each = each.parent) requireStack.push(each.filename ?? each.id);
  if (requireStack.length > 0) error.message += `\nRequire stack:\n- ${requireStack.join('\n- ')}`;
  throw Object.assign(error, { requireStack });
}

/** In the other folders of `require.resolve`, in those that were added to `module.paths`, and in NODE_PATH. */
function findFurther(request: string, parent: Loose, others: SourceFile[] | undefined): string | undefined {
  const file = fileOf(parent);
  const usual = pathsFrom(file.folder);
  const added = [...(others ? [] : (parent?.paths ?? [])), ...(globalThis.process.env['NODE_PATH']?.split(':') ?? [])];
  const folders = isPath(request) ? [] : added.filter((folder) => folder !== '' && !usual.includes(folder));
  const found = (others ?? [])
    .map((each) => resolve(request, each, 'require'))
    .find((each) => typeof each === 'string');
  return found ?? (findPath(request, folders) || undefined);
}

function findPath(request: string, folders: readonly string[] | null): string | false {
  const paths = (request[0] === '/' ? [''] : (folders ?? [])).map((folder) =>
    posix.resolve(life.folder, folder, request),
  );
  return paths.map((path) => resolve(path, fileOf(null), 'require')).find((each) => typeof each === 'string') ?? false;
}

function compile(this: Loose, text: string, path: string): unknown {
  const file = fileAt(path);
  const compiled = compiledOf(file, text);
  if (compiled.isRewritten) return beyond.run(this, file, compiled);
  return compiled.body.call(this.exports, this.exports, requireOf(this), this, path, file.folder);
}

function loadJson(module: Loose, path: string): void {
  const file = fileAt(path);
  const text = textOf(file);
  const json = text.charCodeAt(0) === 0xfeff ? text.slice(1) : text;
  if (file.json?.text === text && file.isInstalled) {
    if (file.json.make === undefined) file.json.make = sources.compileJson(json);
    module.exports = file.json.make === null ? JSON.parse(json) : file.json.make();
    return;
  }
  try {
    module.exports = JSON.parse(json);
  } catch (error) {
    throw Object.assign(error as Error, { message: `${path}: ${(error as Error).message}` });
  }
  file.json = { text };
}

/** Node takes a file with any other extension for JavaScript. Bundlers take these two for data. */
function loadOther(module: Loose, path: string): void {
  const file = fileAt(path);
  const isAsset = (file.extension === '.txt' || file.extension === '.css') && allows('asset', file, 1);
  if (!isAsset) module._compile(textOf(file), path);
  else if (file.extension === '.txt') module.exports = textOf(file);
}

Object.assign(Module.prototype, {
  require(request: string) {
    if (typeof request !== 'string')
      throw coded('ERR_INVALID_ARG_TYPE', 'The "id" argument must be of type string', TypeError);
    if (request === '') throw coded('ERR_INVALID_ARG_VALUE', "The argument 'id' must be a non-empty string", TypeError);
    return Module._load(request, this, false);
  },
  load(this: Loose, path: string) {
    const { folder, extension } = fileAt(path);
    this.filename = path;
    this.paths = Module._nodeModulePaths(folder);
    (Module._extensions[extension] ?? Module._extensions['.js'])(this, path);
    this.loaded = true;
  },
  _compile: compile,
});

Object.assign(Module, {
  Module,
  createRequire,
  globalPaths: [],
  wrapper: ['(function (exports, require, module, __filename, __dirname) { ', '\n});'],
  wrap: (code: string) => Module.wrapper[0] + code + Module.wrapper[1],
  runMain: (path = globalThis.process.argv[1]) => void Module._load(path, null, true),
  _cache: null,
  _pathCache: null,
  _load: load,
  _resolveFilename: resolveFilename,
  _findPath: findPath,
  _nodeModulePaths: pathsFrom,
  _initPaths() {},
  _resolveLookupPaths(request: string, parent: Loose) {
    if (sources.isBuiltin(request)) return null;
    return isPath(request) ? [fileOf(parent).folder] : (parent?.paths ?? []);
  },
  _extensions: Object.assign(Object.create(null), {
    '.js': loadOther,
    '.json': loadJson,
    '.node': (module: Loose, path: string) => void (module.exports = loadAddon(path)),
  }),
});
