/** How a campaign shrinks. It may have only ten runs, so it leaves the random decisions, the load and the numbers as they are. */
import { withOnly } from '../../../faults/dropping.ts';
import { episodesIn } from '../../../plan/cluster-episodes.ts';
import { dropKinds } from './big-cuts.ts';
import { resetChoices } from './choices.ts';
import { cutFirst } from './cut.ts';
import { reduceTargets } from './fewer-nodes.ts';
import { begunFaults, dropLastFaults, keepLastFaults } from './last-faults.ts';
import { tighten } from './load.ts';
import type { Search } from './search.ts';

/** Faults that never began get no run of their own. The candidates leave them out, and so should the caller's last run. */
export async function shrinkFaults(search: Search, named?: readonly string[]): Promise<void> {
  await cutFirst(search, named);
  await keepLastFaults(search);
  await dropKinds(search);
  if (episodesIn({ ...search.best.plan, faults: begunFaults(search.best) }).length > 1) await tighten(search);
  await dropLastFaults(search);
  const begun = () => begunFaults(search.best);
  await search.minimise(begun, (part) => withOnly(search.best.plan, part, { closesGaps: true }));
  await resetChoices(search);
  await reduceTargets(search, begun());
}
