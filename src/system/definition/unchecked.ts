/** The invariants of a replicated log that cannot fail, because the nodes do not report what they compare. */
import { READY } from './cluster.ts';
import type { Definition } from './definition.ts';
import { reportsEachChange, STATE_RULES, type StateRule } from './state-rules.ts';

/** Every log can report the fields of these. Whoever says that it is Raft expects those of Raft too. */
const EXPECTED: readonly string[] = [READY.bounded, READY.commit_number, READY.term, READY.oneLeader];

/** Their names with the reason, or '' if there is none. `reported` has the fields that any node has reported. */
export function uncheckedInvariants(
  { state, consensus, workload, services, properties = {} }: Definition<unknown>,
  reported: readonly string[] = [],
): string {
  const expected = STATE_RULES.filter(({ name, isOfRaft }) => (isOfRaft ? consensus : EXPECTED.includes(name)));
  const isPolled = ({ needsEachChange }: StateRule): boolean => needsEachChange === true && !reportsEachChange(state);
  const open = expected.filter(
    (rule) =>
      properties[rule.name] !== false && (isPolled(rule) || rule.fields.some((field) => !reported.includes(field))),
  );
  if (open.length === 0) return '';
  if (state === undefined) {
    const isCluster = workload !== undefined && Object.keys(services).length > 1;
    return isCluster ? `"${open[0]!.name}" and all other checks that need "state" in the config` : '';
  }
  // A run that ends before any node was read does not show what they report.
  if (reported.length === 0) return '';
  const names = open.map(({ name }) => `"${name}"`).join(', ');
  const lacking = new Set(open.flatMap(({ fields }) => fields).filter((field) => !reported.includes(field)));
  const reasons = [
    ...(lacking.size > 0 ? [`no node reports ${[...lacking].join(' or ')}`] : []),
    ...(open.some(isPolled) ? ['the states are polled'] : []),
  ];
  return `the ${open.length === 1 ? 'check' : 'checks'} ${names}, because ${reasons.join(', and ')}`;
}
