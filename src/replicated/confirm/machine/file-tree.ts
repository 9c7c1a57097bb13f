/**
 * Lays out the root of a host on its disk. Installed software and the project are mounted read-only. The folders in which
 * the simulated programs have written are on the disk itself, with each of their real entries mounted into them. So
 * programs write to a plain file system, and never to the real folder.
 */
import { copyFileSync, lstatSync, mkdirSync, readdirSync, readlinkSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { attempt } from '../../../plan/attempt.ts';
import { UserError } from '../../../plan/user-error.ts';
import { EMPTY_FOLDERS, HIDDEN, SYSTEM_FOLDERS } from '../../../programs/linux/files/real-tree.ts';
import { foldersFrom, isWithin } from '../../../programs/node/loading/mounts.ts';
import type { GivenFile } from '../../../system/programs/files.ts';

export const DEVICES = ['null', 'zero', 'full', 'random', 'urandom'].map((name) => `/dev/${name}`);
const DESCRIPTORS = { fd: '', stdin: '/0', stdout: '/1', stderr: '/2' };
/** The machine's name servers cannot be reached, and some of its files must stay out of sight. */
const OWN_SETTINGS = ['/etc/resolv.conf', '/etc/ssl/private'];

export type Mount = readonly [real: string, onHost: string];

export interface TreeWishes {
  /** Beside the system's folders. */
  readonly mounts: readonly Mount[];
  readonly given: readonly GivenFile[];
  readonly written: readonly string[];
  readonly hidden: readonly string[];
}

/** Every host sees it. */
export const isShown = (path: string): boolean => SYSTEM_FOLDERS.some((folder) => isWithin(path, folder));

const above = (path: string): string[] => foldersFrom(path).slice(1);

class Layout {
  readonly mounts: Mount[] = [];
  private readonly root: string;
  /** The deepest comes first. */
  private readonly sources: readonly Mount[];
  /** The paths that exist whatever the real folders have. */
  private readonly needed: ReadonlySet<string>;
  /** The paths that are on the disk if they exist. */
  private readonly own: ReadonlySet<string>;
  private readonly leftOut: ReadonlySet<string>;

  constructor(root: string, { mounts, given, written, hidden }: TreeWishes) {
    const system = SYSTEM_FOLDERS.map((folder): Mount => [folder, folder]);
    const sources = [...system, ...mounts.filter(([real, onHost]) => real !== onHost || !isShown(real))];
    this.root = root;
    this.sources = sources
      .filter(([real]) => attempt(() => lstatSync(real), null))
      .sort(([, a], [, b]) => b.length - a.length);
    this.leftOut = new Set([
      ...hidden,
      ...OWN_SETTINGS,
      ...given.flatMap(([path, content]) => (content === 'folder' ? [] : path)),
    ]);
    const places = this.sources.map(([, onHost]) => onHost);
    const empty = EMPTY_FOLDERS.split(' ').flatMap(foldersFrom);
    this.needed = new Set([...places.flatMap(foldersFrom), ...empty]);
    const changed = [...written, ...given.map(([path]) => path)].flatMap(foldersFrom);
    this.own = new Set([...empty, ...changed, ...[...places, ...this.leftOut].flatMap(above)]);
  }

  lay(path: string): void {
    if (this.leftOut.has(path) || HIDDEN.test(path)) return;
    const source = this.sources.find(([, onHost]) => isWithin(path, onHost));
    const real = source === undefined ? '' : join(source[0], posix.relative(source[1], path));
    const status = attempt(() => lstatSync(real), undefined);
    const place = join(this.root, path);
    if (status?.isSymbolicLink()) symlinkSync(readlinkSync(real), place);
    else if (status?.isFile() && this.own.has(path)) copyFileSync(real, place);
    else if (status?.isFile() || (status?.isDirectory() && !this.own.has(path))) {
      if (status.isFile()) writeFileSync(place, '');
      else mkdirSync(place);
      this.mounts.push([real, path]);
    } else if (status?.isDirectory() || this.needed.has(path)) {
      mkdirSync(place, { recursive: true });
      const inside = attempt(() => readdirSync(real), []).map((name) => posix.join(path, name));
      const further = [...this.needed].filter((each) => each !== '/' && posix.dirname(each) === path);
      for (const each of new Set([...inside, ...further])) this.lay(each);
    }
  }
}

/** Makes a folder on the disk. A link on the way would lead this process, which sees the whole machine, out of it. */
function makeFolderIn(root: string, folder: string): void {
  for (const each of foldersFrom(folder).toReversed()) {
    const status = lstatSync(join(root, each), { throwIfNoEntry: false });
    if (status === undefined) mkdirSync(join(root, each));
    else if (!status.isDirectory())
      throw new UserError(`\`files\` has a path in ${each}, which is a link or a file`, 'choose another path');
  }
}

/** `root` must be empty. Returns what is to be mounted into it. */
export function layOut(root: string, wishes: TreeWishes): Mount[] {
  const layout = new Layout(root, wishes);
  layout.lay('/');
  for (const device of DEVICES) writeFileSync(join(root, device), '', { flag: 'wx' });
  for (const [name, number] of Object.entries(DESCRIPTORS))
    symlinkSync(`/proc/self/fd${number}`, join(root, 'dev', name));
  for (const [path, content] of new Map(wishes.given)) {
    if (content === 'absent') continue;
    makeFolderIn(root, content === 'folder' ? path : posix.dirname(path));
    // A given file may be a script.
    if (content !== 'folder')
      writeFileSync(join(root, path), content, { flag: 'wx', mode: content[0] === 0x23 ? 0o755 : 0o644 });
  }
  return layout.mounts;
}
