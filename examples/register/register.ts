// A register on a majority of replicas, after Attiya, Bar-Noy and Dolev, as two state machines.
import { type Context, type DiskOp, type Host, type Message, message } from 'firedrill';

/** A value, and when it was written. No two writes have the same stamp. */
interface Version {
  readonly stamp: number;
  readonly value: number;
}

/** `keep` offers a version; `kept` answers with the newest that is on the replica's disk, at least the offered one. */
type Note = Message & { readonly body: { readonly round: number; readonly version: Version } };

const NOTHING: Version = { stamp: 0, value: 0 };
const FILE = 'register';
/** Within one unit of 512 bytes, so a power loss leaves the old version or the new one. */
const FILE_BYTES = 8;
const HOSTS_MAX = 64;

export class Replica {
  /** What is on the disk; null until that is known. */
  durable: Version | null = null;
  private newest = NOTHING;
  private writing: Version | null = null;
  private waiting: { readonly from: number; readonly note: Note }[] = [];
  private readonly host: Host;

  constructor(host: Host) {
    this.host = host;
  }

  onStart(): void {
    if (this.host.createFile(FILE, FILE_BYTES) !== '') this.host.exit('the disk is full');
    this.host.read(FILE, 0, FILE_BYTES, 0, 0);
  }

  onMessage(from: number, note: Note): void {
    if (this.durable === null) return;
    if (note.body.version.stamp > this.newest.stamp) this.newest = note.body.version;
    this.waiting.push({ from, note });
    this.proceed(this.durable);
  }

  onDisk({ kind, error, bytes }: DiskOp): void {
    if (error !== '') this.host.exit(`${kind}: ${error}`);
    if (kind === 'read' && bytes !== null) {
      // It may have come from the cache, so it is written again before anybody hears of it.
      const [stamp = 0, value = 0] = new Uint32Array(bytes.buffer);
      this.write((this.newest = { stamp, value }));
    } else if (kind === 'write') this.host.fsync(FILE, 0, 0);
    else if (this.writing !== null) {
      this.durable = this.writing;
      this.writing = null;
      this.proceed(this.durable);
    }
  }

  private proceed(version: Version): void {
    for (const { from, note } of this.waiting.splice(0)) {
      if (note.body.version.stamp > version.stamp) this.waiting.push({ from, note });
      else this.host.send(from, message('kept', { round: note.body.round, version }));
    }
    if (this.writing === null && this.newest !== version) this.write(this.newest);
  }

  private write(version: Version): void {
    this.writing = version;
    this.host.write(FILE, 0, new Uint8Array(Uint32Array.of(version.stamp, version.value).buffer), 0, 0);
  }
}

const PAUSE = 0;
const RETRY = 1;
const OPERATIONS = 20;

export class Client {
  private count = 0;
  private round = 0;
  private offered = NOTHING;
  private readonly answers = new Map<number, Version>();
  private onMajority: (newest: Version) => void = () => {};
  private readonly host: Host;
  private readonly context: Context;
  private readonly writesBack: boolean;

  /** Without `writesBack` it has the classic bug: a read answers what only a minority may have. */
  constructor(host: Host, context: Context, writesBack: boolean) {
    this.host = host;
    this.context = context;
    this.writesBack = writesBack;
  }

  onStart(): void {
    this.pause();
  }

  onTimer(timer: number): void {
    if (timer === RETRY) this.send();
    else if (++this.count > OPERATIONS) this.context.done();
    else if (this.count % 4 === 1) this.put(1_000 * this.host.id + this.count);
    else this.get();
  }

  onMessage(from: number, { body }: Note): void {
    if (body.round !== this.round) return;
    if (this.answers.set(from, body.version).size * 2 <= this.context.services.length) return;
    this.round++;
    this.host.cancelTimer(RETRY);
    this.onMajority([...this.answers.values()].reduce((left, right) => (left.stamp > right.stamp ? left : right)));
  }

  private put(value: number): void {
    const answer = this.context.operation({ op: 'put', value });
    this.offer(NOTHING, (newest) => {
      const stamp = (Math.floor(newest.stamp / HOSTS_MAX) + 1) * HOSTS_MAX + this.host.id;
      this.offer({ stamp, value }, () => {
        answer(null);
        this.pause();
      });
    });
  }

  private get(): void {
    const answer = this.context.operation({ op: 'get' });
    this.offer(NOTHING, (newest) => {
      const finish = (): void => {
        answer(newest.stamp === 0 ? null : newest.value);
        this.pause();
      };
      if (this.writesBack) this.offer(newest, finish);
      else finish();
    });
  }

  private offer(version: Version, onMajority: (newest: Version) => void): void {
    this.offered = version;
    this.onMajority = onMajority;
    this.answers.clear();
    this.send();
  }

  private send(): void {
    for (const to of this.context.services)
      this.host.send(to, message('keep', { round: this.round, version: this.offered }));
    this.host.setTimer(RETRY, 50_000, 100_000, this.round);
  }

  private pause(): void {
    this.host.setTimer(PAUSE, 100, 5_000, this.count);
  }
}
