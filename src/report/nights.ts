/** What a span of nights has shown together. A night is one campaign of the database, and has the number of that campaign. */

export interface Nights {
  /** The oldest come first. */
  readonly rows: readonly NightRow[];
  readonly failures: readonly FailureHistory[];
  /** About the search time of one step of `growth`. That is an hour, unless the nights are very short or very many. */
  readonly stepMs: number;
  /** What the runs of each step were the first to reach. Each night is divided into equal steps, which follow one another. */
  readonly growth: readonly (Found & Pick<NightRow, 'searchMs'>)[];
  readonly outlook: Outlook;
}

/** What no earlier run of any stored night had reached. */
export interface Found {
  /** Crash points, message points, pairs of faults and coverage points. */
  readonly targets: number;
  /** The call stacks of file calls and sends, the functions of rare steps, and the branches of Node programs. */
  readonly code: number;
}

export interface NightRow extends Found {
  readonly campaign: number;
  /** As ISO 8601. */
  readonly startedAt: string;
  readonly commit: string;
  readonly runs: number;
  /** The time of its runs, added up over all workers. It is 0 if they are no longer stored. */
  readonly searchMs: number;
  /** It has kept only the first runs of its new failures, so it counts for no rate. */
  readonly isPruned: boolean;
}

export interface FailureHistory {
  readonly signature: string;
  /** Tells the crashes of one signature apart. */
  readonly function?: string;
  /** Each stored night that had it, also before the span, with its number of runs. */
  readonly seen: readonly { readonly campaign: number; readonly runs: number }[];
  readonly first: NightName;
  readonly last: NightName;
  /** The runs with it, and all runs of its scenarios, from its first night to its last. */
  readonly rate: { readonly failed: number; readonly runs: number };
  readonly isAccepted: boolean;
  /** Absent if there is no night before its first one, or after its last one. */
  readonly before?: Absence;
  readonly after?: Absence;
}

export type NightName = Pick<NightRow, 'campaign' | 'startedAt' | 'commit'>;

/** The nights before a failure's first one, or after its last one. */
export interface Absence {
  /** The one of them that is next to the failure's own nights. */
  readonly nearest: NightName;
  /** Their passed runs. A run that has failed in another way may have hidden it. */
  readonly passed: number;
  /** At its rate, the failure would hardly have been missing from so many runs and nights. */
  readonly isTelling: boolean;
}

/** The last third of the latest nights shows what more time would bring. What a new commit brings mostly comes early. */
export interface Outlook extends Found {
  /** `unknown`: those runs are too few, or count no targets. */
  readonly answer: 'yes' | 'hardly' | 'unknown';
  readonly nights: number;
  readonly runs: number;
  /** The failures that those runs were the first to have. */
  readonly failures: number;
  /** The targets of all stored nights. */
  readonly allTargets: number;
}

export interface WordTable {
  readonly heads: string[];
  readonly rows: readonly string[][];
}

/** What the summary and the page say of a span. */
export interface NightWords {
  readonly title: string;
  readonly outlook: string;
  readonly failures: WordTable;
  readonly nights: WordTable;
  readonly terms: string;
}
