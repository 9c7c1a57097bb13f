import type { Variant } from '../../plan/plan.ts';
import type { Shard } from '../../plan/shard.ts';
import type { Seeds } from '../../scenarios/selection/select.ts';

export interface FuzzOptions {
  readonly system: string | null;
  /** Empty: random plans. */
  readonly scenarios: readonly string[];
  readonly variant: Variant | null;
  /** Of random plans. */
  readonly profile?: string | undefined;
  readonly seeds: Seeds;
  /** Of a campaign that ends with its time or its runs. */
  readonly firstSeed?: number | undefined;
  /** The limit of runs, for all shards together. */
  readonly runs?: number | undefined;
  readonly window?: number | undefined;
  readonly shard?: Shard | undefined;
  /** The folders of the shards that are merged. Nothing is searched then. */
  readonly merge?: readonly string[] | undefined;
  /** The command ends as soon as its first failure that is not accepted is confirmed and recorded. */
  readonly failFast?: boolean;
  /** One part only: the search for races in the journeys, or the seeds. */
  readonly only?: 'races' | 'seeds' | undefined;
  /** Wall time of this session; null: up to the last seed. */
  readonly forMs: number | null;
  /** Worker processes; null: as many as cores and memory allow. */
  readonly jobs: number | null;
  readonly db: string;
  /** Older campaigns are pruned when the database is larger. */
  readonly dbMegabytesMax?: number | undefined;
  readonly resume: boolean;
  /** Null: the default, or what the resumed campaign has. */
  readonly strategy: string | null;
  readonly unrestricted: boolean;
  readonly engine: 'local' | 'bullmq';
  readonly redis: string | null;
  readonly json: boolean;
  /** Lists the marks that were rarely reached. */
  readonly rare?: boolean;
  /** Counts what the runs reach in the user's files. */
  readonly coverage?: boolean;
  readonly reports: string;
  /** Folder of the corpus that triage reads; null: `corpus`, where there is one. */
  readonly corpus: string | null;
  /** Name of the report that is kept; null: none. */
  readonly keep: string | null;
}
