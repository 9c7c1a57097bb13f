import { DurableLog } from '../runtime/durable-log.ts';
import { failureOf } from '../runtime/failure.ts';
import type { Service } from '../runtime/service.ts';
import { Signal, type Task } from '../runtime/tasks.ts';
import type { PostgresOptions, PostgresRules } from './options.ts';
import { defaultOf, type Setting } from './settings.ts';
import { Store } from './tables/store.ts';
import type { Change } from './tables/table.ts';

export const WAL_FILE = 'pg_wal/wal';
/** Positions are shown as if every record had this size. */
export const RECORD_BYTES = 256;

/** Two histories that have the same stamp at a position are the same up to it. */
export interface Stamp {
  readonly timeline: number;
  readonly origin: number;
  /** µs since 1970. */
  readonly atUs: number;
}

/** One transaction. */
export interface WalRecord extends Stamp {
  readonly changes: readonly Change[];
}

/** Role and settings lie in the same file as the WAL, but are not replicated. */
export type Entry =
  WalRecord | { readonly isPrimary: boolean } | { readonly setting: Setting; readonly value: string | null };

/** What a primary knows of a standby. Positions count records. */
export interface Follower {
  sent: number;
  readonly flushed: number;
  readonly replayed: number;
  readonly heardUs: number;
}

/** What the sessions and the replication of one running server share. */
export class Instance {
  readonly service: Service;
  readonly options: PostgresOptions;
  readonly store = new Store();
  readonly log: DurableLog<Entry>;
  /** The durable records. None is ever recycled, as under a replication slot. */
  readonly wal: WalRecord[] = [];
  /** As ALTER SYSTEM has left them. */
  readonly configured = new Map<Setting, string | null>();
  readonly followers = new Map<number, Follower>();
  readonly walGrew = new Signal();
  /** A lock was released, a standby has answered, the settings were read anew, or a session is to end. */
  readonly progressed = new Signal();
  isPrimary = false;
  /** Records that redo has applied. */
  replayed = 0;
  /** Records that some standby has said it has on its disk. */
  confirmed = 0;
  private loaded: ReadonlyMap<Setting, string | null> = new Map();

  constructor(service: Service, options: PostgresOptions) {
    this.service = service;
    this.options = options;
    this.log = new DurableLog(service, WAL_FILE, { syncs: () => this.keeps('syncsWal') });
    this.store.respectsRowLocks = () => this.keeps('locksRows');
  }

  get timeline(): number {
    return this.wal.at(-1)?.timeline ?? 1;
  }

  get position(): { host: number; timeline: number; lsn: number } {
    return { host: this.service.host.id, timeline: this.timeline, lsn: this.wal.length * RECORD_BYTES };
  }

  /** µs since 1970. */
  nowUs(): number {
    return this.options.startWallMs * 1_000 + this.service.host.wallUs();
  }

  keeps(rule: keyof PostgresRules): boolean {
    return this.options.rules?.[rule]?.() ?? true;
  }

  setting(name: Setting): string {
    return this.loaded.get(name) ?? defaultOf(name, this.options);
  }

  /** The number of connections is read at the start only. */
  reload(isStart = false): void {
    const slots = (isStart ? this.configured : this.loaded).get('max_connections') ?? null;
    this.loaded = new Map(this.configured).set('max_connections', slots);
    this.progressed.notify();
  }

  recordOf(changes: readonly Change[], timeline = this.timeline): WalRecord {
    return { timeline, origin: this.service.host.id, atUs: this.nowUs(), changes };
  }

  /** Makes entries durable. A server that cannot write its WAL stops. */
  *write(entries: readonly Entry[]): Task {
    try {
      yield* this.log.append(...entries);
    } catch (thrown) {
      const { message } = failureOf(thrown);
      this.service.host.reached('postgres-volume-full');
      this.service.host.exit(`PANIC:  ${message}`);
    }
    this.take(entries);
    this.walGrew.notify();
  }

  take(entries: readonly Entry[]): void {
    for (const entry of entries) {
      if ('changes' in entry) this.wal.push(entry);
      else if ('isPrimary' in entry) this.isPrimary = entry.isPrimary;
      else this.configured.set(entry.setting, entry.value);
    }
  }

  redo(): void {
    for (const { changes } of this.wal.slice(this.replayed)) this.store.apply(changes);
    this.replayed = this.wal.length;
  }
}
