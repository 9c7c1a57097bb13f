/** The parameters with which a round becomes a part of the walk through memberships, and their words. */
import type { FaultPlan } from './plan.ts';

export const CHANGES = ['remove', 'add', 'transfer'] as const;

/** What a change can meet. */
export const TROUBLES = {
  nothing: '',
  fault: 'as a node fails',
  'crash-points': 'while the nodes fail at file calls',
  'late-return': 'while a member is killed at a sync, and stays away until an election',
  'power-loss': 'just before all nodes lose power',
  'absent-node': 'while that node is away',
  'early-transfer': 'while that node is away, which is asked to lead as soon as it is back',
  'absent-peer': 'while another member is away',
  election: 'as the leader is lost',
  'slow-leader': 'while the answers to the leader are late',
  'stranded-leader': 'by a leader that is cut off before it is done',
  minority: 'by a leader that has just lost its quorum',
  restarts: 'before followers restart, one at a time',
  'interrupted-vote': 'before a voter is killed in an election, and then asked by an outdated former leader',
} as const;

export type Trouble = keyof typeof TROUBLES;

export const STEPS_MAX = 4;

export interface WalkParams {
  /** The first step. `add` also stands for a promotion. If no such step is legal, the round takes another. */
  readonly change: (typeof CHANGES)[number] | 'none';
  /** The round first brings the cluster to so many voters, without faults. With 0 it begins with those that it finds. */
  readonly fromVoters: number;
  readonly meets: Trouble;
  /** Any legal steps follow the first. With `overlap` they do not wait for the end of the one before. */
  readonly steps: number;
  readonly ifBusy: 'wait' | 'overlap';
  /** With `interrupted-vote` and `late-return`, the node is killed before this sync. */
  readonly nth?: number;
}

export const isOfWalk = ({ change = 'none' }: FaultPlan['params']): boolean => change !== 'none';

/** `who` are the words for the node that a removal concerns. */
export function changeStory(params: FaultPlan['params'], who: string): string {
  const { change, fromVoters = 0, meets = 'nothing', steps = 1, ifBusy } = params as Partial<WalkParams>;
  const first = { remove: `${who} is removed`, add: 'a node is added', transfer: 'the lead is handed over', none: '' };
  const further = steps === 2 ? 'a further step' : `${steps - 1} further steps`;
  return [
    ...(fromVoters > 0 ? [`with ${fromVoters === 1 ? 'one voter' : `${fromVoters} voters`}`] : []),
    `${first[change ?? 'none']} ${TROUBLES[meets]}`.trim(),
    ...(steps > 1 ? [`followed by ${further}${ifBusy === 'overlap' ? ' at once' : ''}`] : []),
  ].join(', ');
}
