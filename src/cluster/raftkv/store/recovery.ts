import type { Guards } from '../../../engine/guards.ts';
import type { Guard } from '../guards.ts';
import { isSegment, isSnapshot, numberOf, SNAPSHOT_FOLDER } from '../layout.ts';
import { decodeCommand, execute } from './command.ts';
import { decodeImage, type Image } from './image.ts';
import { type FoundRecord, readRecords } from './records.ts';

/** Files of a data directory by name; null for one that cannot be read. */
export type Contents = ReadonlyMap<string, Uint8Array | null>;

export interface Segment {
  readonly file: string;
  /** Up to the end of its last record that counts. */
  sizeBytes: number;
  records: number;
  lastSequence: number;
}

/** What a store makes of its files. */
export interface Recovery {
  readonly image: Image;
  /** Those up to the place where replay ended. */
  readonly segments: Segment[];
  readonly badSnapshots: string[];
  replayed: number;
  /** Why it cannot start at all, or ''. */
  refusal: string;
  /** What shows that `image` lacks writes that had been synced, or ''. */
  loss: string;
}

export function snapshotFolder(guards: Guards<Guard>): string {
  return guards.has('snapshots-in-folder') ? SNAPSHOT_FOLDER : '';
}

/** The newest snapshot that can be read, and the WAL behind it. It touches no disk, so it can be asked about a backup. */
export function recover(contents: Contents, guards: Guards<Guard>, walVersion: number): Recovery {
  const names = [...contents.keys()].sort((left, right) => (left < right ? -1 : 1));
  const image: Image = { sequence: 0, index: 0, items: new Map() };
  const recovery: Recovery = { image, segments: [], badSnapshots: [], replayed: 0, refusal: '', loss: '' };
  for (const file of names.filter((name) => isSnapshot(snapshotFolder(guards), name)).reverse()) {
    const found = decodeImage(contents.get(file)!);
    Object.assign(image, found);
    if (found !== null) break;
    recovery.badSnapshots.push(file);
    if (guards.waives('older-snapshot-tried')) return { ...recovery, refusal: `failed to decode snapshot ${file}` };
  }
  const replay = new Replay(recovery, guards, walVersion);
  for (const file of names.filter(isSegment)) replay.read(file, contents.get(file)!);
  const [newest] = recovery.badSnapshots;
  if (newest !== undefined && image.sequence < numberOf(newest))
    recovery.loss ||= `failed to decode snapshot ${newest}`;
  return recovery;
}

class Replay {
  private readonly recovery: Recovery;
  private readonly guards: Guards<Guard>;
  private readonly walVersion: number;
  private readonly snapshotSequence: number;
  private ordinal = 0;
  private hasEnded = false;

  constructor(recovery: Recovery, guards: Guards<Guard>, walVersion: number) {
    this.recovery = recovery;
    this.guards = guards;
    this.walVersion = walVersion;
    this.snapshotSequence = recovery.image.sequence;
  }

  read(file: string, bytes: Uint8Array | null): void {
    const { recovery, guards } = this;
    const segment = { file, sizeBytes: 0, records: 0, lastSequence: 0 };
    if (!this.hasEnded) recovery.segments.push(segment);
    if (bytes === null) {
      recovery.loss ||= `failed to read WAL segment ${file}: input/output error`;
      this.hasEnded = true;
      return;
    }
    for (const record of readRecords(bytes, guards.has('torn-tail-cut'))) {
      if (!this.take(file, record)) continue;
      segment.sizeBytes = record.endBytes;
      segment.records++;
      segment.lastSequence = record.sequence;
    }
  }

  private take(file: string, record: FoundRecord): boolean {
    const { recovery, guards } = this;
    const { image } = recovery;
    const next = image.sequence + 1;
    if (record.version > this.walVersion) {
      if (!guards.waives('damage-stops-replay'))
        recovery.refusal = `unsupported WAL version ${record.version} in ${file}`;
      return false;
    }
    if (this.hasEnded || (record.sequence > next && !guards.waives('damage-stops-replay'))) {
      this.hasEnded = true;
      // A hole in the last batch is a torn write. A later batch proves that what is missing had been synced.
      if (record.batch > next) recovery.loss ||= `corrupt WAL: record ${next} is missing in or before ${file}`;
      return false;
    }
    this.ordinal++;
    if (record.sequence <= this.snapshotSequence) return true;
    image.sequence = record.sequence;
    // The binary takes a record's place among those that it finds for its sequence.
    if (record.index === 0 && this.ordinal <= this.snapshotSequence && guards.waives('replay-by-sequence')) return true;
    execute(image.items, decodeCommand(record.data));
    image.index = record.index;
    recovery.replayed++;
    return true;
  }
}
