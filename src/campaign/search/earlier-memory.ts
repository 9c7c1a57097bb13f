/** Earlier versions stored a memory for each source of the search. This makes the table of targets out of them. */
import type { Memory } from '../../faults/search/targets.ts';
import type { RunPlan } from '../../plan/plan.ts';

type Counts = Readonly<Record<string, number>>;

interface OfBranches {
  readonly visits: readonly (readonly [string, number])[];
  readonly stems: readonly { plan: RunPlan; depth: number; marks: readonly (readonly [string, number])[] }[];
}

interface Earlier {
  readonly branch?: OfBranches;
  readonly overlap?: Counts;
  readonly crash?: { tries: Counts; ages: Counts; stems: readonly { plan: RunPlan; points: readonly string[] }[] };
}

export function memoryIn(json: string): Memory {
  const stored: { readonly targets: Memory } | OfBranches | Earlier = JSON.parse(json);
  if ('targets' in stored) return stored.targets;
  const { branch, overlap = {}, crash }: Earlier = 'stems' in stored ? { branch: stored } : stored;
  const { tries = {}, ages = {}, stems = [] } = crash ?? {};
  const fresh = (counts: Iterable<readonly [string, number]>) =>
    [...counts].map(([key, count]) => [key, count, 0] as const);
  return {
    'crash point': {
      targets: Object.entries(ages).map(([key, age]) => [key, tries[key] ?? 0, age]),
      runs: stems.map(({ plan, points }) => ({ plan, depth: 0, passed: points.map((key) => [key, 1]) })),
    },
    circumstance: { targets: fresh(Object.entries(tries).filter(([key]) => !Object.hasOwn(ages, key))), runs: [] },
    overlap: { targets: fresh(Object.entries(overlap)), runs: [] },
    mark: {
      targets: fresh(branch?.visits ?? []),
      runs: (branch?.stems ?? []).map(({ plan, depth, marks }) => ({ plan, depth, passed: marks })),
    },
  };
}
