import type { DiskContext } from '../context.ts';
import { discardFile, type Metadata } from '../directory.ts';
import { DiskFile } from '../file.ts';
import type { Sector, SyncScope } from '../sector.ts';
import { type Change, changesEntryOf, changesIn, type Entry, withFoundations } from './changes.ts';
import { withPages } from './extents.ts';
import { FileState } from './file-state.ts';
import type { DiskRules } from './file-systems.ts';

/** A name that no folder has. It keeps a deleted file for those who have it open, and never reaches the device. */
export const isOrphan = (name: string): boolean => name.startsWith('#');

/** A name gets a file, or loses it. */
type Edit = readonly [name: string, file: DiskFile | null];

/** For so long a write-back that has been started counts as under way. */
const WRITE_BACK_US = 2_000;

/**
 * The names, sizes and blocks of a Linux file system, as processes see them and as the device has them. Hosts with programs
 * have this in the place of the models' `Directory`. docs/reference/disk.md has the rules.
 */
export class Journal implements Metadata {
  readonly cached = new Map<string, DiskFile>();
  readonly durable = new Map<string, DiskFile>();
  readonly rules: () => DiskRules;
  readonly states = new Map<DiskFile, FileState>();
  pending: Change[] = [];
  nextSequence = 1;
  private readonly context: DiskContext;
  /** For files whose direct writes are in the cache of the device: the sync set that has the latest. */
  private readonly inDevice = new Map<DiskFile, number>();
  /** Files that the commit under way may have left without any name. */
  private readonly nameless = new Set<DiskFile>();
  private fileCount = 0;

  constructor(context: DiskContext, rules: () => DiskRules) {
    this.context = context;
    this.rules = rules;
  }

  /** Also for a file that a request still holds after it has left the disk. */
  stateOf(file: DiskFile): FileState {
    return this.states.get(file) ?? new FileState(file);
  }

  stateAt(name: string): FileState | undefined {
    const file = this.cached.get(name);
    return file && this.states.get(file);
  }

  all(): DiskFile[] {
    return [...this.states.keys()];
  }

  concerns(name: string): boolean {
    return this.pending.some((change) => change.names.includes(name) || changesEntryOf(change, name));
  }

  /** Whether the file system has committed a change by itself by now. */
  isOverdue({ atUs }: Change): boolean {
    return atUs + this.rules().commitUs <= this.context.core.nowUs;
  }

  create(name: string, sizeBytes: number): DiskFile {
    const file = new DiskFile(this.context, name, 0, this.fileCount++);
    this.states.set(file, new FileState(file));
    this.changeNames(file, `the creation of ${name}`, [name], [[name, file]]);
    this.touch(file, true);
    if (sizeBytes > 0) this.resize(file, sizeBytes);
    return file;
  }

  link(name: string, to: string): void {
    const file = this.cached.get(name)!;
    if (isOrphan(to)) this.setCached(to, file);
    else this.changeNames(file, `the creation of ${to}`, [to], [[to, file]]);
  }

  remove(name: string): boolean {
    const file = this.cached.get(name);
    if (file === undefined) return false;
    if (isOrphan(name)) {
      this.setCached(name, null);
      this.release(file);
    } else this.changeNames(file, `the removal of ${name}`, [name], [[name, null]]);
    return true;
  }

  /** A folder takes all that is in it along. */
  rename(name: string, to: string): boolean {
    const file = this.cached.get(name);
    if (file === undefined || name === to) return false;
    const moved = name.endsWith('/') ? [...this.cached.keys()].filter((each) => each.startsWith(name)) : [name];
    const edits = moved.flatMap((each): Edit[] => [
      [to + each.slice(name.length), this.cached.get(each)!],
      [each, null],
    ]);
    const flushes = this.rules().flushesOnReplace && this.cached.has(to) && this.stateOf(file).appends.length > 0;
    const flush = flushes ? this.startWriteBack(file) : undefined;
    this.changeNames(file, `the rename of ${name} to ${to}`, [name, to], edits, flush);
    return true;
  }

  resize(file: DiskFile, sizeBytes: number): void {
    const state = this.stateOf(file);
    const sequence = this.nextSequence;
    const text = `the ${sizeBytes < file.sizeBytes ? 'truncation' : 'new size'} of ${file.name}`;
    const unwrittenFrom = state.appends[0]?.fromBytes ?? Infinity;
    if (this.rules().sizeFollowsData && unwrittenFrom < sizeBytes)
      file.flushRange(unwrittenFrom, Math.min(sizeBytes, file.sizeBytes) - unwrittenFrom);
    state.wasEmptied ||= sizeBytes === 0 && file.sizeBytes > 0;
    const flushes = this.rules().flushesCutPage && state.cutsOverwrittenPage(sizeBytes);
    const cleared = sizeBytes <= file.sizeBytes ? state.clear(sizeBytes, Infinity) : undefined;
    const lastByte = { fromBytes: sizeBytes - 1, untilBytes: sizeBytes };
    const set = flushes ? file.beginSync({ isDataOnly: true, range: lastByte }) : undefined;
    file.sizeBytes = sizeBytes;
    const commit = (): void => {
      cleared?.commit();
      if (set !== undefined) file.finishSync(set);
      state.commitAppends(sequence);
      file.durableSizeBytes = sizeBytes;
    };
    this.add({ file, text, names: [], sizeBytes, writesBack: flushes, ...cleared, commit });
  }

  /** Gives blocks to a range of pages. */
  reserve(file: DiskFile, from: number, until: number): void {
    const state = this.stateOf(file);
    const { reserved } = state;
    state.reserved = withPages(reserved, from, until);
    state.allocated = withPages(state.allocated, from, until);
    const undo = (): void => {
      state.reserved = reserved;
    };
    this.add({ file, text: `a reservation of ${file.name}`, names: [], commit() {}, undo });
  }

  punch(file: DiskFile, fromBytes: number, untilBytes: number): void {
    this.add({ file, text: `a hole of ${file.name}`, names: [], ...this.stateOf(file).clear(fromBytes, untilBytes) });
  }

  noteWrite(file: DiskFile, fromBytes: number, untilBytes: number): void {
    this.stateOf(file).noteWrite(fromBytes, untilBytes, this.nextSequence++);
  }

  /** The file's inode has changed. `isForData` says that its data cannot be read without that change. */
  touch(file: DiskFile, isForData: boolean): void {
    const state = this.stateOf(file);
    state.changedBelow = this.nextSequence;
    if (isForData) state.dataBelow = this.nextSequence;
  }

  /** ext4 and XFS start writing a file back when it is closed after it was emptied and written again. */
  noteClose(name: string): void {
    const state = this.stateAt(name);
    if (!state?.wasEmptied) return;
    state.wasEmptied = false;
    if (this.rules().isOrdered && state.appends.length > 0)
      this.add({ file: state.file, text: '', names: [], writesBack: true, commit: this.startWriteBack(state.file) });
  }

  /** A range has reached the cache of the device, which the next commit or sync of any file flushes. */
  noteInDevice(name: string, scope: SyncScope): void {
    const state = this.stateAt(name);
    if (state === undefined || !this.rules().isOrdered) return;
    const { file } = state;
    const commit = this.startWriteBack(file, scope);
    // Until the journal has a new block, nothing leads to its data.
    if (state.newPages.size === 0) this.inDevice.set(file, file.inFlight.at(-1)!.sequence);
    this.enqueue({ file, text: '', names: [], writesBack: true, commit: () => commit(false) });
  }

  /** Returns what a commit does about this write-back. One that a sync forces does not wait for it, but the next does. */
  private startWriteBack(file: DiskFile, scope?: SyncScope): Entry['commit'] {
    const { core } = this.context;
    const [set, sequence, atUs] = [file.beginSync(scope), this.nextSequence, core.nowUs];
    const commit = (isForced: boolean): void => {
      const isUnderWay = isForced && core.nowUs < atUs + WRITE_BACK_US && file.covers(set);
      if (isUnderWay) this.pending.unshift({ file, text: '', names: [], writesBack: true, commit, sequence, atUs });
      else file.finishSync(set);
      if (!(isUnderWay && this.rules().sizeFollowsData)) this.stateOf(file).commitAppends(sequence, this.endOf(scope));
    };
    return commit;
  }

  beginSync(): number {
    return this.nextSequence;
  }

  finishSync(name: string, below: number, file: DiskFile | null, scope?: SyncScope): void {
    const state = file === null ? undefined : this.stateOf(file);
    const isFolder = name.endsWith('/');
    const covers = isFolder ? this.rules().folderSync : this.rules().fileSync;
    const issued = this.pending.filter(({ sequence }) => sequence < below);
    const ofEntries = isFolder ? changesIn(issued, name) : undefined;
    const isOwn = (change: Change): boolean => {
      if (file === null && change.names.includes(name)) return true;
      if (ofEntries?.has(change)) return true;
      return change.file === file && (covers !== 'size' || change.names.length === 0);
    };
    let count = issued.length;
    if (covers === 'earlier' && (isFolder || state === undefined)) count = issued.findLastIndex(isOwn) + 1;
    else if (covers === 'earlier') {
      const needed = scope?.isDataOnly ? state!.dataBelow : state!.changedBelow;
      count = issued.findLastIndex(({ sequence }) => sequence < needed) + 1;
    }
    this.commit(covers === 'own' || covers === 'size' ? withFoundations(issued, isOwn) : issued.slice(0, count), true);
    state?.commitAppends(below, this.endOf(scope));
    state?.forgetSynced(scope?.range === undefined ? below : 0);
    if (isFolder || scope?.range !== undefined) return;
    for (const [written, set] of this.inDevice) written.finishSync(set);
    this.inDevice.clear();
  }

  finishAll(): void {
    this.commit(this.pending, false);
    for (const state of this.states.values()) {
      state.commitAppends(this.nextSequence);
      state.forgetSynced(0);
    }
  }

  /** Makes a new file as durable as if it had always been there, and commits nothing else. */
  settle(file: DiskFile): void {
    file.finishSync(file.beginSync());
    const own = this.pending.filter((change) => change.file === file);
    this.commit(own, false);
    const state = this.stateOf(file);
    state.commitAppends(this.nextSequence);
    state.changedBelow = state.dataBelow = 0;
  }

  commit(changes: readonly Change[], isForced: boolean): void {
    if (changes.length === 0) return;
    const chosen = new Set(changes);
    this.pending = this.pending.filter((change) => !chosen.has(change));
    for (const change of changes) change.commit(isForced);
    for (const { file } of changes) this.nameless.add(file);
    for (const file of this.nameless) this.release(file);
    this.nameless.clear();
  }

  durableSector(file: DiskFile, index: number): Sector | null {
    for (const { file: changed, taken } of this.pending) {
      if (changed === file && taken !== undefined && index >= taken.from && index < taken.until)
        return taken.sectors[index - taken.from] ?? null;
    }
    return file.sectors[index] ?? null;
  }

  /** After a power loss, processes see what the device has. */
  boot(): void {
    this.pending = [];
    this.cached.clear();
    this.inDevice.clear();
    for (const [file, state] of this.states) this.states.set(file, state.afterBoot());
    for (const [name, file] of this.durable) this.setCached(name, file);
    for (const file of this.all()) this.release(file);
  }

  clear(): void {
    this.durable.clear();
    this.states.clear();
    this.boot();
  }

  private endOf(scope: SyncScope | undefined): number {
    const { sectorBytes } = this.context;
    return Math.ceil((scope?.range?.untilBytes ?? Infinity) / sectorBytes) * sectorBytes;
  }

  private enqueue(entry: Entry): void {
    this.pending.push({ ...entry, sequence: this.nextSequence++, atUs: this.context.core.nowUs });
  }

  private add(entry: Entry): void {
    this.enqueue(entry);
    this.touch(entry.file, entry.names.length === 0 || this.rules().dataSyncCoversNames);
  }

  private changeNames(file: DiskFile, text: string, names: string[], edits: Edit[], first?: Entry['commit']): void {
    for (const edit of edits) this.setCached(...edit);
    const commit = (isForced: boolean): void => {
      first?.(isForced);
      for (const edit of edits) this.setDurable(...edit);
    };
    this.add({ file, text, names, writesBack: first !== undefined, commit });
  }

  private setCached(name: string, file: DiskFile | null): void {
    const former = this.stateAt(name);
    former?.names.delete(name);
    if (file === null) this.cached.delete(name);
    else {
      this.cached.set(name, file);
      this.stateOf(file).names.add(name);
    }
    // Faults and explanations know a file by one of its names.
    for (const state of [former, this.stateAt(name)]) {
      if (state === undefined || state.names.has(state.file.name)) continue;
      const other = [...state.names].find((each) => !isOrphan(each));
      if (other !== undefined) state.file.rename(other);
    }
  }

  private setDurable(name: string, file: DiskFile | null): void {
    const former = this.durable.get(name);
    if (former !== undefined && --this.stateOf(former).durableNames === 0) this.nameless.add(former);
    if (file === null) this.durable.delete(name);
    else {
      this.durable.set(name, file);
      this.stateOf(file).durableNames++;
    }
  }

  /** Frees a file that has no name, and that no power loss can bring back. */
  private release(file: DiskFile): void {
    const state = this.states.get(file);
    if (state === undefined || state.names.size + state.durableNames > 0) return;
    if (this.pending.some((change) => change.file === file)) return;
    this.states.delete(file);
    this.inDevice.delete(file);
    discardFile(file);
  }
}
