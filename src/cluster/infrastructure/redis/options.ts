import type { Us } from '../../../sim/time.ts';

export const POLICIES = ['noeviction', 'allkeys-lru', 'volatile-lru', 'volatile-ttl'] as const;
export type Policy = (typeof POLICIES)[number];

/** Read at each start, as redis.conf is; `CONFIG SET` lasts until the next. */
export interface RedisOptions {
  /** `rdb`: a snapshot `saveUs` after a change; `aof`: stored after the answer; `aof-always`: before it. */
  readonly persistence: 'none' | 'rdb' | 'aof' | 'aof-always';
  readonly startWallMs: number;
  /** Five minutes unless given. */
  readonly saveUs?: Us;
  /** Absent or 0: no limit. */
  readonly maxMemoryBytes?: number;
  readonly policy?: Policy;
  /** 10,000 unless given. */
  readonly maxClients?: number;
  readonly replicaOf?: number;
  /** How long it answers `LOADING`. */
  readonly startUs?: Us;
  readonly rules?: Partial<RedisRules>;
  readonly observe?: (event: RedisEvent) => void;
}

/** Decisions that planted bugs override; all are true in the real server. */
interface RedisRules {
  syncs(): boolean;
  /** Under a `volatile-` policy, a key without a TTL is never evicted. */
  sparesLastingKeys(): boolean;
}

export type Removal = 'expired' | 'evicted' | 'deleted';

/** For properties. */
export type RedisEvent =
  | { readonly kind: 'redis-removed'; readonly host: number; readonly key: string; readonly why: Removal }
  | { readonly kind: 'redis-opened'; readonly host: number };
