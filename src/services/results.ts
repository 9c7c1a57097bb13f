/**
 * Which runs `explore` makes. The environment overrules it: `FIREDRILL_SEED=17` runs that seed alone, and
 * `FIREDRILL_SEEDS=5000` (or `1000..1999`) and `FIREDRILL_FOR=30m` replace `seeds` and `timeMs`.
 */
export interface ExploreOptions {
  /** The number of seeds. The default is 100, or no limit if `timeMs` is given. */
  readonly seeds?: number;
  /** No new seed begins after so much real time. Shrinking a failure comes on top. */
  readonly timeMs?: number;
  /** The default is 1. */
  readonly firstSeed?: number;
  /** How many smaller plans are tried after a failure. The default is 150. */
  readonly shrinkRuns?: number;
  /** Names of `sometimes` that some run must reach. */
  readonly mustReach?: readonly string[];
  /** The folder of kept failures (`firedrill corpus add`), which run first. The default is `corpus`. */
  readonly corpus?: string | URL | false;
  /** A failure's bundle goes to `runs` in this folder. The default is `FIREDRILL_REPORTS`, or else `reports`. */
  readonly reports?: string | URL | false;
}

/** A call that got an error because firedrill does not simulate it, after which the program went on. */
export interface UnsupportedUse {
  /** Such as `child_process.execSync`. */
  readonly what: string;
  /** Its file and line. */
  readonly site: string;
}

/** The result of `explore` when nothing failed. */
export interface Explored {
  readonly passed: number;
  /** Runs in which no fault took effect. They were checked like the others, but prove less. */
  readonly vacuous: number;
  /** Passes of the clients' work in which a fault took effect. A run has one, or as many as `episodes` says. */
  readonly episodes: number;
  readonly events: number;
  /** In how many runs each `sometimes` held. */
  readonly sometimes: Readonly<Record<string, number>>;
  readonly unsupported: readonly UnsupportedUse[];
  /** What these runs could not test, in sentences. */
  readonly caveats: readonly string[];
  /** A hash of the traces of all runs. */
  readonly hash: string;
}

/** One run. */
export interface Replayed {
  readonly verdict: 'passed' | 'failed' | 'inconclusive';
  /** What failed, or why nothing was proved; '' when it passed. */
  readonly reason: string;
  readonly hash: string;
  readonly unsupported: readonly UnsupportedUse[];
  /** What this run could not test, in sentences. */
  readonly caveats: readonly string[];
  /** The whole trace, with a line for each action of a program and each fault. */
  readonly story: string;
  logs(host: string): string[];
}

/** The error with which `explore` rejects when a run fails. Its message has the steps of the shrunk failure. */
export class RunFailure extends Error {
  override readonly name = 'RunFailure';
  readonly seed: number;
  /** The name that was given to `fail` or `always`, or where a program crashed. */
  readonly failure: string;

  constructor(message: string, seed: number, failure: string) {
    super(message);
    this.seed = seed;
    this.failure = failure;
  }
}

/** No run failed, but the runs did not test what they were meant to. */
export class NothingProved extends Error {
  override readonly name = 'NothingProved';
}

/** A seed failed, and ended differently when it ran again. */
export class NotRepeatable extends Error {
  override readonly name = 'NotRepeatable';
}
