/**
 * An entry for a lost write covers a run in which that file has lost data, even if another bug has lost data there too.
 * So such a run is made again with the files of the entries spared. What fails then is another bug.
 */
import type { Deriver, Outcome } from '../engine/deriver.ts';
import { OF_RETRIES } from '../faults/search/weights.ts';
import { SPARES_DATA, sparing } from '../plan/losses.ts';
import type { RunPlan } from '../plan/plan.ts';
import type { Waiver } from './waivers.ts';

export const SPARED = 'spared';

/** The run that checks what an accepted failure may have hidden, if there is one. */
export function sparedPlan(
  waivers: readonly Waiver[],
  { isAccepted, property }: Pick<Outcome, 'isAccepted' | 'property'>,
  planOf: () => RunPlan,
): RunPlan | undefined {
  if (!isAccepted || property !== 'INV-WORKLOAD') return undefined;
  const plan = planOf();
  const files = waivers.flatMap(({ scenario, files = [] }) => (scenario === plan.scenario ? files : []));
  if (files.length === 0 || plan.settings?.[SPARES_DATA]) return undefined;
  return sparing(plan, [...new Set(files)], SPARES_DATA);
}

export function sparedRuns(waivers: readonly Waiver[]): Deriver[] {
  const waiting: RunPlan[] = [];
  const deriver: Deriver = {
    kind: SPARED,
    share: OF_RETRIES,
    learn(lesson) {
      const plan = sparedPlan(waivers, lesson, lesson.plan);
      if (plan !== undefined) waiting.push(plan);
    },
    derive: () => waiting.shift() ?? null,
  };
  return waivers.some(({ files }) => files !== undefined) ? [deriver] : [];
}
