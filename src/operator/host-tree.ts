import type { HostTree } from '../engine/reach.ts';
import { absolutePath } from '../shell/kernel/file-tree.ts';
import type { ShellHost } from '../shell/language/shell.ts';
import { everything } from '../shell/programs/files.ts';
import { mountDisk } from './disk-files.ts';

/** The files of a host's shells, for its system. */
export function treeOf(host: ShellHost): HostTree {
  const { files } = host;
  return {
    read: (path) => (files.find(path)?.kind === 'file' ? files.read(path) : null),
    write(path, bytes, mode = 0o644) {
      files.makeFolders(absolutePath(path, '..'));
      files.write(path, bytes).mode = mode;
    },
    makeFolder: (path) => files.makeFolders(path),
    walk(top) {
      const node = files.find(top);
      return [...(node === null ? [] : everything(top, node))].map(([path, { kind, mode, owner = 'root' }]) => ({
        path,
        isFile: kind === 'file',
        mode,
        owner,
      }));
    },
    mountDisk: (path, disk, owner) => mountDisk(host, path, disk, owner),
  };
}
