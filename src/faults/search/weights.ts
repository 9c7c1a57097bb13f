/** All weights of the search. docs/internals/search.md explains them. They are chosen, not fitted. */

/** What a source of derived runs gets of a search. */
export interface Share {
  /** Its cost, against `SEED_WEIGHT` for the seeds. With Infinity it has every run that it asks for, also after the last seed. */
  readonly weight: number;
  /** It begins after so many seeds. Somebody who asks for fewer wants a quick answer. */
  readonly from: number;
  /** Its turn comes after every so many seeds. The search then waits for earlier results, which may idle some workers. */
  readonly every: number;
  /** It also makes the run after the first seed, in a search that is limited by its runs or its time. */
  readonly opens?: true;
  /** In such a search it makes so many runs before the first seed. */
  readonly leads?: number;
}

export const SEED_WEIGHT = 32;

/** The sources of a system with a workload. */
export const OF_CLUSTERS = {
  round: { weight: 184, from: 4, every: 1, opens: true },
  rare: { weight: 368, from: 4, every: 1 },
  sleep: { weight: 56, from: 3, every: 1 },
  crash: { weight: 40, from: 3, every: 1 },
  // It runs only where rounds are limited or not possible, as on one node.
  storm: { weight: 40, from: 4, every: 1 },
  risk: { weight: 40, from: 3, every: 1 },
  // This is the weight for each of its turns.
  scripts: { weight: 20, from: 4, every: 1 },
  // It runs only where actions can change the members.
  members: { weight: 80, from: 4, every: 1 },
  kinds: { weight: 16, from: 4, every: 1 },
  requests: { weight: 96, from: 2, every: 1 },
  // Nodes that never talk to each other agree only through an outside host, so most of their bugs are on the way to it.
  requestsAlone: { weight: 640, from: 1, every: 1, leads: 4 },
  around: { weight: 12, from: 4, every: 1 },
} as const satisfies Record<string, Share>;

/** How many runs of the source `scripts` each of their strategies gets in turn. Few configs have the first two. */
export const SCRIPT_TURNS = { 'lost-disks': 3, timeouts: 2, takeover: 1, copies: 1 } as const;

/** The sources of the other systems. */
export const OF_OTHERS = {
  crash: { weight: 32, from: 3, every: 1 },
  // Files are seldom where the bugs of a web service are.
  crashWithOwnClients: { weight: 4, from: 64, every: 8 },
  // Until so many seeds every coverage point looks rare.
  branch: { weight: 12, from: 64, every: 12 },
} as const satisfies Record<string, Share>;

/** One try of all rare steps takes hundreds of runs, so a short search leaves its runs to the other sources. Those of earlier campaigns count. */
export const RARE_AFTER_RUNS = 40;
/** One in so many runs of the source `round` has the rounds with an excess, which together cost about four other runs. */
export const EXCESS_ONE_IN = 32;
/** With `--strategy rare-steps` the seeds only learn the steps. */
export const OF_RARE_STEPS: Share = { weight: 8 * SEED_WEIGHT, from: 2, every: 1 };

/** The failed run without faults of a further cluster comes before its other runs. */
export const OF_FAILED_BASELINES: Share = { weight: 1, from: 0, every: 1, leads: 1 };

export const OF_RETRIES: Share = { weight: Infinity, from: 12, every: 12 };
export const AFTER_LAST_SEED: Share = { weight: Infinity, from: Infinity, every: 1 };

/** The source that has lately reached most new targets for its cost has its weight multiplied by this. */
export const GAIN_MAX = 2;

/** A seed that repeats a failure which others go around is charged this many times. */
export const REPEAT_FACTOR = 12;
/** Derived runs leave nothing out while known failures have had less than this share of the cost. */
export const KNOWN_SHARE = 1 / 10;

/** How many seeds of a cluster each strategy gets in turn. */
export const SEEDS_OF = {
  swarm: 3,
  // Only this strategy has damage to disks, and faults of clients.
  swarmWithOwnFaults: 9,
  maintenance: 2,
  storm: 3,
  activities: 2,
  ordeal: 1,
  // Only a system with pods has this one.
  replacement: 4,
} as const;

/** One in so many plans of the default search also walks through the minimal quorums. */
export const WALKS_ONE_IN = 6;
