import { isDeepStrictEqual } from 'node:util';
import type { Deriver } from '../../engine/deriver.ts';
import type { System } from '../../engine/system.ts';
import { OF_RETRIES } from '../../faults/search/weights.ts';
import type { RunPlan } from '../../plan/plan.ts';
import { Branching } from './branching.ts';

export const RETRY = 'retry';

/** What the default search of `explore` and `fuzz` adds to the seeds of a system. */
export function deriversOf(system: System): Deriver[] {
  return [
    ...(system.branch ? [new Branching(system)] : []),
    ...(system.derivers?.() ?? []),
    ...(system.hasten ? [retries(system.hasten)] : []),
  ];
}

/** What a search with one named strategy adds to its seeds. */
export function deriversOfStrategy({ generators }: System, strategy: string): Deriver[] {
  return generators?.find(({ name }) => name === strategy)?.derivers?.() ?? [];
}

/** Clients that choose their own pauses may be done before the first fault. Such a seed gets a run with earlier faults, if it has any that can move. */
function retries(hasten: NonNullable<System['hasten']>): Deriver {
  const waiting: RunPlan[] = [];
  return {
    kind: RETRY,
    share: OF_RETRIES,
    learn({ reason, derived, plan }) {
      if (reason !== 'vacuous' || derived !== undefined) return;
      const given = plan();
      const earlier = hasten(given);
      if (!isDeepStrictEqual(earlier, given)) waiting.push(earlier);
    },
    derive: () => waiting.shift() ?? null,
  };
}
