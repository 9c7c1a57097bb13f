import { relative } from 'node:path';
import type { System } from '../../engine/system.ts';
import { firstReleaseOf, type Prepared } from '../../runbooks/layout.ts';
import type { Incidents } from '../../runbooks/system.ts';
import { resolved } from '../../system/definition/defaults.ts';
import { folderOfDefinition } from '../../system/definition/defined.ts';
import { maintenanceOf, nodeHostsOf } from '../../system/definition/hosts.ts';
import { loadAtOnce } from '../../system/definition/load-at-once.ts';
import type { SystemDefinition } from '../../system/definition/programs.ts';
import { programsOf } from '../../system/definition/programs-form.ts';
import { pathOf } from '../../system/programs/images.ts';
import { firstVotersOf } from '../run/small-clusters.ts';
import { unfitIncidents } from './fit.ts';
import type { ClusterSubject } from './subject.ts';
import { invariantsOf, MARK, tolerancesOf, WITHOUT_STATE } from './terms.ts';

export const CLUSTER_INCIDENTS: Incidents = {
  generalFaults: ['clock.skew', 'disk.lost'],
  invariants: invariantsOf,
  describe: replicatedOf,
  loadSubject: () =>
    loadAtOnce<{ ClusterSubject: typeof ClusterSubject }>(new URL('./subject.ts', import.meta.url)).ClusterSubject,
};

function setsOf(definition: SystemDefinition): Pick<NonNullable<NonNullable<System['own']>['replicated']>, 'sets'> {
  const parts = Object.values(definition.services);
  const pods = nodeHostsOf(definition).map((host) => ({ host, set: programsOf(parts[host])[0]?.pod?.set }));
  if (pods.some(({ set }) => set === undefined)) return {};
  const sets = [...Map.groupBy(pods, ({ set }) => set!.name).values()];
  return {
    sets: sets.map((members) => ({
      hosts: members.map(({ host }) => host),
      isStateful: members[0]!.set!.kind === 'StatefulSet',
    })),
  };
}

function replicatedOf(
  { definition, releases }: Prepared,
  seen: System['seen'],
): Pick<NonNullable<System['own']>, 'replicated'> {
  const { faults, workload } = resolved(definition);
  const services = Object.keys(definition.services);
  const nodes = definition.nodes ?? nodeHostsOf(definition).map((host) => services[host]!);
  const tags = [...(releases.get(nodes[0]!)?.keys() ?? [])];
  return {
    replicated: {
      nodes: nodeHostsOf(definition),
      voters: firstVotersOf(definition),
      // The only voter is a quorum whenever it runs.
      unreachable: firstVotersOf(definition) === 1 ? [MARK.noQuorum] : [],
      ...setsOf(definition),
      caveats: definition.state === undefined ? WITHOUT_STATE : [],
      faults,
      hasActions: maintenanceOf(definition).length > 0,
      unfit: unfitIncidents(definition, nodes.length, seen),
      recovery: {
        steps: definition.operations?.recovery ?? {},
        root: relative('.', pathOf(definition.root ?? folderOfDefinition(definition))),
      },
      tolerates: { ...tolerancesOf(definition), burstMax: Math.max(1, workload!.burstMax) },
      release: firstReleaseOf(definition, nodes[0]!),
      releases: tags.filter((tag) => nodes.every((host) => releases.get(host)?.has(tag))),
    },
  };
}
