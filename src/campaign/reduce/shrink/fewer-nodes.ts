/** A finding must not say that all nodes have to fail, if one is enough. */

import { isBuiltIn } from '../../../engine/systems/known.ts';
import { partOf } from '../../../faults/kind.ts';
import { withFault } from '../../../plan/changes.ts';
import { isAtSite } from '../../../plan/crash-points.ts';
import type { FaultPlan, RunPlan } from '../../../plan/plan.ts';
import { ROUND } from '../../../plan/rounds.ts';
import type { Search } from './search.ts';

/** The nodes that a fault on several may hit. Who is in a majority is known only in the run. */
function possibleHosts({ target }: FaultPlan, { cluster }: RunPlan): readonly number[] {
  if (target.kind === 'hosts') return target.hosts;
  return target.role === 'all-replicas' || target.role === 'majority' ? [...Array(cluster.replicaCount).keys()] : [];
}

async function narrow(search: Search, fault: FaultPlan): Promise<void> {
  const failsOn = (hosts: readonly number[]): Promise<boolean> =>
    search.weaken(withFault(search.best.plan, { ...fault, target: { kind: 'hosts', hosts } }));
  const all = possibleHosts(fault, search.best.plan);
  if (all.length < 2) return;
  for (const host of all) if (await failsOn([host])) return;
  if (fault.target.kind === 'role' && fault.target.role === 'majority') return;
  let needed = all;
  for (const host of all) {
    const others = needed.filter((each) => each !== host);
    if (others.length > 1 && (await failsOn(others))) needed = others;
  }
}

/** Tries each fault of a user's system on one of its nodes, and else without each of them. A scenario keeps its incident. */
export async function reduceTargets(search: Search, faults = search.best.plan.faults): Promise<void> {
  const { system, variant } = search.best.plan;
  if (isBuiltIn(system) || variant !== 'swarm') return;
  for (const fault of faults) {
    // The hosts of a partition are one of its sides, so fewer are not milder. A round chooses its own node.
    const hitsEach = !isAtSite(fault) && !('shape' in fault.params) && partOf(fault.kind) !== 'load';
    if (hitsEach && fault.kind !== ROUND) await narrow(search, fault);
  }
}
