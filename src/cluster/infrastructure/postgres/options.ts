import type { Us } from '../../../sim/time.ts';
import type { Row } from '../sql/relation.ts';

/** Read at each use, so a system may give getters or change its object. */
export interface PostgresOptions {
  readonly startWallMs: number;
  readonly database: string;
  /** Statements that a primary runs when it finds its disk empty. */
  readonly schema: string;
  /** Whether a server with an empty disk begins as a standby. From then on its disk says what it is. */
  readonly beginsAsStandby?: boolean;
  /** The host that it follows while it is a standby, asked at each connect; negative: none. */
  readonly upstream?: () => number;
  /** Commits wait until a standby has them on its disk. `ALTER SYSTEM SET synchronous_standby_names` overrides it. */
  readonly synchronous?: boolean;
  /** 100 unless given; three of them are reserved for superusers. */
  readonly maxConnections?: number;
  readonly superusers?: readonly string[];
  /** Asked of connections from other hosts. */
  readonly password?: string;
  /** How long start and redo take beyond reading the WAL. */
  readonly startUs?: Us;
  /** Added to every query: an overloaded server. */
  readonly queryUs?: Us;
  /** A primary sends WAL only when it is this old: lag that a promotion loses. */
  readonly sendDelayUs?: Us;
  readonly idleInTransactionUs?: Us;
  readonly rules?: Partial<PostgresRules>;
  readonly observe?: (event: PostgresEvent) => void;
}

/** Decisions that planted bugs override; all are true in the real server. */
export interface PostgresRules {
  syncsWal(): boolean;
  locksRows(): boolean;
  waitsForStandby(): boolean;
  checksTimeline(): boolean;
  replaysBeforePromotion(): boolean;
}

/** `before` is null for an insert, `after` for a delete. */
export interface RowChange {
  readonly table: string;
  readonly before: Row | null;
  readonly after: Row | null;
}

/** For properties. A commit is told when it becomes visible on a primary; one that a crash overtook shows at `opened`. */
export type PostgresEvent = { readonly host: number; readonly timeline: number; readonly lsn: number } & (
  | { readonly kind: 'postgres-committed'; readonly application: string; readonly changes: readonly RowChange[] }
  | { readonly kind: 'postgres-opened'; readonly isPrimary: boolean }
  | { readonly kind: 'postgres-promoted' }
);
