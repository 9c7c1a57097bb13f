import type { RunPlan } from '../../../plan/plan.ts';
import type { HostFleet } from '../../../platform/host/host-fleet.ts';
import { Kubernetes } from '../../../platform/host/kubernetes/kubernetes.ts';
import {
  type Containers,
  NO_LIMITS,
  type Template,
  type WorkloadSpec,
} from '../../../platform/host/kubernetes/objects.ts';
import { coresOf } from '../../../platform/host/tools/processes/cpu-reading.ts';
import { memoryOf } from '../../../platform/host/tools/processes/process-table.ts';
import { SECOND } from '../../../sim/time.ts';

/** The replicas as the runbook deploys them: one stateful set, with a node for each pod and no liveness probe. */
export function statefulSet(
  { world, unit: name, ports }: HostFleet,
  { releases, volume }: NonNullable<RunPlan['deployment']>,
  image: string,
  containers: Containers,
): Kubernetes {
  const templates = new Map(
    releases.map((tag) => [tag, { image: `${image}:${tag}`, limits: NO_LIMITS, env: new Map() }]),
  );
  const found = releases.map((tag) => templates.get(tag) as Template);
  const hosts = world.machines.slice(0, releases.length);
  const spec: WorkloadSpec = {
    kind: 'StatefulSet',
    name,
    app: name,
    container: name,
    port: ports[0] ?? 0,
    hosts,
    claims: volume === 'claim' ? hosts.map(({ id }) => `data-${name}-${id}`) : [],
    strategy: 'one-by-one',
    requestBytes: 0,
    priority: 0,
    startUs: 2 * SECOND,
    pullUs: 5 * SECOND,
    probes: { firstUs: 10 * SECOND, periodUs: 5 * SECOND, unreadyUs: 0, deadUs: Infinity },
    replicas: hosts.length,
    template: found.at(-1) as Template,
    found,
  };
  const nodes = hosts.map((machine) => ({
    machine,
    capacity: { milliCpu: 1_000 * coresOf(machine), bytes: memoryOf(machine).total },
  }));
  return new Kubernetes(world, containers, nodes, [spec], { namespace: 'production', appLabel: 'app' });
}
