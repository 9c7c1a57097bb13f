import type { Us } from '../sim/time.ts';
import type { WithFacts } from './facts/facts.ts';
import type { Args } from './finding-facts.ts';
import { isFormerArg } from './former-names/findings.ts';
import type { RunPlan } from './plan.ts';

/** A property's code and arguments; the words live in `report`. `site` is a literal of the source (R23). */
export interface Finding {
  readonly property: string;
  readonly site: string;
  readonly atUs: Us;
  readonly args: Args;
}

/** These only serve to match a finding of a workload with accepted failures. */
const UNSHOWN_ARGS: readonly string[] = [
  'conditions',
  'earlierEvents',
  'hookStack',
  'acts',
  'entered',
  'alsoEntered',
  'messageStack',
  'diskErrors',
  'needs',
  'causes',
  'acrossLastKill',
  'files',
];
/** The same for a crash, an exit or a stall. */
const UNSHOWN_ORIGIN: readonly string[] = [
  'crashStack',
  'callLines',
  'reporterStack',
  'access',
  'accessStack',
  'earlierAccess',
  'earlierStack',
  'crashLine',
  'linesAround',
  'lastWords',
];

const NEVER_SHOWN: readonly string[] = ['keyDigests', 'signs', 'signDigests'];

export function shownArgs(args: Args): [name: string, value: number | string][] {
  const unshown = 'circumstance' in args || 'earlierEvents' in args ? UNSHOWN_ARGS : UNSHOWN_ORIGIN;
  return Object.entries(args).filter(([name]) => ![...unshown, ...NEVER_SHOWN].includes(name) && !isFormerArg(name));
}

/** Why a run proved nothing. */
export const INCONCLUSIVE_REASONS = [
  'vacuous',
  'undecided',
  'excused',
  'out-of-budget',
  'out-of-model',
  'crashed',
  'hung',
] as const;
export type InconclusiveReason = (typeof INCONCLUSIVE_REASONS)[number];

/** A run that gave no result, or ran out of its modelled memory. It is counted apart, and the command ends with 70. */
export function isLost({ reason }: { readonly reason: string }): boolean {
  return reason === 'crashed' || reason === 'hung';
}

export type Verdict = 'passed' | 'failed' | 'inconclusive';

/** One missing copy of an op, named by the injected fault that damaged it (R11). */
export interface Certificate {
  readonly op: number;
  readonly host: number;
  readonly ledgerIndex: number;
  readonly label: string;
}

export interface CommandRecord {
  readonly step: string;
  readonly on: string;
  readonly script: string;
  readonly startedUs: Us;
  readonly endedUs: Us;
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
  readonly asExpected: boolean;
}

export interface AlertRecord {
  readonly id: string;
  readonly name: string;
  readonly severity: string;
  readonly labels: string;
  readonly pendingUs: Us;
  readonly firingUs: Us;
  /** -1 while it still fires. */
  readonly resolvedUs: Us;
}

/** What the clients of a workload have seen of an incident. */
export interface ServiceTimes {
  /** The longest time without an acknowledged write, from the first fault on. */
  readonly outageUs: Us;
  /** When that time began. Missing in documents of former releases. */
  readonly outageFromUs?: Us;
  /** The longest time from the end of a fault to a healthy cluster; -1 if it did not recover by itself. */
  readonly recoveryUs: Us;
}

/** What `run` needs, beside the alerts and commands, to tell how a scenario went. */
export interface Course {
  /** The faults that took effect, in that order. */
  readonly faults: readonly { readonly kind: string; readonly atUs: Us; readonly hosts: readonly number[] }[];
  /** The moment from which the time to recovery counts. */
  readonly beganUs: Us;
  /** The ids of the properties that watched the run. */
  readonly checked: readonly string[];
  readonly service?: ServiceTimes;
}

/** Everything that a run says of itself. Wall time is added outside. */
export interface RunResult extends WithFacts {
  readonly plan: RunPlan;
  readonly verdict: Verdict;
  readonly reason: InconclusiveReason | '';
  /** First failed property, in the order in which the properties judged; empty when none failed. */
  readonly property: string;
  readonly findings: readonly Finding[];
  readonly traceHash: string;
  readonly traceCheckpoints: readonly number[];
  /** Deliveries, disk completions and timers that fired while armed (R29). */
  readonly events: number;
  readonly virtualUs: Us;
  readonly acknowledged: number;
  readonly committed: number;
  /** Marks reached, sorted by name, with counts. */
  readonly reached: readonly (readonly [string, number])[];
  /** Coverage features (R25), distinct and ascending, where they were asked for. */
  readonly coverage?: readonly number[];
  readonly faultsFired: readonly string[];
  readonly faultsSuppressed: readonly string[];
  readonly alerts: readonly AlertRecord[];
  readonly commands: readonly CommandRecord[];
  /** Of a passed scenario of a user's system: the lines that failed and what the run assumed, in sentences. */
  readonly restsOn?: readonly string[];
  /** Only a run of a scenario has it. */
  readonly course?: Course;
  readonly certificates: readonly Certificate[];
  /** Virtual time from the first alert (or first fault) to recovery; -1: not recovered or not applicable. */
  readonly alertToRecoveryUs: Us;
  /** Of a scenario: when the first fault took effect; absent where none did. */
  readonly firstFaultUs?: Us;
  /** What did not converge, in one line; empty when all did. */
  readonly pending: string;
  /** A program has passed a limit of the simulation, which `pending` names. */
  readonly isGivenUp?: true;
  /** Of a failed run: why it would be inconclusive without its failure. Accepting the failure does not settle that. */
  readonly leftOpen?: { readonly reason: InconclusiveReason; readonly pending: string };
}
