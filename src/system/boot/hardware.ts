/** Gives the hosts of a run the addresses and the further disks that their programs ask for. */
import { posix } from 'node:path';
import { addressOf } from '../../programs/kernel/packet.ts';
import { DISK_DEFAULT } from '../../sim/disk/options.ts';
import type { OwnDisk } from '../../sim/disk/own-disks.ts';
import type { World } from '../../sim/world.ts';
import { addressesOf, fixedAddressOf } from '../definition/addresses.ts';
import type { Compiled } from '../programs/compiled.ts';
import { podIn } from '../programs/pods.ts';

function disksOf({ disks = {}, image }: Compiled): OwnDisk[] {
  const placeOf = image.commands?.container?.placeOf ?? posix.resolve;
  return Object.entries(disks).map(([name, { bytes = DISK_DEFAULT.capacityBytes }]) => ({
    name,
    folders: name.startsWith('/') ? [placeOf(name)] : podIn(image)!.foldersOf(name),
    capacityBytes: bytes,
  }));
}

export function equipHosts({ machines }: World, hosts: readonly (readonly Compiled[])[]): void {
  const addresses = addressesOf(machines.map(({ id }) => fixedAddressOf(hosts[id])));
  for (const machine of machines) {
    const { id, disk } = machine;
    if (addresses[id] !== addressOf(id)) machine.address = addresses[id]!;
    disk.journal!.ownDisks = (hosts[id] ?? []).flatMap(disksOf);
  }
}
