/**
 * An accepted failure may end a run of the neighbourhood before the stored failure could show. The bug may decide which
 * runs end so, and therefore no other run replaces it. Its plan runs again with other seeds, until the rule for variations
 * says that the hidden runs are too few to be those with the bug.
 */
import type { RunPlan } from '../../../plan/plan.ts';
import { planText } from '../../../plan/read.ts';
import { type Rate, rulesOutHidden } from './chance.ts';
import type { Neighbour } from './neighbours.ts';

/** As many as the variations get for the same purpose. */
const RUNS_MAX = 30;

/** A plan of the neighbourhood, before it gets a seed. A rewritten plan has no `neighbour`. */
export interface NearbyPlan {
  readonly plan: RunPlan;
  readonly neighbour?: Neighbour;
  /** It has no faults (site-usage.ts), and so cannot hide the failure. */
  readonly isComparison?: boolean;
  /** It runs again because one of its runs was hidden. */
  readonly isRepeated?: boolean;
}

interface Runs {
  readonly of: NearbyPlan;
  all: number;
  passed: number;
  hidden: number;
}

export class HiddenNearby {
  /** The hidden runs of all plans. */
  count = 0;
  private readonly before: Rate | undefined;
  private readonly byPlan = new Map<string, Runs>();

  constructor(before: Rate | undefined) {
    this.before = before;
  }

  add(nearby: NearbyPlan, ending: 'passed' | 'hidden' | 'other'): void {
    if (nearby.isComparison) return;
    const key = planText(nearby.plan);
    const runs = this.byPlan.get(key) ?? { of: nearby, all: 0, passed: 0, hidden: 0 };
    this.byPlan.set(key, runs);
    runs.all++;
    if (ending !== 'other') runs[ending]++;
    if (ending === 'hidden') this.count++;
  }

  /** The plans that need another run. There are none once it is certain that the answer is no pass. */
  get repeated(): NearbyPlan[] {
    const { open, before } = this;
    const canPass = open.every(({ all, passed, hidden }) => rulesOutHidden(before, passed + RUNS_MAX - all, hidden));
    return canPass ? open.map(({ of }) => ({ ...of, isRepeated: true })) : [];
  }

  /** The words of a place whose hidden runs may be those with the bug. */
  get unchecked(): string | undefined {
    return this.open.map(({ of }) => of.neighbour?.words ?? 'faults of a changed plan')[0];
  }

  private get open(): Runs[] {
    return [...this.byPlan.values()].filter(({ passed, hidden }) => !rulesOutHidden(this.before, passed, hidden));
  }
}
