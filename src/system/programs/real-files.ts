/** Gathers what the programs of a system have seen of the real files, also in the runs of other processes. */

import { hash } from 'node:crypto';
import { relative, resolve } from 'node:path';
import { withoutSettings } from '../../plan/publishing/file-names.ts';
import type { FileUse, RealFiles, SeenFile, SeenTree } from '../../plan/real-files.ts';
import { FOLDER_MODE, isInstalledAt } from '../../programs/linux/files/real-tree.ts';
import type { Commands } from '../../programs/linux/surroundings.ts';
import type { PodCommands } from './pods.ts';

type Use = FileUse[1];

/** How the files of a program outside an image were found. */
interface Origin extends Pick<SeenTree, 'root' | 'commands'> {
  readonly looked: ReadonlyMap<string, unknown>;
  readonly listed: ReadonlyMap<string, unknown>;
}

export const origins = new WeakMap<Commands['tree'], Origin>();

/** The programs that see the same files. */
class Group {
  readonly all: PodCommands[] = [];
  readonly paths: Record<Use, Set<string>> = { looked: new Set(), listed: new Set(), read: new Set() };

  /** Returns the uses that are new. */
  update(): [Use, string][] {
    const added: [Use, string][] = [];
    for (const { tree, seenAt } of this.all) {
      const { looked, listed } = origins.get(tree) ?? {};
      const sources = [
        ['looked', looked],
        ['listed', listed],
        ['read', tree.loaded],
        ['read', tree.opened],
      ] as const;
      for (const [use, source] of sources)
        for (const stored of source?.keys() ?? []) {
          const path = seenAt?.(stored) ?? stored;
          if (!this.paths[use].has(path) && this.paths[use].add(path)) added.push([use, path]);
        }
    }
    return added;
  }

  seen(): Omit<SeenTree, 'root' | 'commands'> {
    const [{ tree, digestAt, container }] = this.all as [Commands];
    const { looked, listed, read } = this.paths;
    const [files, links]: [Record<string, SeenFile>, Record<string, string>] = [{}, {}];
    const [folders, absent]: [string[], string[]] = [[], []];
    for (const path of [...new Set([...looked, ...read])].sort()) {
      const entry = tree.entry(path);
      // A replay hides only installed files, and any other path may be a program's text.
      if (entry === null) absent.push(...(isInstalledAt(path) ? [withoutSettings(path)] : []));
      else if (entry.target !== undefined) links[path] = entry.target;
      else if (entry.status.kind === 'folder') folders.push(path);
      else {
        const { size, mode, mtimeMs } = entry.status;
        const time = path.endsWith('.py') && { timeMs: mtimeMs };
        files[path] = { size, mode, ...time, ...(read.has(path) && { digest: digestAt(path) }) };
      }
    }
    const listings = Object.fromEntries([...listed].sort().map((folder) => [folder, tree.names(folder)]));
    const modes = folders
      .map((folder) => [folder, tree.entry(folder)!.status.mode] as const)
      .filter(([, mode]) => !container && mode !== FOLDER_MODE);
    const folderModes = modes.length > 0 && { folderModes: Object.fromEntries(modes) };
    return { ...(container && { image: container.digest }), files, links, folders, ...folderModes, absent, listings };
  }
}

export class SystemFiles implements RealFiles {
  private readonly groups = new Map<string, Group>();
  private readonly folder: string;

  /** `folder` is that of the definition. */
  constructor(folder: string) {
    this.folder = resolve(folder);
  }

  include(commands: PodCommands | undefined): void {
    if (commands === undefined) return;
    const parts = origins.has(commands.tree) ? [this.nameOf(commands), commands.mounts] : commands.launching;
    // The settings of a container may hold secrets, and the key travels between processes.
    const key = hash('sha256', JSON.stringify(parts));
    if (!this.groups.has(key)) this.groups.set(key, new Group());
    this.groups.get(key)!.all.push(commands);
    for (const companion of commands.pod?.commands.values() ?? []) this.include(companion);
  }

  takeNew(): FileUse[] {
    return [...this.groups].flatMap(([key, group]) => group.update().map(([use, path]): FileUse => [key, use, path]));
  }

  add(uses: readonly FileUse[]): void {
    for (const [key, use, path] of uses) {
      const group = this.groups.get(key);
      if (group === undefined || group.paths[use].has(path)) continue;
      group.paths[use].add(path);
    }
  }

  seen(): SeenTree[] {
    this.takeNew();
    const sorted = [...this.groups].sort(([one], [other]) => (one < other ? -1 : 1));
    return sorted.map(([, group]) => ({ ...this.nameOf(group.all[0]!), ...group.seen() }));
  }

  contents(): ReturnType<RealFiles['contents']> {
    const contents: ReturnType<RealFiles['contents']> = new Map();
    for (const { all, paths } of this.groups.values()) {
      const [{ tree, digestAt, container }] = all as [Commands];
      for (const path of container ? [] : paths.read) {
        const real = tree.entry(path)?.real;
        if (real !== undefined) contents.set(digestAt(path), { path, real });
      }
    }
    return contents;
  }

  private nameOf({ tree }: Commands): Pick<SeenTree, 'root' | 'commands'> {
    const { root = this.folder, commands = [] } = origins.get(tree) ?? {};
    return { root: relative(this.folder, root), commands };
  }
}
