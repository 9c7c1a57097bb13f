import { crc32c } from '../../storage/checksum.ts';
import { read32, write32 } from '../../storage/record.ts';
import { Failure } from './failure.ts';
import type { Service } from './service.ts';
import { Signal, type Task } from './tasks.ts';

/** Each batch begins a block of its own, so that a torn write takes no synced neighbour with it (R3). */
const BLOCK_BYTES = 4_096;
/** Checksum, length, the batch's own block, and whether it replaces all before it. Its records follow as JSON. */
const HEAD_BYTES = 16;

const ENCODER = new TextEncoder();
const DECODER = new TextDecoder();

interface Batch {
  /** The records so far, with commas between them. */
  json: string;
  replaces: boolean;
  outcome: 'waiting' | 'stored' | 'no-room';
  readonly ended: Signal;
}

export interface LogRules {
  /** The decision that a planted bug overrides. */
  syncs(): boolean;
}

/**
 * Records of plain JSON in a file of the host's disk. Appends that wait at the same time share one write and one fsync,
 * and return in their order. An I/O error ends the process (R4); a full disk is the failure `ENOSPC`.
 */
export class DurableLog<Entry> {
  private readonly service: Service;
  private readonly file: string;
  private readonly rules: LogRules;
  private endBytes = 0;
  /** Below this lie the remains of a torn batch. */
  private foundBytes = 0;
  private next: Batch | null = null;
  private isWriting = false;
  private scratch = new Uint8Array(BLOCK_BYTES);

  constructor(service: Service, file: string, rules: LogRules = { syncs: () => true }) {
    this.service = service;
    this.file = file;
    this.rules = rules;
  }

  /** What earlier lives have stored; before any append. A torn last batch is dropped, damage before it ends the process. */
  *open(): Task<Entry[]> {
    const { host } = this.service;
    if (!host.fileExists(this.file)) {
      if (host.createFile(this.file, 0) !== '') throw this.noRoom();
      return [];
    }
    // What an earlier life left in the page cache is made durable before anything rests on it (R2).
    yield* this.sync();
    this.foundBytes = host.fileSizeBytes(this.file);
    const bytes = yield* this.read(0, this.foundBytes);
    const texts: string[] = [];
    for (let at = 0; at < bytes.length; at = Math.max(at + BLOCK_BYTES, this.endBytes)) {
      const end = intactEnd(bytes, at);
      if (end < 0) continue;
      if (read32(bytes, at + 12) === 1) texts.length = 0;
      else if (at > this.endBytes) host.exit(`${this.file} is damaged at byte ${this.endBytes}`);
      texts.push(DECODER.decode(bytes.subarray(at + HEAD_BYTES, end)));
      this.endBytes = wholeBlocks(end);
    }
    return (JSON.parse(`[${texts.join()}]`) as Entry[][]).flat();
  }

  /** Returns when they are durable: all of them or none. */
  append(...entries: readonly Entry[]): Task {
    return this.store(entries, false);
  }

  /** Puts these in the place of all earlier ones, atomically. */
  replace(entries: readonly Entry[]): Task {
    return this.store(entries, true);
  }

  private *store(entries: readonly Entry[], replaces: boolean): Task {
    this.next ??= { json: '', replaces, outcome: 'waiting', ended: new Signal() };
    const batch = this.next;
    if (replaces) batch.json = '';
    batch.replaces ||= replaces;
    if (entries.length > 0) batch.json += (batch.json === '' ? '' : ',') + JSON.stringify(entries).slice(1, -1);
    if (!this.isWriting) {
      this.isWriting = true;
      this.service.spawn(this.writeAll());
    }
    yield* batch.ended.wait();
    if (batch.outcome === 'no-room') throw this.noRoom();
  }

  private *writeAll(): Task {
    const { service, file } = this;
    for (let batch = this.next; batch !== null; batch = this.next) {
      this.next = null;
      const bytes = this.encode(batch);
      const { error } = yield* service.disk((token) => service.host.write(file, this.endBytes, bytes, token, 0));
      if (error === '') {
        if (this.rules.syncs()) yield* this.sync();
        this.endBytes += wholeBlocks(bytes.length);
      } else if (error !== 'ENOSPC') service.host.exit(`could not write to file "${file}": ${error}`);
      batch.outcome = error === '' ? 'stored' : 'no-room';
      batch.ended.notify();
    }
    this.isWriting = false;
  }

  private encode({ json, replaces }: Batch): Uint8Array {
    const text = `[${json}]`;
    const bytesMax = wholeBlocks(HEAD_BYTES + 3 * text.length);
    if (this.scratch.length < bytesMax) this.scratch = new Uint8Array(bytesMax);
    const bytes = this.scratch;
    const end = HEAD_BYTES + ENCODER.encodeInto(text, bytes.subarray(HEAD_BYTES)).written;
    write32(bytes, 4, end);
    write32(bytes, 8, this.endBytes / BLOCK_BYTES);
    write32(bytes, 12, Number(replaces));
    write32(bytes, 0, crc32c(bytes, 4, end));
    // A sector that a tear has left unreadable can only be written whole.
    return this.endBytes < this.foundBytes ? bytes.subarray(0, wholeBlocks(end)).fill(0, end) : bytes.subarray(0, end);
  }

  private *sync(): Task {
    const { service, file } = this;
    const { error } = yield* service.disk((token) => service.host.fsync(file, token, 0));
    if (error !== '') service.host.exit(`could not fsync file "${file}": ${error}`);
  }

  /** Past the cache, which lies after a failed fsync (R4). Blocks that cannot be read stay zero. */
  private *read(from: number, to: number, isRetry = false): Task<Uint8Array> {
    const { service, file } = this;
    const { bytes } = yield* service.disk((token) => service.host.readDirect(file, from, to - from, token, 0));
    if (bytes !== null) return bytes;
    const pieced = new Uint8Array(to - from);
    if (to - from <= BLOCK_BYTES) return isRetry ? pieced : yield* this.read(from, to, true);
    const middle = from + wholeBlocks((to - from) / 2);
    pieced.set(yield* this.read(from, middle));
    pieced.set(yield* this.read(middle, to), middle - from);
    return pieced;
  }

  private noRoom(): Failure {
    return new Failure('ENOSPC', `could not write to file "${this.file}": No space left on device`);
  }
}

function wholeBlocks(bytes: number): number {
  return Math.ceil(bytes / BLOCK_BYTES) * BLOCK_BYTES;
}

/** Where the batch ends that begins here; -1 when there is no intact one. */
function intactEnd(bytes: Uint8Array, at: number): number {
  if (at + HEAD_BYTES > bytes.length || read32(bytes, at + 8) !== at / BLOCK_BYTES) return -1;
  const end = at + read32(bytes, at + 4);
  if (end <= at + HEAD_BYTES || end > bytes.length) return -1;
  return crc32c(bytes, at + 4, end) === read32(bytes, at) >>> 0 ? end : -1;
}
