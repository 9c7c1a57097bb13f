import { DOMAIN, mix3, scale } from '../../mix.ts';
import type { Us } from '../../time.ts';
import type { DiskFile } from '../file.ts';
import type { Frozen, Sector } from '../sector.ts';
import type { Entry } from './changes.ts';
import { type Extents, withoutPages, withPages } from './extents.ts';

export interface Write {
  readonly file: DiskFile;
  readonly sequence: number;
  readonly fromBytes: number;
  readonly untilBytes: number;
}

/** A write that has made the file longer. With delayed allocation the journal hears of it only at the write-back. */
interface Append {
  readonly sequence: number;
  readonly fromBytes: number;
  readonly untilBytes: number;
}

/** One of the earlier contents of a dirty page. Linux may have written the page back at any of them. */
interface EarlierPage {
  readonly page: Frozen;
  /** It counts only as long as the device's bytes have this version. */
  readonly durableVersion: number;
  rewrites: number;
}

/** A file's modification time changes once in a tick of the kernel, which lasts at most so long. */
const TICK_US = 10_000;

/** What a file system knows of a file besides its pages. */
export class FileState {
  readonly file: DiskFile;
  /** The names that processes see. One that begins with `#` keeps a deleted file for those who have it open. */
  readonly names = new Set<string>();
  durableNames = 0;
  /** The pages that have a block, and those among them that got it from `fallocate`. */
  allocated: Extents = [];
  reserved: Extents = [];
  appends: Append[] = [];
  /** For each page that was first written since the last sync: the journal's sequence at that time. */
  readonly newPages = new Map<Sector, number>();
  readonly earlierPages = new Map<Sector, EarlierPage>();
  /** The journal's sequence after the latest change that `fsync` must commit, and the same for `fdatasync`. */
  changedBelow = 0;
  dataBelow = 0;
  /** Whether it was truncated to nothing since it was last closed. */
  wasEmptied = false;
  /** How many write-backs have failed, and how many had when a descriptor was last told. */
  errors = 0;
  reportedErrors = 0;
  private writes: Write[] = [];
  private modifiedUs: Us = -Infinity;

  constructor(file: DiskFile) {
    this.file = file;
  }

  /** To be called before the bytes go into the pages. */
  noteWrite(fromBytes: number, untilBytes: number, sequence: number): void {
    const { file } = this;
    const { sectorBytes, core } = file.context;
    const [from, until] = [Math.floor(fromBytes / sectorBytes), Math.ceil(untilBytes / sectorBytes)];
    this.listWrite(fromBytes, untilBytes, sequence);
    const pagesBefore = file.sectorCount;
    for (let index = from; index < until; index++) {
      const sector = file.sectors[index] ?? null;
      if (sector === null) this.newPages.set(file.sectorAt(index), sequence);
      else if (sector.set === file.open) this.keepEarlier(sector);
    }
    const allocates = file.sectorCount > pagesBefore;
    const grows = untilBytes > file.sizeBytes;
    if (allocates) this.allocated = withPages(this.allocated, from, until);
    if (grows) {
      this.appends.push({ sequence, fromBytes: Math.max(fromBytes, file.sizeBytes), untilBytes });
      file.sizeBytes = untilBytes;
    }
    if (allocates || grows) this.dataBelow = sequence + 1;
    if (allocates || grows || core.nowUs - this.modifiedUs >= TICK_US) {
      this.changedBelow = sequence + 1;
      this.modifiedUs = core.nowUs;
    }
  }

  /** Consecutive writes to the same dirty pages share their fate, so they are listed as one. */
  private listWrite(fromBytes: number, untilBytes: number, sequence: number): void {
    const { file, writes } = this;
    const pageOf = (offset: number): number => Math.floor(offset / file.context.sectorBytes);
    const write = { file, sequence, fromBytes, untilBytes };
    const last = writes.at(-1);
    const startsAlike = last !== undefined && pageOf(last.fromBytes) === pageOf(fromBytes);
    const isDirty = file.sectors[pageOf(fromBytes)]?.set === file.open;
    if (startsAlike && isDirty && pageOf(last.untilBytes - 1) === pageOf(untilBytes - 1)) {
      write.fromBytes = Math.min(fromBytes, last.fromBytes);
      write.untilBytes = Math.max(untilBytes, last.untilBytes);
      writes.pop();
    }
    writes.push(write);
  }

  unsyncedWrites(): Write[] {
    const { sectors, context } = this.file;
    return this.writes.filter(({ fromBytes, untilBytes }) => {
      for (let index = Math.floor(fromBytes / context.sectorBytes); index * context.sectorBytes < untilBytes; index++)
        if (sectors[index]?.set) return true;
      return false;
    });
  }

  /** Reservoir sampling: one copy for a page, in which each earlier content is equally likely. */
  private keepEarlier(sector: Sector): void {
    const { hash, context } = this.file;
    const { index, low, high, version, exact, durableVersion } = sector;
    const known = this.earlierPages.get(sector);
    const rewrites = known?.durableVersion === durableVersion ? ++known.rewrites : 1;
    if (scale(mix3(context.core.seed, DOMAIN.powerLossFate, hash, index, version), 1, rewrites) > 1) return;
    const page = { sector, buffer: sector.overlay!.slice(), low, high, version, exact, mark: null };
    this.earlierPages.set(sector, { page, durableVersion, rewrites });
  }

  /** The size on the disk follows the appends before that sequence, as far as `limitBytes`. */
  commitAppends(below: number, limitBytes = Infinity): void {
    const { file } = this;
    const last = this.appends.findLast(({ sequence }) => sequence < below);
    if (last === undefined) return;
    file.durableSizeBytes = Math.max(file.durableSizeBytes, Math.min(last.untilBytes, limitBytes));
    this.appends = this.appends.filter(({ sequence, untilBytes }) => sequence >= below || untilBytes > limitBytes);
  }

  /** Forgets the pages that are clean, and the writes before that sequence. */
  forgetSynced(below: number): void {
    this.writes = this.unsyncedWrites().filter(({ sequence }) => sequence >= below);
    for (const pages of [this.newPages, this.earlierPages]) {
      for (const sector of pages.keys()) if (sector.set === null) pages.delete(sector);
    }
  }

  /** Whether this size ends the file inside a dirty page that already has a block on the device. */
  cutsOverwrittenPage(sizeBytes: number): boolean {
    const { file } = this;
    const { sectorBytes } = file.context;
    const sector = file.sectors[Math.floor(sizeBytes / sectorBytes)];
    return sizeBytes < file.sizeBytes && sizeBytes % sectorBytes > 0 && Boolean(sector?.set && sector.durable);
  }

  /** Turns a range into a hole, and returns what the journal must do when that is committed or lost. */
  clear(fromBytes: number, untilBytes: number): Pick<Entry, 'taken' | 'undo'> & { commit(): void } {
    const { file, reserved } = this;
    const { sectorBytes } = file.context;
    const [from, until] = [Math.ceil(fromBytes / sectorBytes), Math.floor(untilBytes / sectorBytes)];
    const edges = [this.zeroInPage(fromBytes, Math.min(untilBytes, from * sectorBytes))];
    if (from <= until) edges.push(this.zeroInPage(until * sectorBytes, untilBytes));
    const taken = file.exchangeSectors(from, until, []);
    if (from < until) {
      this.allocated = withoutPages(this.allocated, from, until);
      this.reserved = withoutPages(reserved, from, until);
    }
    return {
      taken: { from, until, sectors: taken },
      commit() {
        for (const commitEdge of edges) commitEdge?.();
      },
      undo: () => {
        file.exchangeSectors(from, until, taken);
        this.reserved = reserved;
      },
    };
  }

  /** Writes zeros to a part of a page. The returned function makes sure that the old bytes have left the device too. */
  private zeroInPage(fromBytes: number, untilBytes: number): (() => void) | undefined {
    const { file } = this;
    if (fromBytes >= Math.min(untilBytes, file.sizeBytes)) return undefined;
    const sector = file.sectors[Math.floor(fromBytes / file.context.sectorBytes)] ?? null;
    if (sector === null) return undefined;
    file.write(fromBytes, new Uint8Array(untilBytes - fromBytes));
    file.awaitWriteBacks(sector);
    this.earlierPages.delete(sector);
    const { durableVersion } = sector;
    const low = fromBytes % file.context.sectorBytes;
    return () => {
      if (sector.durableVersion === durableVersion) sector.durable?.fill(0, low, low + untilBytes - fromBytes);
    };
  }

  /** The state after a boot, when only the device's contents are left. */
  afterBoot(): FileState {
    const state = new FileState(this.file);
    const { sectors } = this.file;
    state.durableNames = this.durableNames;
    state.allocated = state.reserved = this.reserved;
    for (let from = 0; from < sectors.length; from++) {
      let until = from;
      while (sectors[until]) until++;
      if (until > from) state.allocated = withPages(state.allocated, from, until);
      from = until;
    }
    return state;
  }
}
