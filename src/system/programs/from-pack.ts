/** Shows the programs of a replay the files that its bundle lists, in the place of those of this machine. */

import { basename, posix, resolve } from 'node:path';
import type { Pack } from '../../campaign/storage/pack/pack.ts';
import { areOneName } from '../../plan/name-digest.ts';
import type { SeenFile, SeenTree } from '../../plan/real-files.ts';
import type { Entry } from '../../programs/linux/files/open-file.ts';
import {
  folderAt,
  isInstalledAt,
  LOADER_CACHE,
  linkAt,
  type Replacement,
} from '../../programs/linux/files/real-tree.ts';
import { madeUpStatus } from '../../programs/linux/files/status.ts';

export interface FileChange {
  readonly path: string;
  readonly isMissing: boolean;
  readonly isInPack: boolean;
  /** Whether it is a command of the definition or lies outside the system's folders. Such a change may be a fix. */
  readonly isOwn: boolean;
}

type Digest = (real: string) => string;

let active: PackedFiles | undefined;

class PackedTree implements Replacement {
  private readonly seen: SeenTree;
  private readonly replay: PackedFiles;
  private readonly digestOf: Digest;

  constructor(seen: SeenTree, replay: PackedFiles, digestOf: Digest) {
    this.seen = seen;
    this.replay = replay;
    this.digestOf = digestOf;
  }

  /** Compares all that the bundle lists. `commands` has the real file of each command on this machine, if there is one. */
  compare(
    tree: { entry(path: string): unknown; names(folder: string): unknown },
    commands: (string | undefined)[],
  ): void {
    const { files, links, folders, absent, listings } = this.seen;
    for (const path of [...Object.keys({ ...files, ...links }), ...folders, ...absent]) tree.entry(path);
    for (const folder of Object.keys(listings)) tree.names(folder);
    const digests = new Set(Object.values(files).map(({ digest }) => digest));
    for (const [index, real] of commands.entries()) {
      if (real === undefined) this.replay.needsPack = true;
      else if (this.digestOf(real) !== 'missing' && !digests.has(this.digestOf(real)))
        this.replay.otherCommands.add(this.seen.commands[index]![1]);
    }
  }

  entry(path: string, own: Entry | null): Entry | null {
    const { files } = this.seen;
    const seen = Object.hasOwn(files, path) ? this.file(path, files[path]!, own) : this.other(path, own);
    const shapeOf = (entry: Entry | null): string => `${entry?.status.kind} ${entry?.status.mode} ${entry?.target}`;
    if (shapeOf(seen) !== shapeOf(own)) this.replay.replaces = true;
    return seen;
  }

  names(folder: string, own: readonly string[]): readonly string[] {
    if (!Object.hasOwn(this.seen.listings, folder)) return own;
    const listed = this.seen.listings[folder]!;
    const isPacked = (name: string): boolean => Object.hasOwn(this.seen.files, posix.join(folder, name));
    const seen = isInstalledAt(folder) ? listed : [...new Set([...own, ...listed.filter(isPacked)])];
    if (seen.join('/') === own.join('/')) return own;
    this.replay.replaces = true;
    return seen.toSorted();
  }

  private other(path: string, own: Entry | null): Entry | null {
    const { links, folders, folderModes, absent } = this.seen;
    const link = Object.hasOwn(links, path) ? linkAt(path, links[path]!) : undefined;
    const seen = link ?? (folders.includes(path) ? folderAt(path, folderModes?.[path]) : undefined);
    if (link && own?.target !== undefined && own.target !== link.target && !isInstalledAt(path))
      this.replay.changes.set(path, { path, isOwn: true, isMissing: false, isInPack: true });
    // The user's own names are not hidden, because adding a file may be a fix.
    if (own !== null && !isInstalledAt(path)) return seen?.status.kind === own.status.kind ? seen : own;
    return seen ?? (absent.some((each) => areOneName(each, path)) ? null : own);
  }

  private file(path: string, { size, mode, timeMs, digest }: SeenFile, own: Entry | null): Entry | null {
    const status = madeUpStatus('file', path, mode, size, timeMs);
    const isOwn = !isInstalledAt(path);
    if (digest === undefined) {
      if (own?.status.size !== size) this.replay.replaces = true;
      // No program has opened it. One that does so now finds no contents, and ends the run.
      const isOther = own !== null && isOwn && (own.real === undefined || own.status.size !== size);
      return isOther ? own : { status, real: own?.real ?? resolve(this.replay.pack.folder, 'missing') };
    }
    if (own?.real !== undefined && this.digestOf(own.real) === digest) return { status, real: own.real };
    const real = this.replay.pack.fileOf(digest, path);
    // Every installation of a library changes the loader's cache, and libraries have digests of their own.
    if (path !== LOADER_CACHE)
      this.replay.changes.set(path, { path, isOwn, isMissing: own === null, isInPack: real !== undefined });
    if (real !== undefined) this.replay.replaces = true;
    if (own === null && isOwn && real !== undefined) this.replay.needsPack = true;
    return real === undefined ? own : { status, real };
  }
}

export class PackedFiles {
  readonly pack: Pack;
  readonly changes = new Map<string, FileChange>();
  /** The commands for which this machine has other executables. */
  readonly otherCommands = new Set<string>();
  /** Whether programs see anything else than this machine has. */
  replaces = false;
  /** Whether a program or a library of the user's is only in the pack. */
  needsPack = false;
  private readonly trees: readonly SeenTree[];
  private readonly folder: string;

  /** `folder` is that of the definition. */
  constructor(trees: readonly SeenTree[], pack: Pack, folder: string) {
    this.trees = trees;
    this.pack = pack;
    this.folder = folder;
  }

  /** The systems that `prepare` prepares see these files. */
  async during<Value>(prepare: () => Promise<Value>): Promise<Value> {
    active = this;
    try {
      return await prepare();
    } finally {
      active = undefined;
    }
  }

  /** Undefined for a program that the bundle does not know. `paths` says where its commands were. */
  treeFor(names: readonly string[], root: string, digestOf: Digest): { tree: PackedTree; paths: string[] } | undefined {
    const wanted = names.map((name) => basename(name)).join('/');
    const alike = this.trees.filter(
      ({ commands, image }) => !image && commands.map(([name]) => name).join('/') === wanted,
    );
    const here = alike.filter((each) => alike.length === 1 || resolve(this.folder, each.root) === root);
    // Two releases of a program have the same name.
    const seen = here.find(({ commands }) => commands.every(([, path], at) => endsAlike(path, names[at]!))) ?? here[0];
    return seen && { tree: new PackedTree(seen, this, digestOf), paths: seen.commands.map(([, path]) => path) };
  }
}

const endsAlike = (path: string, name: string): boolean => path.endsWith(posix.join('/', name));

export const packedFiles = (): PackedFiles | undefined => active;
