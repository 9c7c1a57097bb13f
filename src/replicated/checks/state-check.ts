/** A check that needs only what the nodes report. Simulated and real runs make it alike. */
import type { FindingFacts } from '../../plan/finding-facts.ts';
import type { Excuse } from '../../plan/read-back.ts';
import type { Machine } from '../../sim/host/machine.ts';
import type { NodeState } from '../../system/definition/cluster.ts';
import type { Membership } from '../members/membership.ts';
import { type Attempts, type Check, forEach } from './check.ts';
import { propertyHint } from './switches.ts';

export interface KnownStates {
  /** By name, the nodes whose state is known now. */
  readonly current: ReadonlyMap<string, NodeState>;
  /** By name: why the last attempt to read a node has failed. */
  readonly errors: ReadonlyMap<string, string>;
  readonly listers?: ReadonlySet<string>;
  /** The host that leads in the highest term, or -1. */
  readonly leader: number;
  /** The highest commit number of a node whose state is known. */
  readonly committed: number;
  /** Why these nodes do not yet follow one leader, with all that was `committed`; '' when they do. */
  disagreement(nodes: readonly Machine[], committed: number): string;
}

export interface Members {
  readonly members: Membership;
  /** The fact about a node that excuses it from everything. */
  excuseOf(node: Machine): Excuse | undefined;
}

export interface StateCheck extends Check {
  /** The site of its failure, and its switch under `properties`. */
  readonly name: string;
  readonly moments: readonly ('recovery' | 'end')[];
  /** Whether members may hear of a change only with the next write. They then get one. */
  readonly followsWrites?: true;
  /** Whether a member fails it by being behind. The explanation then says since when. */
  readonly isOfLag?: true;
  /** If no run has compared anything, the summary lists the check as left out for this reason. */
  readonly whyIdle?: string;
  /** Whether this state of a member has what the check compares. Only then does a proof count. */
  compares(state: NodeState): boolean;
  /** Returns the attempt, which says what is still wrong. It is called after each event, and must change nothing. */
  begin(cluster: Members, states: KnownStates): () => FindingFacts | undefined;
}

/** `words` is the sentence of its failure. */
export function stateCheck({ words, ...check }: Omit<StateCheck, 'failures'> & { readonly words: string }): StateCheck {
  const { name: site, isOfLag } = check;
  return { ...check, failures: [{ site, words, switch: 'properties', isAfterWrites: true, ignoresLag: !isOfLag }] };
}

/** All members pass it together. */
export function attemptsOf(check: StateCheck, cluster: Members, states: KnownStates): Attempts {
  const { name } = check;
  const wrong = check.begin(cluster, states);
  return {
    item: name,
    nodes: cluster.members.quorumGroup,
    isMet: () => wrong() === undefined,
    attempt(open) {
      const args = wrong();
      return forEach(open, () => (args ? { site: name, args: { ...args, ...propertyHint(name) } } : 'proved'));
    },
    count(checks, member) {
      const state = states.current.get(member);
      if (state !== undefined && check.compares(state)) checks.compared('rule', name, member);
    },
  };
}

export const isActiveVoter = ({ members }: Members, node: Machine): boolean =>
  members.voters.includes(node) && !members.isPassive(node);
