/** What the answers to the actions `add`, `promote` and `remove` say about the lists that the nodes must report. */

import type { Attempt } from '../../engine/histories/workloads/attempt.ts';
import { valueAt } from '../../sim/invariant.ts';
import { ADD, changesMembers, PROMOTE, REMOVE } from '../../system/definition/hosts.ts';

export type Listing = 'voter' | 'learner' | 'outside';

const ANY: readonly Listing[] = ['voter', 'learner', 'outside'];
const MEMBER: readonly Listing[] = ['voter', 'learner'];

interface Expectation {
  readonly allowed: readonly Listing[];
  readonly reason: string;
}

const EFFECTS = new Map<string, Expectation>([
  [ADD, { allowed: MEMBER, reason: 'its addition was acknowledged' }],
  [PROMOTE, { allowed: ['voter'], reason: 'its promotion was acknowledged' }],
  [REMOVE, { allowed: ['learner', 'outside'], reason: 'its removal was acknowledged' }],
]);

/** Nodes are known by their names here. */
export class MemberChanges {
  private readonly expected = new Map<string, Expectation>();
  /** What the actions with an unknown outcome may make of a node. They may take effect even after a later action. */
  private readonly possible = new Map<string, readonly Listing[]>();
  /** The latest acknowledged change of a node, if that has overlapped another action. */
  private readonly contested = new Map<string, string>();
  private isFirstAction = true;

  /** `members` are the nodes that the leader lists now. */
  onBegin(action: string, members: readonly string[]): void {
    if (this.isFirstAction && changesMembers(action))
      for (const node of members) this.expected.set(node, { allowed: MEMBER, reason: 'no action has removed it' });
    this.isFirstAction = false;
  }

  onEnd(action: string, node: string, outcome: Attempt['outcome']): void {
    if (outcome === 'not-done') return;
    const effect = EFFECTS.get(action);
    // An action with another name may change any member.
    if (effect === undefined) this.expected.clear();
    else this.contested.delete(node);
    if (outcome !== 'ok') this.possible.set(node, [...(this.possible.get(node) ?? []), ...(effect?.allowed ?? ANY)]);
    else if (effect === undefined) return;
    // The promotion of a node that may be outside can add it, or do nothing.
    else if (action === PROMOTE && this.objection(node, 'outside') === undefined) this.expected.delete(node);
    else this.expected.set(node, effect);
  }

  /** The change was acknowledged, but may have been undone by another action that ran at the same time. */
  onContested(action: string, node: string): void {
    this.expected.delete(node);
    this.contested.set(node, action);
  }

  /** The lists cannot show whether the adapter or the system has lost such a change. */
  undoneChange(listingOf: (node: string) => Listing): string | undefined {
    for (const [node, action] of this.contested) {
      const { allowed, reason } = valueAt(EFFECTS, action);
      if ([...allowed, ...(this.possible.get(node) ?? [])].includes(listingOf(node))) continue;
      return `the leader's lists do not show the change of ${node}, although ${reason} while another action was under way`;
    }
    return undefined;
  }

  /** The faults and actions are over, and these are the voters. The last restart must not lose any. */
  keep(voters: readonly string[]): void {
    for (const node of voters.filter((each) => !this.expected.has(each)))
      this.expected.set(node, { allowed: MEMBER, reason: 'it voted before the last restart' });
  }

  /** The reason why a node cannot have this place in the lists, if there is one. */
  objection(node: string, listing: Listing): string | undefined {
    const { allowed = ANY, reason } = this.expected.get(node) ?? {};
    return allowed.includes(listing) || this.possible.get(node)?.includes(listing) ? undefined : reason;
  }
}
