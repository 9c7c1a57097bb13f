/** For each rule of a log, the shortest states that break it, and correct ones that come close. */
import { type NodeState, READY } from '../../src/system/definition/cluster.ts';

/** A node reports, dies, or answers a poll that was sent before the previous step. */
export type Step = readonly [node: string, state: NodeState | 'dies', poll?: 'overlaps'];

export const VOTERS = ['a', 'b', 'c'];

/** `log` has a digit for the term of each entry, and a dot for an entry in a snapshot. */
export function follower(term: number, log: string, commit_number = 0, more: NodeState = {}): NodeState {
  const log_terms = [...log].flatMap((digit, at) => (digit === '.' ? [] : [[at + 1, Number(digit)] as const]));
  return { role: 'follower', term, log_terms, op_number: log.length, commit_number, ...more };
}

export const leader = (term: number, log: string, commit = 0, more: NodeState = {}): NodeState =>
  follower(term, log, commit, { role: 'leader', ...more });

export const counting = (b: number, c = 0, more: NodeState = {}): NodeState => ({ matches: { b, c }, ...more });

interface Case {
  readonly breaks: readonly Step[];
  /** Correct runs that a literal form of the rule would reject. */
  readonly keeps: Readonly<Record<string, readonly Step[]>>;
}

export const voting = (vote: string | null): NodeState => ({ vote, voters: VOTERS });
export const candidate = (term: number, vote: string): NodeState => ({ role: 'candidate', term, vote });
export const voter = (term: number, vote: string | null): NodeState => ({ role: 'follower', term, vote });

// biome-ignore format: a run on each line
export const CASES: Readonly<Record<string, Case>> = {
  [READY.committedAgree]: {
    breaks: [['a', follower(3, '112', 3)], ['a', 'dies'], ['b', follower(3, '.11', 3)]],
    keeps: {
      'entries differ beyond the commit': [['a', follower(3, '112', 3)], ['b', follower(1, '111', 2)]],
      'a snapshot covers the entry': [['a', follower(3, '112', 3)], ['b', follower(3, '...3', 4)]],
      'a spare has a log of its own': [['a', follower(2, '2', 1)], ['b', follower(1, '1', 1, { role: 'spare' })]],
    },
  },
  [READY.oneVote]: {
    breaks: [['c', voter(2, 'a')], ['c', voter(2, 'b')]],
    keeps: { 'a restart loses a vote that nobody has got': [['c', voter(2, 'a')], ['c', 'dies'], ['c', voter(2, 'b')]] },
  },
  [READY.keepsTerm]: {
    breaks: [['a', candidate(2, 'a')], ['b', voter(2, null)], ['a', 'dies'], ['a', voter(1, null)]],
    keeps: { 'nobody has heard of the term': [['a', candidate(2, 'a')], ['b', voter(1, null)], ['a', 'dies'], ['a', voter(1, null)]] },
  },
  [READY.keepsVote]: {
    breaks: [['b', voter(2, 'a')], ['a', { ...voter(2, 'a'), role: 'leader' }], ['b', 'dies'], ['b', voter(2, null)]],
    keeps: {
      'another voter has elected the leader': [['b', voter(2, 'a')], ['c', voter(2, 'a')], ['a', { ...voter(2, 'a'), role: 'leader' }], ['b', 'dies'], ['b', voter(2, null)]],
    },
  },
  [READY.logsMatch]: {
    breaks: [['a', follower(3, '113')], ['b', follower(3, '123')]],
    keeps: { 'a log begins in the middle of a term': [['a', follower(2, '1222')], ['b', follower(2, '..22')]] },
  },
  [READY.keepsCommitted]: {
    breaks: [['b', follower(1, '111')], ['a', follower(1, '111', 3)], ['b', follower(1, '11')]],
    keeps: {
      'a restart loses it before its sync': [['b', follower(1, '111')], ['a', follower(1, '111', 3)], ['b', 'dies'], ['b', follower(1, '11')]],
      'a failed write loses it before its sync': [['b', follower(1, '11', 0, { synced_number: 1 })], ['a', follower(1, '11', 2)], ['b', follower(1, '1', 0, { synced_number: 1 })]],
      'an older leader overwrites it': [['b', follower(2, '11')], ['a', follower(3, '113', 3)], ['b', follower(2, '12')]],
      'it moves into a snapshot': [['b', follower(1, '111', 3)], ['b', follower(1, '...', 3)]],
    },
  },
  [READY.leaderComplete]: {
    breaks: [['b', leader(2, '12')], ['a', follower(1, '11', 2)]],
    keeps: { 'the leader has been deposed': [['a', follower(3, '13', 2)], ['b', leader(2, '12')]] },
  },
  [READY.onlyAppends]: {
    breaks: [['a', leader(1, '111')], ['a', leader(1, '11')]],
    keeps: { 'it has followed another in between': [['a', leader(1, '111')], ['a', leader(3, '12')]] },
  },
  [READY.ownTerm]: {
    breaks: [['a', leader(2, '112', 1)], ['a', leader(2, '112', 2)]],
    keeps: {
      'a new leader inherits its commit number': [['a', follower(1, '11', 1)], ['a', leader(2, '112', 2)]],
      'a late message of the former leader brings it': [['b', leader(1, '11', 2)], ['a', leader(2, '112', 1, counting(0, 0, { voters: VOTERS }))], ['a', leader(2, '112', 2, counting(0, 0, { voters: VOTERS }))]],
      'a restarted one reads it from its disk': [['a', leader(2, '112', 2)], ['a', 'dies'], ['a', leader(2, '112')], ['a', leader(2, '112', 2)]],
    },
  },
  [READY.majority]: {
    breaks: [['a', leader(1, '11', 1, counting(1, 1, { voters: VOTERS }))], ['a', leader(1, '11', 2, counting(1, 1, { voters: VOTERS }))]],
    keeps: {
      'a new leader has no matches yet': [['a', leader(2, '112', 2, counting(0, 0, { voters: VOTERS }))], ['a', leader(2, '1122', 2, counting(0, 0, { voters: VOTERS }))]],
      'the match has been reset since': [['a', leader(1, '11', 1, counting(2, 0, { voters: VOTERS }))], ['a', leader(1, '11', 2, counting(0, 0, { voters: VOTERS }))]],
    },
  },
  [READY.syncedMajority]: {
    breaks: [['a', leader(1, '11', 1)], ['a', leader(1, '11', 2, counting(2, 1, { voters: VOTERS, synced_number: 1 }))]],
    keeps: { 'its peers are a majority without it': [['a', leader(1, '11', 1)], ['a', leader(1, '11', 2, counting(2, 2, { voters: VOTERS, synced_number: 1 }))]] },
  },
  [READY.matchHeld]: {
    breaks: [['a', leader(2, '12', 0, counting(2))], ['b', follower(2, '11')]],
    keeps: {
      'a later leader has overwritten it': [['a', leader(2, '12', 0, counting(2))], ['b', follower(3, '13')]],
      'the peer died before it could report': [['b', follower(1, '1')], ['b', 'dies'], ['a', leader(1, '11', 0, counting(2))]],
    },
  },
  [READY.keepsAcknowledged]: {
    breaks: [['b', follower(1, '11')], ['a', leader(1, '11', 0, counting(2))], ['b', 'dies'], ['b', follower(1, '1')]],
    keeps: {
      'it has lost only later entries': [['b', follower(1, '111')], ['a', leader(1, '111', 0, counting(2))], ['b', 'dies'], ['b', follower(1, '11')]],
      'it has not read its disk yet': [['b', follower(1, '11')], ['a', leader(1, '11', 0, counting(2))], ['b', 'dies'], ['b', follower(0, '')]],
    },
  },
  [READY.matchSynced]: {
    breaks: [['b', follower(1, '1')], ['a', leader(1, '11', 0, counting(1))], ['b', follower(1, '11', 0, { synced_number: 1 })], ['a', leader(1, '11', 0, counting(2))], ['b', follower(1, '11', 0, { synced_number: 1 })]],
    keeps: {
      'the leader counts only what is synced': [['b', follower(1, '1')], ['b', follower(1, '11', 0, { synced_number: 1 })], ['a', leader(1, '11', 0, counting(1))]],
      'a process has found the entry on its disk': [['a', leader(1, '11', 0, counting(2))], ['b', follower(1, '11', 0, { synced_number: 0 })]],
    },
  },
  [READY.elected]: {
    breaks: [['a', leader(2, '', 0, voting('a'))], ['b', voter(2, null)], ['c', voter(1, 'c')]],
    keeps: { 'its voter is in a later term': [['a', leader(2, '', 0, voting('a'))], ['b', voter(3, null)], ['c', voter(1, 'c')]] },
  },
  [READY.newerLog]: {
    breaks: [['b', follower(3, '12', 0, voting('a'))], ['a', leader(3, '1113', 0, voting('a'))]],
    keeps: {
      "the voter has since got the winner's entries": [['a', leader(3, '13', 0, voting('a'))], ['b', follower(3, '133', 0, voting('a'))]],
      'a longer log is older': [['b', follower(3, '111', 0, voting('a'))], ['a', leader(3, '123', 0, voting('a'))]],
    },
  },
};
