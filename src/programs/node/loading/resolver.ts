import { isBuiltin } from 'node:module';
import { basename, dirname, posix } from 'node:path';
import type { ResolverFactory, TsconfigCompilerOptions } from 'oxc-resolver';
import { memo } from '../../../sim/memo.ts';
import { type Failure, type How, STAND_IN } from '../sources.ts';
import { SQLITE_REQUESTS } from '../sqlite/requests.ts';
import { library } from './libraries.ts';
import { LINKED } from './mounts.ts';
import type { Project } from './project.ts';

export const TYPED = /\.([cm]?ts|[jt]sx)$/;
const RELATIVE = /^\.\.?(\/|$)/;

/** A request, the file that makes it, and the stand-in that answers it. The packages' own JavaScript still runs. */
const STAND_INS: readonly (readonly [request: RegExp, parent: RegExp, name: string])[] = [
  [/^(node-gyp-build|(@mapbox\/)?node-pre-gyp)$/, /\/node_modules\/bcrypt\/[^/]+$/, 'find-bcrypt'],
  [/^(node-gyp-build|(@mapbox\/)?node-pre-gyp)$/, /\/node_modules\/argon2\/[^/]+$/, 'find-argon2'],
  [/\/bcrypt_lib\.node$/, /\/node_modules\/bcrypt\/[^/]+$/, 'bcrypt'],
  [/\/argon2\.node$/, /\/node_modules\/argon2\/[^/]+$/, 'argon2'],
  [/^thread-stream$/, /\/node_modules\/pino\//, 'thread-stream'],
  [/^(node:)?worker_threads$/, /\/node_modules\/pino-abstract-transport\/[^/]+$/, 'transport-thread'],
  ...SQLITE_REQUESTS,
  // The loader compiles TypeScript and follows `paths` itself.
  [
    /^(ts-node\/(register(\/.*)?|esm)|tsx(\/[ce][js][sm])?|(tsconfig-paths|@swc-node)\/register|esbuild-register)$/,
    /./,
    'nothing',
  ],
];

/** How oxc-resolver words what Node has a code for. */
const CODES: readonly (readonly [RegExp, string, string])[] = [
  [/is not exported under|Package subpath/, 'ERR_PACKAGE_PATH_NOT_EXPORTED', 'is not defined by "exports"'],
  [/Package import specifier/, 'ERR_PACKAGE_IMPORT_NOT_DEFINED', 'is not defined by "imports"'],
  [/Invalid "exports" target/, 'ERR_INVALID_PACKAGE_TARGET', 'has an invalid target in "exports"'],
  [/Invalid package config|JSONError/, 'ERR_INVALID_PACKAGE_CONFIG', 'belongs to an invalid package.json'],
];

/** Finds modules in a project as Node does, and for TypeScript as its compiler does. */
export class Resolver {
  private readonly project: Project;
  private readonly substitutes: ReadonlyMap<string, string>;
  private readonly byNode: Record<How, ResolverFactory>;
  private readonly byTypeScript: Record<How, ResolverFactory>;
  private readonly byBundler: Record<How, ResolverFactory>;

  /** `substitutes` has real paths. */
  constructor(project: Project, substitutes: ReadonlyMap<string, string>) {
    const base = new (library('oxc-resolver').ResolverFactory)();
    const factory = (how: How, more: object) =>
      base.cloneWithOptions({
        conditionNames: ['node', 'node-addons', 'module-sync', how],
        extensions: ['.js', '.json', '.node'],
        nodePath: false,
        ...more,
      });
    const typed = {
      tsconfig: 'auto',
      extensions: ['.ts', '.tsx', '.js', '.jsx', '.json', '.node'],
      extensionAlias: { '.js': ['.js', '.ts', '.tsx'], '.mjs': ['.mjs', '.mts'], '.cjs': ['.cjs', '.cts'] },
    };
    this.project = project;
    this.substitutes = substitutes;
    this.byNode = { require: factory('require', {}), import: factory('import', { fullySpecified: true }) };
    this.byTypeScript = { require: factory('require', typed), import: factory('import', typed) };
    const bundler = (how: How) =>
      factory(how, {
        conditionNames: ['node', 'module', how],
        mainFields: ['main', 'module'],
        extensions: ['.tsx', '.ts', '.jsx', '.js', '.json'],
        extensionAlias: { ...typed.extensionAlias, '.jsx': ['.jsx', '.tsx'] },
      });
    this.byBundler = { require: bundler('require'), import: bundler('import') };
  }

  resolve(request: string, parent: string, how: How): string | Failure {
    return this.resolved(`${how}\0${parent}`)(request);
  }

  /** What a bundler finds for a request that Node's rules reject. */
  resolveLoosely(request: string, parent: string, how: How): string | undefined {
    return this.resolvedLoosely(`${how}\0${parent}\0${request}`);
  }

  isSubstitute(path: string): boolean {
    return [...this.substitutes.values()].includes(this.project.mounts.real(path) ?? '');
  }

  /** The options of the tsconfig.json that governs a file, with those that it extends. Null when there is none. */
  readonly optionsFor = memo((file): TsconfigCompilerOptions | null => {
    const real = this.project.mounts.real(file);
    return real === null ? null : (this.byTypeScript.import.findTsconfigSync(real)?.tsconfig.compilerOptions ?? null);
  });

  private readonly resolved = memo((key) => {
    const [how, parent] = key.split('\0') as [How, string];
    return memo((request) => this.find(request, parent, how));
  });

  private readonly resolvedLoosely = memo((key): string | undefined => {
    const [how, parent, request] = key.split('\0') as [How, string, string];
    const { mounts } = this.project;
    const from = mounts.real(parent);
    if (from === null) return undefined;
    const asked = request.startsWith('/') ? (mounts.real(request) ?? request) : request;
    return this.visible(this.byBundler[how].sync(dirname(from), asked).path, request, parent) ?? undefined;
  });

  /** The path that programs see for a real file that a request has led to. */
  private visible(path: string | undefined, request: string, parent: string): string | null {
    if (path === undefined) return null;
    const { mounts } = this.project;
    const found = mounts.virtual(path) ?? (this.mayLeave(request, parent, path) ? mounts.link(path) : null);
    return found !== null && this.project.at(found) !== null ? found : null;
  }

  private find(request: string, parent: string, how: How): string | Failure {
    const { mounts } = this.project;
    const spellings = isBuiltin(request) ? [request, request.replace(/^node:/, ''), `node:${request}`] : [request];
    const substitute = spellings.map((name) => this.substitutes.get(name)).find((path) => path !== undefined);
    // A substitute may wrap the module that it replaces.
    if (substitute !== undefined && substitute !== mounts.real(parent))
      return mounts.virtual(substitute) ?? mounts.link(substitute);
    const standIn = STAND_INS.find(([asked, by]) => asked.test(request) && by.test(parent));
    if (standIn !== undefined) return STAND_IN + standIn[2];
    if (isBuiltin(request)) return request;
    const isPath = request.startsWith('/') || RELATIVE.test(request);
    const { path, error = '' } = isPath
      ? this.findPath(request, parent, how)
      : this.search(request, mounts.real(parent), parent, how);
    const found = this.visible(path, request, parent);
    if (found !== null) return found;
    // The resolver's own message names real folders.
    const [, code, problem] = CODES.find(([wording]) => wording.test(error)) ?? [];
    if (code !== undefined) return { code, message: `'${request}' ${problem}, imported from ${parent}` };
    return this.notFound(request, parent, how);
  }

  private findPath(request: string, parent: string, how: How) {
    const { mounts } = this.project;
    const from = mounts.real(parent);
    if (from !== null && !request.startsWith('/')) return this.search(request, from, parent, how);
    const real =
      mounts.real(posix.resolve(posix.dirname(parent), request)) ?? (this.isImported(request, parent) ? request : null);
    if (real === null) return {};
    return this.search(`./${basename(real)}${request.endsWith('/') ? '/' : ''}`, real, parent, how);
  }

  private search(request: string, from: string | null, parent: string, how: How): { path?: string; error?: string } {
    if (from === null) return {};
    const byNode = () => this.byNode[how].sync(dirname(from), request);
    const byTypeScript = (way: How) => this.byTypeScript[way].resolveFileSync(from, request);
    const isTyped = TYPED.test(parent);
    const first = isTyped ? byTypeScript(how) : byNode();
    if (first.path !== undefined) return first;
    // TypeScript that runs as CommonJS here may be meant for a bundler, which also takes packages that only export ESM.
    if (isTyped) return [byTypeScript('import'), byNode()].find(({ path }) => path !== undefined) ?? first;
    const second = byTypeScript(how);
    // In JavaScript, only what leads to TypeScript or through `paths` is added to Node's rules.
    const isMapped =
      !parent.includes('/node_modules/') && !RELATIVE.test(request) && !second.path?.includes('node_modules');
    const isAdded =
      second.path !== undefined && (isMapped || (TYPED.test(second.path) && !second.path.endsWith('.d.ts')));
    return isAdded ? second : first;
  }

  /** A module outside the project is loaded if it is a package, or if the program's text names it. */
  private mayLeave(request: string, parent: string, found: string): boolean {
    if (request.startsWith('/'))
      return request.startsWith(LINKED) || request.includes('/node_modules/') || this.isImported(request, parent);
    if (!RELATIVE.test(request)) return !request.split('/').includes('..');
    const meant = this.project.at(posix.resolve(posix.dirname(parent), request, '..'));
    if (parent.startsWith(LINKED) && meant !== null && found.startsWith(meant.path)) return true;
    const text = this.project.text(parent) ?? '';
    return ['"', "'", '`'].some((quote) => text.includes(quote + request + quote));
  }

  /** Whether a real absolute path is named in an `import` or a `require`. */
  private isImported(request: string, parent: string): boolean {
    const text = this.project.text(parent) ?? '';
    const statements = text.matchAll(/\b(?:from|import|(?:import|require)\s*\()\s*['"](?:file:\/\/)?(\/[^'"]+)['"]/g);
    return [...statements].some(([, path]) => path === request);
  }

  private notFound(request: string, parent: string, how: How): Failure {
    if (how === 'require') return { code: 'MODULE_NOT_FOUND', message: `Cannot find module '${request}'` };
    const path =
      request.startsWith('/') || RELATIVE.test(request) ? posix.resolve(posix.dirname(parent), request) : null;
    if (path !== null && this.project.at(path)?.isFolder) {
      const message = `Directory import '${path}' is not supported resolving ES modules imported from ${parent}`;
      return { code: 'ERR_UNSUPPORTED_DIR_IMPORT', message };
    }
    const what = path === null ? `package '${request}'` : `module '${path}'`;
    return { code: 'ERR_MODULE_NOT_FOUND', message: `Cannot find ${what} imported from ${parent}` };
  }
}
