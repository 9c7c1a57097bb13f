import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { basename, dirname, join, sep } from 'node:path';
import { attempt } from '../../../plan/attempt.ts';
import { memo } from '../../../sim/memo.ts';
import { HOME } from '../../kernel/calls.ts';

/** Where packages and modules appear that are outside the project's folder. */
export const LINKED = '/linked';

export interface Manifest {
  readonly name?: string;
  readonly version?: string;
  readonly type?: string;
  readonly dependencies?: object;
}

/** A folder and all folders above it, innermost first. */
export function foldersFrom(folder: string): string[] {
  return folder === dirname(folder) ? [folder] : [folder, ...foldersFrom(dirname(folder))];
}

export const isWithin = (path: string, folder: string, separator: string = sep): boolean =>
  path.startsWith(folder) && (path.length === folder.length || path[folder.length] === separator);

/** Null when the folder has no package.json. The resolver reports one that is malformed. */
function manifestIn(folder: string): Manifest | null {
  const file = join(folder, 'package.json');
  if (!existsSync(file)) return null;
  return attempt(() => Object(JSON.parse(new TextDecoder().decode(readFileSync(file)))), {});
}

/** The folder of the package that an entry file belongs to. For a file in node_modules, the folder that installed it. */
export function rootOf(given: string, real: string): string {
  const installed = [given, real].find((path) => path.includes(`${sep}node_modules${sep}`));
  if (installed !== undefined)
    return realpathSync(installed.slice(0, installed.indexOf(`${sep}node_modules${sep}`) + 1));
  const packages = foldersFrom(dirname(real)).filter((folder) => manifestIn(folder) !== null);
  // Builds leave a package.json in dist/ that only states the type of its modules.
  const isMarker = (folder: string) =>
    /^(dist|build|lib|out|esm|cjs)$/.test(basename(folder)) && Object.keys(manifestIn(folder)!).join() === 'type';
  return packages.find((folder) => !isMarker(folder)) ?? dirname(real);
}

/** Translates between real paths and the paths that programs see, which do not depend on where the project is. */
export class Mounts {
  readonly manifestIn = memo(manifestIn);
  private readonly root: string;
  private readonly fixed: (readonly [virtual: string, real: string])[] = [];
  private readonly linked = new Map<string, string>();

  constructor(root: string) {
    this.root = root;
    const [own, ...above] = foldersFrom(root).map((folder) => join(folder, 'node_modules'));
    // A workspace's packages are hoisted to a folder above it. From /app, Node's search leads to /node_modules.
    const hoisted = above.find((folder) => existsSync(folder));
    if (existsSync(own!)) this.fixed.push([`${HOME}/node_modules`, realpathSync(own!)]);
    this.fixed.push([HOME, root]);
    if (hoisted !== undefined) this.fixed.push(['/node_modules', realpathSync(hoisted)]);
  }

  real(virtual: string): string | null {
    const mounts = virtual.startsWith(LINKED) ? [...this.linked] : this.fixed;
    const mount = mounts.find(([at]) => isWithin(virtual, at, '/'));
    return mount === undefined ? null : mount[1] + virtual.slice(mount[0].length).replaceAll('/', sep);
  }

  /** Null for a path outside the project and its node_modules. */
  virtual(real: string): string | null {
    const mount = this.fixed.find(([, from]) => isWithin(real, from));
    return mount === undefined ? null : mount[0] + real.slice(mount[1].length).replaceAll(sep, '/');
  }

  /** Whether a path is only a folder on the way to something that is linked. */
  leadsToLinked(virtual: string): boolean {
    return virtual === LINKED || [...this.linked.keys()].some((at) => at.startsWith(`${virtual}/`));
  }

  /** Makes a path outside the project visible, together with its package, or else with the folder that it is in. */
  link(real: string): string {
    const folders = foldersFrom(real).filter((folder) => !isWithin(this.root, folder));
    const from = folders.find((folder) => this.manifestIn(folder)?.name !== undefined) ?? folders[1] ?? real;
    const { name = basename(from), version = '0' } = this.manifestIn(from) ?? {};
    const label = String(name).replace(/[/\\]/g, '+');
    const isInstalled = from.split(sep).includes('node_modules');
    for (let count = 1; ; count++) {
      const suffix = count === 1 ? '' : `-${count}`;
      const at = isInstalled
        ? `${LINKED}/${label}@${version}${suffix}/node_modules/${name}`
        : `${LINKED}/${label}${suffix}`;
      if (!this.linked.has(at)) this.linked.set(at, from);
      if (this.linked.get(at) === from) return at + real.slice(from.length).replaceAll(sep, '/');
    }
  }
}
