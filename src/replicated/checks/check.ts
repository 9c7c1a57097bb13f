/** What all checks of a cluster have in common. table.ts lists them. */
import type { Attempt } from '../../engine/histories/workloads/attempt.ts';
import type { FailureTraits } from '../../engine/narrator.ts';
import type { CheckLog } from '../../plan/facts/check-log.ts';
import type { FindingFacts } from '../../plan/finding-facts.ts';
import type { Excuse } from '../../plan/read-back.ts';
import type { Machine } from '../../sim/host/machine.ts';
import type { Definition } from '../../system/definition/definition.ts';

/** A finding of a check. Its property is INV-RECOVERS. */
export interface Failure extends FailureTraits {
  /** Users accept failures and switch them off by this name, so it must never change. */
  readonly site: string;
  /** Its sentence, in which `{name}` stands for that argument. Without one, the run only becomes inconclusive. */
  readonly words?: string;
  /** The key of the config that turns it on or off. Under `properties` and `allow` the config names its site. */
  readonly switch?: 'properties' | 'allow' | 'healQuorum' | `promises.${PromiseKey}`;
  /** Which requests have failed. The explanation quotes their errors. */
  readonly unserved?: 'cluster' | 'node' | 'reads';
  /** Its explanation does not blame a node for being a few commits behind. */
  readonly ignoresLag?: boolean;
}

export type PromiseKey = keyof NonNullable<Definition<unknown>['promises']>;

export interface Check {
  /** What it demands, for the reference. */
  readonly meaning: string;
  /** A run leaves the check out if the config has switched all of these off. */
  readonly failures: readonly Failure[];
}

/** When the checks of each member are made, with the words of the reference. */
export const CHECK_MOMENTS = {
  recovery: 'between faults',
  'after-restart': 'before the first write after the last restart',
  end: 'at the end',
  last: 'after all other checks',
} as const;

export type CheckMoment = keyof typeof CHECK_MOMENTS;

/** A check that a node has not passed yet, with the finding that it becomes when its time is over. */
export interface Open {
  readonly site: string;
  readonly args: FindingFacts;
  /** Answers that lack something. They then count as final, so that the checker can name what is lost. */
  readonly lacking?: readonly Attempt[];
}

export type CheckResult = 'proved' | Excuse | Open;
export type CheckResults = Map<Machine, CheckResult>;

export const isOpen = (outcome: CheckResult | undefined): outcome is Open => typeof outcome === 'object';

/** A check of each member that has begun. src/replicated/run/final-checks.ts repeats its attempts. */
export interface Attempts {
  /** What it proves, such as `data`. */
  readonly item: string;
  readonly nodes: readonly Machine[];
  /** How much longer than the system's `timeoutMs` it may take. */
  readonly extraMs?: number;
  /** Whether an excused node gets one attempt too, because it must not give a wrong answer. */
  readonly triesExcused?: boolean;
  /** Where that can be seen without a request: whether another attempt would succeed now. */
  isMet?(): boolean;
  /** Tries once more, and returns an outcome for each of these nodes. With `isLast` their time is over. */
  attempt(open: readonly Machine[], isLast: boolean): CheckResults;
  /** Counts a proof under each site at which the check could have failed. */
  count(checks: CheckLog, member: string): void;
}

export function forEach(nodes: readonly Machine[], outcomeOf: (node: Machine) => CheckResult): CheckResults {
  return new Map(nodes.map((node) => [node, outcomeOf(node)]));
}

export function markFinal(answers: readonly Attempt[]): void {
  for (const answer of answers) answer.isFinal = true;
}
