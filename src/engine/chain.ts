/** The shortest story of a cluster's failure, before `src/report/explain/brief.ts` adds the faults and cuts it to size. */
import type { CodeStack } from '../sim/events.ts';

/** Where there are too many steps, those of the lower ranks stay. Within a rank, those that are listed first do. */
export const RANK = { symptom: 0, evidence: 1, context: 2, detail: 3 } as const;

export interface Link {
  readonly atUs: number;
  /** Orders the links of one instant. */
  readonly place: number;
  readonly host: number;
  readonly text: string;
  readonly rank: number;
  /** A few words on what is remarkable about it. */
  readonly mark?: string | undefined;
  readonly stack?: CodeStack | undefined;
  /** The frame of the stack that is shown. */
  readonly frame?: CodeStack[number] | undefined;
  /** The fault that has last hit this host belongs to the story. */
  readonly afterFaultOn?: number | undefined;
  /** So does the fault that next stops its own host. */
  readonly beforeStop?: boolean;
  /** Its text is never cut. */
  readonly isWhole?: boolean;
}

/** The moment from which a node was wrong, which may lie long before the symptom. */
export interface FirstWrong {
  /**
   * What the node did last before its data first differed: it restarted, took a `snapshot` from a peer, cut its log, or
   * wrote entries. With `unknown` the run shows none of these. The other two kinds are numbers that a restart has lowered.
   */
  readonly kind: 'restart' | 'snapshot' | 'truncation' | 'write' | 'unknown' | 'lowered-term' | 'lowered-commit';
  readonly node: string;
  readonly atUs: number;
  /** The function, and its file and line. */
  readonly place?: CodeStack[number];
}

export interface Chain {
  /** In the place of the sentence of the finding. */
  readonly symptom?: string | undefined;
  /** Sentences that this one run proves, the most important one first. */
  readonly facts: readonly string[];
  /** What to change in the config if the failure is a false alarm. It comes before the facts, so that no screen cuts it. */
  readonly hint?: string;
  readonly links: readonly Link[];
  /** The last step. Later links are left out. */
  readonly end: Link;
  /** Faults that were over by this time, or that hit none of these hosts, are bystanders. */
  readonly sinceUs: number;
  readonly hosts: readonly number[];
  /** A node has failed on its own files, so neither its peers nor the network have a part in it. */
  readonly isLocal?: boolean;
  readonly firstWrong?: FirstWrong;
}
