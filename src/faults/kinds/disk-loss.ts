import type { FileImage } from '../../sim/disk/damage.ts';
import { MS, SECOND } from '../../sim/time.ts';
import { DAMAGE, defineKind, wholeOf, zone } from '../kind.ts';
import { between, REBUILD, RESTART } from '../recipe.ts';
import { fired, later, type Strike } from '../strike.ts';
import { endProcess } from './process.ts';
import { JOURNAL, zonePrefix } from './zones.ts';

/** A whole disk is gone: files vanish under the running process, which learns of it from its next request. */
export const DISK_LOST = defineKind({
  kind: 'disk.lost',
  words: 'the disk is gone with all its data',
  ...DAMAGE,
  faultClass: 'B',
  lasts: 'instant',
  targets: 'replicas',
  params: [],
  charged: 'loss',
  random: [{ weight: 1, outOfAction: REBUILD }],
  strike(strike) {
    let struck = 0;
    for (const host of strike.hosts) {
      if (strike.disk(host).files().length === 0) continue;
      strike.budget.happened(strike.fault, host);
      if (strike.disk(host).faults.loseDisk(strike.fault.label)) struck++;
    }
    return struck > 0 ? fired() : later('the disk is empty');
  },
});

/**
 * The files of a zone are gone. The process ends first: a request in flight to a file that vanishes would else be lost
 * without any entry in the ledger. Its supervisor restarts it.
 */
export const DISK_FILE_LOST = defineKind({
  kind: 'disk.file-lost',
  words: 'a file is gone',
  ...DAMAGE,
  faultClass: 'B',
  lasts: 'instant',
  targets: 'replicas',
  params: [zone(['copies', 'slots', 'files'], 'journal', true)],
  charged: 'loss',
  random: [{ weight: 2, params: { zone: ['journal', 'journal', 'superblock', 'checkpoint'] }, outOfAction: REBUILD }],
  strike(strike) {
    const zones = strike.surface.zones.filter((each) => wholeOf(each) === strike.choice('zone'));
    let struck = 0;
    for (const host of strike.hosts) {
      const disk = strike.disk(host);
      const prefixes = zones.map(({ name }) => strike.zoneFiles(name).prefix);
      const files = disk.files().filter((file) => prefixes.some((prefix) => file.startsWith(prefix)));
      if (files.length === 0) continue;
      strike.budget.happened(strike.fault, host);
      if (strike.machine(host).isUp) endProcess(strike.machine(host), 'crash');
      for (const file of files) {
        disk.faults.truncateDamage(strike.fault.label, file, 0);
        disk.removeFile(file);
      }
      struck++;
    }
    return struck > 0 ? fired() : later('there is no such file');
  },
});

/** A copy is taken when the fault strikes; when its duration is over the process ends and the copy is put back. */
export const DISK_ROLLED_BACK = defineKind({
  kind: 'disk.rolled-back',
  words: 'the data directory is put back as it was a while ago',
  ...DAMAGE,
  faultClass: 'C',
  lasts: 'armed',
  targets: 'replicas',
  params: [zone(['slots'], 'any')],
  needsDuration: true,
  charged: 'roll-back',
  random: [
    { weight: 1, sure: false, params: { zone: JOURNAL }, durationUs: between(50 * MS, SECOND), outOfAction: RESTART },
  ],
  strike: (strike) => {
    const dueUs = strike.world.nowUs + strike.fault.durationUs;
    const copies = strike.hosts.map((host) => ({
      host,
      images: filesOf(strike, host).flatMap((file) => strike.disk(host).faults.snapshotFile(file) ?? []),
    }));
    const end = (): void => {
      // Called off before its time: the copy is never put back.
      if (strike.world.nowUs < dueUs) return;
      for (const { host, images } of copies) putBack(strike, host, images);
    };
    return { kind: 'armed', end };
  },
});

function filesOf(strike: Strike, host: number): string[] {
  const prefix = zonePrefix(strike);
  return strike
    .disk(host)
    .files()
    .filter((file) => file.startsWith(prefix));
}

function putBack(strike: Strike, host: number, images: readonly FileImage[]): void {
  const disk = strike.disk(host);
  if (strike.machine(host).isUp) endProcess(strike.machine(host), 'crash');
  if (strike.choice('zone') === 'any') {
    for (const file of disk.files()) if (!images.some((image) => image.file === file)) disk.removeFile(file);
    for (const { file, sizeBytes } of images) {
      const hadBytes = disk.fileSizeBytes(file);
      disk.createFile(file, sizeBytes);
      disk.truncateFile(file, sizeBytes);
      // Only sectors that the device holds can be rolled back.
      if (hadBytes < sizeBytes) disk.poke(file, hadBytes, new Uint8Array(sizeBytes - hadBytes), false);
    }
  }
  disk.syncAll();
  for (const image of images) disk.faults.rollBackFile(strike.fault.label, image);
}
