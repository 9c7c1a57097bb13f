/** The invariants of a replicated log that cannot fail, because the nodes do not report what they compare. */
import { type NodeState, READY } from './cluster.ts';
import type { Definition } from './definition.ts';

const NEEDS: readonly (readonly [invariant: string, fields: readonly (keyof NodeState)[]])[] = [
  [READY.bounded, ['commit_number', 'op_number']],
  [READY.commit_number, ['commit_number']],
  [READY.term, ['term']],
  [READY.oneLeader, ['role', 'term']],
];

/** Their names with the reason, or '' if there is none. `reported` has the fields that any node has reported. */
export function uncheckedInvariants(
  { state, workload, services, properties = {} }: Definition<unknown>,
  reported: readonly string[] = [],
): string {
  const open = NEEDS.filter(
    ([name, fields]) => properties[name] !== false && !fields.every((field) => reported.includes(field)),
  );
  if (open.length === 0) return '';
  if (state === undefined) {
    const isCluster = workload !== undefined && Object.keys(services).length > 1;
    return isCluster ? `"${open[0]![0]}" and all other checks that need "state" in the config` : '';
  }
  // A run that ends before any node was read does not show what they report.
  if (reported.length === 0) return '';
  const names = open.map(([name]) => `"${name}"`).join(', ');
  const lacking = new Set(open.flatMap(([, fields]) => fields).filter((field) => !reported.includes(field)));
  return `the ${open.length === 1 ? 'check' : 'checks'} ${names}, because no node reports ${[...lacking].join(' or ')}`;
}
