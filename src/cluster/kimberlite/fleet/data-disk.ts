import type { DataDisk } from '../../../engine/reach.ts';
import { moveBytes } from '../../../platform/host/device-work.ts';
import { ownMachine } from '../../../platform/host/host-fleet.ts';
import { sleep } from '../../../platform/host/tool.ts';
import { diskName, filesBelow } from '../../../platform/host/tools/disks/data-files.ts';
import { refuseWipe } from '../storage/wipe-guard.ts';
import type { KimberliteFleet } from './fleet.ts';

/** A removal leaves the page cache at once, and the disk with the next sync. A copy reads the disk, and counts as evidence. */
export function dataDiskOf(fleet: KimberliteFleet): DataDisk {
  const filesAt = (host: string, paths: readonly string[]): [file: string, bytes: number][] =>
    paths.flatMap((path) => [...filesBelow(fleet, ownMachine(fleet, host), diskName(fleet, path) as string)]);
  return {
    owner: fleet.unit,
    *remove(host, paths) {
      const machine = ownMachine(fleet, host);
      const files = filesAt(host, paths).map(([file]) => file);
      const isWipe = files.some((file) => file.startsWith('log/') || file === 'superblock');
      const refusal = isWipe ? refuseWipe(fleet, machine.id, 'rm') : '';
      if (refusal !== '' || files.length === 0) return refusal;
      yield sleep(1_000 + 500 * files.length);
      fleet.changing(machine, 'rm');
      fleet.removeAccounted(
        machine,
        files.filter((file) => !machine.disk.fileExists(file)),
      );
      for (const file of files) machine.disk.removeFile(file);
      return '';
    },
    *copy(host, paths, to) {
      const machine = ownMachine(fleet, host);
      const files = filesAt(host, paths);
      yield* moveBytes(
        fleet,
        machine,
        files.reduce((sum, [, bytes]) => sum + bytes, 0),
      );
      if (files.length > 0) fleet.keepEvidence('copy', machine.id, to);
    },
  };
}
