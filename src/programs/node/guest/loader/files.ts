import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Compiled, type Failure, type How, type LooseForm, type Sources, STAND_IN } from '../../sources.ts';
import { coded } from '../runtime/errors.ts';
import { life, perLife } from '../runtime/life.ts';
import { here } from '../runtime/sites.ts';
import { hasHooks, hookedLoad, hookedResolve } from './sync-hooks.ts';

// biome-ignore lint/suspicious/noExplicitAny: packages patch and fake the loader's objects freely
export type Loose = any;

/** What a realm remembers of a file for all its lives, so that loading it again costs only a few lookups. */
export class SourceFile {
  readonly path: string;
  readonly folder: string;
  readonly extension: string;
  readonly isInstalled: boolean;
  readonly resolved = { require: new Map<string, string | Failure>(), import: new Map<string, string | Failure>() };
  /** The function is kept, and with it what V8 has learnt about its code. */
  latest: { readonly text: string; readonly compiled: Compiled | Failure } | null = null;
  /** For an ES module: which of its `export *` offer a name. */
  readonly starsByName = new Map<string, readonly number[]>();
  /** For JSON: the text that was last parsed, and from its second use on a function that makes its value. */
  json: { readonly text: string; make?: (() => unknown) | null } | null = null;

  constructor(path: string) {
    this.path = path;
    this.folder = posix.dirname(path);
    this.extension = posix.extname(path);
    this.isInstalled = path.includes('/node_modules/');
  }
}

export let sources: Sources;
export let builtin: (name: string) => Loose;
const files = new Map<string, SourceFile>();

export function setSources(given: Sources, load: (name: string) => object): void {
  sources = given;
  builtin = load;
  files.clear();
}

export function fileAt(path: string): SourceFile {
  let file = files.get(path);
  if (file === undefined) files.set(path, (file = new SourceFile(path)));
  return file;
}

export const isPath = (request: string): boolean => /^(\/|\.\.?(\/|$))/.test(request);
export const pathOf = (name: unknown): string => (/^file:/.test(`${name}`) ? fileURLToPath(`${name}`) : `${name}`);

const isFile = (path: string): boolean => Object(life.host.fileNow(['stat', path])).kind === 'file';

export function textOf(file: SourceFile): string {
  if (!hasHooks() || file.path.startsWith('data:')) return plainTextOf(file);
  return hookedLoad(file.path, (path) => {
    const source = plainTextOf(fileAt(path));
    if (path.endsWith('.json')) return { source, format: 'json' };
    return { source, format: Object(sources.compile(path, source)).linkage ? 'module' : 'commonjs' };
  });
}

/** The host's disk lies above the project, so a file that `files` gave or a program wrote comes first. */
function plainTextOf(file: SourceFile): string {
  if (file.path.startsWith('data:')) return dataIn(file.path);
  const isReplaced = !file.isInstalled && life.host.isOnDisk(file.path) && isFile(file.path);
  const text = isReplaced ? undefined : sources.text(file.path);
  return text ?? builtin('fs').readFileSync(file.path, 'utf8');
}

function dataIn(url: string): string {
  const [, head = '', body = ''] = /^([^,]*),(.*)$/s.exec(url) ?? [];
  return head.endsWith(';base64') ? Buffer.from(body, 'base64').toString() : decodeURIComponent(body);
}

export function siteOf(file: SourceFile, line: number): string {
  return life.host.locate(file.path, line, 1)?.replace(/:\d+$/, '') ?? file.path;
}

const noticed = perLife(() => new Set<LooseForm>());

/** Whether a form that Node rejects may run. The run records its first use, at a line of `file` or else where the program is. */
export function allows(form: LooseForm, file?: SourceFile, line?: number): boolean {
  if (sources.isStrict) return false;
  if (noticed().has(form)) return true;
  noticed().add(form);
  life.host.looseForm(form, file === undefined || line === undefined ? here() : siteOf(file, line));
  return true;
}

/** What a bundler finds for a request that {@link resolve} has rejected. */
export function resolveLoosely(request: string, parent: SourceFile, how: How, line?: number): string | undefined {
  // Packages that load their users' files try one way after the other, and expect Node's errors.
  if (sources.isStrict || (parent.isInstalled && !sources.text(parent.path)?.includes(request))) return undefined;
  const found = sources.resolveLoosely(request, parent.path, how);
  if (found === undefined || (life.host.isOnDisk(found) && !isFile(found))) return undefined;
  return allows('path', parent, line) ? found : undefined;
}

export function compiledOf(file: SourceFile, text: string): Compiled {
  if (file.latest?.text !== text) file.latest = { text, compiled: sources.compile(file.path, text) };
  const { compiled } = file.latest;
  if ('body' in compiled) {
    if (compiled.loose !== undefined) allows(compiled.loose, file, 1);
    return compiled;
  }
  // A file that a fault has torn is the program's problem, and not a mistake in the project.
  if (text === sources.text(file.path)) life.host.cannotLoad(compiled.message, null, 'fix the syntax error');
  throw new SyntaxError(compiled.message);
}

/** A module's id: the path of its file, or the name of a built-in module or a stand-in. */
export function resolve(request: string, parent: SourceFile, how: How): string | Failure {
  if (!hasHooks()) return plainResolve(request, parent, how);
  return hookedResolve(request, parent.path, how, (asked, from) => plainResolve(asked, fileAt(from), how));
}

function plainResolve(request: string, parent: SourceFile, how: How): string | Failure {
  const resolved = parent.resolved[how];
  let found = resolved.get(request);
  if (found === undefined) resolved.set(request, (found = inProject(request, parent, how)));
  if (typeof found === 'string') {
    const isRemoved = !parent.isInstalled && found[0] === '/' && life.host.isOnDisk(found) && !isFile(found);
    return isRemoved
      ? {
          code: how === 'import' ? 'ERR_MODULE_NOT_FOUND' : 'MODULE_NOT_FOUND',
          message: `Cannot find module '${request}'`,
        }
      : found;
  }
  return found.code.endsWith('MODULE_NOT_FOUND') ? (onDisk(request, parent, how) ?? found) : found;
}

function inProject(request: string, parent: SourceFile, how: How): string | Failure {
  if (request === 'firedrill/node' || request === 'firedrill/probes') return 'firedrill/probes';
  if (request.startsWith(STAND_IN)) return request;
  if (request.startsWith('node:') && !sources.isBuiltin(request))
    return { code: 'ERR_UNKNOWN_BUILTIN_MODULE', message: `No such built-in module: ${request}` };
  return sources.resolve(request, parent.path, how);
}

/** The folders in which a package is looked for. */
export function packageFolders(folder: string): string[] {
  const own = posix.basename(folder) === 'node_modules' ? [] : [posix.join(folder, 'node_modules')];
  return folder === posix.dirname(folder) ? own : [...own, ...packageFolders(posix.dirname(folder))];
}

function onDisk(request: string, parent: SourceFile, how: How): string | undefined {
  const isExact = how === 'import' && isPath(request);
  for (const folder of isPath(request) ? [parent.folder] : packageFolders(parent.folder)) {
    const path = posix.resolve(folder, request);
    const manifest = `${path}/package.json`;
    const main =
      !isExact && life.host.isOnDisk(manifest) && isFile(manifest) && JSON.parse(textOf(fileAt(manifest))).main;
    const stems = main ? [path, posix.join(path, main)] : [path];
    const endings = isExact ? [''] : ['', '.js', '.json', '/index.js', '/index.json'];
    if (parent.extension === '.ts') endings.push('.ts');
    const candidates = stems.flatMap((stem) => endings.map((ending) => stem + ending));
    const found = candidates.find((each) => life.host.isOnDisk(each) && isFile(each));
    if (found !== undefined) return found;
  }
  return undefined;
}

/**
 * The error for a request that leads nowhere. If the program dies of it, the project is incomplete and the run has no
 * verdict. That does not hold for data or for a file that was on the disk: a fault may have taken those.
 */
export function notFound({ code, message }: Failure, request: string, parent: SourceFile, site = ''): Error {
  const isData =
    isPath(request) && (request.endsWith('.json') || life.host.isOnDisk(posix.resolve(parent.folder, request)));
  const remedy = isPath(request)
    ? 'fix the path, or give the program a `root` that holds the file, and keep the file out of `exclude`'
    : 'install the package, or name a stand-in under `substitutes`';
  // A child or a thread whose own file does not exist fails in production too, and its parent may expect that.
  if (request === life.host.argv[0] && sources.isAbsent(request)) return coded(code, message);
  if (!isData || site !== '')
    life.host.cannotLoad(message, site, remedy, { code: 'missing-module', request, site: parent.path });
  return coded(code, message);
}
