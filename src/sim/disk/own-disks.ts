/** Further file systems of a host. They share its device's queue and faults, and have their own journals and room. */

export interface OwnDisk {
  readonly name: string;
  /** Where it is mounted. A volume whose subfolders are mounted one by one has several. */
  readonly folders: readonly string[];
  capacityBytes: number;
}

/** The disk that holds a path or a folder's name. Undefined for the host's first disk. */
export function ownDiskAt<Disk extends Pick<OwnDisk, 'folders'>>(
  disks: readonly Disk[],
  name: string,
): Disk | undefined {
  let found: Disk | undefined;
  let length = 0;
  for (const disk of disks) {
    for (const folder of disk.folders) {
      if (folder.length <= length || (name !== folder && !name.startsWith(`${folder}/`))) continue;
      found = disk;
      length = folder.length;
    }
  }
  return found;
}
