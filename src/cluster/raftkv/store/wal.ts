import { isSegment, numberOf, segmentFile } from '../layout.ts';
import { type Command, commandOf } from './command.ts';
import type { Context } from './context.ts';
import type { FileError, Task } from './files.ts';
import { encodeRecords, type LogRecord } from './records.ts';
import type { Contents, Segment } from './recovery.ts';

export interface Logged {
  readonly command: Command;
  /** In Raft's log; 0 on a single node. */
  readonly index: number;
}

/** The write-ahead log: numbered segments, of which the last is written. One batch is under way at a time. */
export class Wal {
  private readonly context: Context;
  private segments: Segment[] = [];
  /** The binary's buffered writer repeats its first error for ever. */
  private stuck: FileError = '';

  constructor(context: Context) {
    this.context = context;
  }

  /** Goes on where replay has ended. */
  *open(segments: Segment[], contents: Contents): Task {
    const { host, files, guards } = this.context;
    this.segments = segments;
    const last = segments.at(-1);
    if (last === undefined) {
      this.rotate(1);
      return;
    }
    const { file } = last;
    const bytes = contents.get(file) ?? new Uint8Array(0);
    yield* files.remove([...contents.keys()].filter((name) => isSegment(name) && name > file).reverse());
    if (bytes.length > last.sizeBytes) {
      host.reached('wal-tail-torn');
      host.log('warn', () => `corrupted WAL entry in ${file} at offset ${last.sizeBytes} of ${bytes.length}`);
      if (guards.waives('torn-tail-cut')) last.sizeBytes = bytes.length;
    }
    yield* files.reopen(file, bytes.subarray(0, last.sizeBytes));
  }

  /** A batch is never split over segments. */
  *append(first: number, batch: readonly Logged[]): Task<FileError> {
    const { host, files, config, guards, slab } = this.context;
    if (this.stuck !== '') return this.stuck;
    const records = batch.map((logged, at) => this.recordOf(logged, first + at, first));
    const bytes = encodeRecords(records, slab);
    let segment = this.segments[this.segments.length - 1]!;
    if (segment.sizeBytes > 0 && segment.sizeBytes + bytes.length > config.segmentBytes) {
      host.reached('wal-rotated');
      segment = this.rotate(numberOf(segment.file) + 1);
    }
    const error = yield* files.write(segment.file, segment.sizeBytes, bytes);
    if (error !== '') {
      if (guards.waives('failed-write-undone')) this.stuck = error;
      else yield* files.cut(segment.file, segment.sizeBytes);
      return error;
    }
    segment.sizeBytes += bytes.length;
    segment.records += batch.length;
    segment.lastSequence = first + batch.length - 1;
    if (config.syncOnWrite === 0 || guards.waives('wal-synced')) files.syncSomeTime(segment.file);
    else yield* files.sync(segment.file);
    return '';
  }

  /** Removes whole segments that lie below a durable snapshot by more than the margin; never the last one. */
  *compact(snapshotSequence: number): Task {
    const { host, files, config, counters, guards } = this.context;
    const cut = snapshotSequence - config.compactionMargin;
    const count = this.segments.findIndex(({ lastSequence }, at, all) => lastSequence >= cut || at === all.length - 1);
    if (count <= 0 || config.compactionEnabled === 0 || guards.waives('wal-settings-used')) return;
    const old = this.segments.splice(0, count);
    yield* files.remove(old.map(({ file }) => file));
    for (const { records } of old) counters.recordsCompacted += records;
    counters.compactions++;
    host.reached('wal-compacted');
    host.log('info', () => `WAL compacted: segments=${count}`);
  }

  *clear(): Task {
    const old = this.segments.splice(0).map(({ file }) => file);
    this.rotate(numberOf(old.at(-1)!) + 1);
    yield* this.context.files.remove(old);
  }

  private recordOf({ command, index }: Logged, sequence: number, batch: number): LogRecord {
    const { guards, walVersion, slab } = this.context;
    const stored =
      command.ttlUs > 0 && guards.waives('ttl-stored') ? commandOf({ ...command, ttlUs: 0 }, slab) : command;
    return { version: walVersion, type: 0, sequence, batch, index, term: 0, data: stored.bytes };
  }

  private rotate(number: number): Segment {
    const segment = { file: segmentFile(number), sizeBytes: 0, records: 0, lastSequence: 0 };
    this.context.host.createFile(segment.file, 0);
    this.segments.push(segment);
    return segment;
  }
}
