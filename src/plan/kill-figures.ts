/** How long it took to find a planted bug (R27). A hunt measures this, and reports show it. */
export interface KillFigures {
  readonly killed: boolean;
  /** Runs up to the first kill over the starting seeds; -1: not killed from each of them. */
  readonly medianSeeds: number;
  readonly p95Seeds: number;
  readonly maxSeeds: number;
  /** Virtual time up to the first kill; -1: not killed from each starting seed, or not a bug of the protocol. */
  readonly medianVirtualUs: number;
  readonly p95VirtualUs: number;
  readonly maxVirtualUs: number;
  readonly runs: number;
  /** Runs in which the planted decision differed from the honest one. */
  readonly fired: number;
}
