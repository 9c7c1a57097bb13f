import { DOMAIN, mix3, scale } from '../../mix.ts';
import type { Us } from '../../time.ts';
import type { DiskFile } from '../file.ts';
import type { ByteRange, Sector } from '../sector.ts';
import { copyRange } from '../sector-pool.ts';
import type { Entry } from './changes.ts';
import { countPages, type Extents, withoutPages, withPages } from './extents.ts';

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
  /** The journal hears of a direct write only when all of it has reached the device. */
  readonly isDirect: boolean;
  /** The page in which the file ended before, and its version after this write. */
  readonly formerPage: Sector | null;
  readonly formerVersion: number;
  readonly lastPage: Sector;
}

/** A page that was first written since the last sync. */
interface NewPage {
  readonly sequence: number;
  /** Its write-back raises the size on the disk at least so far. */
  readonly sizeBytes: number;
  readonly isDirect: boolean;
  writeBack: 'none' | 'started' | 'done';
  /** No earlier version can be on the device. */
  oldestVersion?: number;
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
  readonly newPages = new Map<Sector, NewPage>();
  /** Dirty pages of which the device has this version or a later one, as long as no sync has written them. */
  private readonly required = new Map<Sector, { readonly version: number; readonly durableVersion: number }>();
  /** The version of a page that a sync set has brought to the device, whether or not the journal leads to its block. */
  private readonly flushed = new Map<Sector, { readonly version: number; readonly set: number }>();
  /** The size that a started write-back has put into the journal, for the appends before `below`. */
  startedSize: { readonly below: number; readonly sizeBytes: number } | undefined;
  /** The journal's sequence after the latest change that `fsync` must commit, and the same for `fdatasync`. */
  changedBelow = 0;
  dataBelow = 0;
  /** The same after the latest write-back that has changed its size or blocks. */
  newBlocksBelow = 0;
  /** The journal's sequence at its latest sync. */
  syncedBelow = 0;
  flushesOnClose = false;
  /** Whether the write under way is direct. */
  isDirect = false;
  wasLastWriteDirect = false;
  /** Where the last write ended, if it was direct and its last page had no cached changes to write back first. */
  directEndBytes: number | undefined;
  /** How many write-backs have failed, and how many had when a descriptor was last told. */
  errors = 0;
  reportedErrors = 0;
  private writes: Write[] = [];
  private modifiedUs: Us = -Infinity;

  constructor(file: DiskFile) {
    this.file = file;
  }

  /** To be called before the bytes go into the pages. */
  noteWrite(fromBytes: number, untilBytes: number, sequence: number, isDirect: boolean): void {
    const { file } = this;
    const { sectorBytes, core } = file.context;
    const from = Math.floor(fromBytes / sectorBytes);
    const until = Math.ceil(untilBytes / sectorBytes);
    const formerBytes = file.sizeBytes;
    const pagesBefore = file.sectorCount;
    this.listWrite(fromBytes, untilBytes, sequence);
    this.wasLastWriteDirect = isDirect;
    this.directEndBytes = isDirect && file.sectors[until - 1]?.set !== file.open ? untilBytes : undefined;
    file.sizeBytes = Math.max(formerBytes, untilBytes);
    for (let index = from; index < until; index++) {
      const sector = file.sectors[index] ?? null;
      const sizeBytes = Math.min(file.sizeBytes, (index + 1) * sectorBytes);
      if (sector === null)
        this.newPages.set(file.sectorAt(index), { sequence, sizeBytes, isDirect, writeBack: 'none' });
      else this.keepEarlier(sector);
    }
    if (file.sectorCount > pagesBefore) this.allocated = withPages(this.allocated, from, until);
    if (untilBytes > formerBytes) {
      const formerPage = this.pageAt(formerBytes);
      this.appends.push({
        sequence,
        fromBytes: Math.max(fromBytes, formerBytes),
        untilBytes,
        isDirect,
        formerPage,
        formerVersion: formerPage === null ? 0 : formerPage.version + Number(formerPage.index >= from),
        lastPage: file.sectorAt(until - 1),
      });
    }
    if (core.nowUs - this.modifiedUs >= TICK_US) {
      this.changedBelow = sequence + 1;
      this.modifiedUs = core.nowUs;
    }
  }

  private pageAt(offsetBytes: number): Sector | null {
    return this.file.sectors[Math.floor(offsetBytes / this.file.context.sectorBytes)] ?? null;
  }

  pagesIn({ fromBytes, untilBytes }: ByteRange): Sector[] {
    const { sectors, context } = this.file;
    const until = Math.ceil(untilBytes / context.sectorBytes);
    return sectors.slice(Math.floor(fromBytes / context.sectorBytes), until).filter((sector) => sector !== null);
  }

  /** How far the first write-back of the page at this offset is sure to have come. */
  writeBackAt(offsetBytes: number): NewPage['writeBack'] {
    const sector = this.pageAt(offsetBytes);
    if (sector === null) return 'none';
    return sector.durable === null ? (this.newPages.get(sector)?.writeBack ?? 'none') : 'done';
  }

  /** Returns a commit after which a new page is on the device as it is now or later, or not at all. */
  outdateVersionsAt(offsetBytes: number): () => void {
    const sector = this.pageAt(offsetBytes)!;
    const page = this.newPages.get(sector);
    const { version } = sector;
    return () => {
      if (page !== undefined) page.oldestVersion = Math.max(version, page.oldestVersion ?? 0);
    };
  }

  /** 0 if the range has no dirty page. */
  endOfDirtyPages(range: ByteRange): number {
    const last = this.pagesIn(range).findLast(({ set }) => set !== null);
    return last === undefined ? 0 : (last.index + 1) * this.file.context.sectorBytes;
  }

  /** The journal's sequence after the latest write whose new block or size a range needs. 0 if there is none. */
  neededBelow(range: ByteRange): number {
    const { sectorBytes } = this.file.context;
    const from = Math.floor(range.fromBytes / sectorBytes);
    const until = Math.ceil(range.untilBytes / sectorBytes);
    const isInRange = (sector: Sector | null): boolean =>
      sector !== null && sector.index >= from && sector.index < until;
    let latest = this.appends.findLast(({ formerPage }) => isInRange(formerPage))?.sequence ?? -1;
    for (const sector of until - from < this.newPages.size ? this.pagesIn(range) : this.newPages.keys())
      if (isInRange(sector)) latest = Math.max(latest, this.newPages.get(sector)?.sequence ?? -1);
    return latest + 1;
  }

  /** For a write-back that ends before the next commit. Returns its sync set. */
  beginWriteBack(range: ByteRange): number {
    for (const sector of this.pagesIn(range)) {
      const page = this.newPages.get(sector);
      if (page !== undefined) page.writeBack = 'done';
    }
    return this.file.beginSync({ range });
  }

  /** The pages that wait for a block. Their write-back counts as started from now on. */
  takeDelayedPages(): [Sector, NewPage][] {
    const pages = [...this.newPages].filter(([sector, { writeBack }]) => {
      const { index } = sector;
      const isReserved = countPages(this.reserved, index, index + 1) > 0;
      return writeBack === 'none' && sector.set !== null && this.file.sectors[index] === sector && !isReserved;
    });
    for (const [, page] of pages) page.writeBack = 'started';
    return pages;
  }

  requireVersion(sector: Sector, version: number): void {
    const known = this.requiredVersion(sector) ?? version;
    this.required.set(sector, { version: Math.max(version, known), durableVersion: sector.durableVersion });
  }

  /** Returns what a flush of the device's cache does to a range whose write-back has begun. */
  flushOf(range: ByteRange): () => void {
    const pages = this.pagesIn(range)
      .filter(({ set }) => set !== null)
      .map((sector) => ({ sector, version: sector.version, set: sector.set!.sequence }));
    return () => {
      for (const page of pages) {
        this.flushed.set(page.sector, page);
        const newPage = this.newPages.get(page.sector);
        if (newPage !== undefined) newPage.oldestVersion = Math.max(page.version, newPage.oldestVersion ?? 0);
      }
    };
  }

  /** Returns a commit that waits for a page as the write of that sequence is about to leave it. */
  awaitWriteAt(offsetBytes: number, sequence: number): () => void {
    const sector = this.pageAt(offsetBytes)!;
    const { version, durableVersion } = sector;
    return () => {
      const isSynced = this.syncedBelow > sequence && sector.durableVersion !== durableVersion;
      if (sector.set !== null && !isSynced) this.requireVersion(sector, version + 1);
    };
  }

  /** A page has reached the device at some time after that append. */
  requirePage({ formerPage, formerVersion }: Append, sector: Sector): void {
    this.requireVersion(sector, sector === formerPage ? formerVersion : -Infinity);
  }

  private requiredVersion(sector: Sector): number | undefined {
    const required = this.required.get(sector);
    return required?.durableVersion === sector.durableVersion ? required.version : undefined;
  }

  requiredVersions(): Map<Sector, number> {
    const versions = new Map([...this.required.keys()].map((each) => [each, this.requiredVersion(each) ?? Infinity]));
    const unfinished = new Set(this.file.inFlight.map(({ sequence }) => sequence));
    for (const [sector, { version, set }] of this.flushed) {
      const known = this.requiredVersion(sector);
      const hasBlock = sector.durable !== null || known !== undefined;
      if (hasBlock && unfinished.has(set)) versions.set(sector, Math.max(version, known ?? version));
    }
    return versions;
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
    const { hash, context, open } = this.file;
    if (sector.set !== open) return;
    const { index, low, high, version, exact } = sector;
    open.earlier ??= new Map();
    const known = open.earlier.get(sector);
    const rewrites = known === undefined ? 1 : ++known.rewrites;
    if (scale(mix3(context.core.seed, DOMAIN.powerLossFate, hash, index, version), 1, rewrites) > 1) return;
    const page = { sector, buffer: sector.overlay!.slice(), low, high, version, exact, mark: null };
    open.earlier.set(sector, { page, rewrites });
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
    for (const sector of this.required.keys()) if (sector.set === null) this.required.delete(sector);
    for (const sector of this.flushed.keys()) if (sector.set === null) this.flushed.delete(sector);
    for (const sector of this.newPages.keys())
      if (sector.set === null || sector.durable !== null) this.newPages.delete(sector);
  }

  /**
   * Turns a range into a hole, and returns what the journal must do when that is lost. With `keepsBlocks`, later writes
   * go to the same blocks, and so may survive although the clearing does not.
   */
  clear(fromBytes: number, untilBytes: number, keepsBlocks = false): Pick<Entry, 'taken' | 'undo'> {
    const { file, reserved } = this;
    const { sectorBytes } = file.context;
    const from = Math.ceil(fromBytes / sectorBytes);
    const until = Math.floor(untilBytes / sectorBytes);
    if (fromBytes < file.sizeBytes) this.zeroRestOfPage(fromBytes, untilBytes);
    if (from <= until && until * sectorBytes < file.sizeBytes) this.zero(until * sectorBytes, untilBytes);
    const taken = file.exchangeSectors(from, until, []);
    if (from < until) {
      this.allocated = withoutPages(this.allocated, from, until);
      this.reserved = withoutPages(reserved, from, until);
    }
    const undo = (): void => {
      const later = file.exchangeSectors(from, until, taken);
      for (const sector of keepsBlocks ? later : []) if (sector !== null) this.overwriteWith(sector);
      this.reserved = reserved;
    };
    return { taken: { from, until, sectors: taken }, undo };
  }

  /** Writes the contents that a new page has had over the page that is now in its place. */
  private overwriteWith(sector: Sector): void {
    const { file } = this;
    const { sectorBytes } = file.context;
    const former = file.sectors[sector.index];
    if (!former || sector.overlay === null) return;
    const earlier = [...file.inFlight, file.open].flatMap((set) => [
      set.earlier?.get(sector)?.page,
      set.frozen.find((page) => page.sector === sector),
    ]);
    for (const page of [...earlier, { ...sector, buffer: sector.overlay }]) {
      if (page === undefined) continue;
      const bytes = new Uint8Array(sectorBytes);
      copyRange(bytes, page.buffer, page.low, page.high);
      this.keepEarlier(former);
      file.write(sector.index * sectorBytes, bytes);
    }
  }

  zeroRestOfPage(fromBytes: number, untilBytes = Infinity): void {
    const { sectorBytes } = this.file.context;
    this.zero(fromBytes, Math.min(untilBytes, Math.ceil(fromBytes / sectorBytes) * sectorBytes));
  }

  /** Zeros in a part of a page are a write like any other. */
  private zero(fromBytes: number, untilBytes: number): void {
    const sector = this.pageAt(fromBytes);
    if (fromBytes >= untilBytes || sector === null) return;
    this.keepEarlier(sector);
    this.file.write(fromBytes, new Uint8Array(untilBytes - fromBytes));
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
