/** The file systems that a program believes it has. Some programs choose how to store their data by them. */

const MOUNTS = [
  { folder: '/', type: 'ext4', source: '/dev/sda1', magic: 0xef53, major: 8, minor: 1 },
  { folder: '/proc', type: 'proc', source: 'proc', magic: 0x9fa0, major: 0, minor: 2 },
  // MariaDB never syncs a log that is on the same device as this folder.
  { folder: '/dev/shm', type: 'tmpfs', source: 'shm', magic: 0x0102_1994, major: 0, minor: 3 },
] as const;

export type Mount = (typeof MOUNTS)[number];

export function mountOf(path: string): Mount {
  return MOUNTS.find(({ folder }) => path === folder || path.startsWith(`${folder}/`)) ?? MOUNTS[0];
}

export function mountsText(): string {
  return MOUNTS.map(({ source, folder, type }) => `${source} ${folder} ${type} rw 0 0\n`).join('');
}

export function mountinfoText(): string {
  return MOUNTS.map(
    ({ source, folder, type, major, minor }, at) =>
      `${at + 1} 1 ${major}:${minor} / ${folder} rw - ${type} ${source} rw\n`,
  ).join('');
}
