/**
 * Every run that was begun ends in exactly one outcome, and every verdict about several runs comes from a tally of them.
 * A bug decides which runs have no verdict. So a command cannot leave an outcome out: it can only allow it by name.
 */
import { countText } from './count-text.ts';
import { EXIT } from './exit-codes.ts';
import { NONDETERMINISM } from './run-record.ts';

/** What the runs with each outcome did, in the order in which counts are printed. */
const WORDS = {
  passed: 'passed',
  expected: 'failed as the scenario expects',
  accepted: 'ended in an accepted failure',
  unjudged: 'ended in a failure that is accepted only by its symptom',
  failed: 'did not end as expected',
  'missed-aim': 'missed the faults that they were derived for',
  vacuous: 'had too little work or too few faults',
  undecided: 'could not decide whether the system had failed',
  excused: 'had more injected damage than the system is required to survive',
  'out-of-budget': 'reached the limit of events or of simulated time',
  'out-of-model': 'had a fault that the model does not allow for',
  unfinished: 'had not ended when the time was over',
  lost: 'crashed or hung in firedrill',
  nondeterministic: 'ended differently when repeated',
} as const;

export type Outcome = keyof typeof WORDS;
export const OUTCOMES = Object.keys(WORDS) as readonly Outcome[];
export const outcomeWords = (outcome: Outcome): string => WORDS[outcome];

/** The outcomes of which a command or a policy may allow some. */
export type Allowable = 'vacuous' | 'undecided' | 'excused' | 'out-of-budget' | 'out-of-model' | 'unfinished';

export interface FailureRate {
  readonly failed: number;
  readonly runs: number;
}

/** An accepted failure that has a witness, with the rate that `accept` has measured. */
export interface KnownFailure {
  readonly reason: string;
  readonly rate: FailureRate;
}

/** What the accepted failures make of a run. */
export interface Acceptance {
  /** It has failed, and each of its failures matches one of them. Such failures are not listed as new. */
  readonly isAccepted: boolean;
  /** They also identify each of its bugs. Without this, the run is not judged. */
  readonly isIdentified?: boolean | undefined;
  /** Those of its failures that only a witness identifies. Such a run counts for nothing that a pass requires. */
  readonly known?: readonly KnownFailure[] | undefined;
  /** Why it has no verdict, in words. */
  readonly why?: string | undefined;
}

export interface EndedRun extends Partial<Acceptance> {
  readonly verdict: string;
  readonly reason: string;
  /** It has ended as its plan declares. */
  readonly expected: boolean;
  /** The name of a run that no seed gives. */
  readonly derived?: string | undefined;
}

export function outcomeOf({ verdict, reason, expected, isAccepted, isIdentified, derived }: EndedRun): Outcome {
  if (verdict === 'passed') return expected ? 'passed' : 'failed';
  if (verdict === 'failed' && isAccepted) return isIdentified ? 'accepted' : 'unjudged';
  if (verdict === 'failed') return expected ? 'expected' : 'failed';
  switch (reason) {
    case 'vacuous':
      return derived === undefined ? 'vacuous' : 'missed-aim';
    case 'excused':
    case 'out-of-budget':
    case 'out-of-model':
    case 'unfinished':
      return reason;
    case 'crashed':
    case 'hung':
      return 'lost';
    case NONDETERMINISM:
      return 'nondeterministic';
    // A stored run may have a reason that this version does not know.
    default:
      return 'undecided';
  }
}

/** The exit code that such runs give. `isAllowed` is asked only about outcomes that may be allowed. */
export function exitOfOutcome(outcome: Outcome, isAllowed: (outcome: Allowable) => boolean): number {
  switch (outcome) {
    case 'passed':
    case 'expected':
    case 'accepted':
    case 'missed-aim':
      return EXIT.expected;
    case 'failed':
      return EXIT.unexpected;
    case 'unjudged':
      return EXIT.inconclusive;
    case 'vacuous':
    case 'undecided':
    case 'excused':
    case 'out-of-budget':
    case 'out-of-model':
    case 'unfinished':
      return isAllowed(outcome) ? EXIT.expected : EXIT.inconclusive;
    case 'lost':
      return EXIT.internal;
    case 'nondeterministic':
      return EXIT.nondeterminism;
    default:
      return outcome satisfies never;
  }
}

/** Whether such a run may have shown a bug that is not accepted. Only other runs may be replaced. */
export const isInQuestion = (outcome: Outcome): boolean =>
  exitOfOutcome(outcome, (each) => each === 'vacuous') !== EXIT.expected;

/** The runs of one outcome that stand against a pass. */
export interface Objection {
  readonly outcome: Outcome;
  readonly runs: number;
  readonly exitCode: number;
}

/** Runs with one outcome whose reasons differ at most in their numbers. */
export interface Alike<Run> {
  readonly first: Run;
  readonly runs: number;
}

/** A campaign may have a million runs, and as many reasons. */
const REASONS_MAX = 20;

export class OutcomeTally<Run extends EndedRun = EndedRun> {
  runs = 0;
  private readonly counts = new Map<Outcome, number>();
  private readonly reasons = new Map<Outcome, Map<string, Alike<Run>>>();

  add(run: Run): Outcome {
    const outcome = outcomeOf(run);
    this.runs++;
    this.counts.set(outcome, this.count(outcome) + 1);
    const reasons = this.reasons.get(outcome) ?? new Map<string, Alike<Run>>();
    this.reasons.set(outcome, reasons);
    const key = run.why?.replace(/\d+/g, '0') ?? '';
    const { first = run, runs = 0 } = reasons.get(key) ?? {};
    if (runs > 0 || reasons.size < REASONS_MAX) reasons.set(key, { first, runs: runs + 1 });
    return outcome;
  }

  count(...outcomes: readonly Outcome[]): number {
    return outcomes.reduce((sum, outcome) => sum + (this.counts.get(outcome) ?? 0), 0);
  }

  /** The runs from which shares are taken. A derived run that has missed its aim must not thin out the others. */
  get counted(): number {
    return this.runs - this.count('missed-aim');
  }

  /** The first run with each reason, in the order in which they came. */
  byReason(outcome: Outcome): Alike<Run>[] {
    return [...(this.reasons.get(outcome)?.values() ?? [])];
  }

  /** The runs are a pass only if there is none. */
  objections(isAllowed: (outcome: Allowable) => boolean): Objection[] {
    return OUTCOMES.map((outcome) => ({
      outcome,
      runs: this.count(outcome),
      exitCode: exitOfOutcome(outcome, isAllowed),
    })).filter(({ runs, exitCode }) => runs > 0 && exitCode !== EXIT.expected);
  }

  /** A line for each reason that these runs give, in which `lineOf` describes the first such run. */
  reasonLines(outcome: Outcome, lineOf: (run: Run) => string): string[] {
    const alike = this.byReason(outcome);
    const rest = alike.reduce((left, { runs }) => left - runs, this.count(outcome));
    return [
      ...alike.map(({ first, runs }) => lineOf(first) + (runs > 1 ? ` (and ${countText(runs - 1, 'more run')})` : '')),
      ...(rest > 0 ? [`${countText(rest, 'more run')} ${WORDS[outcome]}, for other reasons`] : []),
    ];
  }

  /** The counts add up to `runs`. */
  result(): Partial<Record<Outcome, number>> {
    return Object.fromEntries(OUTCOMES.flatMap((each) => (this.count(each) > 0 ? [[each, this.count(each)]] : [])));
  }
}
