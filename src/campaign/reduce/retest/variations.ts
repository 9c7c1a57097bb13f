/** On another build a plan is another run. Variations imitate that, and rewrites make a plan depend less on one run. */

import { EVERYBODY, following, REACHER } from '../../../faults/script.ts';
import { STRUCK_MARK } from '../../../faults/triggers.ts';
import { hitsInOrder, isAtSite } from '../../../plan/crash-points.ts';
import type { FaultPlan, RunPlan, Trigger } from '../../../plan/plan.ts';
import { stream } from '../../../sim/random.ts';
import { MS, type Us } from '../../../sim/time.ts';
import { atItsTime } from '../shrink/hits.ts';
import { follows, inBursts, isRepeatable, nodesOf, repeated, withLongerWorkload, withPowerLoss } from './repetition.ts';
import type { Sought } from './sought.ts';

const RETRY_MS = 10;
/** As on a rotating disk, which a correct system copes with. */
const SLOW_SYNC_US = 10 * MS;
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

/** Whether a retest has made this plan from `stem`. */
export function isVariationOf(plan: RunPlan, stem: RunPlan): boolean {
  const number = /^variation-(\d+)$/.exec(plan.derived ?? '')?.[1];
  const isWithin = (one: RunPlan, other: RunPlan): boolean =>
    one.faults.every(({ label }) => other.faults.some((each) => each.label === label));
  // A rewrite adds faults or removes some.
  const isRelated = plan.system === stem.system && (isWithin(plan, stem) || isWithin(stem, plan));
  return number !== undefined && variationOf(stem, Number(number)).seed === plan.seed && isRelated;
}

export interface Rewrite {
  readonly words: string;
  /** It keeps all faults of the plan, so it is taken even if a short trial shows no gain. */
  readonly onlyAdds?: boolean;
  /** Returns undefined where it does not apply. */
  apply(plan: RunPlan, sought: Sought): RunPlan | undefined;
}

/**
 * Shrinking lists the fates of single packets and sectors, by numbers that any added write moves. A list that no longer
 * matches leaves them all unharmed, so a plan that fails in every variation of one build would pass in the next.
 */
export function withRandomFates(plan: RunPlan): RunPlan {
  const { decisions = [], ...unlisted } = plan;
  return decisions.length === 0 ? plan : unlisted;
}

/** The count of a call differs between runs, and so does the node that makes it. */
function withLastHits(plan: RunPlan, count: number): RunPlan | undefined {
  const hits = hitsInOrder(plan.faults);
  if (hits.length < count) return undefined;
  const kept = hits.slice(-count).map((hit) => ({ ...atItsTime(hit), ...(count === 1 && { target: EVERYBODY }) }));
  const others = plan.faults.filter((fault) => !isAtSite(fault));
  const isAwaited = others.some(({ trigger }) => hits.slice(0, -count).some(({ label }) => follows(trigger, label)));
  return isAwaited ? undefined : { ...plan, faults: [...others, ...kept] };
}

/** The faults of the node that is hit first go to the node with this role. Later ones stay with it when it loses the role. */
function onRole(plan: RunPlan, role: 'primary' | 'backup'): RunPlan | undefined {
  const nodes = nodesOf(plan);
  const hostOf = (fault: FaultPlan): number | undefined => {
    const hosts = fault.target.kind === 'hosts' && isRepeatable(fault, plan) ? fault.target.hosts : [];
    return hosts.length === 1 ? nodes.find((node) => node === hosts[0]) : undefined;
  };
  const startOf = ({ trigger }: FaultPlan): Us => (trigger.kind === 'at' ? trigger.atUs : Number.MAX_SAFE_INTEGER);
  const onOneNode = plan.faults.filter((fault) => hostOf(fault) !== undefined);
  const [first] = onOneNode.sort((one, other) => startOf(one) - startOf(other));
  if (first === undefined || nodes.length === 1) return undefined;
  const aimed = (fault: FaultPlan): FaultPlan => {
    const { trigger } = fault;
    if (fault !== first && trigger.kind === 'at')
      return { ...fault, trigger: following(first.label, trigger.atUs - startOf(first)), target: REACHER };
    if (trigger.kind === 'on' && trigger.mark === STRUCK_MARK + first.label) return { ...fault, target: REACHER };
    const onAnyNode = trigger.kind === 'on' && trigger.host === hostOf(first) ? { ...trigger, host: -1 } : trigger;
    return { ...fault, trigger: onAnyNode, target: { kind: 'role', role, index: 0 } };
  };
  return { ...plan, faults: plan.faults.map((fault) => (hostOf(fault) === hostOf(first) ? aimed(fault) : fault)) };
}

/**
 * Faults may cause a wrong state in most runs, and yet no client sees it, because it is brief or is overwritten. Slow syncs
 * make it last longer, and the clients ask until they get an answer. These are one rewrite, because a failure may need both.
 */
export function closelyWatched(plan: RunPlan): RunPlan | undefined {
  if (plan.settings?.['readsBack'] === 1) return undefined;
  const disk = {
    ...plan.disk,
    fsyncLatencyUsMin: Math.max(plan.disk.fsyncLatencyUsMin, SLOW_SYNC_US / 2),
    fsyncLatencyUsMean: Math.max(plan.disk.fsyncLatencyUsMean, SLOW_SYNC_US),
  };
  return { ...plan, disk, settings: { ...plan.settings, retryMs: RETRY_MS, readsBack: 1 } };
}

const REWRITES: readonly Rewrite[] = [
  { words: 'with its last two crash points at their first calls', apply: (plan) => withLastHits(plan, 2) },
  { words: 'with its last crash point on any node', apply: (plan) => withLastHits(plan, 1) },
  { words: 'with a longer workload', apply: withLongerWorkload },
  { words: 'aimed at the leader', apply: (plan) => onRole(plan, 'primary') },
  { words: 'aimed at a follower', apply: (plan) => onRole(plan, 'backup') },
  { words: 'with a further power loss', onlyAdds: true, apply: withPowerLoss },
  { words: 'with slower syncs and clients that read back', onlyAdds: true, apply: closelyWatched },
  { words: 'with its faults inside bursts of writes', apply: inBursts },
  { words: 'with its faults repeated on each node', onlyAdds: true, apply: (plan) => repeated(plan, 4, true) },
  { words: 'with its faults repeated once more', apply: (plan) => repeated(plan, 2, false) },
];

/** A scenario's operator and a user's own clients expect certain faults. Only a workload goes on through any. */
export function rewritesOf({ variant }: RunPlan, hasWorkload: boolean): readonly Rewrite[] {
  return variant === 'swarm' && hasWorkload ? REWRITES : [];
}
