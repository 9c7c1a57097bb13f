/** A plan of a cluster may have several episodes. A fault of the kind `load.episode` stands between each two of them. */
import type { FaultPlan, RunPlan } from './plan.ts';

export const NEXT_EPISODE = 'load.episode';
/** The kind of fault that lets a cluster recover within an episode, and checks it. */
export const QUIET = 'load.quiet';

/** A fault of this kind injects nothing, and only lets the cluster be checked. */
export const isOnlyCheck = (kind: string): boolean => kind === QUIET || kind === NEXT_EPISODE;
/** What views show for both, since neither is a fault to a reader. */
export const QUIET_WORDS = 'a pause between faults';

export interface Episode {
  /** They count their marks from the beginning of the episode. */
  readonly faults: readonly FaultPlan[];
  /** The fault that begins the next episode. The last episode has none. */
  readonly next: FaultPlan | undefined;
}

/** The last one also has the faults that were added for the whole run. */
export function episodesIn({ faults }: RunPlan): Episode[] {
  const ends = [...faults.keys()].filter((at) => faults[at]!.kind === NEXT_EPISODE);
  return [-1, ...ends].map((begin, nth) => ({
    faults: faults.slice(begin + 1, ends[nth]).map((fault) => withoutWaitFor(faults[begin], fault)),
    next: faults[ends[nth] ?? -1],
  }));
}

/** The fault as it is in a plan that begins with its episode. */
export function withoutWaitFor(begin: FaultPlan | undefined, fault: FaultPlan): FaultPlan {
  if (fault.trigger.kind === 'at') return fault;
  const { after, ...trigger } = fault.trigger;
  return after === begin?.label ? { ...fault, trigger } : fault;
}
