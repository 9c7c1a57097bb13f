import type { RunPlan } from '../plan/plan.ts';
import { MUTANT_FIRED } from './marks.ts';
import type { PlantedBug } from './planted-bug.ts';

/** What a system says about its guards. */
export interface Guarded {
  readonly mutants: readonly PlantedBug[];
  /** Those that the plan's profile lacks. */
  readonly missing?: readonly string[];
  /** The mark that says that the absence of a guard has made a difference, where there is one. */
  markOf?(guard: string): string | undefined;
}

/** Which guards a run goes without: by its profile, by the plan's `guardsOff`, or as its mutant. Every system asks this. */
export class Guards<Name extends string> {
  /** Each with its mark, or ''. */
  private readonly off = new Map<string, string>();
  private readonly mark: (mark: string) => void;

  constructor(plan: RunPlan, { mutants, missing = [], markOf }: Guarded, mark: (mark: string) => void) {
    for (const guard of [...missing, ...plan.guardsOff]) this.off.set(guard, markOf?.(guard) ?? '');
    for (const guard of mutants.find(({ id }) => id === plan.mutant)?.without ?? []) this.off.set(guard, MUTANT_FIRED);
    this.mark = mark;
  }

  /** Only looks. */
  has(guard: Name): boolean {
    return !this.off.has(guard);
  }

  /** To be asked where the guard is about to act: if it is off, the run gets its mark, and a mutant counts as fired (R27). */
  waives(guard: Name): boolean {
    if (this.off.size === 0) return false;
    const mark = this.off.get(guard);
    if (mark) this.mark(mark);
    return mark !== undefined;
  }
}
