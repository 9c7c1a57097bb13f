/** The failures of all checks that ask a member for something. */
import type { Attempt } from '../../engine/histories/workloads/attempt.ts';
import type { Machine } from '../../sim/host/machine.ts';
import type { Attempts, Failure, Open } from './check.ts';

export const NO_FINAL_READ: Failure = {
  site: 'no-final-read',
  words: 'no node answered the final reads',
  unserved: 'reads',
  isAfterWrites: true,
};

export const NO_ANSWER: Failure = {
  site: 'node-does-not-answer',
  words: '{pending}; all faults have ended, and it is not listed under `passive`',
  unserved: 'node',
  isAfterWrites: true,
  mayBeExit: true,
};

export function unread(last: string, lacking?: readonly Attempt[]): Open {
  return { site: NO_FINAL_READ.site, args: { last }, ...(lacking && { lacking }) };
}

export function unanswered({ name }: Machine, pending: string, last = ''): Open {
  return { site: NO_ANSWER.site, args: { on: name, pending, ...(last && { last }) } };
}

/** Each proof of this item counts as an answer of its member, and under these further failures. */
export function answerCount(item: string, ...further: readonly Failure[]): Attempts['count'] {
  return (checks, member) => {
    for (const { site } of [NO_ANSWER, ...further]) checks.compared('member', site, { member, operation: item });
  };
}
