/** The words for a node's term, or for its ballot if it reports one. */
import type { NodeState } from './cluster.ts';

/** In Paxos, two nodes may lead with the same number. */
export const BALLOT_HINT = 'for Paxos ballots, report ballot: { number, node } in place of term';

export interface Standing {
  readonly term?: number | undefined;
  /** As {@link standingOf} writes it. */
  readonly ballot?: string | undefined;
}

export function standingOf({ term, ballot }: NodeState): Standing & { readonly term: number | undefined } {
  return { term, ...(ballot && { ballot: `(${ballot.number}, ${ballot.node})` }) };
}

/** Such as `term 3` or `ballot (3, n2)`, after `prefix`. It is '' if the node reports neither. */
export function termText({ term, ballot }: Standing, prefix = ''): string {
  if (ballot !== undefined) return `${prefix}ballot ${ballot}`;
  return term === undefined ? '' : `${prefix}term ${term}`;
}

export const isSameTerm = (one: NodeState | undefined, other: NodeState | undefined): boolean =>
  one?.term === other?.term && `${one?.ballot?.node}` === `${other?.ballot?.node}`;
