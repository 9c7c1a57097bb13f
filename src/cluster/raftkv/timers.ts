import { RAFT_TIMER } from '../raft/ports.ts';

const FIRST = RAFT_TIMER.end;

/** The timers of a server, behind those of Raft. */
export const TIMER = {
  batch: FIRST,
  snapshotCopy: FIRST + 1,
  walRetry: FIRST + 2,
  logRetry: FIRST + 3,
  writeBack: FIRST + 4,
  raftSnapshot: FIRST + 5,
  join: FIRST + 6,
  leaderWait: FIRST + 7,
} as const;
