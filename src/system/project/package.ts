/** Reads the files of a Node project. Every path is relative to the working folder, with forward slashes. */
import { accessSync, constants, existsSync, globSync, readFileSync, statSync } from 'node:fs';
import { dirname, join, posix, relative, resolve } from 'node:path';
import { projectFolders } from '../../campaign/config.ts';
import { succeeds } from '../../plan/attempt.ts';
import { isRecord, parseJson } from '../../plan/input/json.ts';
import { readText } from '../../plan/input/text.ts';
import { parseYaml } from '../../plan/input/yaml.ts';
import { isUserError } from '../../plan/user-error.ts';

export type Variables = Readonly<Record<string, string>>;

export interface Manifest {
  readonly name?: string;
  readonly type?: string;
  readonly main?: string;
  readonly bin?: string | Readonly<Record<string, string>>;
  readonly packageManager?: string;
  readonly workspaces?: readonly string[] | { readonly packages?: readonly string[] };
  readonly scripts?: Readonly<Record<string, string>>;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
}

export const near = (path: string): string => relative('.', path).replaceAll('\\', '/') || '.';

export const isFile = (path: string): boolean => existsSync(path) && statSync(path).isFile();

const SKIPPED = /(^|\/)(node_modules|dist|build|coverage|\.[^/]+)$/;

/** Applies YAML's merge key `<<`, as Compose does: a map's own keys win, and then those of the earlier merged map. */
function merged(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(merged);
  if (!isRecord(value)) return value;
  const { '<<': others = [], ...own } = value;
  const maps = [others].flat().map(merged).filter(isRecord).reverse();
  const entries = Object.entries(own).map(([key, each]) => [key, merged(each)]);
  return Object.fromEntries([...maps.flatMap((map) => Object.entries(map)), ...entries]);
}

/** A folder with a package.json. */
export class Package {
  readonly folder: string;
  readonly manifest: Manifest;
  /** Files that were meant to be read and are broken. They are reported, and do not stop `init`. */
  readonly problems: string[] = [];
  private texts: Map<string, string> | undefined;

  constructor(folder: string) {
    const file = join(folder, 'package.json');
    const { value } = parseJson(readText(file, 'package'), file);
    this.folder = near(folder);
    this.manifest = isRecord(value) ? value : {};
  }

  path(...names: string[]): string {
    return posix.join(this.folder, ...names);
  }

  /** The first of these packages that it depends on. */
  uses(...names: string[]): string | undefined {
    const { dependencies, devDependencies } = this.manifest;
    return names.find((name) => name in { ...dependencies, ...devDependencies });
  }

  /** Where a dependency is installed, here or in a workspace above. */
  installed(name: string): string | undefined {
    for (let at = resolve(this.folder); ; at = dirname(at)) {
      if (existsSync(join(at, 'node_modules', name, 'package.json'))) return near(join(at, 'node_modules', name));
      if (dirname(at) === at) return undefined;
    }
  }

  /** The project's own files that match, the shallowest first. */
  find(...patterns: string[]): string[] {
    const depth = (path: string): number => path.split('/').length;
    return globSync(patterns, { cwd: this.folder, exclude: (path) => SKIPPED.test(path) })
      .map((path) => near(join(this.folder, path)))
      .filter(isFile)
      .sort((left, right) => depth(left) - depth(right) || (left < right ? -1 : 1));
  }

  /** The texts of its sources, without tests. */
  sources(): ReadonlyMap<string, string> {
    this.texts ??= new Map(
      this.find('**/*.{js,mjs,cjs,ts,mts,cts}')
        .filter((path) => !/(^|\/)(tests?|__tests__|e2e|public|firedrill)[/.]|[.-](test|spec|min|d)\.\w+$/.test(path))
        .slice(0, 3_000)
        .map((path) => [path, readFileSync(path, 'utf8')]),
    );
    return this.texts;
  }

  /** A YAML or JSON file as plain values; undefined where it is broken. */
  data(path: string): Record<string, unknown> | undefined {
    try {
      const { value } = (path.endsWith('.json') ? parseJson : parseYaml)(readText(path, 'project'), path);
      return isRecord(value) ? (merged(value) as Record<string, unknown>) : undefined;
    } catch (error) {
      if (!isUserError(error)) throw error;
      this.problems.push(`${path} was left out, because it cannot be read: ${error.message.split('\n')[0]}`);
      return undefined;
    }
  }

  /** The packages of its workspace; none where it is no workspace root. */
  members(): Package[] {
    const { workspaces = [] } = this.manifest;
    const file = this.path('pnpm-workspace.yaml');
    const listed = isFile(file) ? this.data(file)?.['packages'] : (Object(workspaces).packages ?? workspaces);
    const patterns = (Array.isArray(listed) ? listed : []).filter((each) => /^[^!]/.test(each));
    return this.find(...patterns.map((each) => `${each}/package.json`)).map((each) => new Package(dirname(each)));
  }
}

export interface Tooling {
  readonly manager: 'npm' | 'pnpm' | 'yarn';
  /** Yarn from version 2 on. */
  readonly isModernYarn: boolean;
  /** The folder of the lock file, where packages are installed from. */
  readonly installIn: string;
  /** The root of the repository, where CI looks for its files. */
  readonly root: string;
}

const LOCKS = { pnpm: 'pnpm-lock.yaml', yarn: 'yarn.lock', npm: 'package-lock.json' } as const;

const isWritable = (folder: string): boolean => succeeds(() => accessSync(folder, constants.W_OK));

export function toolingOf(given: Tooling['manager'] | undefined): Tooling {
  // A folder above that cannot be written is no part of the user's project, even if firedrill is installed there.
  const folders = projectFolders(resolve('.'), true).filter(isWritable);
  const managers = Object.keys(LOCKS) as Tooling['manager'][];
  const signOf = (folder: string): Tooling['manager'] | undefined => {
    const declared = isFile(join(folder, 'package.json')) ? new Package(folder).manifest.packageManager : undefined;
    if (existsSync(join(folder, 'pnpm-workspace.yaml'))) return 'pnpm';
    return managers.find((each) => existsSync(join(folder, LOCKS[each])) || declared?.startsWith(`${each}@`));
  };
  const installIn = folders.find(signOf) ?? '.';
  return {
    manager: given ?? signOf(installIn) ?? 'npm',
    isModernYarn: existsSync(join(installIn, '.yarnrc.yml')),
    installIn: near(installIn),
    root: near(folders.find((each) => existsSync(join(each, '.git'))) ?? installIn),
  };
}
