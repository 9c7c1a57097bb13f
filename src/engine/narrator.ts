import type { RunPlan } from '../plan/plan.ts';
import type { Finding } from '../plan/result.ts';
import type { OperationEvent } from '../sim/events.ts';
import { RECORD, type TraceRecord } from '../sim/trace.ts';
import type { World } from '../sim/world.ts';
import type { Blame, Chain } from './chain.ts';

/** A system's own words for the explanation of a failure. `src/report/explain` adds faults, commands and alerts, and chooses. */
export interface Narrator {
  /** Whatever may belong into the explanation. It may be far more than fits. */
  moments(run: FailedRun): readonly Moment[];
  /**
   * A sentence for each check (`site`) that says more than the meaning of its property. `{name}` is replaced by that
   * argument of the finding, and `{@name}` by the name of the host with that number.
   */
  readonly violations?: Readonly<Record<string, string>>;
  traitsOf?(finding: Finding): FailureTraits | undefined;
  /** The safeguards that are off in this run and may matter to the property, each with its consequence. */
  weaknesses?(plan: RunPlan, failedProperty: string): readonly string[];
  /** The operations of clients that contradict each other, in the order of their numbers in the steps. */
  contradiction?(run: FailedRun): readonly OperationEvent[];
  /** For a cluster: what leads to the first symptom. It takes the place of the choice among the `moments`. */
  chain?(run: FailedRun, moments: readonly Moment[]): Chain | undefined;
  /** For a cluster whose nodes can be read one by one: when to read them next, after the `probes` so far. */
  nextProbeUs?(run: FailedRun): number | undefined;
  /** Its servers keep copies of one log and elect a leader, so views call them replicas and show their terms. */
  readonly isReplicated?: true;
  /** The text of a file that the `source` of a moment on this host names. */
  source?(host: number, file: string): string | undefined;
}

/** What the explanation needs to know about the check that has failed. */
export interface FailureTraits {
  /** The clients stop writing for this check, which is no outage. */
  readonly isAfterWrites?: true;
  /** The node that it names may be down. The steps then end at its exit. */
  readonly mayBeExit?: true;
}

/** A recorded run up to its failure. */
export interface FailedRun {
  readonly plan: RunPlan;
  readonly finding: Finding;
  readonly traits?: FailureTraits | undefined;
  readonly records: readonly TraceRecord[];
  /** The log records of similar runs that passed, where some were made. */
  readonly passing?: readonly (readonly TraceRecord[])[] | undefined;
  /** The losses without which a further run has failed in the same way. */
  readonly harmless?: readonly LostFile[] | undefined;
  /** The labels of the faults without which a further run has not failed so. */
  readonly needed?: ReadonlySet<string> | undefined;
  nameOf(host: number): string;
  readonly probes?: readonly Probe[] | undefined;
}

/** What the nodes held at one moment of a run, as a repetition of that run has read it. */
export interface Probe {
  readonly atUs: number;
  readonly copies: readonly NodeCopy[];
}

export interface NodeCopy {
  readonly host: number;
  /** Copies with the same position must have the same items. */
  readonly position: number;
  readonly items: readonly (readonly [name: string, value: string])[];
}

/** The unsynced changes to a kind of file that power losses undo from a time on. */
export interface LostFile {
  readonly kind: string;
  readonly fromUs: number;
}

/** Something that happened, and may become a step of the explanation. */
export interface Moment {
  /** The position of its record in {@link FailedRun.records}. */
  readonly place: number;
  /** Its time, where it has no record of its own and only follows that one. */
  readonly atUs?: number;
  readonly host: number;
  /** A `defect` is a known flaw that acted, and a `wait` is something that never finished. */
  readonly kind: 'fault' | 'command' | 'alert' | 'check' | 'event' | 'defect' | 'wait';
  /** Without the name of the host. */
  readonly text: string;
  /** 1 for routine, 5 for what an engineer would point at, 10 for what is certainly part of the cause. */
  readonly weight: number;
  /** Moments with the same topic are repeats of each other. By default it is the text without its numbers. */
  readonly topic?: string;
  readonly details?: readonly string[];
  /** As in the links of a chain. */
  readonly blame?: Blame;
  /** Who acts, where that is no host. */
  readonly actor?: string;
  /** Of one of the operations that contradict each other. */
  readonly operation?: Pick<OperationEvent, 'number' | 'node'>;
  /** File and line in the user's code. */
  readonly source?: string;
  /** The failure is a fact from here on, although a check may notice it only later. */
  readonly isDecisive?: boolean;
  /** The headline has its `cause` only if the failure goes away in a run that is spared this loss. */
  readonly loss?: LostFile;
  /** How the headline refers to it after the word "after". */
  readonly cause?: string;
}

/** Records of this kind whose text matches become moments. Without `text`, the record's own words are kept. */
export type Wording = readonly [kind: 'log' | 'mark' | 'note', pattern: RegExp, weight: number, text?: string];

/** The moments that a table of wordings finds. The first row that matches counts, and a weight of 0 drops the record. */
export function worded(records: readonly TraceRecord[], wordings: readonly Wording[]): Moment[] {
  const moments: Moment[] = [];
  for (const [place, { kind, host, text }] of records.entries()) {
    if (kind !== RECORD.log && kind !== RECORD.mark && kind !== RECORD.note) continue;
    const said = kind === RECORD.log ? text.slice(text.indexOf(': ') + 2) : text;
    const [, pattern, weight = 0, words] = wordings.find((row) => RECORD[row[0]] === kind && row[1].test(said)) ?? [];
    if (pattern === undefined || weight === 0) continue;
    const sentence = words === undefined ? `logs "${said}"` : said.replace(pattern, words);
    moments.push({ place, host, kind: 'event', text: sentence, weight });
  }
  return moments;
}

/** The place of the restart at the end of a run, or -1. */
export const lastRestartIn = ({ records }: Pick<FailedRun, 'records'>): number =>
  records.findIndex(({ event }) => event?.type === 'last-restart');

const NOTE_HEADS = { phase: 'check', healing: 'check', rule: 'rule', node: 'node' } as const;

/** Leaves a note in a recorded trace. Notes are no part of the hash. */
export function leaveNote({ trace, nowUs }: World, type: keyof typeof NOTE_HEADS, words: string, host = -1): void {
  trace.note(nowUs, host, `${NOTE_HEADS[type]}: ${words}`, { type, words });
}
