/** A node with a wrong list of voters serves like any other, until it counts a wrong quorum in an election. */
import type { FindingFacts } from '../../plan/finding-facts.ts';
import type { Machine } from '../../sim/host/machine.ts';
import type { NodeState } from '../../system/definition/cluster.ts';
import { inOnlyOne } from '../../system/definition/hosts.ts';
import type { Listing } from '../members/member-changes.ts';
import { type KnownStates, type Members, type StateCheck, stateCheck } from './state-check.ts';

interface Report {
  readonly name: string;
  readonly voters: readonly string[];
  readonly learners: NodeState['learners'];
}

const listOf = (names: readonly string[]): string => names.toSorted().join(', ') || 'none';

/** A wrong learner shows that the node holds a change which the others have dropped, or lacks one. */
function differenceOf(first: Report, other: Report, list: 'voters' | 'learners'): FindingFacts | undefined {
  const [expected, found] = [first[list], other[list]];
  if (expected === undefined || found === undefined || listOf(expected) === listOf(found)) return undefined;
  const pending = `${first.name} reports the ${list} ${listOf(expected)}, but ${other.name} reports ${listOf(found)}`;
  return { on: other.name, pending, disputed: inOnlyOne(expected, found) };
}

/** The lists of the members, with the leader's first. In many systems only the leader has one. */
function reportsOf(cluster: Members, states: KnownStates): Report[] {
  const reportOf = ({ name }: Machine): Report[] => {
    const { voters, learners, role } = states.current.get(name) ?? {};
    // An empty list is a loss only if the node has had another in this role.
    return voters?.length || (voters && states.listers?.has(`${name} ${role}`)) ? [{ name, voters, learners }] : [];
  };
  const nodes = cluster.members.quorumGroup;
  const leaders = nodes.filter(({ id }) => id === states.leader);
  const due = [...new Set([...leaders, ...nodes])].filter((node) => cluster.excuseOf(node) === undefined);
  const reports = due.flatMap(reportOf);
  // A leader whose removal has had no effect is excused as removed.
  return reports.length > 0 ? reports : leaders.flatMap(reportOf);
}

function mismatchOf(cluster: Members, states: KnownStates): FindingFacts | undefined {
  const { members } = cluster;
  const [first, ...others] = reportsOf(cluster, states);
  if (first === undefined) return undefined;
  const says = `${first.name} reports the voters ${listOf(first.voters)}`;
  const [difference] = (['voters', 'learners'] as const).flatMap((list) =>
    others.flatMap((other) => differenceOf(first, other, list) ?? []),
  );
  if (difference !== undefined) return difference;
  const listingsOf = (node: Machine): Listing[] => {
    if (first.voters.includes(node.name)) return ['voter'];
    if (first.learners !== undefined) return [first.learners.includes(node.name) ? 'learner' : 'outside'];
    const mayLearn = members.mayJoinAsLearner(node) || states.current.get(node.name)?.role === 'learner';
    return mayLearn ? ['learner', 'outside'] : ['outside'];
  };
  for (const node of members.quorumGroup) {
    const listings = listingsOf(node);
    const reasons = listings.map((listing) => members.objection(node, listing));
    if (reasons.includes(undefined)) continue;
    const place = listings.includes('outside') ? 'no voter' : `a ${listings[0]}`;
    return { pending: `${says}, and ${node.name} is ${place}, although ${reasons[0]}`, disputed: [node.name] };
  }
  return undefined;
}

export const VOTERS: StateCheck = stateCheck({
  name: 'voters agree',
  meaning:
    'All members report the same `voters` and `learners`, and those agree with the changes that were acknowledged.',
  words: 'the lists of voters were wrong after all faults had ended: {pending}',
  moments: ['recovery', 'end'],
  followsWrites: true,
  compares: ({ voters }) => voters !== undefined,
  begin: (cluster, states) => () => mismatchOf(cluster, states),
});
