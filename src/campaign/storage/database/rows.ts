import type { RunRecord } from '../../../plan/run-record.ts';

/** What identifies a campaign. Stored as JSON; a resumed campaign must be asked for with the same one. */
export interface CampaignSpec {
  readonly system: string;
  /** Scenario ids; `['swarm']` by default. */
  readonly scenarios: readonly string[];
  readonly variants: readonly string[];
  /** As `--strategy` names it. */
  readonly strategy: string;
  readonly seedFrom: number;
  /** Included; -1 for a campaign that ends with its time or with `runs`. */
  readonly seedTo: number;
  /** The limit of runs, for all shards together. */
  readonly runs?: number;
  /** How many runs may be under way at once. Earlier versions stored none. */
  readonly window?: number;
  /** As `--shard` names it. */
  readonly shard?: string;
  /** Of a merged campaign: how many shards it had. */
  readonly shards?: number;
  /** A digest of the files of each, with spaces between them. Earlier versions stored none. */
  readonly mergedFrom?: string;
  /** Why one of those shards has tested nothing. The runs of the others do not show that. */
  readonly untested?: string;
  /** Of a campaign that has been pruned to its new failures: how many runs it had. */
  readonly prunedFrom?: number;
  readonly unrestricted: boolean;
  readonly campaignSeed: number;
  readonly firedrill: string;
  readonly node: string;
  readonly profile: string;
  /** What the run without faults has shown, where the campaign generates plans of a user's system. */
  readonly firstRun?: { readonly errors: readonly string[]; readonly noWork: string };
  /** The invariants for which the nodes report too little, with the reason. Only earlier versions stored it. */
  readonly unchecked?: string;
  /** A digest of the sources of a user's config. Campaigns of 0.5.0 and earlier lack it. */
  readonly config?: string | undefined;
  /** Of a user's system: the commit of its project, and the variables that its config has read. */
  readonly project?: {
    readonly commit: string;
    readonly dirty: boolean;
    readonly variables: Readonly<Record<string, string>>;
    readonly hiddenVariables?: readonly string[];
  };
}

/** One finished run. Its key is the campaign and `index`. */
export interface RunRow extends RunRecord {
  /** Position in the campaign's order of plans, from 0; it does not depend on workers. */
  readonly index: number;
  readonly seed: number;
  readonly scenario: string;
  readonly variant: string;
  readonly generation: number;
  /** The source of a derived run, and for a seed the strategy that its campaign was begun with. */
  readonly origin: string;
  /** `seed` or the source of a derived run, and the strategy that chose its faults. Earlier versions stored neither. */
  readonly source?: string;
  readonly strategy?: string;
  /** First 32 hexadecimal digits of the SHA-256 of the serialised plan. */
  readonly planHash: string;
  readonly site: string;
  /** Of failed, crashed and hung runs (src/campaign/known-failures/signature.ts); '' otherwise. */
  readonly signature: string;
  /** Virtual time from the first alert (or fault) to recovery, of scenario runs that recovered. */
  readonly recoveryUs?: number;
  /** The only field that differs between two equal campaigns. */
  readonly wallMs: number;
  /** Features, each an unsigned 32-bit integer, ascending. */
  readonly coverage: readonly number[];
  /** Kept for failures, for crashed and hung runs, and where a resumed search needs it; '' otherwise. */
  readonly planJson: string;
  /** Findings and pending work of a run that did not pass, as JSON; '' otherwise. */
  readonly detail: string;
}

export type CampaignState = 'running' | 'finished' | 'interrupted';

export interface CampaignRecord {
  readonly id: number;
  readonly spec: CampaignSpec;
  /** Wall time in ms since 1970; `endedMs` is 0 while it runs. */
  readonly startedMs: number;
  readonly endedMs: number;
  readonly state: CampaignState;
}

/** Failures that look alike, and what triage said of them. */
export interface SignatureRow {
  readonly signature: string;
  readonly count: number;
  /** Lowest index; over all campaigns: in the oldest campaign that has it. */
  readonly firstIndex: number;
  readonly firstSeed: number;
  readonly known: boolean;
  readonly note: string;
}

export interface StoredCounts {
  readonly runs: number;
  readonly passed: number;
  readonly failed: number;
  readonly inconclusive: number;
}

/** Where a campaign stood at a moment. Counts are totals since its start, over all its sessions. */
export interface ThroughputPoint {
  /** Milliseconds of work since the campaign began. */
  readonly atMs: number;
  readonly runs: number;
  readonly events: number;
  readonly features: number;
}

/** The end of the `detail` of a failure that has been run only once. */
export const UNREPEATED_END = ',"unrepeated":true}';

/** What a search knew when its campaign began and ended, as JSON. Only campaigns with the same digest build on it. */
export interface MemoryRow {
  readonly digest: string;
  readonly atStart: string;
  readonly atEnd: string;
}
