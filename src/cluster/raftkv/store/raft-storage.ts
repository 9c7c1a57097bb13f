import { MS, SECOND } from '../../../sim/time.ts';
import { type Entry, NOBODY, ORIGIN, type Position, type Snapshot } from '../../raft/entry.ts';
import type { Recovered, Storage } from '../../raft/ports.ts';
import { RAFT_SNAPSHOT_FOLDER, RAFT_STABLE } from '../layout.ts';
import { TIMER } from '../timers.ts';
import { isSealed, sealedJson, unsealedJson } from './bytes.ts';
import type { Command } from './command.ts';
import type { Context } from './context.ts';
import { errorText, type FileError, type Task } from './files.ts';
import { RaftLogFile } from './raft-log-file.ts';

const SNAPSHOTS_KEPT = 2;
const META = 'meta.json';
const STATE = 'state.bin';

type Vote = Pick<Recovered<Command>, 'term' | 'votedFor'>;
/** An id of 0 is left out. */
type Stable = Vote & { readonly diskId?: number };

/** A change that is tried until it is durable, with those who wait for it. Votes and entries join one that has not begun. */
interface Change {
  vote: Vote | null;
  readonly entries: Entry<Command>[];
  readonly other: (() => Task<FileError>) | null;
  readonly waiting: (() => void)[];
}

/** What Raft keeps under `raft/`: term and vote, the log, snapshots. */
export class RaftStorage implements Storage<Command> {
  /** Hears that the disk refuses what Raft cannot do without. */
  onTrouble: () => void = () => {};
  private readonly context: Context;
  private readonly log: RaftLogFile;
  /** The first is being written. */
  private readonly changes: Change[] = [];
  private diskId = 0;

  constructor(context: Context) {
    this.context = context;
    this.log = new RaftLogFile(context);
  }

  *open(): Task<Recovered<Command>> {
    const { host } = this.context;
    const { diskId = 0, ...stored } = yield* this.readVote();
    const vote = { ...stored, diskId };
    this.diskId = diskId;
    const snapshot = yield* this.readSnapshot();
    const { base, entries } = yield* this.log.open();
    const { index, term } = snapshot ?? ORIGIN;
    if (base.index > index) host.exit(`failed to load any existing snapshots: the log begins after ${base.index}`);
    if ((entries[index - base.index - 1] ?? base).term === term && index <= base.index + entries.length) {
      return { ...vote, snapshot, base, entries };
    }
    // The last process ended between storing a leader's snapshot and dropping the log that it replaces.
    host.reached('install-completed-at-start');
    this.replaceLog({ index, term }, []);
    return { ...vote, snapshot, base: { index, term }, entries: [] };
  }

  /**
   * Gives an empty directory its id, which is stored with the first term and so before any answer that counts. The number of
   * the process stands for a random id with the time of its making.
   */
  beginDirectory(): number {
    const { host, guards } = this.context;
    if (host.incarnation > 1 && !guards.waives('vote-belongs-to-disk')) this.diskId = host.incarnation - 1;
    return this.diskId;
  }

  saveVote(term: number, votedFor: number): void {
    const last = this.joinable();
    if (last?.vote) last.vote = { term, votedFor };
    else this.add({ term, votedFor }, [], null);
  }

  append(entries: readonly Entry<Command>[]): void {
    const last = this.joinable();
    this.log.reserve(entries[0]!.index);
    if (this.context.guards.waives('log-batches')) for (const entry of entries) this.add(null, [entry], null);
    else if (last !== undefined && last.entries.length > 0) last.entries.push(...entries);
    else this.add(null, [...entries], null);
  }

  saveSnapshot(snapshot: Snapshot): void {
    this.add(null, [], () => this.writeSnapshot(snapshot));
  }

  replaceLog(base: Position, entries: readonly Entry<Command>[]): void {
    this.add(null, [], () => this.log.rewrite(base, entries));
  }

  get isSynced(): boolean {
    return this.changes.length === 0;
  }

  whenDurable(done: () => void): void {
    const { changes } = this;
    if (changes.length === 0) done();
    else changes[changes.length - 1]!.waiting.push(done);
  }

  canRead(index: number): boolean {
    return this.log.canRead(index);
  }

  /** A snapshot is there when its `meta.json` is, which is written last. */
  *writeSnapshot({ index, term, membership, bytes }: Snapshot): Task<FileError> {
    const { host, files, slab, startWallMs } = this.context;
    const folder = `${RAFT_SNAPSHOT_FOLDER}${term}-${index}-${startWallMs + Math.floor(host.wallUs() / MS)}/`;
    const meta = sealedJson({ index, term, membership }, slab);
    const error = (yield* files.replace(folder + STATE, bytes)) || (yield* files.replace(folder + META, meta));
    for (const old of error === '' ? this.snapshotFolders().slice(SNAPSHOTS_KEPT) : [folder]) {
      host.removeFile(old + META);
      host.removeFile(old + STATE);
    }
    return error;
  }

  private joinable(): Change | undefined {
    return this.changes.length > 1 ? this.changes[this.changes.length - 1] : undefined;
  }

  private add(vote: Vote | null, entries: Entry<Command>[], other: Change['other']): void {
    if (this.changes.push({ vote, entries, other, waiting: [] }) === 1) this.context.files.run(this.work());
  }

  private *work(): Task {
    const { host, files, raftObserver } = this.context;
    const { changes } = this;
    while (changes.length > 0) {
      const { vote, entries, other, waiting } = changes[0]!;
      const error = yield* other?.() ?? (vote === null ? this.log.append(entries) : this.writeVote(vote));
      if (error === '') {
        if (vote !== null) raftObserver.onTermSynced(host.id, vote.term);
        for (const done of waiting) done();
        changes.shift();
        continue;
      }
      host.reached('raft-write-failed');
      host.log('error', () => `failed to commit logs: ${errorText(error)}`);
      this.onTrouble();
      yield* files.sleep(TIMER.logRetry, SECOND);
    }
  }

  private writeVote(vote: Vote): Task<FileError> {
    const { files, guards, slab } = this.context;
    const stable: Stable = this.diskId === 0 ? vote : { ...vote, diskId: this.diskId };
    return files.replace(RAFT_STABLE, sealedJson(stable, slab), !guards.waives('vote-synced'));
  }

  private *readVote(): Task<Stable> {
    const { host, files } = this.context;
    if (!host.fileExists(RAFT_STABLE)) return { term: 0, votedFor: NOBODY };
    yield* files.sync(RAFT_STABLE);
    return unsealedJson<Stable>(yield* files.read(RAFT_STABLE)) ?? host.exit(`failed to load ${RAFT_STABLE}`);
  }

  /** Newest first. */
  private snapshotFolders(): string[] {
    const indexOf = (folder: string): number => Number(folder.split('-')[1]);
    return this.context.host.disk
      .files()
      .filter((file) => file.startsWith(RAFT_SNAPSHOT_FOLDER) && file.endsWith(META))
      .map((file) => file.slice(0, -META.length))
      .sort((left, right) => indexOf(right) - indexOf(left));
  }

  private *readSnapshot(): Task<Snapshot | null> {
    const { host, files } = this.context;
    for (const folder of this.snapshotFolders()) {
      yield* files.sync(folder + META);
      const meta = unsealedJson<Omit<Snapshot, 'bytes'>>(yield* files.read(folder + META));
      const bytes = yield* files.read(folder + STATE);
      if (meta !== null && bytes !== null && isSealed(bytes, 0, bytes.length)) return { ...meta, bytes };
      host.log('error', () => `failed to open snapshot ${folder}: CRC mismatch`);
    }
    return null;
  }
}
