import type { OperatorPlan } from '../plan/plan.ts';
import type { AlertRecord, CommandRecord, ServiceTimes } from '../plan/result.ts';
import type { Sample } from '../platform/host/metrics-text.ts';
import type { Us } from '../sim/time.ts';
import type { Lack, Property } from './property.ts';
import type { Reach } from './reach.ts';

/** A system as monitoring and operators meet it: what a scenario needs beyond a random run. */
export interface Operations {
  readonly reach: Reach<unknown>;
  /** Judge procedures, beside the properties of every run. */
  readonly properties?: readonly Property[];
  /** What people have done so far, for the deadlines of a plan. */
  readonly acts?: readonly Act[];
  /** The folder in `scenarios/<system>` with the rule files of this profile, where it has its own. */
  readonly rulesFolder?: string | undefined;
  /** Values for the placeholders of runbooks. */
  readonly placeholders?: Readonly<Record<string, string>>;
  /** Where the user's code decides which metrics there are: all that any target has offered, and why scrapes failed. */
  readonly offered?: { readonly names: ReadonlySet<string>; readonly problems: ReadonlyMap<string, string> };
  /** Where the user's code decides which marks there are: those known so far, each with what it means. */
  marks?(): readonly (readonly [mark: string, about: string])[];
  /** Where services take time to start: whether they are up, so that the steps under `prepare` can begin. */
  isUp?(): boolean;
  /** Of a user's system: what the run has assumed or stood in for, in sentences. */
  restsOn?(): readonly string[];
  /** What the monitor is to scrape now. A target that is listed no more has left its configuration. */
  targets(): readonly Target[];
  /**
   * What is missing for full redundancy under load; null when nothing is. Asked again and again once the operator is
   * through; `answered`: a client has had an answer since then.
   */
  lack(answered: boolean): Lack | null;
  /** Of a user's system: whether nothing is left of the faults so far. Asking changes nothing in the run. */
  hasRecovered?(): boolean;
  /** Of a system with a workload: whether this is true now. */
  holds?(condition: NonNullable<OperatorPlan['requires']>): boolean;
  /** For how long a system that has recovered is watched before it is asked again, where a relapse takes time to show. */
  readonly watchUs?: Us;
  /** Of a system with a workload. */
  serviceTimes?(): ServiceTimes;
  /** Where such a system must recover with nobody paged: runs the faults and the recovery, and reports what it finds. */
  runUnattended?(): void;
  /** Starts what runs around the servers, which have just been started. */
  start?(): void;
  /** Restarts the healed servers cleanly, before the cold restart. Returns what did not come back; '' when all did. */
  restartAll?(): string;
  /** Takes the place of healing, convergence and the cold restart. It reports what it finds. */
  finish?(): void;
}

/** What has been seen of the incident so far. */
export interface IncidentLog {
  alerts(): readonly AlertRecord[];
  /** The ids of the alerts whose expression holds, and which wait for their `for`. */
  pending(): readonly string[];
  commands(): readonly CommandRecord[];
  /** The monitor's rule files, and the metrics that its rules read; '' stands for any. Known from `Reach.attach` on. */
  rules(): { readonly files: readonly { file: string; text: string }[]; readonly metrics: readonly string[] };
  /** What the monitor answers to PromQL, now unless told otherwise, or why it cannot. */
  query(promql: string, atUs?: Us): readonly MetricSample[] | string;
}

export interface Act {
  readonly atUs: Us;
  readonly act: string;
  readonly about: string;
}

/** An endpoint of metrics. Its series get the labels `job`, and `instance` with the name of its host. */
export interface Target {
  readonly host: number;
  readonly job: string;
  /** Further labels, or another `instance`. */
  readonly labels?: Readonly<Record<string, string>>;
  /** null: nobody answers. Not called while the network keeps the monitor away. */
  scrape(): readonly MetricSample[] | null;
}

export type MetricSample = Sample;

/** Checks that commands and fleet fit together, and forgets the fleet's type: the shell only hands it to them. */
export function reachOf<Fleet>(reach: Reach<Fleet>): Reach<unknown> {
  return reach as Reach<unknown>;
}
