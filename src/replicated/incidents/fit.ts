/** Which standard incidents cannot apply to a system. They would wait in vain, or pass without having tested anything. */

import type { System } from '../../engine/system.ts';
import { MAJORITY_LOSS } from '../../plan/incident-names.ts';
import type { SystemDefinition } from '../../system/definition/programs.ts';
import { firstVotersOf, isSmall } from '../run/small-clusters.ts';

const NO_FILES = 'no node wrote to a file on its disk while it served the run without faults';
const NO_MESSAGES = 'its nodes sent nothing to each other in the run without faults, and agree through an outside host';

const because = (reason: string, ...names: readonly string[]): [string, string][] =>
  names.map((name) => [name, reason]);

function ofStores({ outside = {} }: SystemDefinition, nodes: number, seen: System['seen']): [string, string][] {
  const ofWrites = ['unknown-outcomes', 'stale-writer', 'slow-writer'];
  if (Object.keys(outside).length === 0) return because('it has no host under `outside`', 'store-outage', ...ofWrites);
  const alone = nodes < 2 ? because('its only node has no rival', 'stale-writer') : [];
  if (seen === undefined) return alone;
  const has = (...sorts: readonly string[]): boolean => seen.requestSorts.some((sort) => sorts.includes(sort));
  if (seen.requestSorts.length === 0)
    return because('no request reached an outside host in the run without faults', 'store-outage', ...ofWrites);
  if (has('write', 'conditional write')) return alone;
  if (has('data'))
    return because("it needs an outside host with protocol: 's3' or 'http'", 'stale-writer', 'slow-writer');
  return because('no write reached an outside host in the run without faults', ...ofWrites);
}

/** These demand writes while a voter is away. Nodes that need no quorum may serve then, whatever their number. */
function ofSize(definition: SystemDefinition): [string, string][] {
  const { outside, writesNeedQuorum, learners = [] } = definition;
  const isAlone = firstVotersOf(definition) === 1;
  if (!isSmall(definition) || (!isAlone && (outside !== undefined || writesNeedQuorum === false))) return [];
  const reason = isAlone ? 'its only voter has no successor' : 'neither of its two voters can serve without the other';
  return because(
    reason,
    'leader-loss',
    ...(learners.length > 0 && isAlone ? [] : ['one-way-partition', 'lagging-follower']),
  );
}

/** The reasons, by the names of the incidents. Without `seen`, only the definition can rule one out. */
export function unfitIncidents(
  definition: SystemDefinition,
  nodes: number,
  seen: System['seen'],
): Record<string, string> {
  const isOnStore = seen !== undefined && nodes > 1 && !seen.havePeersTalked && seen.requestSorts.length > 0;
  return Object.fromEntries([
    ...ofSize(definition),
    ...(seen?.hasFiles === false
      ? because(NO_FILES, 'torn-writes', 'disk-full', 'slow-disk', 'crash-in-maintenance')
      : []),
    ...(isOnStore ? because(NO_MESSAGES, 'lagging-follower', 'one-way-partition') : []),
    ...(firstVotersOf(definition) < 2 ? because('its only node leaves no survivor', MAJORITY_LOSS) : []),
    ...(definition.operations?.recovery ? [] : because('its config names no recovery', MAJORITY_LOSS)),
    ...ofStores(definition, nodes, seen),
  ]);
}
