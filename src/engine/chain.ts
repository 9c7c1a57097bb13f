/** The shortest story of a cluster's failure, before `src/report/explain/brief.ts` adds the faults and cuts it to size. */
import type { StepName } from '../plan/acts.ts';
import type { CodeStack, LogsAround, OperationEvent } from '../sim/events.ts';
import type { Placed } from './recorded-events.ts';

/** Where there are too many steps, those of the lower ranks stay. Within a rank, those that are listed first do. */
export const RANK = {
  symptom: 0,
  evidence: 1,
  context: 2,
  detail: 3,
  /** Never a step. Like any link without room, it is a line in the details of the step before it. */
  aside: 4,
} as const;

/** A suspicion that a failed call or a missing sync has caused the failure. It is shown only with evidence from the run. */
export interface Blame {
  /** The words of the arrow, and the sentences that say more. */
  readonly mark?: string | undefined;
  readonly facts?: readonly string[];
  /** The file that was harmed, and the values of the workload that the call was to store. */
  readonly path?: string;
  readonly values?: readonly string[];
  /** It is about an error that the node has gone on with. */
  readonly isError?: true;
}

declare const RECORDED: unique symbol;

/** Only {@link linkTo} makes one, so that each step rests on one recorded event, and has the host and the time of that event. */
export interface Link {
  readonly [RECORDED]: true;
  readonly atUs: number;
  /** Orders the links of one instant. */
  readonly place: number;
  readonly host: number;
  readonly text: string;
  readonly rank: number;
  /** A few words on what is remarkable about it. They only state what happened, and anything more is a `blame`. */
  readonly mark?: string | undefined;
  readonly blame?: Blame | undefined;
  /** Lines for the views that have room for more than its text. */
  readonly details?: readonly string[] | undefined;
  /** Of one of the operations that contradict each other. */
  readonly operation?: Pick<OperationEvent, 'number' | 'node'> | undefined;
  readonly stack?: CodeStack | undefined;
  /** The frame of the stack that is shown. */
  readonly frame?: CodeStack[number] | undefined;
  /** The fault that has last hit this host belongs to the story. */
  readonly afterFaultOn?: number | undefined;
  /** So does the fault that next stops its own host. */
  readonly beforeStop?: boolean;
  /** Of a client's request that has gone wrong. The fault that it has met on these hosts belongs to the story. */
  readonly request?: { readonly hosts: readonly number[]; readonly sentUs: number } | undefined;
  /** Its text is never cut. */
  readonly isWhole?: boolean;
}

export function linkTo({ atUs, place, host }: Placed<object>, text: string, rank: number): Link {
  return { atUs, place, host, text, rank } as Link;
}

/** The moment from which a node was wrong, which may lie long before the symptom. */
export interface FirstWrong {
  /**
   * What the node did last before its data first differed: it restarted, stored a `snapshot` that may be a peer's, cut its log, or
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
  /** A sentence that dates the first symptom, with which the headline begins. */
  readonly opening?: string | undefined;
  /** Sentences that this one run proves, the most important one first. */
  readonly facts: readonly string[];
  /** What to change in the config if the failure is a false alarm. It comes before the facts, so that no screen cuts it. With '', the run speaks against the finding's hint. */
  readonly hint?: string;
  /** A sentence about the functions that have reported the wrong state. It follows the facts, however many those are. */
  readonly reportedIn?: string | undefined;
  readonly links: readonly Link[];
  /** The last step. Later links are left out. */
  readonly end: Link;
  /** The time from which the failure was there, if that is before the last step. */
  readonly failedUs?: number;
  /** Faults that were over by this time, or that hit none of these hosts, are bystanders. */
  readonly sinceUs: number;
  readonly hosts: readonly number[];
  /** A node has failed on its own files, so neither its peers nor the network have a part in it. */
  readonly isLocal?: boolean;
  readonly firstWrong?: FirstWrong;
  /** The places of the requests for actions that belong to the story, also if they are long over. */
  readonly actions?: readonly number[];
  /** The node that has answered as the leader although another had been elected. A lease may have let it, so its clock counts. */
  readonly deposed?: number | undefined;
  /** Of a broken rule of the log. */
  readonly logs?: LogsAround | undefined;
  /** The requests to an outside host that have to do with the failure, a line each. */
  readonly objects?: readonly string[] | undefined;
  /** Those of them that a fault has hit, with the kind of that fault. */
  readonly hitRequests?: readonly { readonly kind: string; readonly atUs: number }[];
  readonly cause?: Cause | undefined;
  /** The acknowledged value that the failure lacks, because too few disks had it. */
  readonly lostValue?: string | undefined;
  /** Of a node that has ended without a word: its status, and the failed call on which it has given up. */
  readonly silentEnd?: string | undefined;
  /** The files on which a node has failed. */
  readonly failedFiles?: readonly string[];
}

/** What failures of one bug have in common, in words that leave out times, values and nodes. */
export interface Cause {
  /** The first wrong thing, and the fault at a call that has led to it. */
  readonly beginning?: string;
  /** That fault is an error of the disk. Otherwise failures that look alike count as one, by the hash in `symptom`. */
  readonly isDiskError?: true;
  readonly symptom?: string;
  /** The last words and the stack of a node that has crashed or stopped. */
  readonly exit?: string;
  readonly stack?: string;
  /** Of a broken rule. */
  readonly step?: StepName;
}
