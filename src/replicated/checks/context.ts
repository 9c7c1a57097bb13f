/** The checks that need more than the nodes' states, and what they work with. */
import type { Attempt, WorkloadInput } from '../../engine/histories/workloads/attempt.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { Machine } from '../../sim/host/machine.ts';
import type { Us } from '../../sim/time.ts';
import type { ResolvedWorkload } from '../../system/definition/defaults.ts';
import type { ClusterRun } from '../../system/run/replication.ts';
import type { WorkloadClients } from '../clients/clients.ts';
import type { Reader } from '../clients/reader.ts';
import type { ServingPattern } from '../clients/serving-pattern.ts';
import type { LostNodes } from '../members/lost-nodes.ts';
import { hasExited } from '../members/membership.ts';
import type { Demands } from '../run/demands.ts';
import type { Operator } from '../run/operator.ts';
import type { NodeStates } from '../states/states.ts';
import type { Attempts, Check, CheckMoment, Open } from './check.ts';
import type { KnownStates, Members } from './state-check.ts';

/** What the checks know about a simulated cluster. */
export interface Nodes extends Members {
  readonly nodes: readonly Machine[];
  readonly states: NodeStates | undefined;
  readonly mayBeUnavailable: boolean;
}

export interface CheckedCluster extends Nodes {
  readonly clients: WorkloadClients | undefined;
  readonly demands: Demands;
  readonly lost: LostNodes;
  readonly hasDamage: boolean;
  readonly operator: Operator | undefined;
  /** Demands a write, and that all members have it. */
  catchUp(isHit: () => boolean): void;
}

/** What a check of each member works with, in a system with a workload. */
export interface CheckContext {
  readonly run: ClusterRun;
  readonly cluster: Nodes;
  readonly workload: ResolvedWorkload;
  readonly reader: Reader;
  readonly pattern: ServingPattern;
  /** The end of the faults, or the last restart. */
  readonly sinceUs: Us;
  /** Whether no restart follows. */
  readonly endsRun: boolean;
  /** A watch that was opened before this time may be dead. */
  readonly trustedFromUs: Us;
  /** The nodes that have just shown their old data, so that the data in use is enough. */
  readonly haveShownData: readonly Machine[];
}

/** What a check works with on real processes. No packets show there who has answered. */
export interface RealRun {
  readonly clients: Pick<WorkloadClients, 'workload' | 'history' | 'lastError' | 'passesAsFinal'>;
  readonly states: KnownStates & Members;
  readonly expectedSite: string;
  /** The members that clients ask. */
  asked(): Machine[];
  /** The members whose process is not running. */
  down(): Machine[];
  /** Each call with the next number may go to another node. */
  write(nth: number): Promise<Attempt>;
  /** Sends a write again with new values. */
  repeat(node: Machine, input: WorkloadInput): Promise<Attempt>;
  isWrite(input: WorkloadInput): boolean;
  send(node: Machine, input: WorkloadInput): Promise<Attempt>;
  readAll(node: Machine): Promise<Attempt[]>;
}

export interface RealCheck extends Check {
  /** One attempt on real processes. Without this, `confirm` leaves the check out. */
  real?(run: RealRun, nth: number): Promise<Open | undefined> | Open | undefined;
}

/** A check of each member, through the clients. */
export interface ClientCheck extends RealCheck {
  readonly moments: readonly Exclude<CheckMoment, 'recovery'>[];
  /** The list is empty if the check does not apply. */
  begin(context: CheckContext, moment: CheckMoment): Attempts[];
}

/** The moments at which a check of the whole cluster can act. It reports and counts by itself. */
export interface Monitor {
  onAcknowledgement?(): void;
  onElection?(host: number): void;
  /** A quiet stretch has ended all faults, and has sent no write yet. `isHit` tells whether a new fault has come. */
  onQuiet?(withholdsWrites: boolean, isHit: () => boolean): void;
  /** The members have converged, in such a stretch or after the last fault. A check may now act on them, until `isHit` holds. */
  onServing?(isHit: () => boolean): void;
  /** The cluster has passed the checks of that stretch. */
  afterQuiet?(): void;
  /** It is healthy again, after such a stretch or in a scenario. */
  onHealthy?(): void;
  /** The plan is over, but its lasting faults are still in force. */
  beforeHealing?(): void;
  /** It has recovered from the last fault, and no restart has cured it yet. */
  onRecovered?(): void;
  /** The members have converged for the last time. */
  onLastStates?(): void;
}

export interface ClusterCheck extends RealCheck {
  /** Undefined if the check does not apply to this run. A check without this is made by the fault or phase that needs it. */
  monitor?(run: ClusterRun, cluster: CheckedCluster): Monitor | undefined;
}

/** `shell` and `runbook` on a healthy cluster have an operator too, who is not in the plan. */
export const isUnattended = ({ operator, faults }: RunPlan): boolean => operator === null && faults.length > 0;

/** Why the node's process does not run; '' when it does. */
export function downtimeOf({ engine }: ClusterRun, node: Machine): string {
  return engine.subject.pending([node.id]) || (hasExited(node) ? `${node.name} has exited` : '');
}
