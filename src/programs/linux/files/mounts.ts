/** The file systems that a program believes it has. Some programs choose how to store their data by them. */
import { type OwnDisk, ownDiskAt } from '../../../sim/disk/own-disks.ts';

export interface Mount {
  readonly folder: string;
  readonly type: string;
  readonly source: string;
  readonly magic: number;
  readonly major: number;
  readonly minor: number;
}

const ROOT: Mount = { folder: '/', type: 'ext4', source: '/dev/sda1', magic: 0xef53, major: 8, minor: 1 };
const MOUNTS: readonly Mount[] = [
  ROOT,
  { folder: '/proc', type: 'proc', source: 'proc', magic: 0x9fa0, major: 0, minor: 2 },
  // MariaDB never syncs a log that is on the same device as this folder.
  { folder: '/dev/shm', type: 'tmpfs', source: 'shm', magic: 0x0102_1994, major: 0, minor: 3 },
];

/** Only a container with limits finds it among its mounts. */
export const CONTROL_GROUP: Mount = {
  folder: '/sys/fs/cgroup',
  type: 'cgroup2',
  source: 'cgroup',
  magic: 0x6367_7270,
  major: 0,
  minor: 4,
};

const mountsOfDisk = ({ folders }: OwnDisk, at: number): Mount[] =>
  folders.map((folder) => ({ ...ROOT, folder, source: `/dev/sda${at + 2}`, minor: at + 2 }));

export function mountOf(path: string, disks: readonly OwnDisk[]): Mount {
  const own = ownDiskAt(disks, path);
  if (own !== undefined) return mountsOfDisk(own, disks.indexOf(own))[0]!;
  if (path.startsWith(CONTROL_GROUP.folder)) return CONTROL_GROUP;
  return MOUNTS.find(({ folder }) => path === folder || path.startsWith(`${folder}/`)) ?? ROOT;
}

export const mountsWith = (disks: readonly OwnDisk[]): Mount[] => [...MOUNTS, ...disks.flatMap(mountsOfDisk)];

export function mountsText(mounts: readonly Mount[]): string {
  return mounts.map(({ source, folder, type }) => `${source} ${folder} ${type} rw 0 0\n`).join('');
}

export function mountinfoText(mounts: readonly Mount[]): string {
  return mounts
    .map(
      ({ source, folder, type, major, minor }, at) =>
        `${at + 1} 1 ${major}:${minor} / ${folder} rw - ${type} ${source} rw\n`,
    )
    .join('');
}
