/** What the kubelet does to a volume that it mounts for a pod with an `fsGroup`. It follows pkg/volume/volume_linux.go of Kubernetes. */
import { SET_GROUP_ID } from '../../kernel/inodes.ts';
import type { Surroundings } from '../surroundings.ts';
import { isWithin } from './image-tree.ts';

const [OF_FILES, OF_FOLDERS] = [0o660, 0o770 | SET_GROUP_ID];

/** `folders` hold the volume on the disk, and the first is its root. */
export function giveToGroup(
  host: Surroundings,
  folders: readonly string[],
  gid: number,
  checksOnlyRoot: boolean,
): void {
  const { files } = host.files;
  const { disk } = host.machine;
  const { changedInImage } = files.inodes;
  const root = disk.fileExists(`${folders[0]}/`) ? files.inode(`${folders[0]}/`) : changedInImage.get(folders[0]!);
  if (checksOnlyRoot && root?.gid === gid && ((root.mode ?? 0) & OF_FOLDERS) === OF_FOLDERS) return;
  // A mount point comes onto the disk only with its first file.
  for (const folder of folders) {
    const before = changedInImage.get(folder);
    changedInImage.set(folder, { ...before, gid, mode: (before?.mode ?? 0o777) | OF_FOLDERS });
  }
  for (const name of disk.files().filter((each) => folders.some((folder) => isWithin(each, folder)))) {
    const inode = files.inode(name);
    inode.gid = gid;
    inode.mode |= inode.kind === 'folder' ? OF_FOLDERS : OF_FILES;
  }
}
