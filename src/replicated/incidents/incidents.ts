import type { System } from '../../engine/system.ts';
import { firstReleaseOf, type Prepared } from '../../runbooks/layout.ts';
import { type Incidents, loadAtOnce } from '../../runbooks/system.ts';
import { nodeHostsOf } from '../../system/definition/hosts.ts';
import type { ClusterSubject } from './subject.ts';
import { invariantsOf, NO_SPACE, POWER_LOSS_IN_WRITE, tolerancesOf } from './terms.ts';

export const CLUSTER_INCIDENTS: Incidents = {
  faults: [POWER_LOSS_IN_WRITE, NO_SPACE],
  generalFaults: ['clock.skew', 'disk.lost'],
  invariants: invariantsOf,
  describe: replicatedOf,
  loadSubject: () =>
    loadAtOnce<{ ClusterSubject: typeof ClusterSubject }>(new URL('./subject.ts', import.meta.url)).ClusterSubject,
};

function replicatedOf({ definition, releases }: Prepared): Pick<NonNullable<System['own']>, 'replicated'> {
  const { services, nodes = Object.keys(services) } = definition;
  const tags = [...(releases.get(nodes[0]!)?.keys() ?? [])];
  return {
    replicated: {
      nodes: nodeHostsOf(definition),
      tolerates: tolerancesOf(definition),
      release: firstReleaseOf(definition, nodes[0]!),
      releases: tags.filter((tag) => nodes.every((host) => releases.get(host)?.has(tag))),
    },
  };
}
