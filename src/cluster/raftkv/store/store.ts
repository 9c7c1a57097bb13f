import { SECOND, type Us } from '../../../sim/time.ts';
import type { Item } from '../cluster.ts';
import { isSegment } from '../layout.ts';
import { TIMER } from '../timers.ts';
import { Cache } from './cache.ts';
import { type Command, commandOf, execute } from './command.ts';
import type { Context } from './context.ts';
import { errorText, type Task } from './files.ts';
import type { Image } from './image.ts';
import { recover } from './recovery.ts';
import { snapshotFiles, writeSnapshot } from './snapshots.ts';
import { type Logged, Wal } from './wal.ts';

/** `refused`: by the key's version or its absence. `failed`: it may yet take effect. */
export type WriteStatus = 'done' | 'refused' | 'failed';
export type Done = (outcome: WriteStatus) => void;

interface Queued extends Logged {
  done: Done | undefined;
  /** Until then it waits for others to share its sync. */
  dueUs: Us;
}

/** Work that has the store to itself. */
type Job = () => Task;

/** Keys in memory behind a WAL and snapshots. Writes take effect in the order of the log, each after its sync. */
export class Store implements Image {
  sequence = 0;
  index = 0;
  items = new Map<string, Item>();
  readonly cache: Cache | null;
  private readonly context: Context;
  private readonly wal: Wal;
  private readonly isBatching: boolean;
  private readonly queue: (Queued | Job)[] = [];
  private isWorking = false;
  /** Counts what has left the queue. */
  private finished = 0;
  private readonly waiting: { readonly finished: number; readonly done: () => void }[] = [];
  private sinceSnapshot = 0;
  /** Who has asked for a snapshot; the first one's is being taken. */
  private readonly snapshotsAsked: ((file: string) => void)[] = [];

  constructor(context: Context) {
    const { config, guards } = context;
    this.context = context;
    this.wal = new Wal(context);
    this.isBatching = config.batchEnabled === 1 && !guards.waives('wal-settings-used');
    const caches = config.cacheEnabled === 1 && !(config.raftEnabled === 1 && guards.waives('cache-in-cluster'));
    this.cache = caches ? new Cache(context) : null;
  }

  get isIdle(): boolean {
    return this.queue.length === 0;
  }

  /** `hasRaftLog`: what is lost here can be had again. Otherwise it is better not to start than to serve less. */
  *open(hasRaftLog: boolean): Task {
    const { host, files, guards, config, walVersion } = this.context;
    const contents = new Map<string, Uint8Array | null>();
    const snapshots = snapshotFiles(this.context);
    for (const file of [...snapshots, ...host.disk.files().filter(isSegment)])
      contents.set(file, yield* files.read(file));
    const { image, segments, badSnapshots, replayed, refusal, loss } = recover(contents, guards, walVersion);
    const fatal = refusal || (hasRaftLog || config.syncOnWrite === 0 ? '' : loss);
    if (fatal !== '') {
      host.reached('store-refused-to-open');
      host.exit(`failed to open store: ${fatal}`);
    }
    if (loss !== '') {
      host.reached('store-damage-found');
      host.log('warn', () => `${loss}; going on from record ${image.sequence}`);
    }
    if (badSnapshots.length > 0) host.reached('older-snapshot-used');
    // The last process may have died between a snapshot's rename and its sync (R2).
    if (snapshots.length > 0) yield* files.sync(snapshots.at(-1)!);
    yield* files.remove(badSnapshots);
    yield* this.wal.open(segments, contents);
    Object.assign(this, image);
    this.sinceSnapshot = replayed;
    if (replayed > 0) host.reached('wal-replayed');
    host.log(
      'info',
      () => `store recovered: keys=${image.items.size} replayed=${replayed} applied_index=${image.index}`,
    );
  }

  submit(command: Command, index: number, done: Done | undefined): void {
    const { host, config } = this.context;
    this.enqueue({ command, index, done, dueUs: this.isBatching ? host.monotonicUs() + config.batchWaitUs : 0 });
  }

  enqueue(work: Queued | Job): void {
    this.queue.push(work);
    this.wake();
  }

  /** Calls back when all that is queued now has taken effect. */
  whenApplied(done: () => void): void {
    if (this.isIdle) done();
    else this.waiting.push({ finished: this.finished + this.queue.length, done });
  }

  onBatchDue(): void {
    const first = this.queue[0];
    if (typeof first === 'object') first.dueUs = 0;
    this.wake();
  }

  /** Another state, which no older file leads to. To be run before the first write, or as a job. */
  *replace(items: Map<string, Item>, index: number): Task {
    const { host, files, guards } = this.context;
    const image = { sequence: this.sequence + 1, index, items };
    const file = yield* writeSnapshot(this.context, image);
    if (file === '') host.exit('failed to restore snapshot');
    yield* files.remove(snapshotFiles(this.context).filter((old) => old !== file));
    yield* this.wal.clear();
    Object.assign(this, image);
    if (this.cache !== null && !guards.waives('restore-clears-cache')) this.cache.clear();
  }

  /** The binary's way to another state: the old files stay, and every key is put through the WAL once more. */
  *refill(items: Map<string, Item>, index: number): Task {
    const { host, slab } = this.context;
    const put = { op: 'put', version: 0, ttlUs: 0, atUs: host.wallUs() } as const;
    const puts = [...items].map(([key, { value }]) => ({ command: commandOf({ ...put, key, value }, slab), index: 0 }));
    if ((yield* this.wal.append(this.sequence + 1, puts)) !== '') host.exit('failed to restore snapshot');
    Object.assign(this, { sequence: this.sequence + puts.length, index, items });
    this.cache?.clear();
  }

  /** `done` gets the file, or '' when it could not be written. */
  snapshot(done: (file: string) => void): void {
    if (this.snapshotsAsked.push(done) === 1) this.beginSnapshot();
  }

  private beginSnapshot(): void {
    this.sinceSnapshot = 0;
    if (this.context.guards.has('snapshot-under-lock')) this.enqueue(() => this.copy());
    else this.context.files.run(this.copy());
  }

  /** Copies the keys, then reads the position: right only while no write takes effect in between. */
  private *copy(): Task {
    const { host, files, config, guards, observer } = this.context;
    const [items, sequence, beganUs] = [new Map(this.items), this.sequence, host.monotonicUs()];
    host.reached('store-snapshot-begun');
    host.log('info', () => `creating snapshot: copying keys after record ${sequence}`);
    yield* files.sleep(TIMER.snapshotCopy, config.snapshotCopyUs);
    if (this.sequence !== sequence) guards.waives('snapshot-under-lock');
    const image = { sequence: this.sequence, index: this.index, items };
    observer.onSnapshot(host.id, image);
    files.run(this.keep(image, beganUs));
  }

  private *keep(image: Image, beganUs: Us): Task {
    const { host, counters } = this.context;
    const file = yield* writeSnapshot(this.context, image);
    if (file !== '') {
      counters.snapshotsUs += host.monotonicUs() - beganUs;
      yield* this.wal.compact(image.sequence);
    }
    const done = this.snapshotsAsked.shift()!;
    if (this.snapshotsAsked.length > 0) this.beginSnapshot();
    done(file);
  }

  private wake(): void {
    if (!this.isWorking && this.readyCount() > 0) this.context.files.run(this.work());
  }

  /** How much of the queue is to be done in one go now; 0 while a batch waits to be filled. */
  private readyCount(): number {
    const { host, config } = this.context;
    const first = this.queue[0];
    if (first === undefined) return 0;
    if (typeof first === 'function' || !this.isBatching) return 1;
    let count = 0;
    let sizeBytes = 0;
    for (const each of this.queue) {
      if (typeof each === 'function') return count;
      sizeBytes += each.command.sizeBytes;
      if (++count >= config.batchSize || sizeBytes >= config.batchBytes) return count;
    }
    const waitUs = first.dueUs - host.monotonicUs();
    if (waitUs <= 0) return count;
    if (!host.isArmed(TIMER.batch)) host.setTimer(TIMER.batch, waitUs, waitUs, 0);
    return 0;
  }

  private *work(): Task {
    const { queue, waiting } = this;
    this.isWorking = true;
    for (let count = this.readyCount(); count > 0; count = this.readyCount()) {
      const first = queue[0];
      this.context.host.cancelTimer(TIMER.batch);
      yield* typeof first === 'function' ? first() : this.flush(queue.slice(0, count) as Queued[]);
      for (let left = count; left > 0; left--) queue.shift();
      this.finished += count;
      while (waiting.length > 0 && waiting[0]!.finished <= this.finished) waiting.shift()!.done();
    }
    this.isWorking = false;
  }

  private *flush(batch: readonly Queued[]): Task {
    const { host, files, config, guards } = this.context;
    if (batch.length > 1) host.reached('wal-batched');
    for (;;) {
      const error = yield* this.wal.append(this.sequence + 1, batch);
      if (error === '') break;
      host.reached('wal-write-failed');
      host.log('error', () => `failed to write to WAL: ${errorText(error)}`);
      // What Raft has committed cannot be left out: it is tried again, and all behind it is answered meanwhile.
      const triesAgain = config.raftEnabled === 1 && guards.has('failed-write-undone');
      for (const each of triesAgain ? this.queue : batch) {
        if (typeof each === 'function') continue;
        each.done?.('failed');
        each.done = undefined;
      }
      if (!triesAgain) return;
      yield* files.sleep(TIMER.walRetry, SECOND);
    }
    for (const each of batch) this.apply(each);
    this.sinceSnapshot += batch.length;
    if (this.sinceSnapshot >= config.snapshotEvery && this.snapshotsAsked.length === 0) this.snapshot(() => {});
  }

  private apply({ command, index, done }: Queued): void {
    const { host, guards, counters, observer } = this.context;
    const { op, key } = command;
    const isDone = execute(this.items, command);
    this.sequence++;
    this.index = index;
    if (op === 'delete') counters.deletes++;
    else if (op === 'put' || op === 'cas') counters.puts++;
    if (this.cache !== null && !(op === 'cas' && guards.waives('write-updates-cache'))) {
      this.cache.set(key, this.items.get(key));
    }
    observer.onApplied(host.id, command, this);
    done?.(isDone ? 'done' : 'refused');
  }
}
