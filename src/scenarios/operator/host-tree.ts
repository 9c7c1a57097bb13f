import type { HostTree } from '../../engine/reach.ts';
import { BulkFile, type FolderNode, LinkNode } from '../../platform/shell/kernel/file-nodes.ts';
import { absolutePath } from '../../platform/shell/kernel/file-tree.ts';
import { Failure } from '../../platform/shell/language/leave.ts';
import type { ShellHost } from '../../platform/shell/language/shell.ts';
import { plainBytes } from '../../platform/shell/programs/archives/gzip.ts';
import { everything } from '../../platform/shell/programs/files.ts';
import { mountDisk } from './disk-files.ts';

/** The files of a host's shells, for its system. */
export function treeOf(host: ShellHost): HostTree {
  const { files } = host;
  const read = (path: string): string | null => (files.find(path)?.kind === 'file' ? files.read(path) : null);
  return {
    read,
    unpacked(path) {
      try {
        const bytes = read(path);
        return bytes === null ? null : plainBytes(bytes);
      } catch (error) {
        if (error instanceof Failure) return null;
        throw error;
      }
    },
    open(path) {
      files.makeFolders(absolutePath(path, '..'));
      const file = files.file(path);
      return (bytes) => {
        file.replace(file.read() + bytes);
        files.touch(file);
      };
    },
    write(path, bytes, mode = 0o644) {
      files.makeFolders(absolutePath(path, '..'));
      files.write(path, bytes).mode = mode;
    },
    writeLarge(path, sizeBytes, ageMs) {
      const file = new BulkFile(host.wallMs() - ageMs, sizeBytes);
      let place: string | undefined = path;
      files.makeFolders(absolutePath(path, '..'));
      files.put(path, file);
      return () => {
        if (place !== undefined && files.find(place) !== file) place = (files.get('/') as FolderNode).pathOf(file);
        return place === undefined ? 0 : file.sizeBytes;
      };
    },
    makeFolder: (path) => files.makeFolders(path),
    link(path, target) {
      if (files.find(path, false) !== null) files.remove(path);
      files.put(path, new LinkNode(host.wallMs(), target));
    },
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
