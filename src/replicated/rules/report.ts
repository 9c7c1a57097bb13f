/** What the rules take, and what they return. */
import type { Us } from '../../sim/time.ts';
import type { NodeState } from '../../system/definition/cluster.ts';
import type { Log } from './log.ts';

/** One state of a node. */
export interface Report {
  readonly node: string;
  /** It changes whenever the node's process does. */
  readonly life: number;
  readonly atUs: Us;
  /** A polled node had the state at some moment between this time and `atUs`. Undefined if the node reports each change. */
  readonly askedUs: Us | undefined;
  readonly state: NodeState;
  readonly log: Log | undefined;
}

export interface Start extends Report {
  /** An earlier process of the node has reported too. */
  readonly isRestart: boolean;
}

/** What is known beside a new report. */
export interface Context {
  /** The report before it, if that is of the same process. */
  readonly before: Report | undefined;
  /** The first entry of `before` that is gone or replaced. */
  readonly dropped: number | undefined;
  /** The log says nothing new about the entries before this one, so they need no further look. */
  readonly newFrom: number;
  /** Counts a comparison by which this rule could have been broken. */
  compared(rule: string): void;
  /** The present states of the other nodes. It is empty if states are polled, because they may then be out of date. */
  readonly peers: readonly Report[];
  /** The first report of a node's present process. */
  startOf(node: string): Start;
}

export interface Breach {
  readonly rule: string;
  /** The node that the sentence blames. */
  readonly node: string;
  readonly sentence: string;
  /** The entry that it is about. */
  readonly index?: number;
  /** The earlier report that the new one contradicts. */
  readonly earlier?: Report | undefined;
  /** The time of the oldest report on which it rests, if that is not `earlier`. */
  readonly sinceUs?: Us;
  /** It would be no bug if one of these nodes had been allowed to lose its data. */
  readonly forgetful?: readonly string[];
  /** For a rule about a majority: how many nodes may have backed the step, whether or not they are voters. */
  readonly support?: number;
  /** The node to which the blamed one has made a promise that it does not keep. */
  readonly promisedTo?: string;
}

/** Whether a node was in its state after the other report had arrived. */
export const isLater = ({ askedUs }: Report, other: Report): boolean => askedUs === undefined || askedUs > other.atUs;

/** The term in which the node leads, if it does. */
export const ledTerm = ({ state: { role, term } }: Report): number | undefined =>
  role === 'leader' ? term : undefined;

/** A process may report the term 0 before it has read its disk. */
export const hasTerm = ({ state: { term = 0 } }: Report): boolean => term > 0;

export const isMajority = (count: number, voters: number): boolean => 2 * count > voters;

/** Things in the order of their terms. The rules need only the last few, however many terms a run has. */
export class ByTerm<Item> {
  private readonly items: (readonly [term: number, item: Item])[] = [];

  add(term: number, item: Item): void {
    this.items.splice(this.placeAfter(term), 0, [term, item]);
  }

  after(term: number): Item[] {
    return this.items.slice(this.placeAfter(term)).map(([, item]) => item);
  }

  private placeAfter(term: number): number {
    return this.items.findLastIndex(([each]) => each <= term) + 1;
  }
}
