/** The crash points in the plan of a seed. They follow from the seed alone, and crash-runs.ts makes the other runs. */

import { sharedBootOf } from '../../engine/shared-boot.ts';
import { OF_CLUSTERS, OF_OTHERS, type Share } from '../../faults/search/weights.ts';
import { SWEEP } from '../../plan/crash-points.ts';
import type { FaultPlan, RunPlan } from '../../plan/plan.ts';
import { type Stream, stream } from '../../sim/random.ts';
import { MS, type Us } from '../../sim/time.ts';
import type { Definition } from '../definition/definition.ts';
import { hasStartup, type Startup } from '../definition/startup.ts';
import { POINTS_FROM, UNFINISHED_SYNC } from '../faults/call-kinds.ts';
import { FAMILIES } from '../faults/crash-points/point-faults.ts';
import type { Ground, Step } from './strategy.ts';

/** A user's own clients may give up after a few outages. Those of a workload never do. */
const HITS_WITH_CLIENTS = 4;
const HITS_MAX = 48;
/** The boot and the checks of a cluster cost as much as dozens of hits. */
const HITS_IN_CLUSTER = 128;
const HITS_OF_SEED = 8;

export function hasOwnClients({ workload, clients = {} }: Definition<unknown>): boolean {
  return workload === undefined && Object.keys(clients).length > 0;
}

export class CrashPlans {
  /** Whether a service changes files, and the definition allows a fault there. */
  readonly areWanted: boolean;
  readonly hasOwnClients: boolean;
  readonly hitsMax: number;
  private readonly ground: Ground;
  private readonly families: readonly string[];

  constructor(ground: Ground) {
    const { definition, baseline } = ground;
    const { faults } = definition;
    this.ground = ground;
    this.families = faults.flatMap((kind) => FAMILIES[kind] ?? []);
    this.hasOwnClients = hasOwnClients(definition);
    const hitsMax = definition.workload === undefined ? HITS_MAX : HITS_IN_CLUSTER;
    this.hitsMax = this.hasOwnClients ? HITS_WITH_CLIENTS : hitsMax;
    this.areWanted = this.families.length > 0 && (baseline.lastFileCallUs ?? -1) >= this.earliestUs;
  }

  get share(): Share {
    if (this.ground.definition.workload !== undefined) return OF_CLUSTERS.crash;
    return this.hasOwnClients ? OF_OTHERS.crashWithOwnClients : OF_OTHERS.crash;
  }

  /** Whether a run may keep syncs from finishing, and follow each with a power loss. */
  get mayLeaveSyncs(): boolean {
    const { families } = this;
    return (
      !this.hasOwnClients && families.includes('power') && (families.includes('kill') || families.includes('error'))
    );
  }

  /** Lets a run count the crash points that it passes. */
  readonly counting: Step = (plan) => {
    if (plan.faults.length === 0 || !this.areWanted) return plan;
    return { ...plan, settings: { ...plan.settings, [POINTS_FROM]: this.fromUs(plan) } };
  };

  /** Half of the seeds hit a few crash points, often with one sort of fault. A quarter keep syncs from finishing. */
  readonly hitting: Step = (plan) => {
    const draw = stream(plan.seed, 'crash-points');
    if (!this.areWanted || plan.faults.length === 0) return plan;
    if (draw.chance(1, 2)) return draw.chance(1, 2) ? this.withUnfinishedSyncs(plan, draw) : plan;
    const hits = draw.int(2, Math.min(HITS_OF_SEED, this.hitsMax));
    const only = draw.chance(1, 3) ? 'any' : draw.pick(this.families);
    const within = only === 'any' ? anyGap(draw) : draw.pick([1, 4, 16]);
    const atUs = draw.chance(1, 4) ? this.fromUs(plan) : this.workFromUs(plan);
    return { ...plan, faults: [...plan.faults, this.sweep('points', atUs, { hits, within, only })] };
  };

  /** Some stores overwrite data so seldom that a run has to wait for just that. */
  readonly tearing: Step = (plan) => {
    const isChosen = stream(plan.seed, 'tear').chance(1, this.ground.definition.workload ? 4 : 2);
    if (!this.areWanted || !this.families.includes('torn') || plan.faults.length === 0 || !isChosen) return plan;
    const tear = this.sweep('tear', this.workFromUs(plan), { within: 1, only: 'torn-overwrite' });
    return { ...plan, faults: [...plan.faults, tear] };
  };

  /** The first hit comes soon, so that the run shows the sites of a recovery. */
  readonly surelyHitting: Step = (plan) => {
    const atUs = this.workFromUs(plan);
    return { ...plan, faults: [...plan.faults, this.sweep('first-point', atUs, { within: 2 })] };
  };

  /** The fault of a run that follows a table. */
  sweepOfTable(plan: RunPlan, label: string, draw: Stream): FaultPlan {
    return this.sweep(label, Number(plan.settings?.[POINTS_FROM] ?? this.fromUs(plan)), {
      hits: this.hitsMax,
      within: anyGap(draw),
    });
  }

  private withUnfinishedSyncs(plan: RunPlan, draw: Stream): RunPlan {
    if (!this.mayLeaveSyncs) return plan;
    const params = { hits: HITS_OF_SEED, within: draw.pick([2, 8]), only: UNFINISHED_SYNC };
    return { ...plan, faults: [...plan.faults, this.sweep('points', this.workFromUs(plan), params)] };
  }

  private sweep(label: string, atUs: Us, params: FaultPlan['params']): FaultPlan {
    const hosts = Object.keys(this.ground.definition.services).map((_, host) => host);
    const target = { kind: 'hosts', hosts } as const;
    return { label, kind: SWEEP, trigger: { kind: 'at', atUs }, target, durationUs: 0, params };
  }

  /** Own clients begin at a fixed time, and count on services that have come up by then. */
  private get earliestUs(): Us {
    const { definition, baseline } = this.ground;
    if (this.hasOwnClients) return baseline.fromUs;
    return hasStartup(definition as Startup<unknown>) ? 0 : Math.ceil(definition.bootMs * MS);
  }

  private workFromUs(plan: RunPlan): Us {
    return Math.max(this.fromUs(plan), this.ground.baseline.fromUs);
  }

  private fromUs(plan: RunPlan): Us {
    return Math.max(this.earliestUs, (sharedBootOf(plan)?.untilUs ?? -1) + 1);
  }
}

/** Nobody has told us how many crash points a recovery or a snapshot has. */
const anyGap = (draw: Stream): number => draw.pick([16, 64, 256]);
