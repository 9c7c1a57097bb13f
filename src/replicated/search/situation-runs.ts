/** The seeds of a short search get to only a few situations, and the first seed decides to which. This tries each once. */
import type { Deriver } from '../../engine/deriver.ts';
import type { PlanOf, Strategy } from '../../system/planner/strategy.ts';

/** Somebody who asks for fewer seeds wants a quick answer. */
const SEEDS_MIN = 4;

export function situationRuns(situations: readonly Strategy[], planOf: PlanOf): Deriver {
  const left = [...situations];
  return {
    kind: 'storm',
    strategy: 'storm',
    due: (seeds) => Number(seeds >= SEEDS_MIN && left.length > 0),
    learn: () => undefined,
    derive: (_name, drawOf) => planOf(left.shift()!, drawOf('storm').int(1, 0x7fff_ffff)),
  };
}
