/** What the nodes did before a broken rule. A second look at the failed run finds it, and the finding keeps it. */
import { type Args, readFacts } from './finding-facts.ts';

/** A call by which one node has sent bytes to another. */
export interface Sending {
  readonly from: number;
  readonly to: number;
  readonly atUs: number;
  /** The position of its record in the recorded run. A datagram has no record. */
  readonly place: number | undefined;
}

export interface EnteredFunction {
  readonly name: string;
  /** Of a rare function that no other rare one has called: its caller, and the file and line of the call. */
  readonly caller?: { readonly name: string; readonly source: string } | undefined;
}

/** One step of a node. It ends with a reported state, or with a message on which a peer has relied. */
export interface Act {
  readonly host: number;
  readonly fromUs: number;
  readonly atUs: number;
  /** It is one step. Otherwise it is all that the node has done between two polls. */
  readonly isExact: boolean;
  /** The node has reported nothing since its start. */
  readonly isStart: boolean;
  /** The message of a peer that it has last read in this step. */
  readonly read: Sending | undefined;
  readonly sent: Sending | undefined;
  /** The least usual of the functions that it has entered, the latest first. */
  readonly functions: readonly EnteredFunction[];
  /** How many rare functions it has entered. With none, `functions` has usual ones. */
  readonly rareCount: number;
}

export function actsOf(args: Args): readonly Act[] {
  return JSON.parse(readFacts(args).acts ?? '[]');
}

/** What tells the step of one broken rule from that of another. */
export interface StepName {
  readonly entered: readonly string[];
  readonly alsoEntered: readonly string[];
  readonly sentIn: string | undefined;
  /** A file call of the node has failed in the step, or just before it. */
  readonly diskError: boolean;
}

export function stepNameOf(args: Args): StepName {
  const { entered = [], alsoEntered = [], messageStack, diskErrors = 0 } = readFacts(args);
  return { entered, alsoEntered, sentIn: messageStack?.join(' < '), diskError: diskErrors > 0 };
}

type Demand = { readonly [Key in 'entered' | 'sentIn' | 'diskError']?: StepName[Key] | undefined };

/** Whether a step has all that an accepted failure demands. */
export function isStepOf({ entered = [], sentIn, diskError }: Demand, step: StepName | undefined): boolean {
  if (diskError !== undefined && diskError !== step?.diskError) return false;
  // A step that goes on into further rare functions may have its bug there.
  if (entered.length === 1 && step?.entered[0] === entered[0] && step?.entered.length !== 1) return false;
  return (sentIn === undefined || sentIn === step?.sentIn) && entered.every((name) => step?.alsoEntered.includes(name));
}

/** A step may enter further functions by chance, so it is enough that one has those of the other. */
export function areOneStep(one: StepName | undefined, other: StepName | undefined): boolean {
  if (!one?.entered.length || !other?.entered.length) return !one?.entered.length && !other?.entered.length;
  return isStepOf(one, other) || isStepOf(other, one);
}
