/** The facts that excuse a node, each with the words that follow its name in a report. */
export const EXCUSES = {
  damaged: 'had a damaged disk',
  'damaged-quorum': 'had no undamaged quorum',
  passive: 'is passive',
  learner: 'is a learner that serves no client',
  'leader-only': 'refused while one other node served',
  'not-asked': 'was bypassed by the adapter',
  'maybe-removed': 'may have been removed by an action that failed',
  'maybe-added': 'may have been added by an action that failed',
  'says-removed': 'was reported as removed, although no action removed it',
  'no-data': 'has no data that this workload reads',
  'blind-dump': 'gave a dump that was empty, or that the acknowledged writes did not change',
  removed: 'was removed',
  spare: 'is a spare',
} as const;

export type Excuse = keyof typeof EXCUSES;

/** With any other excuse a node counts as a member that was not read back. */
export const isNoMember = (excuse: Excuse | undefined): boolean => excuse === 'removed' || excuse === 'spare';

export interface ExcusedItem {
  readonly node: string;
  readonly item: 'data' | 'watch' | 'dump';
  readonly excuse: Excuse;
}

export interface ReadBack {
  /** The members that have returned all data, through reads or in a dump. */
  readonly proved: number;
  /** The voters and learners that clients may ask. */
  readonly members: number;
  readonly excused: readonly ExcusedItem[];
}

export function readBackText({ proved, members }: Omit<ReadBack, 'excused'>): string {
  return `read back from ${proved} of ${members} ${members === 1 ? 'member' : 'members'}`;
}
