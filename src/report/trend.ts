/** One stored campaign, such as a night's, among the others of its system. */
export interface TrendRow {
  readonly campaign: number;
  readonly system: string;
  /** As ISO 8601. */
  readonly startedAt: string;
  /** Of the user's project; '' if there is none. */
  readonly commit: string;
  /** A pruned campaign has kept only the first runs of its new failures, so only `runs` is its whole count. */
  readonly state: 'finished' | 'interrupted' | 'running' | 'pruned';
  readonly runs: number;
  readonly passed: number;
  /** Accepted failures count too. */
  readonly failed: number;
  readonly inconclusive: number;
  /** Its different signatures, and how many of them no earlier campaign has. */
  readonly signatures: number;
  readonly firstSeen: number;
}
