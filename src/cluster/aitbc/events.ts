import type { Us } from '../../sim/time.ts';
import type { PostgresEvent } from '../infrastructure/postgres/options.ts';
import type { RedisEvent } from '../infrastructure/redis/options.ts';
import type { Block } from './chain/block.ts';

export const AREAS = ['api', 'chain', 'database', 'replication', 'redis', 'resources', 'storage'] as const;

/** What a verification speaks about. */
export type Area = (typeof AREAS)[number];

/** What the platform tells its judges. */
export type PlatformEvent =
  | PostgresEvent
  | RedisEvent
  | { readonly kind: 'job-accepted'; readonly job: string }
  | { readonly kind: 'job-begun'; readonly job: string; readonly miner: number }
  | { readonly kind: 'result-answered'; readonly job: string; readonly isTaken: boolean }
  | { readonly kind: 'miner-idle'; readonly miner: number }
  | { readonly kind: 'session-refused'; readonly session: string }
  | { readonly kind: 'reserved'; readonly tenant: number; readonly tookUs: Us }
  | { readonly kind: 'transfer-accepted'; readonly transfer: string }
  /** `turn`: the height for a hub, the slot for a validator. */
  | { readonly kind: 'block-signed'; readonly host: number; readonly block: Block; readonly turn: number }
  | { readonly kind: 'block-final'; readonly host: number; readonly block: Block }
  | { readonly kind: 'chain-opened'; readonly host: number; readonly block: Block; readonly isBlank: boolean }
  | { readonly kind: 'coordinator-withdrawn'; readonly pod: string; readonly readyLeft: number }
  | {
      readonly kind: 'verified';
      readonly area: Area;
      readonly step: string;
      readonly sinceUs: Us;
      /** The area had an outage before the verification began. */
      readonly wasOut: boolean;
      readonly hasPassed: boolean;
    }
  /** A file is gone that had this line. */
  | { readonly kind: 'evidence-destroyed'; readonly host: number; readonly path: string; readonly line: string };
