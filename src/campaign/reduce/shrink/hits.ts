/** A run may have dozens of hits at crash points, and each counts its calls from the one before. */

import { hitsInOrder, isAtSite, timeOfHit } from '../../../plan/crash-points.ts';
import type { FaultPlan } from '../../../plan/plan.ts';
import { shortestPrefix } from './prefix.ts';
import type { Search } from './search.ts';

/** Most failures need one hit, or one more that leads into the recovery. */
const NEEDED_MAX = 3;

/** Finds the last hit that matters, and drops all but a few before it. Delta debugging would need many more runs. */
export async function keepLastHits(search: Search): Promise<void> {
  const { plan } = search.best;
  const others = plan.faults.filter((fault) => !isAtSite(fault));
  const hits = hitsInOrder(plan.faults);
  // A check may come long after the damage. Without its later hits, the run stays the same up to them.
  const prefix = await shortestPrefix(hits.length, hits.length - 1, async (count) => {
    const dropped = hits.slice(count);
    const faults = search.best.plan.faults.filter(({ label }) => !dropped.some((hit) => hit.label === label));
    return (await search.improve({ ...plan, faults })) ? 'same' : 'unclear';
  });
  hits.length = prefix.count;
  for (let count = 1; count <= NEEDED_MAX && count <= hits.length; count++) {
    const [first, ...rest] = hits.slice(-count) as [FaultPlan, ...FaultPlan[]];
    for (const kept of [[], others])
      for (const start of [first, atItsTime(first)])
        if (await search.improve({ ...plan, faults: [...kept, start, ...rest] })) return;
  }
}

/** The hit at the first pass of its site from its recorded time on, when the node has about as much data. */
export function atItsTime(hit: FaultPlan): FaultPlan {
  return { ...hit, trigger: { kind: 'at', atUs: timeOfHit(hit) }, params: { ...hit.params, nth: 1 } };
}
