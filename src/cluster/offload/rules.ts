import { bugsOf, type PlantedBug } from '../../engine/planted-bug.ts';

/** Corrections that the deployed pipeline lacks, all of them (R18). scenarios/offload/README.md says what each does. */
export const GUARDS = ['cold-cursor', 'table-lock', 'one-scheduler', 'checked-update', 'bounded-window'] as const;

const bug = bugsOf('offload');

// biome-ignore format: a table
export const MUTANTS = [
  bug('watermark-first', 'snapshot-first', 'INV-ORDER', 'amb-commit-watermark-gap', 'the watermark is written before the snapshot'),
  bug('window-end', 'watermark-of-rows', 'INV-ORDER', 'amb-late-data', "the watermark is the job's clock, not the newest row that it read"),
  bug('error-swallowed', 'update-error-raised', 'INV-SUCCESS-TRUE', 'amb-update-error-swallowed', 'a failed watermark update is only a warning'),
  bug('retry-without-key', 'snapshot-names-rows', 'INV-NO-DUP', 'amb-claimed-dedup', 'a snapshot does not say which rows it brings'),
  bug('every-attempt', 'reported-files-only', 'INV-NO-DUP', "Spark's spark.task.maxFailures", 'the files of lost tasks are committed, too'),
  bug('inclusive-start', 'exclusive-start', 'INV-NO-DUP', 'amb-independent-maxima', 'a window begins at the watermark, not after it'),
  bug('lock-ignored', 'lock-heeded', 'INV-ONE-JOB', 'amb-manual-run-concurrent', "a job goes on without its table's lock"),
  bug('second-scheduler', 'scheduler-yields', 'INV-ONE-SCHED', 'amb-two-schedulers', 'a scheduler or flow run starts beside another'),
  bug('failure-resets', 'failure-keeps-watermark', 'INV-WM-MONO', 'amb-stale-writer', 'a failed job puts the watermark back to 1970'),
  bug('prunes-by-age', 'watermarks-kept', 'INV-SCHEMA', 'amb-prune-age', 'a job deletes watermark rows that were created an hour ago'),
  bug('young-orphans', 'old-orphans-only', 'INV-ATOMIC', "Iceberg's remove_orphan_files", 'files that are being committed are removed as orphans'),
  bug('rename-overwrites', 'exclusive-rename', 'INV-ORDER', "Iceberg's Hadoop catalog on S3", 'of two commits of one version both win'),
  bug('warehouse-unsynced', 'warehouse-synced', 'INV-NO-LOSS', 'R2', 'the warehouse answers before it has synced'),
  bug('insert-unsynced', 'insert-synced', 'INV-NO-LOSS', "ClickHouse's fsync_after_insert", 'an insert is answered before it is synced'),
  bug('ttl-in-minutes', 'ttl-in-days', 'INV-TTL', 'amb-optimize-ttl', 'the TTL of the warm tables counts minutes for days'),
  bug('repair-from-warm', 'repair-from-cold', 'INV-WM-COVER', 'amb-manual-watermark', 'the repair of a watermark reads the warm table'),
  bug('loop-ends', 'loop-goes-on', 'INV-RECOVERS', 'amb-hung-or-slow', 'the scheduler stays alive and idle after a failed cycle'),
  bug('dump-without-rows', 'dump-has-rows', 'INV-BACKUP', "pg_dump's --schema-only", 'the dump of the watermarks has no rows', 'watermark-corruption'),
  bug('job-lingers', 'job-exits', 'INV-NO-ORPHAN', 'amb-orphan-after-kill', 'a job whose client has died never exits', 'scheduler-crashed'),
  bug('exporter-once', 'exporter-restarts', 'INV-OBS', 'amb-port-in-use-is-success', 'a restarted scheduler has no exporter', 'scheduler-crashed'),
] as const satisfies readonly PlantedBug[];

/** A guard, or a decision that only a mutant changes. */
export type Rule = (typeof GUARDS)[number] | (typeof MUTANTS)[number]['without'][0];
