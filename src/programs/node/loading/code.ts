import { hash } from 'node:crypto';
import { posix } from 'node:path';
import { pathToFileURL } from 'node:url';
import { isDebugged } from '../../../plan/debugged.ts';
import { memo } from '../../../sim/memo.ts';
import type { Failure, How } from '../sources.ts';
import { withPoints } from './points.ts';
import type { Project } from './project.ts';
import { type Resolver, TYPED } from './resolver.ts';
import { type Setting, type Translated, translate } from './translate.ts';
import { BadSyntax } from './typescript.ts';
import { wrapperLines } from './wrappers.ts';

/** Tests define many systems from the same files. The latest translation of each file serves them all. */
const latest = new Map<string, { readonly text: string; readonly made: Translated | Failure }>();

/** Requests in a file's text. One too many or too few only changes what the digest covers. */
const REQUESTS = /\b(?:from|import|require)\s*\(?\s*['"]([^'"\n]+)['"]/g;

/** A linked firedrill is outside node_modules, but its thousand files are not the program's own either. */
const FIREDRILL = /^firedrill(\/|$)/;

/** Whether a file belongs to an installed package. A name that ends in `*` stands for all that start with it. */
export function isInPackage(path: string, name: string): boolean {
  const within = path.slice(path.lastIndexOf('/node_modules/'));
  return within.startsWith(`/node_modules/${name.endsWith('*') ? name.slice(0, -1) : `${name}/`}`);
}

export interface ModuleRequest {
  readonly request: string;
  readonly parent: string;
  readonly how: How;
  /** By the rules of a bundler, after those of Node have failed. */
  readonly isLoose: boolean;
}

/** The modules that one program has loaded. */
export class Code {
  readonly resolver: Resolver;
  /** Whether module forms that Node rejects are errors. */
  readonly isStrict: boolean;
  readonly project: Project;
  private readonly entry: string;
  private readonly loaded = new Map<string, Translated>();
  private readonly asked = new Map<string, ModuleRequest>();
  private readonly byDebugUrl = new Map<string, string>();

  constructor(project: Project, resolver: Resolver, entry: string, isStrict: boolean) {
    this.isStrict = isStrict;
    this.project = project;
    this.resolver = resolver;
    this.entry = entry;
  }

  resolve(request: string, parent: string, how: How): string | Failure {
    const found = this.resolver.resolve(request, parent, how);
    // No file can take the place of a built-in module.
    if (found !== request || request.startsWith('/')) this.note({ request, parent, how, isLoose: false });
    return found;
  }

  resolveLoosely(request: string, parent: string, how: How): string | undefined {
    this.note({ request, parent, how, isLoose: true });
    return this.resolver.resolveLoosely(request, parent, how);
  }

  /** What its runs have asked for, whether they have found it or not. */
  get requests(): ModuleRequest[] {
    return [...this.asked.values()];
  }

  private note(asked: ModuleRequest): void {
    this.asked.set(`${asked.how}${asked.isLoose}${asked.parent}\0${asked.request}`, asked);
  }

  translated(path: string, text: string): Translated | Failure {
    let setting: Setting;
    try {
      setting = this.settingOf(path);
    } catch {
      return {
        code: 'ERR_SYNTAX',
        message: `${this.shown(path)}:1: its tsconfig.json, or a file that this extends, cannot be read`,
      };
    }
    const key = JSON.stringify([setting, this.project.mounts.real(path)]);
    if (latest.get(key)?.text !== text) latest.set(key, { text, made: attempt(setting, text) });
    const { made } = latest.get(key)!;
    if ('code' in made) return { code: made.code, message: this.shown(path) + made.message };
    this.loaded.set(path, made);
    if (setting.debugUrl !== null) this.byDebugUrl.set(setting.debugUrl, path);
    return made;
  }

  get loadedFiles(): string[] {
    return [...this.loaded.keys()];
  }

  get loadedCount(): number {
    return this.loaded.size;
  }

  /** A position in a stack as the user knows it. Null for a script that is not the program's. */
  locate(script: string, line: number, column: number): string | null {
    const path = this.byDebugUrl.get(script) ?? script;
    const origin = this.loaded.get(path)?.origin(line, column);
    return origin ? `${this.shown(path)}:${origin[0]}:${origin[1]}` : null;
  }

  /** Whether a line of a script only passes on the statement that its function was given. */
  isWrapper(script: string, line: number): boolean {
    const text = this.loaded.get(this.byDebugUrl.get(script) ?? script)?.text;
    return text !== undefined && this.wrapperLines(text).has(line);
  }

  private readonly wrapperLines = memo(wrapperLines);

  /** The user's own files among those that have been compiled, for coverage. */
  scripts() {
    return [...this.loaded].flatMap(([name, { text, codeAt, origin }]) => {
      const file = name.includes('/node_modules/') ? undefined : this.project.at(name)?.path;
      const lineOf = (line: number, column: number): number | undefined => {
        const own = line === 1 ? column - codeAt : column;
        return own < 1 ? undefined : origin(line, own)?.[0];
      };
      return file === undefined ? [] : [{ name, file, text: () => text, lineOf }];
    });
  }

  hasLoaded(packageName: string): boolean {
    return [...this.loaded.keys()].some((path) => isInPackage(path, packageName));
  }

  /** Covers the files that were loaded, and the program's own files that these name. No real path enters it. */
  digest(): string {
    const files = new Set([this.entry, ...this.loaded.keys()]);
    for (const file of files) {
      if (file.includes('/node_modules/')) continue;
      for (const [, request] of this.project.text(file)?.matchAll(REQUESTS) ?? []) {
        if (FIREDRILL.test(request!)) continue;
        const found = this.resolver.resolve(request!, file, 'require');
        if (typeof found === 'string' && !found.includes('/node_modules/')) files.add(found);
      }
    }
    return hash(
      'sha256',
      [...files]
        .sort()
        .map((file) => hash('sha1', `${file}\0${this.project.text(file)}`))
        .join(),
    );
  }

  /** A package's file from its node_modules on, and any other from the entry file's folder. */
  readonly shown = memo((path): string => {
    const at = path.lastIndexOf('/node_modules/');
    return at < 0 ? posix.relative(posix.dirname(this.entry), path) : path.slice(at + 1);
  });

  private settingOf(path: string): Setting {
    const letter = /\.([cm])[jt]s$/.exec(path)?.[1];
    const real = isDebugged() ? this.project.at(path)?.path : undefined;
    return {
      path,
      type: letter === undefined ? this.project.typeIn(posix.dirname(path)) : letter === 'm' ? 'module' : 'commonjs',
      tsconfig: TYPED.test(path) ? this.resolver.optionsFor(path) : null,
      isStrict: this.isStrict,
      debugUrl: real === undefined ? null : pathToFileURL(real).href,
    };
  }
}

function attempt(setting: Setting, text: string): Translated | Failure {
  try {
    return withPoints(setting.path, translate(setting, text));
  } catch (error) {
    // A failure of our own must not reach the program as if its code had thrown it.
    const message =
      error instanceof BadSyntax
        ? `:${error.line}: ${error.message}`
        : `: firedrill cannot compile this file: ${error}`;
    return { code: 'ERR_SYNTAX', message };
  }
}
