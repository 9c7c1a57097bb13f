import { DAMAGE, defineKind, number, zone } from '../kind.ts';
import { between, REVEALED } from '../recipe.ts';
import { fired, type InjectionResult, later, refused, type Strike } from '../strike.ts';
import { disarm, IO_ERROR } from './disk-request.ts';
import { JOURNAL, WITNESS_ZONE, WITNESSES } from './zones.ts';

const ROT_ZONE = zone(['copies', 'slots', 'files'], 'journal-prepares');
/** -1: any unit that holds something, chosen by key; `newest`: the one of the newest entry. */
const SLOT = number('slot', -1, 1_048_575, -1, ['newest']);
const UNITS = number('units', 1, 4096, 1);

export const DISK_BIT_ROT = defineKind({
  kind: 'disk.bit-rot',
  words: 'stored bytes change by themselves',
  ...DAMAGE,
  faultClass: 'B',
  lasts: 'instant',
  targets: 'replicas',
  params: [ROT_ZONE, SLOT, UNITS],
  random: [
    { ...REVEALED, weight: 3, params: { zone: WITNESSES, units: [1, 1, 1, 3] } },
    { weight: 1, params: { zone: WITNESSES, units: between(1, 3) } },
    { ...REVEALED, weight: 1, params: { zone: JOURNAL, slot: 'newest' } },
    { ...REVEALED, weight: 1, sure: false, params: { zone: 'checkpoint' } },
  ],
  strike: (strike) =>
    damageUnits(strike, (host, { file, sector, bytes, usedBytes }) => {
      const { low, high } = aimOf(strike, host) === 'content' ? hull(bytes) : { low: 0, high: bytes.length };
      const bit = (low * 8 + (strike.draw(2, host) % ((high - low) * 8))) % (usedBytes * 8);
      return strike.disk(host).faults.rot(strike.fault.label, file, sector, bit);
    }),
});

export const DISK_LATENT_ERROR = defineKind({
  kind: 'disk.latent-error',
  words: 'sectors can no longer be read',
  ...DAMAGE,
  faultClass: 'B',
  lasts: 'instant',
  targets: 'replicas',
  params: [ROT_ZONE, SLOT, UNITS],
  kernelLine: IO_ERROR,
  random: [{ ...REVEALED, weight: 2, params: { zone: WITNESSES, units: between(1, 2) } }],
  strike: (strike) =>
    damageUnits(strike, (host, { file, sector }) =>
      strike.disk(host).faults.latentError(strike.fault.label, file, sector),
    ),
});

export const DISK_ZEROED = defineKind({
  kind: 'disk.zeroed',
  words: 'stored bytes turn to zeros',
  ...DAMAGE,
  faultClass: 'B',
  lasts: 'instant',
  targets: 'replicas',
  params: [ROT_ZONE, SLOT, UNITS],
  random: [{ ...REVEALED, weight: 1, params: { zone: WITNESSES, units: between(1, 2) } }],
  strike: (strike) =>
    damageUnits(strike, (host, { file, sector }) =>
      strike.disk(host).faults.zeroSector(strike.fault.label, file, sector),
    ),
});

/** The next device read of a sector that was rewritten returns what stood there before. */
export const DISK_STALE_READ = defineKind({
  kind: 'disk.stale-read',
  words: 'a read returns older bytes',
  ...DAMAGE,
  faultClass: 'C',
  lasts: 'armed',
  targets: 'replicas',
  params: [WITNESS_ZONE, SLOT],
  needsHistory: true,
  random: [{ ...REVEALED, weight: 1, sure: false, params: { zone: WITNESSES } }],
  strike(strike) {
    const name = strike.choice('zone');
    for (const host of strike.hosts) {
      for (const place of places(strike, host, name)) {
        if (strike.disk(host).faults.staleRead(strike.fault.label, place.file, place.sector)) {
          return { kind: 'armed', end: () => disarm(strike) };
        }
      }
    }
    return later(`nothing in ${name} was written twice`);
  },
});

/** A place that may be damaged: a sector of a unit, with the bytes that the device holds there. */
interface Place {
  readonly file: string;
  readonly sector: number;
  readonly bytes: Uint8Array;
  /** From its beginning; what lies behind is left of an older record, and nobody would notice its damage. */
  readonly usedBytes: number;
}

/**
 * Bit rot, latent errors and zeroed sectors: damages `units` units of a zone, the one that the plan names or those that
 * a draw by label chooses among the units that hold something and that the budget allows.
 */
function damageUnits(strike: Strike, damage: (host: number, place: Place) => boolean): InjectionResult {
  const name = strike.choice('zone');
  const wanted = strike.number('units');
  let total = 0;
  let reason = '';
  for (const host of strike.hosts) {
    let done = 0;
    for (const place of places(strike, host, name)) {
      if (done >= wanted) break;
      const verdict = strike.budget.admitsHit({
        label: strike.fault.label,
        faultClass: 'B',
        host,
        file: place.file,
        sector: place.sector,
      });
      if (!verdict.ok) reason = verdict.reason;
      else if (damage(host, place)) done++;
    }
    total += done;
  }
  if (total > 0) return fired();
  return reason === '' ? later(`nothing is written in ${name}`) : refused(reason);
}

/** Places with content, one for each unit, in an order that starts at a keyed unit. */
function places(strike: Strike, host: number, name: string): Place[] {
  const disk = strike.disk(host);
  const { zone, prefix } = strike.zoneFiles(name);
  const { sectorBytes } = disk.options;
  const slot = strike.choice('slot') === 'newest' ? (zone.newestUnit?.(host) ?? null) : strike.number('slot');
  if (slot === null) return [];
  const newestBytes = strike.choice('slot') === 'newest' ? zone.newestBytes?.(host) : undefined;
  const isWhole = zone.holds === 'files' || zone.holds === 'anything';
  const found: Place[] = [];
  for (const file of disk.files().filter((known) => known.startsWith(prefix))) {
    const unitBytes = isWhole ? disk.fileSizeBytes(file) : zone.unitBytes;
    const units = isWhole ? 1 : zone.units;
    const perUnit = Math.max(1, Math.ceil(unitBytes / sectorBytes));
    const first = strike.draw(3, host) % units;
    for (let step = 0; step < units; step++) {
      const unit = (first + step) % units;
      if (slot >= 0 && unit !== slot) continue;
      const place = placeIn(strike, host, file, unit * perUnit, newestBytes ?? perUnit * sectorBytes);
      if (place !== null) found.push(place);
    }
  }
  if (zone.holds === 'anything') return [...found.splice(strike.draw(4, host) % found.length), ...found];
  // Of two checkpoint files either may be hit; of the other zones there is one file.
  return found.length === 2 && zone.holds === 'files' && strike.draw(4, host) % 2 === 1 ? found.reverse() : found;
}

/** A keyed sector of a unit among those that hold something; null when none does. */
function placeIn(strike: Strike, host: number, file: string, firstSector: number, unitBytes: number): Place | null {
  const disk = strike.disk(host);
  const { sectorBytes } = disk.options;
  const sizeBytes = disk.durableSizeBytes(file);
  const count = Math.ceil(unitBytes / sectorBytes);
  const start = strike.draw(5, host) % count;
  const takesZeros = aimOf(strike, host) === 'any-sector';
  for (let step = 0; step < count; step++) {
    const sector = firstSector + ((start + step) % count);
    const offsetBytes = sector * sectorBytes;
    const lengthBytes = Math.min(sectorBytes, sizeBytes - offsetBytes);
    const stored = disk.storedBytes(file, sector);
    if (lengthBytes <= 0 || stored === null || (stored.length === 0 && !takesZeros)) continue;
    const bytes = disk.peekDurable(file, offsetBytes, lengthBytes);
    if (bytes !== null && (takesZeros || bytes.some((byte) => byte !== 0)))
      return { file, sector, bytes, usedBytes: unitBytes - (sector - firstSector) * sectorBytes };
  }
  return null;
}

/**
 * Checksums often leave padding out. So on the disk of a program, a quarter of the flips land anywhere in a sector with
 * content, and an eighth in any sector that was written, even with zeros alone.
 */
function aimOf(strike: Strike, host: number): 'content' | 'sector' | 'any-sector' {
  if (strike.fault.kind !== 'disk.bit-rot' || strike.disk(host).journal === null) return 'content';
  return (['sector', 'sector', 'any-sector'] as const)[strike.draw(6, host) % 8] ?? 'content';
}

/** The hull of the bytes other than zero, so that a flipped bit hits something that is stored there. */
function hull(bytes: Uint8Array): { readonly low: number; readonly high: number } {
  let low = 0;
  while (low < bytes.length - 1 && bytes[low] === 0) low++;
  let high = bytes.length;
  while (high > low + 1 && bytes[high - 1] === 0) high--;
  return { low, high };
}
