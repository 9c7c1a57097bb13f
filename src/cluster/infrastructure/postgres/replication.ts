import { SECOND, type Us } from '../../../sim/time.ts';
import { Failure } from '../runtime/failure.ts';
import { method } from '../runtime/packet.ts';
import { attempt, Signal, sleep, type Task } from '../runtime/tasks.ts';
import { refuse } from '../sql/tree.ts';
import type { Instance, Stamp, WalRecord } from './instance.ts';

/** The defaults of wal_receiver_timeout (and wal_sender_timeout) and of wal_retrieve_retry_interval. */
export const SILENCE_US: Us = 60 * SECOND;
const RETRY_US: Us = 5 * SECOND;

/** Asks for the records behind those that the standby has on its disk, and so acknowledges these. */
interface Fetch {
  readonly flushed: number;
  readonly replayed: number;
  readonly last: Stamp | null;
  /** The first of a connection is answered at once; the others wait for news. */
  readonly waits: boolean;
}

export const FETCH = method<Fetch, readonly WalRecord[]>('postgres.wal');

export function* sendWal(instance: Instance, { flushed, replayed, last, waits }: Fetch, to: number): Task<WalRecord[]> {
  const { service, wal, options } = instance;
  const own = wal[flushed - 1];
  const isOurs = own?.atUs === last?.atUs && own?.origin === last?.origin && own?.timeline === last?.timeline;
  if (!isOurs && instance.keeps('checksTimeline')) {
    service.host.reached('postgres-timeline-diverged');
    refuse('XX000', `requested starting point on timeline ${last?.timeline} is not in this server's history`);
  }
  const follower = { sent: flushed, flushed, replayed, heardUs: service.host.monotonicUs() };
  instance.followers.set(to, follower);
  instance.confirmed = Math.max(instance.confirmed, flushed);
  instance.progressed.notify();
  if (waits) yield* service.until(instance.walGrew, () => wal.length > flushed, SILENCE_US / 2);
  const heldUs = ({ atUs }: Stamp): Us =>
    options.sendDelayUs && flushed > 0 ? atUs + options.sendDelayUs - instance.nowUs() : 0;
  const next = wal[flushed];
  if (next !== undefined) yield* sleep(Math.min(heldUs(next), RETRY_US));
  while (follower.sent < wal.length && heldUs(wal[follower.sent] as WalRecord) <= 0) follower.sent++;
  return wal.slice(flushed, follower.sent);
}

/** The standby's side of streaming replication, up to its promotion. */
export class Receiver {
  /** The host that it streams from; negative while it does not. */
  sender = -1;
  isReplayPaused = false;
  private readonly instance: Instance;
  private readonly written = new Signal();
  private isWriting = false;
  private isPromoting = false;

  constructor(instance: Instance) {
    this.instance = instance;
  }

  /** All that the upstream has, as soon as it answers. */
  *baseBackup(): Task<readonly WalRecord[]> {
    for (let pauseUs = SECOND / 10; ; pauseUs = Math.min(2 * pauseUs, RETRY_US)) {
      const records = yield* this.fetch({ flushed: 0, replayed: 0, last: null, waits: false });
      if (records !== null) return records;
      yield* sleep(pauseUs);
    }
  }

  *follow(): Task {
    const { instance } = this;
    while (!this.isPromoting) {
      const { wal, replayed } = instance;
      const { timeline, origin, atUs } = wal.at(-1) as WalRecord;
      const last = { timeline, origin, atUs };
      const records = yield* this.fetch({ flushed: wal.length, replayed, last, waits: this.sender >= 0 });
      if (records === null) yield* sleep(RETRY_US);
      else if (records.length > 0 && !this.isPromoting) {
        this.isWriting = true;
        yield* instance.write(records);
        this.isWriting = false;
        this.written.notify();
        if (!this.isReplayPaused) instance.redo();
      }
    }
  }

  pauseReplay(isPaused: boolean): void {
    this.needRecovery();
    this.isReplayPaused = isPaused;
    if (!isPaused) this.instance.redo();
  }

  needRecovery(): void {
    if (this.instance.isPrimary) refuse('55000', 'recovery is not in progress');
  }

  /** Nobody is told: the old primary goes on as one for as long as it runs. */
  *promote(): Task {
    const { instance } = this;
    const { service } = instance;
    if (this.isPromoting) {
      yield* service.until(instance.walGrew, () => instance.isPrimary);
      return;
    }
    this.isPromoting = true;
    yield* service.until(this.written, () => !this.isWriting);
    if (instance.replayed < instance.wal.length && instance.keeps('replaysBeforePromotion')) instance.redo();
    yield* instance.write([instance.recordOf([], instance.timeline + 1), { isPrimary: true }]);
    this.sender = -1;
    service.host.reached('postgres-promoted');
    service.host.log('info', () => `LOG:  selected new timeline ID: ${instance.timeline}`);
    instance.options.observe?.({ kind: 'postgres-promoted', ...instance.position });
  }

  /** null: the connection has failed. */
  private *fetch(request: Fetch): Task<readonly WalRecord[] | null> {
    const { service, options } = this.instance;
    const from = this.sender >= 0 ? this.sender : (options.upstream?.() ?? -1);
    const timeoutUs = request.waits ? SILENCE_US : 3 * RETRY_US;
    const answer = yield* attempt(service.call(from === service.host.id ? -1 : from, FETCH, request, timeoutUs));
    this.sender = answer instanceof Failure || this.isPromoting ? -1 : from;
    if (!(answer instanceof Failure)) return answer;
    service.host.log('error', () => `FATAL:  could not receive data from WAL stream: ${answer.message}`);
    return null;
  }
}
