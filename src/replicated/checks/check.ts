/** The types of the checks that each node must pass at the end of a run. */
import { type Attempt, nameOf, type WorkloadInput } from '../../engine/histories/workloads/attempt.ts';
import type { FindingFacts } from '../../plan/finding-facts.ts';
import type { Excuse } from '../../plan/read-back.ts';
import type { Machine } from '../../sim/host/machine.ts';
import { allowHint } from './switches.ts';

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

/** The check of one item, such as the data or the dump. */
export interface Check {
  readonly item: 'state' | 'voters' | 'data' | 'dump' | 'watch' | 'leases' | 'process' | 'writes' | 'place';
  readonly nodes: readonly Machine[];
  /** How much longer than the system's `timeoutMs` it may take. */
  readonly extraMs?: number;
  /** Whether an excused node gets one attempt too, because it must not give a wrong answer. */
  readonly triesExcused?: boolean;
  /** Where that can be seen without a request: whether another attempt would succeed now. */
  isMet?(): boolean;
  /** Tries once more, and returns an outcome for each of these nodes. With `isLast` their time is over. */
  attempt(open: readonly Machine[], isLast: boolean): CheckResults;
}

export function markFinal(answers: readonly Attempt[]): void {
  for (const answer of answers) answer.isFinal = true;
}

export function unread(last: string, lacking?: readonly Attempt[]): Open {
  return { site: 'no-final-read', args: { last }, ...(lacking && { lacking }) };
}

/** What a member does wrong that has not returned its data, while another one has. */
export const UNHEARD = 'answers no client';
export const REFUSING = 'serves no client, although other nodes do';

export const noWrite = (last: string): string => `no write is acknowledged: ${last}`;

export function unanswered({ name }: Machine, pending: string, last = ''): Open {
  return { site: 'node-does-not-answer', args: { on: name, pending, ...(last && { last }) } };
}

export const STALLED_WRITE = 'operation-makes-no-progress';

export function stalledWrite(input: WorkloadInput, last: string): Open {
  const where = 'partition' in input ? ` in partition ${input.partition}` : '';
  return {
    site: STALLED_WRITE,
    args: { pending: `no node acknowledges the operation ${nameOf(input)}${where}`, last },
  };
}

export const REJECTS_WRITES = 'node rejects writes';

export function rejectsWrites({ name }: Pick<Machine, 'name'>, input: WorkloadInput, last: string): Open {
  const pending = `${name} fails the operation ${nameOf(input)}`;
  return { site: REJECTS_WRITES, args: { on: name, pending, last, ...allowHint(REJECTS_WRITES) } };
}
