import type { Machine } from '../../sim/host/machine.ts';
import { broken } from '../../sim/invariant.ts';
import { isSameTerm, standingOf, termText } from '../../system/definition/terms.ts';
import type { Membership } from '../members/membership.ts';
import { type KnownStates, type StateCheck, stateCheck } from './state-check.ts';

export const CONVERGENCE: StateCheck = stateCheck({
  name: 'nodes converge',
  meaning: 'All members follow one leader in one term, and have reached its commit number.',
  words: 'the nodes did not converge after all faults had ended: {pending}',
  moments: ['recovery', 'end'],
  isOfLag: true,
  compares: () => true,
  begin(cluster, states) {
    /** All that was committed when each member had first been read. */
    let committed: number | undefined;
    return () => {
      const due = cluster.members.quorumGroup.filter((node) => cluster.excuseOf(node) === undefined);
      if (due.every(({ name }) => states.current.has(name))) committed ??= states.committed;
      const pending = states.disagreement(due, committed ?? -1);
      if (pending === '') return undefined;
      const [behind, ...others] = due.filter((node) => states.disagreement([node], committed ?? -1) !== '');
      return { pending, on: others.length === 0 ? behind?.name : undefined };
    };
  },
});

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
  if (leader === undefined && nodes.some(({ name }) => current.get(name)?.role !== undefined)) return 'no node leads';
  const newest = leader && current.get(leader.name);
  for (const node of nodes) {
    const { name } = node;
    const state = current.get(name) ?? broken(`the state of ${name} is gone`);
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
