/** Whether the members of a cluster agree, by what they have reported. Simulated and real runs both ask this. */
import type { Machine } from '../../sim/host/machine.ts';
import type { NodeState } from '../../system/definition/cluster.ts';
import { isSameTerm, standingOf, termText } from '../../system/definition/terms.ts';
import type { Membership } from '../members/membership.ts';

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

export function disagreementOf(
  states: KnownStates,
  members: Membership,
  asked: readonly Machine[],
  committed: number,
): string {
  const { current, errors } = states;
  const nodes = asked.filter((node) => members.quorumGroup.includes(node));
  const unknown = nodes.find(({ name }) => !current.has(name));
  if (unknown !== undefined) return `the state of ${unknown.name} is not known: ${errors.get(unknown.name)}`;
  const leader = members.quorumGroup.find(({ id }) => id === states.leader);
  if (leader === undefined && nodes.some(({ name }) => current.get(name)!.role !== undefined)) return 'no node leads';
  const newest = leader && current.get(leader.name)!;
  for (const node of nodes) {
    const { name } = node;
    const state = current.get(name)!;
    const { role, term, commit_number = committed } = state;
    if (role === 'leader' && name !== leader?.name) return `both ${leader?.name} and ${name} lead`;
    if (newest?.term !== undefined && term !== undefined && !isSameTerm(state, newest))
      return `${name} is in ${termText(standingOf(state))}, and the leader in ${standingOf(newest).ballot ?? newest.term}`;
    if (commit_number < committed) return `${name} has committed ${commit_number} of ${committed}`;
    if (role === 'removed' || role === 'spare') return `${name} is a member, but reports the role ${role}`;
    const votes = !members.isPassive(node) && !members.isLearner(node);
    if (role === 'candidate' && votes) return `${name} is still a candidate`;
  }
  return '';
}
