import { MINUTE, SECOND, type Us } from '../../../sim/time.ts';
import { DurableLog } from '../runtime/durable-log.ts';
import { Failure } from '../runtime/failure.ts';
import type { Service } from '../runtime/service.ts';
import { attempt, type Fiber, sleep, type Task } from '../runtime/tasks.ts';
import type { Effect, Keyspace } from './keyspace.ts';
import type { RedisOptions } from './options.ts';

/** Redis waits this long before it tries a failed save again. */
const RETRY_US: Us = 5 * SECOND;

/** Snapshots and the append-only file are one file here, as an AOF with its RDB preamble is. */
export class Persistence {
  readonly mode: RedisOptions['persistence'];
  /** The last write found the disk full, so clients may not write. */
  isFailing = false;
  /** Of the wall clock. */
  savedUs: Us;
  private readonly service: Service;
  private readonly keyspace: Keyspace;
  private readonly log: DurableLog<Effect>;
  private readonly saveUs: Us;
  private latest: Fiber | null = null;
  private isSaveDue = false;

  constructor(service: Service, keyspace: Keyspace, { persistence, saveUs = 5 * MINUTE, rules }: RedisOptions) {
    this.service = service;
    this.keyspace = keyspace;
    this.mode = persistence;
    this.saveUs = saveUs;
    this.savedUs = keyspace.nowUs();
    this.log = new DurableLog(service, 'dump.rdb', { syncs: () => rules?.syncs?.() ?? true });
  }

  *load(): Task {
    for (const effect of yield* this.log.open()) this.keyspace.apply(effect);
  }

  /** Returns when the client may have its answer. */
  *keep(effects: readonly Effect[]): Task {
    if (effects.length > 0 && this.mode !== 'none') {
      this.latest = this.service.spawn(this.mode === 'rdb' ? this.saveAfter(this.saveUs) : this.append(effects));
    }
    // Readers wait too: the one thread syncs before it answers anybody.
    if (this.mode === 'aof-always' && this.latest !== null) yield* this.latest.join();
  }

  /** Whether it has succeeded. */
  *save(): Task<boolean> {
    const failed = (yield* attempt(this.log.replace([...this.keyspace.items]))) instanceof Failure;
    this.isFailing = failed && this.mode !== 'none';
    if (this.isFailing) this.service.spawn(this.saveAfter(RETRY_US));
    if (!failed) this.savedUs = this.keyspace.nowUs();
    return !failed;
  }

  private *append(effects: readonly Effect[]): Task {
    const outcome = yield* attempt(this.log.append(...effects));
    if (!(outcome instanceof Failure)) return;
    if (this.mode === 'aof-always') this.service.host.exit(outcome.message);
    this.isFailing = true;
    yield* this.saveAfter(SECOND);
  }

  private *saveAfter(us: Us): Task {
    if (this.isSaveDue) return;
    this.isSaveDue = true;
    yield* sleep(us);
    this.isSaveDue = false;
    yield* this.save();
  }
}
