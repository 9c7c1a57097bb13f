/**
 * What a run has counted and noticed. Unlike a mark, a fact is no coverage point: no fault is aimed at it, and it is not
 * in the trace. A run collects its facts in a `FactLog`, and its result has them as plain data.
 */
import type { ExcusedItem, ReadBack } from '../read-back.ts';

/** An observation is no line of a service, but something that firedrill has noticed about a cluster. */
export type LoggedKind = 'programming error' | 'exception' | 'error line' | 'observation';

/** A real server or an outside API. */
interface OfServer {
  readonly server: string;
}

/** The levels of a round, as `levelKey` writes them. */
interface OfLevels {
  readonly levels: readonly string[];
}

/**
 * `answers` are those to one operation of a workload, and `errors` counts the answers that had to be no errors. A `rule`
 * is one on the nodes' states. `member` and `recovery` are the demands after the faults, of each member and of the whole
 * system. The name of an `other` is its words.
 */
export type CheckKind =
  | 'answers'
  | 'errors'
  | 'rule'
  | 'member'
  | 'recovery'
  | 'promise'
  | 'property'
  | 'assertion'
  | 'service'
  | 'fatal-line'
  | 'other';

/** The checks of the kind `other` for which a retest looks. */
export const NO_CRASH = 'that nothing crashes by itself';
export const WRITES_NEED_QUORUM = 'that writes need a quorum';
export const AT_END = 'atEnd';
export const LAST_RESTART = 'the last restart';
/** This and `LAST_RESTART` are counted as checks of the kind `recovery`. */
export const LAST_POWER_LOSS = 'the last power loss';

/** The checks of the kind `errors`: for an error whose outcome is unknown, and for one that the adapter reports as not done. */
export const OF_ERRORS = ['unexplained error', 'unexplained refusal'] as const;
export const isOfErrors = (site: string): boolean => OF_ERRORS.some((name) => name === site);

interface OfCheck {
  readonly kind: CheckKind;
  readonly name: string;
}

/** A field is '' if the check does not tell such places apart. */
export interface CheckPlace {
  readonly member: string;
  readonly partition: string;
  readonly operation: string;
}

/** The facts of which a run can have several different ones. */
export interface Fact {
  requests: { readonly status: string; readonly route: string };
  /** Data was changed while this route was served. */
  changingRoutes: { readonly route: string };
  servers: OfServer & { readonly definedBy: string };
  statements: OfServer;
  commits: OfServer;
  commands: OfServer;
  writes: OfServer;
  calls: OfServer;
  /** A fault of this kind has met work in progress. */
  faultsAtWork: { readonly kind: string };
  /** An action could change nothing, such as the addition of a member. */
  futileActions: { readonly kind: string };
  /** The crashes that did not fail the run, and the last lines of their programs. */
  excusedCrashes: { readonly reason: string };
  excusedLines: { readonly reason: string; readonly line: string };
  logged: { readonly kind: LoggedKind; readonly line: string };
  /** A node has lost part of its state in memory, and nothing has proved that this breaks the property. */
  lossesInDoubt: { readonly property: string };
  /** The sites of file calls and sends, the crash points that the run has passed, and those that it has hit. */
  sites: { readonly id: string; readonly words: string };
  passedPoints: { readonly point: string };
  hitPoints: { readonly point: string };
  /** The message points that it has hit. */
  hitSends: { readonly point: string };
  /** A class of requests to an outside host, with its `RequestSort` and the kinds of faults that fit it, and a hit of one. */
  requestClasses: OfServer & { readonly sort: string; readonly kinds: string; readonly what: string };
  hitRequests: OfServer & { readonly kind: string; readonly what: string };
  /** The sites of syncs, which only a run with the planted bug `ONE_SYNC` lists. */
  syncSites: { readonly site: string };
  /** A thread has slept at this role and place, as `sleepKey` writes them. */
  sleeps: { readonly place: string };
  /** What a survey has seen, as `factOfSighting` writes it. */
  rareSteps: { readonly reactions: string; readonly passes: string; readonly places: string };
  /** A survey has seen that the node goes on during this file call, or during one that follows this function. */
  backgroundSteps: { readonly place: string };
  /** A round has waited for this place. One that has `met` its fault is also `open` until it has passed its check. */
  stepFaults: { readonly outcome: 'missed' | 'met' | 'open'; readonly reaction: string; readonly place: string };
  overlaps: { readonly activity: string; readonly kind: string; readonly role: string };
  /** A sign that a run has had. Only the runs that `accept` compares with a failure list them. */
  signs: { readonly signDigest: string };
  /** What the run has left out, so as not to repeat a known failure. */
  avoided: { readonly failure: string; readonly what: string };
  risks: { readonly moment: string; readonly file: string };
  /** The levels that took effect in a round, those of a round that has not passed its check, and those that were possible. */
  rounds: OfLevels;
  openRounds: OfLevels;
  possibleLevels: OfLevels;
  /** `readBackOf` puts these two together. */
  readBack: { readonly proved: number; readonly members: number };
  unproved: ExcusedItem;
  /** The evidence of the checks, as `CheckLog` describes it. */
  comparisons: OfCheck & CheckPlace;
  dueChecks: OfCheck & CheckPlace & { readonly why: string };
  idleChecks: OfCheck & { readonly why: string };
  /** The kinds of faults that the definition lets a search inject. */
  allowedFaults: { readonly kinds: readonly string[] };
  /** The values that the config lists for one of its `settings`, and the value of this run. */
  listedValues: { readonly setting: string; readonly values: readonly string[] };
  chosenValues: { readonly setting: string; readonly value: string };
  /** What firedrill has added to the command of a JVM, and why one has no class archive. Both are words for the user. */
  jvms: { readonly sentence: string };
  missingArchives: { readonly reason: string };
  /** A NetworkPolicy has dropped packets between these two. */
  droppedPackets: { readonly source: string; readonly target: string };
  /** Something that the run has not tested, in words for the user. */
  caveats: { readonly sentence: string };
  /** Another machine may give another run, for this reason. */
  ties: { readonly reason: string };
  /** A program got an error for something that is not simulated. A recorded run names the site more exactly. */
  unsupported: { readonly site: string; readonly what: string };
  /** A module form that Node rejects has run. The form is a key of `LOOSE_FORMS`. */
  looseForms: { readonly form: string; readonly site: string };
}

export type FactKind = keyof Fact;
export type Counted<Kind extends FactKind> = Fact[Kind] & { readonly count: number };

export interface Totals {
  /** The runs that have counted their work. Those of the built-in models do not. */
  meteredRuns: number;
  systemCalls: number;
  messages: number;
  fileWrites: number;
  /** Changes of data for which no route is named. */
  otherChanges: number;
  actions: number;
  disturbedActions: number;
  /** The acknowledged values that were followed, and how many of them were found on a disk. */
  values: number;
  valuesOnDisks: number;
  /** The quiet stretches between faults in which the cluster has served and converged. */
  quietChecks: number;
}

export interface Flags {
  hasLastRestart: true;
  /** The operations that contradict each other include one of a watch. */
  hasFailedInWatch: true;
  /** A check that only a plan with `endsEarly` makes has ended the run. */
  hasEndedEarly: true;
  /** `atEnd` has gone on to its end in a run that has a failure. */
  hasFinishedAtEnd: true;
  hasPlantedBugFired: true;
  /** After `old-disks`, a read has returned a value that no disk has any more. */
  hasReadFromMemory: true;
  /** A power loss has taken files in /dev/shm. */
  hasLostSharedMemory: true;
  /** The state of the nodes is read from their memory, and that of none has settled. */
  isUnsettled: true;
  /** A pod has called Kubernetes' API, which is not simulated. */
  hasCalledKubernetes: true;
}

/** A field is absent if it would be empty, zero or false. The order of a list does not depend on that of the events. */
export type Facts = { readonly [Kind in FactKind]?: readonly Counted<Kind>[] } & Readonly<Partial<Totals & Flags>>;

export interface WithFacts {
  /** It is absent for a run without any, such as that of a built-in model. */
  readonly facts?: Facts | undefined;
}

/** The errors that the services have logged, and firedrill's observations. */
export function loggedOf({ facts = {} }: WithFacts): Counted<'logged'>[] {
  const { logged = [], lossesInDoubt = [], isUnsettled } = facts;
  const observations = lossesInDoubt.map(
    ({ property }) =>
      `"${property}" is in doubt: a node lost what it had held for over a second, and no peer's state proved that it had been sent`,
  );
  if (isUnsettled)
    observations.push(
      "a node's state in memory has never settled, so the invariants that compare variables were not all checked",
    );
  return [...logged, ...observations.map((line) => ({ kind: 'observation' as const, line, count: 1 }))];
}

/** Returns undefined for a run without a workload, and for one that has not come to its end. */
export function readBackOf({ facts }: WithFacts): ReadBack | undefined {
  const counts = facts?.readBack?.at(-1);
  const excused = (facts?.unproved ?? []).map(({ node, item, excuse }) => ({ node, item, excuse }));
  return counts && { proved: counts.proved, members: counts.members, excused };
}
