/** What a cluster of one or two voters cannot do. It has no quorum while any of them is away. */

import type { Definition } from '../../system/definition/definition.ts';
import { nodeHostsOf } from '../../system/definition/hosts.ts';

/** Those that vote at the start. With `groups`, the other roles count too, because they may go on meanwhile. */
export function firstVotersOf(definition: Definition<unknown>): number {
  const { learners = [], spares = [] } = definition;
  return nodeHostsOf(definition).length - new Set([...learners, ...spares]).size;
}

export const isSmall = (definition: Definition<unknown>): boolean => firstVotersOf(definition) < 3;

/** What a standard incident leaves out, in a sentence. There is none from three voters on. */
export function limitsOfSize(definition: Definition<unknown>): string[] {
  if (!isSmall(definition) || definition.writesNeedQuorum === false) return [];
  return firstVotersOf(definition) === 1
    ? [
        'With one voter, the faults of followers and the partitions were left out, and a quorum was lost only with that node.',
      ]
    : ['With two voters, neither can serve alone, so no successor took over from a leader that was away.'];
}
