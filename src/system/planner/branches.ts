import { sharedBootOf } from '../../engine/shared-boot.ts';
import type { System } from '../../engine/system.ts';
import { CODE_MARK, isCoveragePoint, isPointOfNode } from '../../faults/rare-points.ts';
import type { RunPlan } from '../../plan/plan.ts';
import type { RunResult } from '../../plan/result.ts';
import { stream } from '../../sim/random.ts';
import { FAULT_EPISODE } from './episodes.ts';

/** Of each block of seeds, the first reports all its coverage points, and the last is a branch of it. */
const BLOCK = 4;
/** Most bugs need no branch, and their traces are simpler without one. */
const FIRST_BRANCH = 64;
/** Of so many points, drawn at random, the one is taken that the run has reached least often. */
const CANDIDATES = 3;

/** Whether a run of this seed may become the stem of a branch. */
export const isStemSeed = (seed: number): boolean => seed % BLOCK === 0;

/** To report the points of code takes time, and changes nothing in a run unless a fault waits for one. */
export function needsCodePoints(plan: RunPlan): boolean {
  const { seed, faults } = plan;
  // A program that starts in a shared boot cannot know which plan it will serve.
  if (sharedBootOf(plan) !== undefined) return true;
  return isStemSeed(seed) || faults.some(({ trigger }) => trigger.kind === 'on' && trigger.mark.startsWith(CODE_MARK));
}

/** The seed whose run this seed repeats up to a point; undefined for a seed that has a plan of its own. */
export function stemSeedOf(seed: number): number | undefined {
  return seed >= FIRST_BRANCH && isStemSeed(seed + 1) ? seed + 1 - BLOCK : undefined;
}

/**
 * Branching for `explore`, where every run must follow from its seed alone, so that nothing can be learned over a whole
 * campaign. The point is one that the stem has met and the run without faults has not, such as a handler of errors.
 */
export function branchOf(system: System, stem: RunResult, usual: ReadonlySet<string>, seed: number): RunPlan | null {
  const isPoint = system.learning === undefined ? isCoveragePoint : isPointOfNode;
  // The end of an episode is no step of the system. After the last one no fault starts, so a branch would repeat its stem.
  const rare = stem.reached.filter(([mark]) => isPoint(mark) && mark !== FAULT_EPISODE && !usual.has(mark));
  if (stem.verdict !== 'passed' || rare.length === 0) return null;
  const draw = stream(seed, 'branch');
  const candidates = Array.from({ length: CANDIDATES }, () => draw.pick(rare));
  const [mark, count] = candidates.sort((one, other) => one[1] - other[1])[0]!;
  return system.branch?.(stem.plan, { mark, nth: draw.int(1, draw.int(1, count)) }, draw) ?? null;
}
