import type { DiskFaults } from '../../sim/disk/faults.ts';
import type { FsyncFailure } from '../../sim/disk/sync-faults.ts';
import { SECOND } from '../../sim/time.ts';
import { type ClusterTraits, choice, DAMAGE, defineKind, number, zone } from '../kind.ts';
import { between, RESTART, REVEALED } from '../recipe.ts';
import type { InjectionResult, Strike } from '../strike.ts';
import { ANY_ZONE, JOURNAL, WITNESS_ZONE, WITNESSES, zonePrefix } from './zones.ts';

const COUNT = number('count', 1, 1000, 1);
const OFFSET = number('offsetSectors', 1, 1_048_575, 1);
/** A misdirected request would hit two superblock copies, which R5 never allows. */
const JOURNAL_ZONE = zone(['slots'], 'journal-prepares');

export const IO_ERROR = (): string => 'blk_update_request: I/O error, dev nvme0n1';

const DISK_ERROR: ClusterTraits = { ways: ['disk'], strong: null, needs: [], excuses: ['disk-error'], isPlayed: true };

export const DISK_FSYNC_ERROR = defineKind({
  kind: 'disk.fsync-error',
  words: 'an fsync returns an error',
  ...DISK_ERROR,
  faultClass: 'A',
  lasts: 'armed',
  targets: 'replicas',
  params: [choice('semantics', ['ext4', 'xfs', 'btrfs'], 'ext4'), ANY_ZONE],
  kernelLine: IO_ERROR,
  random: [{ weight: 2, params: { semantics: ['ext4', 'xfs', 'btrfs'] }, outOfAction: RESTART }],
  strike: (strike) =>
    arm(strike, (faults, label, prefix) =>
      faults.failNextFsync(label, prefix, strike.choice('semantics') as FsyncFailure),
    ),
});

export const DISK_WRITE_ERROR = defineKind({
  kind: 'disk.write-error',
  words: 'a write returns an error',
  ...DISK_ERROR,
  faultClass: 'A',
  lasts: 'armed',
  targets: 'replicas',
  params: [COUNT, ANY_ZONE],
  kernelLine: IO_ERROR,
  random: [{ weight: 1, outOfAction: RESTART }],
  strike: (strike) =>
    arm(strike, (faults, label, prefix) => faults.failNext('write', label, prefix, strike.number('count'))),
});

export const DISK_SHORT_WRITE = defineKind({
  kind: 'disk.short-write',
  words: 'a write stores only its first bytes, and reports that',
  ...DISK_ERROR,
  faultClass: 'A',
  lasts: 'armed',
  targets: 'replicas',
  params: [number('percent', 1, 99, 50), ANY_ZONE],
  kernelLine: IO_ERROR,
  random: [{ weight: 1, params: { percent: between(1, 99), zone: ['any', ...WITNESSES] }, outOfAction: RESTART }],
  strike: (strike) =>
    arm(strike, (faults, label, prefix) => faults.shortenNextWrite(label, prefix, strike.number('percent'))),
});

export const DISK_READ_ERROR = defineKind({
  kind: 'disk.read-error',
  words: 'a read returns an error',
  ...DISK_ERROR,
  isPlayed: false,
  hitsAtStart: true,
  faultClass: 'A',
  lasts: 'armed',
  targets: 'replicas',
  params: [COUNT, ANY_ZONE],
  kernelLine: IO_ERROR,
  random: [{ ...REVEALED, weight: 1, params: { count: between(1, 3) } }],
  strike: (strike) =>
    arm(strike, (faults, label, prefix) => faults.failNext('read', label, prefix, strike.number('count'))),
});

export const DISK_LYING_FSYNC = defineKind({
  kind: 'disk.lying-fsync',
  words: 'an fsync reports success without syncing',
  ...DAMAGE,
  faultClass: 'C',
  lasts: 'armed',
  targets: 'replicas',
  params: [COUNT, WITNESS_ZONE],
  charged: 'lie',
  random: [
    {
      ...REVEALED,
      weight: 2,
      sure: false,
      params: { count: between(1, 3), zone: WITNESSES },
      companion: 'host.power-loss',
      outOfAction: () => 4 * SECOND,
    },
  ],
  strike: (strike) => arm(strike, (faults, label, prefix) => faults.lieFsync(label, strike.number('count'), prefix)),
});

export const DISK_LOST_WRITE = defineKind({
  kind: 'disk.lost-write',
  words: 'a write reports success and is lost',
  ...DAMAGE,
  faultClass: 'C',
  lasts: 'armed',
  targets: 'replicas',
  params: [COUNT, WITNESS_ZONE],
  random: [{ ...REVEALED, weight: 1, sure: false, params: { zone: WITNESSES } }],
  strike: (strike) =>
    arm(strike, (faults, label, prefix) => faults.loseNextWrite(label, prefix, strike.number('count'))),
});

export const DISK_TORN_WRITE = defineKind({
  kind: 'disk.torn-write',
  words: 'a write reaches the disk in parts',
  ...DAMAGE,
  faultClass: 'C',
  lasts: 'armed',
  targets: 'replicas',
  params: [COUNT, WITNESS_ZONE],
  random: [{ ...REVEALED, weight: 1, sure: false, params: { zone: WITNESSES } }],
  strike: (strike) =>
    arm(strike, (faults, label, prefix) => faults.tearNextWrite(label, prefix, strike.number('count'))),
});

export const DISK_MISDIRECTED_WRITE = defineKind({
  kind: 'disk.misdirected-write',
  words: 'a write lands at another address',
  ...DAMAGE,
  faultClass: 'C',
  lasts: 'armed',
  targets: 'replicas',
  params: [OFFSET, JOURNAL_ZONE],
  charged: 'misdirection',
  random: [{ ...REVEALED, weight: 1, sure: false, params: { zone: JOURNAL, offsetSectors: between(1, 12) } }],
  strike: (strike) =>
    arm(strike, (faults, label, prefix) => faults.misdirectNextWrite(label, strike.number('offsetSectors'), prefix)),
});

export const DISK_MISDIRECTED_READ = defineKind({
  kind: 'disk.misdirected-read',
  words: 'a read returns the bytes of another address',
  ...DAMAGE,
  faultClass: 'C',
  lasts: 'armed',
  targets: 'replicas',
  params: [OFFSET, JOURNAL_ZONE],
  random: [{ ...REVEALED, weight: 1, sure: false, params: { zone: JOURNAL, offsetSectors: between(1, 12) } }],
  strike: (strike) =>
    arm(strike, (faults, label, prefix) => faults.misdirectNextRead(label, strike.number('offsetSectors'), prefix)),
});

/** Lets the fault wait on each disk for a request to a file of its zone. */
function arm(strike: Strike, set: (faults: DiskFaults, label: string, prefix: string) => void): InjectionResult {
  for (const host of strike.hosts) set(strike.disk(host).faults, strike.fault.label, zonePrefix(strike));
  return { kind: 'armed', end: () => disarm(strike) };
}

export function disarm(strike: Strike): void {
  for (const host of strike.hosts) strike.disk(host).faults.disarm(strike.fault.label);
}
