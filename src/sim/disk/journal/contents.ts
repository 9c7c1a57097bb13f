/** What the calls that change a file's bytes or size put into the journal. docs/internals/file-systems.md names the kernel's functions. */
import type { DiskFile } from '../file.ts';
import type { ByteRange } from '../sector.ts';
import type { Change, Entry } from './changes.ts';
import { withPages } from './extents.ts';
import type { FileState } from './file-state.ts';
import type { DiskRules } from './file-systems.ts';

/** The part of the journal that takes the entries. */
interface Entries {
  readonly pending: readonly Change[];
  rules(): DiskRules;
  sequenceNow(): number;
  takeSequence(): number;
  enqueue(entry: Entry): void;
  enqueueAfterWriteBack(entry: Entry): void;
  add(entry: Entry): void;
  touch(file: DiskFile, isForData: boolean): void;
}

type Commit = () => void;

const pageAt = (offset: number): ByteRange => ({ fromBytes: offset, untilBytes: offset + 1 });

export class Contents {
  private readonly journal: Entries;
  /** For files whose direct writes are in the cache of the device: what a flush of that cache does. */
  readonly inDevice = new Map<DiskFile, Commit[]>();

  constructor(journal: Entries) {
    this.journal = journal;
  }

  write(state: FileState, fromBytes: number, untilBytes: number): void {
    const { journal } = this;
    const { file } = state;
    const { sizeBytes } = file;
    const { sectorBytes } = file.context;
    const { sizeFollowsData, flushesCutPage, raisesSizeEarly, isOrdered } = journal.rules();
    if (fromBytes > sizeBytes && sizeFollowsData) state.zeroRestOfPage(sizeBytes);
    const flush = fromBytes > sizeBytes && flushesCutPage ? this.flushLastPage(state, sizeBytes) : undefined;
    if (flush !== undefined) journal.enqueue({ file, names: [], writesBack: true, commit: flush });
    const endOfPage = Math.ceil(sizeBytes / sectorBytes) * sectorBytes;
    const growsInPage = untilBytes > sizeBytes && fromBytes < endOfPage && sizeBytes < endOfPage;
    if (raisesSizeEarly && growsInPage && !state.isDirect && state.writeBackAt(sizeBytes) !== 'none') {
      // This entry and the write take a sequence number each.
      const below = journal.sequenceNow() + 2;
      // The transaction with the size also zeroes a gap, and so waits for the page.
      const waits = fromBytes > sizeBytes && state.writeBackAt(sizeBytes) === 'done';
      const wait = waits ? state.awaitWriteAt(sizeBytes, below - 1) : undefined;
      this.raiseSize(state, Math.min(untilBytes, endOfPage), below, wait);
      journal.touch(file, true);
    }
    state.noteWrite(fromBytes, untilBytes, journal.takeSequence(), state.isDirect && isOrdered);
  }

  resize(state: FileState, sizeBytes: number): void {
    const { journal } = this;
    const { file } = state;
    const rules = journal.rules();
    const sequence = journal.sequenceNow();
    const formerBytes = file.sizeBytes;
    const grows = sizeBytes > formerBytes;
    const what = { change: sizeBytes < formerBytes ? 'truncation' : 'growth', path: file.name } as const;
    if (rules.flushesOnClose === 'emptied') state.flushesOnClose ||= sizeBytes === 0;
    if (rules.flushesOnClose === 'cut') state.flushesOnClose ||= !grows && state.allocated.length + formerBytes > 0;
    const cleared = grows ? undefined : state.clear(sizeBytes, Infinity);
    const endBytes = Math.min(sizeBytes, formerBytes);
    const flush = grows || rules.flushesCutPage ? this.flushLastPage(state, endBytes) : undefined;
    // XFS waits for that page during the call, so the next flush of the device's cache keeps it without a commit.
    if (flush !== undefined && rules.sizeFollowsData)
      this.inDevice.set(file, [...(this.inDevice.get(file) ?? []), state.flushOf(pageAt(endBytes))]);
    file.sizeBytes = sizeBytes;
    const commit = (): void => {
      const last = state.appends.findLast((append) => append.sequence < sequence);
      if (rules.sizeFollowsData && last !== undefined) state.requirePage(last, last.lastPage);
      flush?.();
      state.commitAppends(sequence);
      file.durableSizeBytes = sizeBytes;
    };
    journal.enqueue({ file, what, names: [], sizeBytes, writesBack: flush !== undefined, ...cleared, commit });
    journal.touch(file, sizeBytes !== formerBytes);
  }

  /** Gives blocks to a range of pages. */
  reserve(state: FileState, from: number, until: number): void {
    const { file, reserved } = state;
    state.reserved = withPages(reserved, from, until);
    state.allocated = withPages(state.allocated, from, until);
    const undo = (): void => {
      state.reserved = reserved;
    };
    this.journal.add({ file, what: { change: 'reservation', path: file.name }, names: [], commit() {}, undo });
  }

  /** `fallocate` makes the file at least so long. */
  extend(state: FileState, sizeBytes: number): void {
    if (sizeBytes > state.file.sizeBytes) this.resize(state, sizeBytes);
    else if (this.journal.rules().raisesSizeEarly && state.appends.length > 0) {
      this.raiseSize(state, sizeBytes);
      this.journal.touch(state.file, true);
    }
  }

  /** Turns a range into zeros. `staysReserved` tells FALLOC_FL_ZERO_RANGE from a punched hole. */
  clear(state: FileState, range: ByteRange, staysReserved: boolean): void {
    const { journal } = this;
    const { file } = state;
    const { fromBytes, untilBytes } = range;
    const { sizeFollowsData, raisesSizeEarly, zeroesInPlace } = journal.rules();
    const isInside = fromBytes < file.sizeBytes;
    if (sizeFollowsData) this.writeAndWait(state, range);
    if (raisesSizeEarly && isInside && state.appends.length > 0) this.raiseSize(state, untilBytes);
    const cleared = state.clear(fromBytes, untilBytes, staysReserved && zeroesInPlace);
    journal.enqueue({ file, what: { change: 'hole', path: file.name }, names: [], ...cleared, commit() {} });
    journal.touch(file, isInside);
    if (sizeFollowsData && isInside && untilBytes >= file.sizeBytes) this.writeAndWait(state, pageAt(file.sizeBytes));
  }

  /** How far the write-back of a range can raise the size on the disk. */
  sizeAfter(state: FileState, range: ByteRange): number {
    const { file, directEndBytes, newPages } = state;
    const { untilBytes } = range;
    const { sectorBytes } = file.context;
    const pages = Math.ceil(untilBytes / sectorBytes);
    const endsInHole = untilBytes < file.sizeBytes && !file.sectors[pages - 1];
    if (endsInHole) return ((state.pagesIn(range).at(-1)?.index ?? -1) + 1) * sectorBytes;
    const last = untilBytes <= file.durableSizeBytes ? file.sectors[pages - 1] : null;
    // On ext4 only a write-back that allocates a block changes the size.
    const keepsSize = last && !newPages.has(last) && this.journal.rules().raisesSizeEarly;
    return keepsSize || untilBytes === directEndBytes ? untilBytes : pages * sectorBytes;
  }

  /** A range reaches the cache of the device, which the next commit or sync of any file flushes. */
  writeAndWait(state: FileState, range: ByteRange): void {
    const { journal } = this;
    const { file } = state;
    const sequence = journal.sequenceNow();
    const endBytes = Math.min(state.endOfDirtyPages(range), this.sizeAfter(state, range));
    if (endBytes === 0) return;
    const changesInode = state.neededBelow(range) > 0;
    const set = state.beginWriteBack(range);
    // Until the journal has a new block, nothing leads to its data.
    if (changesInode) state.dataBelow = state.changedBelow = state.newBlocksBelow = sequence + 1;
    const isInPlace = !changesInode && state.newBlocksBelow <= (journal.pending[0]?.sequence ?? Infinity);
    const flushes = isInPlace ? [] : (this.inDevice.get(file) ?? []);
    flushes.push(isInPlace ? () => file.finishSync(set) : state.flushOf(range));
    this.inDevice.set(file, flushes);
    const commit = (): void => {
      file.finishSync(set);
      state.commitAppends(sequence, endBytes);
    };
    journal.enqueue({ file, names: [], writesBack: true, commit });
  }

  /**
   * Starts to write a file back if it has pages without a block, and does not wait for the device. Linux may have written
   * those pages right after their first write, and then starts nothing. So no more than that write is sure to arrive.
   */
  flushDelayed(state: FileState): void {
    const { journal } = this;
    const pages = state.takeDelayedPages();
    if (pages.length === 0) return;
    const sizeBytes = pages.reduce((most, [, page]) => Math.max(most, page.sizeBytes), 0);
    const { sectorBytes } = state.file.context;
    if (journal.rules().raisesSizeEarly) this.raiseSizeAtStart(state, Math.ceil(sizeBytes / sectorBytes) * sectorBytes);
    const sequence = journal.sequenceNow();
    const commit = (): void => {
      for (const [sector] of pages) if (sector.durable === null) state.requireVersion(sector, -Infinity);
      state.commitAppends(sequence, sizeBytes);
    };
    journal.enqueueAfterWriteBack({ file: state.file, names: [], writesBack: true, commit });
  }

  /** Any later sync of the file commits this size. Linux may have raised it earlier, right after the appends. */
  private raiseSizeAtStart(state: FileState, sizeBytes: number): void {
    this.raiseSize(state, sizeBytes);
    const last = state.appends.findLast(({ fromBytes }) => fromBytes < sizeBytes);
    if (last === undefined) return;
    const below = last.sequence + 1;
    state.startedSize = { below, sizeBytes };
    state.dataBelow = Math.max(state.dataBelow, below);
    state.changedBelow = Math.max(state.changedBelow, below);
  }

  /** The page in which a file ends or ended must reach the device before a commit, or old bytes could show behind the end. */
  private flushLastPage(state: FileState, endBytes: number): Commit | undefined {
    const { file } = state;
    const isPartial = endBytes % file.context.sectorBytes > 0;
    if (!isPartial || state.endOfDirtyPages(pageAt(endBytes)) === 0) return undefined;
    if (state.writeBackAt(endBytes) !== 'done' && !this.journal.rules().sizeFollowsData)
      return state.outdateVersionsAt(endBytes);
    const set = state.beginWriteBack(pageAt(endBytes));
    return () => file.finishSync(set);
  }

  /** The size on the disk follows the appends before `below` as far as `sizeBytes`, without their data. */
  private raiseSize(state: FileState, sizeBytes: number, below = this.journal.sequenceNow(), wait?: Commit): void {
    const commit = (): void => {
      wait?.();
      state.commitAppends(below, sizeBytes);
    };
    this.journal.enqueue({ file: state.file, names: [], sizeBytes, commit });
  }
}
