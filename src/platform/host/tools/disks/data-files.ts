import type { Machine } from '../../../../sim/host/machine.ts';
import type { HostFleet } from '../../host-fleet.ts';

/** Name on the simulated disk of a path in or at the data directory ('' for the directory itself); null elsewhere. */
export function diskName(fleet: HostFleet, path: string): string | null {
  const plain = path.replace(/\/+$/, '');
  if (plain === fleet.dataDirectory) return '';
  return plain.startsWith(`${fleet.dataDirectory}/`) ? plain.slice(fleet.dataDirectory.length + 1) : null;
}

/** Files at or below a name, with their sizes, those that the disk only accounts included. */
export function filesBelow(fleet: HostFleet, machine: Machine, name: string): Map<string, number> {
  const { disk } = machine;
  const found = new Map<string, number>();
  const add = (file: string, bytes: number): void => {
    if (name === '' || file === name || file.startsWith(`${name}/`)) found.set(file, bytes);
  };
  for (const file of disk.files()) add(file, disk.fileSizeBytes(file));
  for (const [file, bytes] of fleet.accounted(machine)) add(file, bytes);
  return found;
}

/** Whether a name on the disk is a folder. */
export function isFolder(fleet: HostFleet, machine: Machine, name: string): boolean {
  if (name === '' || fleet.dataFolders.includes(name)) return true;
  return [...filesBelow(fleet, machine, name).keys()].some((file) => file !== name);
}
