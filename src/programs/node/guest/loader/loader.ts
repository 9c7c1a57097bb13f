import { posix } from 'node:path';
import { type Sources, STAND_IN } from '../../sources.ts';
import { life, perLife } from '../runtime/life.ts';
import { SQLITE_STAND_INS } from '../sqlite/stand-ins.ts';
import { Module as CommonModule, forgetModules, installCommonJs } from './commonjs.ts';
import { catchImportsInFunctions } from './dynamic-code.ts';
import { importFrom, importRecord, recordOf, registry, runRewritten } from './es-modules.ts';
import { compiledOf, fileAt, pathOf, setSources, textOf } from './files.ts';
import { register } from './import-hooks.ts';
import { chooseKept, kept } from './kept.ts';
import { argon2Addon, bcryptAddon, finderOf } from './password-addons.ts';
import { registerHooks } from './sync-hooks.ts';
import { threadStream, transportThread } from './thread-stream.ts';

/** `node:module` of a realm. */
export const Module: object = CommonModule;

/** src/programs/node/loading/resolver.ts decides which requests they answer. */
const STAND_INS: Readonly<Record<string, () => unknown>> = {
  bcrypt: perLife(bcryptAddon),
  argon2: perLife(argon2Addon),
  'find-bcrypt': () => finderOf(`${STAND_IN}bcrypt`, bcryptAddon),
  'find-argon2': () => finderOf(`${STAND_IN}argon2`, argon2Addon),
  'thread-stream': perLife(threadStream),
  'transport-thread': transportThread,
  ...SQLITE_STAND_INS,
  nothing: () => ({}),
};

function findPackageJSON(specifier: unknown, base?: unknown): string | undefined {
  const from = CommonModule.createRequire(base ?? `${life.folder}/`);
  for (let folder = from.resolve(pathOf(specifier)); folder !== '/'; folder = posix.dirname(folder)) {
    const manifest = CommonModule._findPath(`${folder}/package.json`);
    if (manifest) return manifest;
  }
  return undefined;
}

/** Tells the loader of a realm where the program's files and the built-in modules come from. */
export function installLoader(sources: Sources, builtin: (name: string) => object): void {
  setSources(sources, builtin);
  installCommonJs({ run: runRewritten, standIn: (name) => STAND_INS[name]?.() });
  catchImportsInFunctions();
  Object.assign(Module, {
    builtinModules: [...sources.builtinModules],
    isBuiltin: (name: string) => sources.isBuiltin(name),
    register,
    registerHooks,
    findPackageJSON,
    findSourceMap: () => undefined,
    getSourceMapsSupport: () => ({ enabled: false, nodeModules: false, generatedCode: false }),
    setSourceMapsSupport() {},
    constants: { compileCacheStatus: { FAILED: 0, ENABLED: 1, ALREADY_ENABLED: 2, DISABLED: 3 } },
    enableCompileCache: () => ({ status: 3 }),
    getCompileCacheDir: () => undefined,
    flushCompileCache() {},
  });
}

/** The modules that NODE_OPTIONS, or the command line of a child, names after one of these flags. */
function preloads(flags: string): string[] {
  const given =
    life.host.processes.birth?.execArgv.map((word) => word.replace(/^(--[\w-]+=)?([^-].*)?$/, '$1"$2"')) ?? [];
  const options = [life.host.env['NODE_OPTIONS'] ?? '', ...given].join(' ');
  const pattern = new RegExp(`(?:^|\\s)(?:${flags})[= ]\\s*(?:"([^"]*)"|(\\S+))`, 'g');
  return [...options.matchAll(pattern)].map(([, quoted, plain]) => (quoted ?? plain)!);
}

/** Hands what the latest life has loaded to its store of kept packages. */
let harvest: (() => void) | null = null;

function beginLife(): void {
  harvest?.();
  chooseKept();
  const [store, cache, records] = [kept, forgetModules(), registry()];
  harvest = store && (() => store.harvest(cache, records));
}

/** Runs the entry file: CommonJS at once, so that its errors are thrown, and an ES module from a promise, as Node does. */
export function runMain(entry: string): Promise<unknown> {
  beginLife();
  for (const request of preloads('-r|--require')) CommonModule._load(request, null, false);
  for (const hooks of preloads('--loader|--experimental-loader')) register(hooks);
  const imports = preloads('--import');
  if (imports.length === 0) return start(entry);
  const from = fileAt(`${life.folder}/[none]`);
  const imported = imports.reduce<Promise<unknown>>(
    (before, each) => before.then(() => importFrom(from, each)),
    Promise.resolve(),
  );
  return imported.then(() => start(entry));
}

function evaluateGiven(code: string): Promise<unknown> {
  const module = new CommonModule(`${life.folder}/[eval].cjs`);
  Object.assign(module, { filename: module.id, paths: CommonModule._nodeModulePaths(life.folder) });
  module._compile(code, module.id);
  return Promise.resolve();
}

function start(given: string): Promise<unknown> {
  const { birth } = life.host.processes;
  if (birth?.code !== undefined) return evaluateGiven(birth.code);
  if (given.startsWith('data:')) return importRecord(() => recordOf(given));
  const entry: string = birth === undefined ? given : CommonModule._resolveFilename(given, null);
  const file = fileAt(entry);
  if (compiledOf(file, textOf(file)).linkage !== null) return importRecord(() => recordOf(entry));
  CommonModule._load(entry, null, true);
  return Promise.resolve();
}
