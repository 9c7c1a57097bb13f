import type { AcceptedFailure, Matched } from '../../../campaign/known-failures/failure-key.ts';
import type { ReadBack } from '../../../plan/read-back.ts';
import type { RunRecord } from '../../../plan/run-record.ts';
import type { Shard } from '../../../plan/shard.ts';
import type { NamedRun } from '../../totals/named-outcomes.ts';
import type { TestedSystem } from '../../verdict/tested.ts';

/** One run as a gate judges it. Times are virtual microseconds; -1: none. */
export interface GateRun extends NamedRun, Pick<RunRecord, 'property'> {
  readonly profile: string;
  /** A shard has run this seed in the place of one that was cut short, although the gate may be above `waived_max`. */
  readonly isFurtherOfShard?: true;
  /** All failures of a failed run. Absent: its signature is the only one, as in a model. */
  readonly failures?: readonly Matched[];
  readonly recoveryUs: number;
  /** From the first fault to each alert that had to fire and did. */
  readonly alerts: readonly { readonly id: string; readonly severity: string; readonly afterUs: number }[];
  readonly again: string;
  readonly readBack?: ReadBack | undefined;
}

/** One variant of a scenario in one profile that the policy requires. */
export interface RequiredGroup {
  readonly scenario: string;
  readonly variant: string;
  readonly profile: string;
}

/** What a later gate compares itself with: stands in the attestation. */
export interface GateBaseline {
  /** Of all failures, declared ones too: a literal variant that fails in a new place is news. */
  readonly failures: readonly { readonly scenario: string; readonly signature: string }[];
  /** Features that random plans covered; -1 where none ran. */
  readonly features: number;
  /** Median over the safe runs of each scenario that recovered. */
  readonly recoveries: readonly { readonly scenario: string; readonly medianUs: number }[];
}

/** A known bug that the gate had to find. */
export interface Canary {
  readonly id: string;
  /** The system that had the bug, or `firedrill` for one in the simulator. Absent in attestations of earlier releases. */
  readonly system?: string;
  /** `release` for a release of the user's system, and `built-in` for a bug planted in it. All others are mutants. */
  readonly part?: string;
  readonly killed: boolean;
  readonly status: string;
  readonly replay?: string;
  /** The property that has failed. Absent for mutants, and in attestations of earlier releases. */
  readonly foundBy?: string;
  /** It was not found, and a run that might have found it has no result. */
  readonly hasLostRun?: true;
  /** A failure of the candidate itself, which fails the gate, leaves open whether it would be found. */
  readonly isUndecided?: true;
}

/** Everything that a gate decides on. */
export interface GateEvidence {
  /** `YYYY-MM-DD` in UTC. */
  readonly today: string;
  readonly required: readonly RequiredGroup[];
  readonly runs: readonly GateRun[];
  readonly systems?: readonly TestedSystem[];
  /** By scenario id: the runbook's severity. */
  readonly severities: ReadonlyMap<string, string>;
  readonly features: number;
  /** Marks with the number of runs that reached them. */
  readonly marks: ReadonlyMap<string, number>;
  /** The shards whose runs `time_max` has ended. */
  readonly late?: readonly Shard[];
  /** The files of which the runs have seen more than one version. */
  readonly changed?: readonly string[];
  readonly canaries: readonly Canary[];
  /** The accepted failures of `firedrill.accepted.yaml`. They count like those of the policy, except that one may go unused. */
  readonly acceptedFile?: readonly AcceptedFailure[];
  /** Null: no baseline was named. */
  readonly baseline: GateBaseline | null;
}
