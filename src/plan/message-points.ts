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
  /** The like fault of a link, which a definition must have among its `faults`. */
  readonly allowedBy: string;
}

export const MESSAGE_FAULTS = {
  'reset-before': {
    words: 'a reset before it',
    kind: RESET_AT_SEND,
    params: { when: 'before' },
    allowedBy: 'net.reset',
  },
  'reset-after': { words: 'a reset after it', kind: RESET_AT_SEND, params: { when: 'after' }, allowedBy: 'net.reset' },
  hold: { words: 'a delay', kind: HOLD_AT_SEND, params: {}, allowedBy: 'net.clog' },
  loss: { words: 'a loss', kind: LOSS_AT_SEND, params: {}, allowedBy: 'net.degrade' },
} as const satisfies Record<string, MessageFaultRow>;

export type MessageFault = keyof typeof MESSAGE_FAULTS;

/** Whether this fault of a plan is a recorded hit of a message point. */
export const isAtSend = ({ kind }: Pick<FaultPlan, 'kind'>): boolean =>
  kind === RESET_AT_SEND || kind === HOLD_AT_SEND || kind === LOSS_AT_SEND;

export function messageFaultOf({ kind, params }: FaultPlan): MessageFault {
  if (kind === RESET_AT_SEND) return params['when'] === 'after' ? 'reset-after' : 'reset-before';
  return kind === HOLD_AT_SEND ? 'hold' : 'loss';
}

export const messageFaultsOf = (kinds: readonly string[]): MessageFault[] =>
  (Object.keys(MESSAGE_FAULTS) as MessageFault[]).filter((fault) => kinds.includes(MESSAGE_FAULTS[fault].allowedBy));

/** These hit all messages of a moment, whatever their sites. */
export const LATE_MESSAGES = 'net.late-messages';
export const BROKEN_CONNECTION = 'net.broken-connection';
export const FORGOTTEN_CONNECTIONS = 'net.forgotten-connections';

/** Each does to some connections or to one call what these faults together do to a whole link or disk. */
const MADE_OF: Readonly<Record<string, readonly string[]>> = {
  [LATE_MESSAGES]: ['net.clog', 'net.reset'],
  [BROKEN_CONNECTION]: ['net.clog', 'net.reset'],
  [FORGOTTEN_CONNECTIONS]: ['net.partition', 'net.reset'],
  'disk.stall-in-call': ['disk.stall'],
  // Whether the error is allowed depends on the call.
  'disk.late-error-in-call': ['disk.stall'],
};

/** Whether a definition with these `faults` allows this kind. */
export const isAllowed = (kind: string, faults: readonly string[]): boolean =>
  (MADE_OF[kind] ?? [kind]).every((each) => faults.includes(each));

export const messageKey = (site: string, fault: MessageFault): string => `${site} ${fault}`;

/** How often a run has hit each message point. It is empty if nothing has checked what those hits did. */
export function triedMessagesOf(run: JudgedFacts): [key: string, count: number][] {
  const hits = run.facts?.hitSends;
  return hits && countsAsTried(run) ? hits.map(({ point, count }) => [point, count]) : [];
}
