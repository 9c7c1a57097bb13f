import { type KnownMark, MUTANT_FIRED } from '../../engine/marks.ts';
import { DEFECTS } from './guards.ts';

const OF_RAFT = [
  'split-vote',
  'votes-requested',
  'pre-vote-refused',
  'vote-granted',
  'vote-refused',
  'leadership-transferred',
  'append-after-gap',
  'conflict-hinted',
  'snapshot-not-needed',
  'snapshot-chunk-taken',
  'snapshot-chunk-out-of-order',
  'snapshot-installed',
  'membership-proposed',
  'transfer-begun',
  'lease-expired',
  'transfer-given-up',
  'follower-matched',
  'older-term-on-majority',
  'term-established',
  'membership-committed',
  'leader-removed',
  'leader-demoted',
  'stalled-leader-resigned',
  'peer-has-new-disk',
  'vote-of-other-disk-ignored',
  'read-waits-for-no-op',
  'append-pipelined',
  'append-resent',
  'log-compacted',
  'leader-elected',
  'old-leader-refused',
  'log-conflict',
  'membership-reverted',
] as const;

const OF_THE_STORE = [
  'stale-value-served',
  'non-voter-promoted',
  'emptied-voter-demoted',
  'cluster-founded',
  'founded-on-backup',
  'read-confirmed',
  'read-lost-its-leader',
  'key-expired',
  'store-rebuilt-from-raft',
  'write-left-in-doubt',
  'store-opened',
  'cache-evicted',
  'raft-log-tail-torn',
  'install-completed-at-start',
  'raft-write-failed',
  'store-snapshot-begun',
  'store-snapshot-failed',
  'store-snapshot-written',
  'store-damage-found',
  'older-snapshot-used',
  'wal-replayed',
  'wal-batched',
  'wal-write-failed',
  'wal-tail-torn',
  'wal-rotated',
  'wal-compacted',
  'cluster-formed',
  'change-interrupted-by-crash',
] as const;

/** What a campaign of random plans has to reach, and what it cannot. */
export const MARKS: readonly KnownMark[] = [
  ...['ack', ...OF_RAFT, ...OF_THE_STORE].map((mark) => ({ mark, onlyElsewhere: '' })),
  { mark: 'follower-forgot', onlyElsewhere: 'needs a member that has lost its log, which Raft does not allow for' },
  { mark: 'store-refused-to-open', onlyElsewhere: 'needs damage to the only copy, which no budget admits' },
];

/** Set where a guard that is off would have acted. */
export const OTHER_MARKS: readonly string[] = [
  ...DEFECTS.map(([, ambiguity]) => ambiguity.toLowerCase()),
  MUTANT_FIRED,
  'prepared',
  'closing-restart',
];
