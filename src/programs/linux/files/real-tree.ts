import { lstatSync, readdirSync, readFileSync, readlinkSync, realpathSync, type Stats } from 'node:fs';
import { posix } from 'node:path';
import { attempt } from '../../../plan/attempt.ts';
import { HOME } from '../../kernel/calls.ts';
import type { Project, Real } from '../../kernel/overlay.ts';
import { PAGE_BYTES } from '../abi.ts';
import type { Entry } from './open-file.ts';
import { madeUpStatus } from './status.ts';
import type { Tree } from './tree.ts';

/** Installed software. The rest of the real machine holds state, on which a run must not depend. */
export const SYSTEM_FOLDERS = ['/bin', '/sbin', '/lib', '/lib64', '/usr', '/etc', '/opt', '/nix/store'];
export const EMPTY_FOLDERS =
  '/tmp /var/tmp /var/lib /var/log /var/run /var/cache /run /mnt /srv /home/user /dev/shm /proc /sys';
/** Settings and secrets of the real machine. */
export const HIDDEN = /^\/etc\/(localtime|ld\.so\.preload|g?shadow-?|ssh|ssl\/private|gai\.conf|host\.conf)(\/|$)/;
/** The loader maps its whole cache, which grows with each installed library. So programs see its size rounded up. */
export const LOADER_CACHE = '/etc/ld.so.cache';
const LOADER_CACHE_UNIT = 1 << 20;
export const FOLDER_MODE = 0o755;

const isWithin = (path: string, folder: string): boolean => path === folder || path.startsWith(`${folder}/`);
/** Node packages may also lie above the project, or be linked into it. */
const isInProject = (path: string): boolean => [HOME, '/node_modules', '/linked'].some((top) => isWithin(path, top));
const PACKAGE = /\/node_modules\/(@[^/]+\/)?[^/]+$/;
export const isInstalledAt = (path: string): boolean => SYSTEM_FOLDERS.some((folder) => isWithin(path, folder));
export const folderAt = (path: string, mode = FOLDER_MODE): Entry => ({
  status: madeUpStatus('folder', path, mode, PAGE_BYTES),
});
export const linkAt = (path: string, target: string): Entry => ({
  status: madeUpStatus('link', path, 0o777, Buffer.byteLength(target)),
  target,
});

/**
 * The mode of a user's file or folder. Servers check that a key is private. The other rights of the group and of others
 * come from the umask, so programs see those that 022 gives.
 */
export function shownMode({ mode }: Stats): number {
  const ofOwner = (mode & 0o700) | 0o400;
  return (mode & 0o077) === 0 ? ofOwner : ofOwner | (mode & 0o100 ? 0o055 : 0o044);
}

/** Gets each answer of this machine, and says what programs see in its place. */
export interface Replacement {
  entry(path: string, own: Entry | null): Entry | null;
  names(folder: string, own: readonly string[]): readonly string[];
}

/** The real files that Linux programs can read: installed software at its own paths, and the project at /app. */
export class RealTree implements Tree {
  readonly loaded = new Map<string, string>();
  readonly opened: Map<string, string> = new Map();
  private readonly project: Project;
  private readonly mounts: readonly string[];
  private readonly ends: readonly string[];
  /** Each answer is remembered, so that it cannot change between two runs. */
  readonly entries = new Map<string, Entry | null>();
  readonly listings = new Map<string, readonly string[]>();
  private readonly replacement: Replacement;

  constructor(
    project: Project,
    mounts: readonly string[],
    replacement: Replacement = { entry: (_, own) => own, names: (_, own) => own },
  ) {
    this.project = project;
    this.replacement = replacement;
    this.mounts = [...SYSTEM_FOLDERS, ...mounts].filter((path) => attempt(() => lstatSync(path), null));
    this.ends = [...this.mounts, ...EMPTY_FOLDERS.split(' '), HOME];
  }

  /** `path` has no symbolic link before its last name. */
  entry(path: string): Entry | null {
    if (!this.entries.has(path)) this.entries.set(path, this.replacement.entry(path, this.lookUp(path)));
    return this.entries.get(path)!;
  }

  at(path: string): Real | null {
    const entry = this.entry(path);
    return (
      entry && {
        path: entry.real ?? '',
        target: path,
        isFolder: entry.status.kind === 'folder',
        size: entry.status.size,
        link: entry.target,
        kept: { ino: entry.status.ino, mode: entry.status.mode },
      }
    );
  }

  names(folder: string): readonly string[] {
    if (this.entry(folder)?.status.kind !== 'folder') return [];
    // A linked package appears in the project only once it has been resolved.
    if (isInProject(folder) || !this.listings.has(folder))
      this.listings.set(folder, this.replacement.names(folder, this.list(folder)));
    return this.listings.get(folder)!;
  }

  bytes(file: string): Uint8Array | null {
    const { real, target } = this.entry(file) ?? {};
    if (real === undefined || target !== undefined) return null;
    // A rename or a change of mode copies a file to the simulated disk, where programs then read it.
    this.opened.set(file, real);
    return attempt(() => readFileSync(real), null);
  }

  private list(folder: string): readonly string[] {
    // A folder of the project may exist only in a pack.
    if (isInProject(folder)) return this.project.at(folder) === null ? [] : this.project.names(folder);
    const prefix = posix.join(folder, '/');
    const real = this.isMounted(folder) ? attempt(() => readdirSync(folder), []) : [];
    const leading = this.ends
      .filter((end) => end.startsWith(prefix))
      .map((end) => end.slice(prefix.length).split('/')[0]!);
    return [...new Set([...real, ...leading])].filter((name) => this.entry(prefix + name)).sort();
  }

  private isMounted(path: string): boolean {
    return this.mounts.some((mount) => isWithin(path, mount)) && !HIDDEN.test(path);
  }

  /** The project hides links that leave it. A virtual environment of Python needs the one to its interpreter. */
  private linkToInstalled(path: string): Entry | null {
    const folder = this.project.at(posix.dirname(path))?.path;
    const link = `${folder}/${posix.basename(path)}`;
    const target = folder ? attempt(() => realpathSync(link), null) : null;
    if (target === null || target === link || !this.isMounted(target)) return null;
    const status = this.entry(target)?.status;
    if (status?.kind !== 'file' || !(status.mode & 0o100)) return null;
    return linkAt(path, target);
  }

  /** A link that leads to `target` inside the project. A text that depends on the project's real place is replaced. */
  private linkInProject(path: string, target: string): Entry | null {
    const folder = posix.dirname(path);
    const text = attempt(() => readlinkSync(`${this.project.at(folder)!.path}/${posix.basename(path)}`), null);
    if (text === null) return null;
    const isPortable = !posix.isAbsolute(text) && this.project.at(posix.join(folder, text))?.target === target;
    return linkAt(path, isPortable ? text : target);
  }

  private lookUp(path: string): Entry | null {
    const isOfProject = isInProject(path);
    if (!isOfProject && !this.isMounted(path))
      return path === '/' || this.ends.some((end) => isWithin(end, path)) ? folderAt(path) : null;
    const { path: real, target = path } = isOfProject ? (this.project.at(path) ?? {}) : { path };
    if (real === undefined) return this.linkToInstalled(path);
    if (real === '') return folderAt(path);
    // Node looks for a package's dependencies from where its link leads, which pnpm relies on.
    if (target !== path && PACKAGE.test(path)) return linkAt(path, target);
    const found = attempt(() => lstatSync(real, { throwIfNoEntry: false }), null);
    if (!found) return null;
    const link = target === path ? null : this.linkInProject(path, target);
    // Bundles and attestations of earlier releases list such a link as the file to which it leads.
    if (link !== null) return found.isFile() ? { ...link, real } : link;
    // Packages are installed software, and a project in a temporary folder is private by accident.
    const isUsers = path.startsWith(`${HOME}/`) && !path.includes('/node_modules/');
    if (found.isDirectory()) return folderAt(path, isUsers ? shownMode(found) : FOLDER_MODE);
    if (found.isSymbolicLink()) return linkAt(path, readlinkSync(real));
    if (!found.isFile()) return null;
    // Python takes its compiled library for stale unless each source has the time that its package gave it.
    const timeMs = !isOfProject && path.endsWith('.py') ? Math.floor(found.mtimeMs / 1_000) * 1_000 : undefined;
    const size = path === LOADER_CACHE ? Math.ceil(found.size / LOADER_CACHE_UNIT) * LOADER_CACHE_UNIT : found.size;
    const mode = isUsers ? shownMode(found) : found.mode & 0o100 ? 0o755 : 0o644;
    return { status: madeUpStatus('file', path, mode, size, timeMs), real };
  }
}
