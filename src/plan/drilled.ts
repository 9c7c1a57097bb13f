/** What `firedrill drill` has found out about a procedure (docs/guides/drill.md). */

/** The ways in which a drill varies a step. Each completes "dangerous when ...". */
export type Mistake =
  | 'skipped'
  | 'hurried'
  | 'partly skipped'
  | 'repeated'
  | 'late'
  | 'reordered'
  | 'interrupted'
  | 'misdirected'
  | 'a fault comes first'
  | 'a fault ends first';

/** The smallest plan found that fails with the mistake and does not fail by that property without it. */
interface Counterexample {
  readonly seed: number;
  /** Labels of its faults. */
  readonly faults: readonly string[];
  readonly steps: readonly { readonly id: string; readonly on: string; readonly script: string }[];
  /** False where the budget ended before every step and fault had been tried for removal. */
  readonly isSmallest: boolean;
  /** Null where it could not be written. */
  readonly bundle: string | null;
}

export interface Danger {
  readonly mistake: Mistake;
  /** The variation in words, such as "on node3 instead of node2". */
  readonly how: string;
  readonly property: string;
  /** True: the property holds even if the operator does nothing at all. False: the system only fails to recover. */
  readonly harm: boolean;
  /** A later step that did not end as expected, and that the operator had to ignore; else ''. */
  readonly noticedBy: string;
  readonly counterexample: Counterexample;
}

export interface DrilledStep {
  readonly id: string;
  readonly script: string;
  readonly role: 'necessary' | 'protective' | 'no effect seen' | 'not tried';
  /** Of a necessary or protective step: the property that fails without it. */
  readonly property: string;
  /** Of a protective step: the faults that it protects against. */
  readonly against: readonly string[];
  /** Runs that varied this step, and how many of them left it out. */
  readonly runs: number;
  readonly runsWithout: number;
  readonly dangers: readonly Danger[];
}

export interface Drill {
  readonly scenario: string;
  readonly system: string;
  readonly title: string;
  /** Seeds on which the unchanged procedure passed and was then varied. */
  readonly seeds: readonly number[];
  readonly runs: number;
  /** False where the budget ended before all variations of all seeds had run. */
  readonly isComplete: boolean;
  /** Why the drill stopped early, where the unchanged procedure did not pass; else ''. */
  readonly problem: string;
  /** Variations that firedrill itself could not run, in words. They say nothing about the procedure. */
  readonly lost: readonly string[];
  readonly steps: readonly DrilledStep[];
}
