import type { Us } from '../../sim/time.ts';
import type { ClickHouseEvent } from '../infrastructure/clickhouse/server.ts';
import type { ObjectStoreEvent } from '../infrastructure/object-store/server.ts';

export interface WatermarkRow {
  readonly table: string;
  readonly atUs: Us | null;
}

/** `recovery`: PostgreSQL has started, and shows what it has found. */
export type Writer = 'job' | 'operator' | 'fault' | 'recovery';

/** What the processes announce to the judges. */
export type PipelineEvent =
  | ClickHouseEvent
  | ObjectStoreEvent
  /** All rows, oldest first; null when the job could not read the table. */
  | {
      readonly kind: 'watermarks';
      readonly writer: Writer;
      readonly deletes: boolean;
      readonly rows: readonly WatermarkRow[] | null;
    }
  /** A job has read its watermark. */
  | { readonly kind: 'job-began'; readonly table: string; readonly pid: number; readonly afterUs: Us }
  /** A job has told its caller of success; has ended. */
  | { readonly kind: 'job-succeeded' | 'job-ended'; readonly table: string; readonly pid: number }
  /** A scheduler's loop, or a flow run. */
  | { readonly kind: 'scheduling-began' | 'scheduling-ended' | 'process-ended'; readonly host: number };
