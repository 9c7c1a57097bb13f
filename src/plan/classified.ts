/** What control runs have shown about a literal variant, and what a safe variant consists of (docs/guides/verdicts.md). */

/** The classes of a failing literal variant, the most serious first. */
export const CLASSES = [
  'harmful',
  'harmful with a second fault',
  'product defect',
  'misleading',
  'ineffective',
] as const;

/** `unclassified`: a control run that the class depends on gave no result. */
export type FindingClass = (typeof CLASSES)[number] | 'unclassified';

/** One run of the literal variant with one thing changed. */
export interface Control {
  readonly change:
    | 'without steps'
    | 'without faults'
    | 'with guards'
    | 'with corrected alerts'
    | 'with corrected steps'
    | 'to the end'
    | 'to the end without steps';
  /** The steps, faults or guards that were changed. Empty where the variant has none, so that nothing had to run. */
  readonly names: readonly string[];
  /** Whether the property still fails. `unknown`: the run was lost, or ended before the time of the failure. */
  readonly outcome: 'fails' | 'holds' | 'unknown';
  /** What the failure says is still wrong, where it says so; else ''. */
  readonly state: string;
  /** The other properties that failed in that run. */
  readonly others: readonly string[];
}

export interface Classified {
  readonly class: FindingClass;
  /** The seed of the literal run and of all its controls. */
  readonly seed: number;
  readonly property: string;
  /** The check of that property that failed, and what it says is still wrong (or ''). */
  readonly site: string;
  readonly state: string;
  /** The step that the finding itself names: one that did not end as expected, or a check that was wrong. */
  readonly at: string;
  /** The steps without which the property holds. */
  readonly steps: readonly string[];
  /** The faults beyond the incident without which the property holds. */
  readonly faults: readonly string[];
  /** The guards with which the property holds. */
  readonly guards: readonly string[];
  /** Other properties that the steps break, where this one also fails without them. Missing if there are none. */
  readonly worse?: readonly string[];
  readonly controls: readonly Control[];
}

/** Only a `finding` says something about the document. */
export const STANDINGS = ['finding', 'what-if', 'operator-error'] as const;
export type Standing = (typeof STANDINGS)[number];

export interface Judgement {
  readonly standing: Standing;
  /** Why it is no finding, in sentences. Empty for a finding. */
  readonly reasons: readonly string[];
}

/** What a scenario tells the author of its document. */
export interface Advice {
  readonly happens?: string | undefined;
  readonly correction?: string | undefined;
  readonly cites?: readonly string[] | undefined;
}

/** A literal variant as `run` and the reports show it. */
export interface LiteralFinding extends Classified, Judgement, Advice {
  readonly title: string;
  readonly severity: string;
  /** Variants of one system that have the same instruction count once. */
  readonly instruction: string;
}

/** A safe variant. */
export interface Procedure {
  /** `own`: the scenario of a user's system has steps of its own, which no document is known to have. */
  readonly follows: 'text' | 'correction' | 'own';
  /** `mend`: at least one step only tells the simulator to end a fault. `none`: there is no repair step. */
  readonly repair: 'commands' | 'mend' | 'none';
}
