/** On another build a plan is another run. Variations imitate that, and rewrites make a plan depend less on one run. */

import { EVERYBODY } from '../../faults/script.ts';
import { isAtSite, timeOfHit } from '../../plan/crash-points.ts';
import type { FaultPlan, RunPlan, Target, Trigger } from '../../plan/plan.ts';
import { stream } from '../../sim/random.ts';
import { MS } from '../../sim/time.ts';
import { atItsTime } from '../shrink/hits.ts';
import { follows, isRepeatable, repeated, withPowerLoss } from './repetition.ts';
import type { Sought } from './sought.ts';

const SHIFTS_US = [MS, 10 * MS, 100 * MS];

/** The same faults a little later, with other operations, schedules and random numbers. */
export function variationOf(plan: RunPlan, number: number): RunPlan {
  const draw = stream(plan.seed, `variation ${number}`);
  const shiftUs = draw.int(1, draw.pick(SHIFTS_US));
  const seed = draw.int(1, 0x7fff_ffff);
  const moved = (trigger: Trigger): Trigger =>
    trigger.kind === 'at' ? { ...trigger, atUs: trigger.atUs + shiftUs } : trigger;
  return {
    ...plan,
    seed,
    derived: `variation-${number}`,
    // A shared boot has a seed of its own, which decides the first leader.
    ...(Number(plan.settings?.['bootUs']) > 0 && { settings: { ...plan.settings, boot: seed } }),
    faults: plan.faults.map((fault) => ({ ...fault, trigger: moved(fault.trigger) })),
    faultPhaseUs: plan.faultPhaseUs + shiftUs,
  };
}

export interface Rewrite {
  readonly words: string;
  /** It keeps all faults of the plan, so it is taken even if a short trial shows no gain. */
  readonly onlyAdds?: boolean;
  /** Returns undefined where it does not apply. */
  apply(plan: RunPlan, sought: Sought): RunPlan | undefined;
}

/** Shrinking lists the fates of single packets and sectors, which another run does not have. */
function withoutDecisions({ decisions = [], ...plan }: RunPlan): RunPlan | undefined {
  return decisions.length === 0 ? undefined : plan;
}

/** The count of a call differs between runs, and so does the node that makes it. */
function withLastHits(plan: RunPlan, count: number): RunPlan | undefined {
  const hits = plan.faults.filter(isAtSite).sort((one, other) => timeOfHit(one) - timeOfHit(other));
  if (hits.length < count) return undefined;
  const kept = hits.slice(-count).map((hit) => ({ ...atItsTime(hit), ...(count === 1 && { target: EVERYBODY }) }));
  const others = plan.faults.filter((fault) => !isAtSite(fault));
  const isAwaited = others.some(({ trigger }) => hits.slice(0, -count).some(({ label }) => follows(trigger, label)));
  return isAwaited ? undefined : { ...plan, faults: [...others, ...kept] };
}

/** The faults of the node that is hit first go to the node with this role. */
function onRole(plan: RunPlan, role: 'primary' | 'backup'): RunPlan | undefined {
  const { replicaCount } = plan.cluster;
  const hostOf = (fault: FaultPlan): number | undefined => {
    const hosts = fault.target.kind === 'hosts' && isRepeatable(fault) ? fault.target.hosts : [];
    return hosts.length === 1 && hosts[0]! < replicaCount ? hosts[0] : undefined;
  };
  const first = plan.faults.map(hostOf).find((host) => host !== undefined);
  if (first === undefined || replicaCount === 1) return undefined;
  const target: Target = { kind: 'role', role, index: 0 };
  return { ...plan, faults: plan.faults.map((fault) => (hostOf(fault) === first ? { ...fault, target } : fault)) };
}

const RANDOM_FATES: Rewrite = { words: 'with random fates of unsynced writes', apply: withoutDecisions };
const REPETITION: Rewrite = { words: 'with its faults repeated', onlyAdds: true, apply: repeated };

const REWRITES: readonly Rewrite[] = [
  RANDOM_FATES,
  { words: 'with its last two crash points at their first calls', apply: (plan) => withLastHits(plan, 2) },
  { words: 'with its last crash point on any node', apply: (plan) => withLastHits(plan, 1) },
  { words: 'aimed at the leader', apply: (plan) => onRole(plan, 'primary') },
  { words: 'aimed at a follower', apply: (plan) => onRole(plan, 'backup') },
  { words: 'with a further power loss', onlyAdds: true, apply: withPowerLoss },
  REPETITION,
  REPETITION,
];

/** A scenario's operator and a user's own clients expect certain faults. Only a workload goes on through any. */
export function rewritesOf({ variant }: RunPlan, hasWorkload: boolean): readonly Rewrite[] {
  return variant === 'swarm' && hasWorkload ? REWRITES : [RANDOM_FATES];
}
