import type { DiskOp, Host, Message, Process } from '../../sim/api.ts';
import type { Us } from '../../sim/time.ts';
import { MIRROR, message, PRIMARY, type Tell } from './protocol.ts';

const FILE = 'counts';
/** Two copies are written in turn, each in sectors of its own: a loss of power may tear the one that is being written. */
const COPY_BYTES = 8_192;

export interface ServerOptions {
  readonly hostCount: number;
  /** How long a request waits for others to share its write. */
  readonly lingerUs: Us;
  /** The decision that a planted bug overrides. */
  syncsBeforeAnswer(): boolean;
  readonly tell: Tell;
}

/** A server passes a count on only when it is on its disk. It knows the world through its `Host` alone. */
export class Server implements Process {
  /** What is on the disk, by the client's host. */
  stored: Uint32Array;
  private wanted: Uint32Array;
  /** What is on its way to the disk. */
  private writing: Uint32Array | null = null;
  private nextCopy = 0;
  private copiesRead = 0;
  private readonly host: Host;
  private readonly options: ServerOptions;

  constructor(host: Host, options: ServerOptions) {
    this.host = host;
    this.options = options;
    this.stored = new Uint32Array(options.hostCount);
    this.wanted = this.stored.slice();
  }

  get isOpen(): boolean {
    return this.copiesRead === 2;
  }

  /** The counter as it is stored, and with what is still to be. */
  get total(): number {
    return sum(this.stored);
  }

  get held(): number {
    return sum(this.wanted);
  }

  onStart(): void {
    const { host } = this;
    if (!host.fileExists(FILE) && host.createFile(FILE, 2 * COPY_BYTES) !== '') host.exit('no room for the counts');
    // What an earlier life left in the page cache is made durable before anything rests on it (R2).
    host.fsync(FILE, 0, 0);
  }

  onMessage(_from: number, { id0: client, id1: count }: Message): void {
    if (!this.isOpen) return;
    if (count <= (this.stored[client] ?? 0)) this.passOn(client);
    this.wanted[client] = Math.max(count, this.wanted[client] ?? 0);
    this.planWrite();
  }

  onTimer(): void {
    this.writing = this.wanted.slice();
    // Whole sectors: a part of one that a tear has left unreadable cannot be written.
    const copy = new Uint8Array(COPY_BYTES);
    copy.set(new Uint8Array(this.writing.buffer));
    this.host.write(FILE, this.nextCopy * COPY_BYTES, copy, 0, 0);
  }

  onDisk(op: DiskOp): void {
    const { host } = this;
    if (op.kind === 'read') this.takeCopy(op);
    else if (op.error !== '') host.exit(`${op.kind} of ${FILE}: ${op.error}`);
    else if (op.kind === 'write' && this.options.syncsBeforeAnswer()) host.fsync(FILE, 0, 0);
    else if (this.writing !== null) this.written(this.writing);
    else for (const copy of [0, 1]) host.read(FILE, copy * COPY_BYTES, this.stored.byteLength, copy, 0);
  }

  /** The copy that counts further is the newer one; a torn one cannot be read. */
  private takeCopy({ bytes, token: copy }: DiskOp): void {
    const counts = bytes === null ? null : new Uint32Array(bytes.slice().buffer);
    if (counts !== null && sum(counts) >= this.total) {
      this.stored = counts;
      this.wanted = counts.slice();
      this.nextCopy = 1 - copy;
    }
    this.copiesRead++;
    if (!this.isOpen) return;
    if (this.total > 0) this.host.reached('counts-read-back');
    this.host.log('info', () => `counting on from ${this.total}`);
    this.options.tell({ kind: 'opened', server: this.host.id, counts: this.stored });
  }

  private planWrite(): void {
    const { lingerUs } = this.options;
    if (this.writing !== null || this.held === this.total || this.host.isArmed(0)) return;
    this.host.setTimer(0, lingerUs, lingerUs, 0);
  }

  private written(counts: Uint32Array): void {
    const before = this.stored;
    this.stored = counts;
    this.writing = null;
    this.nextCopy = 1 - this.nextCopy;
    for (const [client, count] of counts.entries()) if (count !== before[client]) this.passOn(client);
    this.planWrite();
  }

  private passOn(client: number): void {
    const count = this.stored[client] ?? 0;
    if (this.host.id === PRIMARY) this.host.send(MIRROR, message('add', client, count));
    else this.host.send(client, message('added', client, count));
  }
}

function sum(counts: Uint32Array): number {
  return counts.reduce((total, count) => total + count, 0);
}
