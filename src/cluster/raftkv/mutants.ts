import type { PlantedBug } from '../../engine/planted-bug.ts';
import type { Safeguard } from '../raft/ports.ts';
import type { Guard } from './guards.ts';
import { PROCEDURE_MUTANTS } from './operations/judges/table.ts';

/** A planted bug is a run without one safeguard of Raft or guard of the store (R27). */
export interface Mutant extends PlantedBug {
  readonly without: readonly (Safeguard | Guard)[];
}

function mutant(id: string, guard: Safeguard | Guard, property: string, source: string, what: string): Mutant {
  return { id, without: [guard], property, source, what };
}

export const MUTANTS: readonly Mutant[] = [
  mutant(
    'raft-figure-8',
    'own-term-commits',
    'INV-LEADER-COMPLETE',
    'Raft paper, figure 8',
    'a leader commits an entry of an earlier term by counting its copies',
  ),
  mutant(
    'raft-single-server-change',
    'own-term-before-change',
    'INV-LEADER-COMPLETE',
    'Ongaro on raft-dev, July 2015',
    'a leader changes the membership before it has committed an entry of its term',
  ),
  mutant(
    'raft-changes-overlap',
    'one-change-at-a-time',
    'INV-MEMBERS',
    'Raft dissertation, 4.1',
    'a leader begins a change of membership while another is not committed',
  ),
  mutant(
    'raft-votes-twice',
    'one-vote-a-term',
    'INV-ONE-VOTE',
    'Raft paper, 5.2',
    'a server grants a second candidate its vote',
  ),
  mutant(
    'raft-vote-not-synced',
    'vote-synced',
    'INV-ONE-VOTE',
    'AMB-62',
    'term and vote are not synced before the answer',
  ),
  mutant(
    'raft-half-elects',
    'votes-of-majority',
    'INV-ELECT',
    'Raft paper, 5.2',
    'half of the votes, rounded down, win an election',
  ),
  mutant(
    'raft-vote-ignores-log',
    'vote-needs-log',
    'INV-LEADER-COMPLETE',
    'Raft paper, 5.4.1',
    'a voter does not look at the log of the candidate',
  ),
  mutant(
    'raft-longer-log-wins',
    'term-before-length',
    'INV-LEADER-COMPLETE',
    'Raft paper, 5.4.1',
    'a log that is as long counts as up to date, whatever its last term',
  ),
  mutant(
    'raft-log-not-synced',
    'log-synced',
    'INV-LEADER-COMPLETE',
    'Raft paper, figure 2',
    'entries are acknowledged before they are synced',
  ),
  mutant(
    'raft-leader-cuts-log',
    'leader-keeps-entries',
    'INV-APPEND-ONLY',
    'Raft paper, figure 3',
    'a new leader drops the entries that it does not know to be committed',
  ),
  mutant(
    'raft-previous-term-ignored',
    'previous-term-checked',
    'INV-LOGMATCH',
    'Raft paper, 5.3',
    'a follower checks only that it has some entry before the new ones',
  ),
  mutant(
    'raft-cut-suffix-returns',
    'cut-suffix-stays-cut',
    'INV-LOGMATCH',
    'AMB-63',
    'entries that a conflict removed are back after a restart',
  ),
  mutant(
    'raft-commit-past-match',
    'commit-within-match',
    'INV-SM',
    'Raft paper, figure 2',
    "a follower commits up to the leader's index, also where its log is not known to match",
  ),
  mutant(
    'raft-old-leader-obeyed',
    'old-leader-refused',
    'INV-LEADER-COMPLETE',
    'Raft paper, 5.1',
    'a server follows the leader of an earlier term',
  ),
  mutant(
    'raft-late-append-cuts',
    'cut-on-conflict-only',
    'INV-LEADER-COMPLETE',
    'Raft paper, figure 2',
    'a follower cuts its log behind every message, also a late one',
  ),
  mutant(
    'raft-non-voters-commit',
    'voters-commit',
    'INV-QUORUM',
    'Raft dissertation, 4.2.1',
    'the copies of non-voters count towards a commit',
  ),
  mutant(
    'raft-leader-counts-unsynced',
    'leader-counts-synced',
    'INV-QUORUM',
    'Raft dissertation, 10.2.1',
    'a leader counts its own copy before it is synced',
  ),
  mutant(
    'raft-membership-outlives-cut',
    'cut-reverts-membership',
    'INV-MEMBERS',
    'Raft dissertation, 4.1',
    'a membership stays in force when its entry is replaced',
  ),
  mutant(
    'raft-read-without-majority',
    'majority-before-read',
    'INV-LIN',
    'Raft dissertation, 6.4',
    'a leader answers a read without asking whether it still leads',
  ),
  mutant(
    'raft-read-before-no-op',
    'own-term-before-read',
    'INV-LIN',
    'Raft dissertation, 6.4',
    'a new leader answers a read before it knows what is committed',
  ),
  mutant(
    'raft-no-pre-vote',
    'pre-vote',
    'INV-AVAIL',
    'Raft dissertation, 9.6',
    'a server that is cut off raises its term',
  ),
  mutant(
    'raft-candidate-gives-up',
    'candidate-tries-again',
    'INV-AVAIL',
    'Raft paper, 5.2',
    'a candidate whose election brings no leader does not try again',
  ),
  mutant(
    'raft-append-not-resent',
    'lost-append-resent',
    'INV-RECOVERS',
    'Raft paper, 5.5',
    'entries that were lost on their way are not sent again',
  ),
  mutant(
    'raft-stalled-leader-stays',
    'stalled-leader-resigns',
    'INV-AVAIL',
    'AMB-76',
    'a leader whose disk hangs goes on sending heartbeats',
  ),
  mutant(
    'raft-blank-server-counts',
    'vote-belongs-to-disk',
    'INV-LEADER-COMPLETE',
    'AMB-75',
    'a server that was removed and emptied votes under its old name',
  ),
  mutant(
    'raft-demoted-leader-ends',
    'demoted-leader-follows',
    'INV-NO-NEEDLESS-EXIT',
    'Raft dissertation, 4.2.2',
    'a leader that has become a non-voter shuts down as if it were removed',
  ),
  mutant('raft-term-not-synced', 'vote-synced', 'INV-PROMISE', 'AMB-62', 'a loss of power brings an earlier term back'),
  mutant('raftkv-wal-not-synced', 'wal-synced', 'INV-DUR', 'R2', 'a write is answered before the WAL is synced'),
  mutant(
    'raftkv-index-outlives-log',
    'new-log-resets-index',
    'INV-DUR',
    'AMB-15',
    'a restored store skips the entries of a new log up to its old index',
  ),
  mutant(
    'raftkv-snapshot-races',
    'snapshot-under-lock',
    'INV-CUT',
    'AMB-58',
    'writes take effect between the copy of the keys and the reading of the index',
  ),
  mutant(
    'raftkv-cas-skips-cache',
    'write-updates-cache',
    'INV-CACHE',
    'AMB-69',
    'a compare-and-swap leaves the old value in the cache',
  ),
  mutant(
    'raftkv-cache-outlives-snapshot',
    'restore-clears-cache',
    'INV-CACHE',
    'AMB-69',
    "the cache is kept when a leader's snapshot replaces the store",
  ),
  mutant('raftkv-cache-ignores-ttl', 'cache-honours-ttl', 'INV-TTL', 'AMB-69', 'the cache serves a key after its time'),
  mutant(
    'raftkv-expiry-by-own-clock',
    'expiry-logged',
    'INV-LIN',
    'AMB-60',
    'a server reports that a key has expired without logging it',
  ),
  mutant(
    'raftkv-delete-before-commit',
    'reads-applied-only',
    'INV-STALE',
    'AMB-65',
    'a key leaves the memory when its deletion is proposed',
  ),
  ...PROCEDURE_MUTANTS,
];
