/** What the device will do to the next write-back of a sector (armed by a fault; see `faults.ts`). */
export interface DeviceMark {
  readonly kind: 'lose' | 'tear' | 'misdirect';
  readonly label: string;
  /** Distance in sectors for `misdirect`. */
  readonly offsetSectors: number;
}

/**
 * One sector of a file: what the device holds and the page that the kernel keeps above it. A page is kept only while it
 * differs from the device, and only its range [low, high) is stored; clean pages equal the device and need no copy.
 */
export class Sector {
  readonly index: number;
  /** Bytes on the device; null reads as zeroes, and so does what lies beyond the end of any buffer here. */
  durable: Uint8Array | null;
  /** The page, valid in [low, high). */
  overlay: Uint8Array | null;
  low: number;
  high: number;
  /** The sync set that will write the page back; null with a page present means a page wrongly taken for clean. */
  set: SyncSet | null;
  /** False when bytes of the page were read from a damaged sector, so that writing it back proves nothing. */
  exact: boolean;
  /** Writes so far. */
  version: number;
  /** Changes of the device's bytes so far, damage included. */
  durableVersion: number;
  /** Reads fail with EIO until the whole sector is rewritten. */
  unreadable: boolean;
  /** Damaged bytes [damageLow, damageHigh) that the ledger knows; empty when equal. */
  damageLow: number;
  damageHigh: number;
  /** Label of the fsync that claimed these bytes were durable; empty otherwise. */
  lie: string;
  /** The bytes that it claimed, [lieLow, lieHigh). */
  lieLow: number;
  lieHigh: number;
  mark: DeviceMark | null;
  /** Device bytes before the last change, where history is kept. */
  previous: Uint8Array | null;

  constructor(index: number, version: number) {
    this.index = index;
    this.durable = null;
    this.overlay = null;
    this.low = 0;
    this.high = 0;
    this.set = null;
    this.exact = true;
    this.version = version;
    this.durableVersion = 0;
    this.unreadable = false;
    this.damageLow = 0;
    this.damageHigh = 0;
    this.lie = '';
    this.lieLow = 0;
    this.lieHigh = 0;
    this.mark = null;
    this.previous = null;
  }
}

/** A page as an fsync in flight covers it, put aside because the sector was written again meanwhile. */
export interface Frozen {
  readonly sector: Sector;
  readonly buffer: Uint8Array;
  readonly low: number;
  readonly high: number;
  readonly version: number;
  readonly exact: boolean;
  readonly mark: DeviceMark | null;
}

/** The un-synced pages of one file that one fsync covers; the open set of a file waits for the next fsync. */
export class SyncSet {
  /** Order of the fsync among those of the file; 0 while open. */
  sequence: number;
  readonly sectors: Sector[];
  readonly frozen: Frozen[];
  /** On Linux: one of the earlier contents of each page that was rewritten. It may have been written back at any of them. */
  earlier: Map<Sector, { readonly page: Frozen; rewrites: number }> | null = null;

  constructor() {
    this.sequence = 0;
    this.sectors = [];
    this.frozen = [];
  }
}

export interface ByteRange {
  readonly fromBytes: number;
  readonly untilBytes: number;
}

/** What a sync covers, where that is less than `fsync` does. */
export interface SyncScope {
  /** As `fdatasync`: only the metadata without which the data cannot be read. */
  readonly isDataOnly?: boolean;
  readonly range?: ByteRange;
}

/** Moves the pages of a range out of a set, into a new one. */
export function splitSet(set: SyncSet, from: number, until: number): SyncSet {
  const part = new SyncSet();
  for (const sector of set.sectors.splice(0)) {
    if (sector.set !== set) continue;
    if (sector.index >= from && sector.index < until) sector.set = part;
    sector.set.sectors.push(sector);
    const earlier = sector.set === part ? set.earlier?.get(sector) : undefined;
    if (earlier === undefined) continue;
    part.earlier ??= new Map();
    part.earlier.set(sector, earlier);
    set.earlier?.delete(sector);
  }
  return part;
}
