/** The rules that each state of a node must keep. docs/reference/state-rules.md is generated from this table. */
import { type NodeState, READY } from './cluster.ts';
import type { Definition } from './definition.ts';

export interface StateRule {
  readonly name: string;
  /** It cannot fail unless the nodes report these. */
  readonly fields: readonly (keyof NodeState)[];
  readonly meaning: string;
  readonly isOfRaft?: true;
  /** It does not hold for polled states. */
  readonly needsEachChange?: true;
  /** State from memory checks it by its own variable of this name. */
  readonly isOfBallots?: 'term' | 'vote';
  /** What may be wrong with the report, if the system is right. */
  readonly hint?: string;
}

const LOG = ['op_number', 'log_terms'] as const;
const LEADER = ['role', 'term'] as const;
const MATCHES = [...LEADER, 'op_number', 'matches'] as const;
const COPIES = [...LEADER, 'commit_number', 'matches', 'voters'] as const;
const BEFORE_SENDING = 'a node must report a change before it sends a message that shows it';

const OF_ANY_LOG: readonly StateRule[] = [
  { name: READY.bounded, fields: ['commit_number', 'op_number'], meaning: 'A node commits only entries that it has.' },
  { name: READY.commit_number, fields: ['commit_number'], meaning: 'It may fall only in a restart.' },
  { name: READY.term, fields: ['term'], meaning: 'It may fall only in a restart.' },
  { name: READY.oneLeader, fields: LEADER, meaning: 'No two nodes lead in one term, or with one ballot.' },
  {
    name: READY.committedAgree,
    fields: ['commit_number', ...LOG],
    meaning: 'A committed index has the same term on every node, also after restarts.',
    hint: 'log_terms must have the term in which an entry was first made',
  },
  {
    name: READY.digest,
    fields: ['commit_number', 'digest'],
    meaning: 'Nodes that have applied the same entries have the same digest.',
  },
  {
    name: READY.oneVote,
    fields: ['term', 'vote'],
    meaning: 'A process does not vote for two nodes in one term.',
    needsEachChange: true,
    isOfBallots: 'vote',
  },
  {
    name: READY.keepsTerm,
    fields: ['term', 'vote'],
    meaning: 'A term from which another node has learnt its own outlasts a restart.',
    needsEachChange: true,
    isOfBallots: 'term',
  },
  {
    name: READY.keepsVote,
    fields: ['term', 'vote'],
    meaning: 'A vote on which the state of another node rests outlasts a restart.',
    needsEachChange: true,
    isOfBallots: 'vote',
  },
];

const OF_RAFT: readonly StateRule[] = [
  {
    name: READY.logsMatch,
    fields: LOG,
    meaning: 'Terms rise along a log. In all logs a term begins at the same index, after the same term.',
  },
  {
    name: READY.keepsCommitted,
    fields: ['term', 'commit_number', ...LOG],
    meaning: 'A process keeps an entry that any node has committed in its term or before, once it has synced it.',
  },
  {
    name: READY.leaderComplete,
    fields: [...LEADER, 'commit_number', ...LOG],
    meaning: 'A leader has every entry that a node has committed in a lower term.',
  },
  { name: READY.onlyAppends, fields: [...LEADER, 'op_number'], meaning: 'A leader drops no entry during its term.' },
  {
    name: READY.ownTerm,
    fields: [...LEADER, 'commit_number', ...LOG],
    meaning: 'A leader raises its commit number only to an entry of its own term.',
    hint: 'commit_number must be the commit index, and not the applied one',
  },
  {
    name: READY.majority,
    fields: COPIES,
    meaning: 'When a leader commits an entry, its matches show that entry on a majority of the voters.',
    needsEachChange: true,
    hint: 'a leader must report its matches no later than the commit that follows from them',
  },
  {
    name: READY.syncedMajority,
    fields: [...COPIES, 'synced_number'],
    meaning: 'The leader counts its own copy only if it has synced it.',
    needsEachChange: true,
  },
  {
    name: READY.matchHeld,
    fields: MATCHES,
    meaning:
      "A peer has the leader's entry at its match, and no lower term. In a higher term it needs only the committed part.",
    hint: BEFORE_SENDING,
  },
  {
    name: READY.keepsAcknowledged,
    fields: MATCHES,
    meaning: 'A peer still has the entries up to its match after a restart.',
    hint: 'a node must report its log only when it has recovered it',
  },
  {
    name: READY.matchSynced,
    fields: [...MATCHES, 'synced_number'],
    meaning: "A peer in the leader's term has synced its log up to its match.",
    hint: BEFORE_SENDING,
  },
  {
    name: READY.elected,
    fields: [...LEADER, 'vote', 'voters'],
    meaning: 'After an election, a majority shows its vote for the winner, or a later term.',
    hint: BEFORE_SENDING,
  },
  {
    name: READY.newerLog,
    fields: [...LEADER, 'vote', ...LOG],
    meaning: 'No node with a newer log than the winner has voted for it.',
    hint: 'vote must name only a node to which a vote was granted',
  },
];

export const STATE_RULES: readonly StateRule[] = [
  ...OF_ANY_LOG,
  ...OF_RAFT.map((rule) => ({ ...rule, isOfRaft: true as const })),
];

/** The other sources of states are polled. State from memory counts among them, because only what has settled is sure. */
const reportsEachChange = (state: unknown): boolean =>
  state === 'hook' || state === 'exposed' || typeof state === 'function';

/** Only the rules of Raft need the last two, and the first is made for them. */
const FIELDS_OF_RAFT = ['log_terms', 'matches', 'synced_number'] as const;

/** Whoever reports the fields of Raft expects its rules, so a forgotten `consensus` must not turn them off. */
export function isRaft(consensus: Definition<unknown>['consensus'], has: (field: keyof NodeState) => boolean): boolean {
  return consensus === undefined ? !has('ballot') && FIELDS_OF_RAFT.some(has) : consensus === 'raft';
}

/** What keeps a rule from being checked. `reported` has the fields that any node has reported. */
export function lacksOf(
  { name, fields, isOfRaft, needsEachChange }: StateRule,
  { state, consensus }: Pick<Definition<unknown>, 'state' | 'consensus'>,
  reported: readonly string[],
): string[] {
  const has = (field: string): boolean =>
    reported.includes(field) || (name === READY.digest && field === 'commit_number' && has('applied_number'));
  return [
    ...(isOfRaft && !isRaft(consensus, has) ? ["consensus: 'raft'"] : []),
    ...fields.filter((field) => !has(field)),
    ...(needsEachChange && !reportsEachChange(state) ? ["state: 'hook'"] : []),
  ];
}
