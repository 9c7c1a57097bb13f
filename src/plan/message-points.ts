/**
 * A message point is the site of a send together with one fault that can hit there. Its hits are written into plans like
 * those of crash points, and its sites are in the same list of a run's facts, so shrinking and retests treat both alike.
 */
import type { FaultPlan } from './plan.ts';
import { countsAsTried, type JudgedFacts } from './tried.ts';

export const RESET_AT_SEND = 'net.reset-at-send';
export const HOLD_AT_SEND = 'net.hold-at-send';
export const LOSS_AT_SEND = 'net.loss-at-send';

interface MessageFaultRow extends Pick<FaultPlan, 'kind' | 'params'> {
  readonly words: string;
}

export const MESSAGE_FAULTS = {
  'reset-before': { words: 'a reset before it', kind: RESET_AT_SEND, params: { when: 'before' } },
  'reset-after': { words: 'a reset after it', kind: RESET_AT_SEND, params: { when: 'after' } },
  hold: { words: 'a delay', kind: HOLD_AT_SEND, params: {} },
  loss: { words: 'a loss', kind: LOSS_AT_SEND, params: {} },
} as const satisfies Record<string, MessageFaultRow>;

export type MessageFault = keyof typeof MESSAGE_FAULTS;

/** Whether this fault of a plan is a recorded hit of a message point. */
export const isAtSend = ({ kind }: Pick<FaultPlan, 'kind'>): boolean =>
  kind === RESET_AT_SEND || kind === HOLD_AT_SEND || kind === LOSS_AT_SEND;

export function messageFaultOf({ kind, params }: FaultPlan): MessageFault {
  if (kind === RESET_AT_SEND) return params['when'] === 'after' ? 'reset-after' : 'reset-before';
  return kind === HOLD_AT_SEND ? 'hold' : 'loss';
}

/** `kinds` are all that a config allows, also those that it does not list. */
export const messageFaultsOf = (kinds: readonly string[]): MessageFault[] =>
  (Object.keys(MESSAGE_FAULTS) as MessageFault[]).filter((fault) => kinds.includes(MESSAGE_FAULTS[fault].kind));

/** These hit all messages of a moment, whatever their sites. */
export const LATE_MESSAGES = 'net.late-messages';
export const BROKEN_CONNECTION = 'net.broken-connection';
export const FORGOTTEN_CONNECTIONS = 'net.forgotten-connections';

export const messageKey = (site: string, fault: MessageFault): string => `${site} ${fault}`;

/** How often a run has hit each message point. It is empty if nothing has checked what those hits did. */
export function triedMessagesOf(run: JudgedFacts): [key: string, count: number][] {
  const hits = run.facts?.hitSends;
  return hits && countsAsTried(run) ? hits.map(({ point, count }) => [point, count]) : [];
}
