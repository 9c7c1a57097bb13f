import type { z } from 'zod';
import type { plan } from './form/plan.ts';

/** Version of the plan file; a reader refuses any other. */
export const PLAN_VERSION = 1;

/** Virtual time 0 of a plan that does not say otherwise: 2026-02-06T10:00:00Z, in ms since 1970 (R24a). */
export const START_WALL_MS = 1_770_372_000_000;

export type Variant = 'safe' | 'literal';

type Frozen<Value> = Value extends object ? { readonly [Key in keyof Value]: Frozen<Value[Key]> } : Value;

/** Exactly what will run. Each field, with its meaning and range, stands once in `form/`. */
export interface RunPlan extends Frozen<z.infer<typeof plan>> {}

type Part<Key extends keyof RunPlan> = NonNullable<RunPlan[Key]>;

export type AlertPlan = Part<'alerts'>;
export type BatchingPlan = Part<'batching'>;
export type BudgetMode = Part<'budget'>;
export type ClockPlan = Part<'clock'>;
export type ClusterPlan = Part<'cluster'>;
export type CompactionPlan = Part<'compaction'>;
export type CrashTablePlan = Part<'crashTable'>;
export type DeploymentPlan = Part<'deployment'>;
export type DiskPlan = Part<'disk'>;
export type ExpectedFailure = Part<'expectedFailure'>;
export type FaultPlan = Part<'faults'>[number];
export type GatePlan = Part<'gates'>[number];
export type HostsPlan = Part<'hosts'>;
export type LinkPlan = Part<'network'>;
export type OperatorPlan = Part<'operator'>;
export type OperatorStep = OperatorPlan['steps'][number];
export type SchedulingPlan = Part<'scheduling'>;
export type StandbyPlan = NonNullable<ClusterPlan['standbys']>;
export type Target = FaultPlan['target'];
export type TrialPlan = Part<'trial'>;
export type Trigger = FaultPlan['trigger'];
export type Turn = Part<'turns'>[number];
export type WorkloadPlan = Part<'workload'>;
