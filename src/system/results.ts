import type { Exercised } from '../report/exercised.ts';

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
  /** The real time after which shrinking a failure ends with its best result. The default is 60,000. */
  readonly shrinkMs?: number;
  /** How many processes run the seeds. The default is 1. More need a system from a config, and give the same result. */
  readonly jobs?: number;
  /** Goes on after a failure, and rejects at the end with each distinct failure once. */
  readonly all?: boolean;
  /** Runs one part only: the search for races in the journeys, or the seeds. */
  readonly only?: 'races' | 'seeds';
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

/** A failure in `firedrill.accepted.yaml`. */
interface AcceptedFailure {
  readonly signature: string;
  readonly reason: string;
  /** How many runs had it. With 0 it may be fixed. */
  readonly runs: number;
}

/** One distinct failure that `explore` has found. */
export interface FoundFailure {
  /** The first seed that had it. */
  readonly seed: number;
  /** Present if it came in a derived run, such as `branch-75`. Its bundle repeats that run, and its seed does not. */
  readonly derived?: string;
  /** The name that was given to `fail` or `always`, or where a program crashed. */
  readonly failure: string;
  /** What tells it from other failures. */
  readonly signature: string;
  /** How many runs had it. */
  readonly runs: number;
  /** The steps of the shrunk failure. */
  readonly message: string;
  readonly bundle: string | null;
}

/** A difference that the search for races has seen, and that does not fail a run. */
export interface RaceNote {
  /** One of the grades in docs/reference/races.md. */
  readonly grade: string;
  readonly text: string;
  /** Other requests that show the same. */
  readonly alsoWith: readonly string[];
}

/** What the search for races and half-done requests has done. */
export interface RaceSearch {
  /** The requests of the journeys that change something. */
  readonly writes: number;
  readonly pairs: number;
  readonly interleavings: number;
  readonly interruptions: number;
  /** The further trials, by their kind of race. Results of earlier versions lack this and `inferred`. */
  readonly kinds?: Readonly<Record<string, number>>;
  /** The requests that were taken for events, each with the evidence. */
  readonly inferred?: readonly string[];
  /** Each with the requests that seem to show it. A fresh run has confirmed the first of them. */
  readonly findings: readonly { readonly site: string; readonly requests: readonly string[] }[];
  readonly notes: readonly RaceNote[];
  /** What was not tried, with the reason. */
  readonly leftOut: readonly string[];
  /** Tables and columns that change by themselves, or differ between equal runs. */
  readonly notCompared: readonly string[];
  /** The entries of `races.ignore` that match nothing. */
  readonly unknownIgnores: readonly string[];
  /** The requests and statements of all trials, in lines. */
  readonly exercised: readonly string[];
}

/** The result of `explore` when nothing failed, except what is accepted. */
export interface Explored {
  readonly passed: number;
  /** Seeds in which no fault took effect. They were checked like the others, but prove less. */
  readonly vacuous: number;
  /** Runs that the search has derived from others, and made in addition to the seeds. */
  readonly derived: number;
  /** Runs that ended in an accepted failure. They do not count as passed. */
  readonly accepted: number;
  readonly acceptedFailures: readonly AcceptedFailure[];
  /** How each run has ended. `unfinished` counts those that the time limit has cut off. */
  readonly outcomes: {
    readonly seeds: Readonly<Record<'passed' | 'accepted' | 'vacuous', number>>;
    readonly derived: Readonly<Record<'passed' | 'accepted' | 'vacuous', number>>;
    readonly unfinished: number;
  };
  /** Passes of the clients' work in which a fault took effect. A run has one, or as many as `episodes` says. */
  readonly episodes: number;
  readonly events: number;
  /** The requests, statements and faults of all runs. */
  readonly exercised: Exercised;
  /** The errors of the run without faults, a line each. */
  readonly firstRunErrors: readonly string[];
  /** In how many runs each `sometimes` held. */
  readonly sometimes: Readonly<Record<string, number>>;
  readonly unsupported: readonly UnsupportedUse[];
  /** What these runs could not test, in sentences. */
  readonly caveats: readonly string[];
  /** Present if the search for races has run. */
  readonly races?: RaceSearch;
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
  /** Present if the search for races has run. */
  races?: RaceSearch;
  readonly seed: number;
  /** The name that was given to `fail` or `always`, or where a program crashed. */
  readonly failure: string;
  /** Every distinct failure. There are several only with `all`, and `seed` and `failure` are those of the first. */
  readonly failures: readonly FoundFailure[];

  constructor(message: string, seed: number, failure: string, failures: readonly FoundFailure[] = []) {
    super(message);
    // A test runner prints an error's enumerable properties, which would repeat the message.
    this.failures = failures;
    Object.defineProperty(this, 'failures', { enumerable: false });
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
