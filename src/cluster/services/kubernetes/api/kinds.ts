import type { Machine } from '../../../../sim/host/machine.ts';
import { ascending } from '../../../host/columns.ts';
import { type Call, fail } from '../../../host/tool.ts';
import type { Api, Kind, Resource } from '../../../host/tools/containers/kubectl/api.ts';
import {
  age,
  CLAIMS,
  claimResource,
  EVENTS,
  eventResources,
  head,
  NODES,
  nodeResource,
  PODS,
  SETS,
} from '../../../host/tools/containers/kubectl/resources.ts';
import type { Kubernetes } from '../kubernetes.ts';
import type { CronJob, Node, Workload } from '../objects.ts';
import { flag, mebibytes, metadataOf, NAMESPACE, quantity, set, soleAt } from './fields.ts';
import { endpointsOf, policyOf, readPolicy, serviceOf } from './network.ts';
import { podOf } from './pods.ts';
import { autoscalerOf, workloadOf } from './workloads.ts';

const DEPLOYMENTS = {
  names: ['deployment.apps', 'deployments.apps', 'deployment', 'deployments', 'deploy'],
  titles: ['NAME', 'READY', 'UP-TO-DATE', 'AVAILABLE', 'AGE'],
  wideTitles: ['CONTAINERS', 'IMAGES'],
} as const;
const SERVICES = {
  names: ['service', 'services', 'svc'],
  titles: ['NAME', 'TYPE', 'CLUSTER-IP', 'EXTERNAL-IP', 'PORT(S)', 'AGE'],
  wideTitles: ['SELECTOR'],
} as const;
const ENDPOINTS = {
  names: ['endpoints', 'endpoints', 'ep'],
  titles: ['NAME', 'ENDPOINTS', 'AGE'],
  wideTitles: [],
} as const;
const POLICIES = {
  names: [
    'networkpolicy.networking.k8s.io',
    'networkpolicies.networking.k8s.io',
    'networkpolicy',
    'networkpolicies',
    'netpol',
  ],
  titles: ['NAME', 'POD-SELECTOR', 'AGE'],
  wideTitles: [],
} as const;
const AUTOSCALERS = {
  names: [
    'horizontalpodautoscaler.autoscaling',
    'horizontalpodautoscalers.autoscaling',
    'horizontalpodautoscaler',
    'hpa',
  ],
  titles: ['NAME', 'REFERENCE', 'TARGETS', 'MINPODS', 'MAXPODS', 'REPLICAS', 'AGE'],
  wideTitles: [],
} as const;
const CRON_JOBS = {
  names: ['cronjob.batch', 'cronjobs.batch', 'cronjob', 'cronjobs', 'cj'],
  titles: ['NAME', 'SCHEDULE', 'TIMEZONE', 'SUSPEND', 'ACTIVE', 'LAST SCHEDULE', 'AGE'],
  wideTitles: [],
} as const;

/** A cluster as kubectl sees it: `kubectlOf((call) => apiOf(call, cluster))`. */
export function apiOf(call: Call, cluster: Kubernetes): Api {
  const listing =
    <Item>(
      items: readonly Item[],
      resourceOf: (call: Call, cluster: Kubernetes, item: Item) => Resource,
    ): Kind['list'] =>
    () =>
      items.map((item) => resourceOf(call, cluster, item)).sort((left, right) => ascending(left.name, right.name));
  const { workloads, policies } = cluster;
  const ofKind = (wanted: Workload['kind']): Workload[] => workloads.filter(({ kind }) => kind === wanted);
  const shown = cluster.pods.filter(({ isForgotten }) => !isForgotten);
  return {
    namespace: NAMESPACE,
    kinds: [
      { ...PODS, list: listing(shown, podOf) },
      { ...DEPLOYMENTS, list: listing(ofKind('Deployment'), workloadOf) },
      { ...SETS, list: listing(ofKind('StatefulSet'), workloadOf) },
      { ...AUTOSCALERS, list: listing(cluster.autoscalers, autoscalerOf) },
      { ...SERVICES, list: listing(cluster.services, serviceOf) },
      { ...ENDPOINTS, list: listing(cluster.services, endpointsOf) },
      {
        ...POLICIES,
        list: listing(policies.all, policyOf),
        apply: (name, manifest) => policies.apply(readPolicy(call, name, manifest)),
      },
      { ...NODES, list: listing(cluster.nodes, nodeOf) },
      { ...CRON_JOBS, list: () => cluster.cronJobs.map((job) => cronJobOf(call, job)) },
      { ...CLAIMS, list: () => workloads.flatMap((workload) => claimsOf(call, workload)) },
      { ...EVENTS, list: () => eventResources(call, NAMESPACE, cluster.events) },
    ],
  };
}

/** The file system grows with its claim at once. */
function claimsOf(call: Call, { app, claims, hosts }: Workload): Resource[] {
  return claims.map((name, place) => {
    const machine = hosts[place] as Machine;
    const patch = (given: unknown): boolean => {
      const before = machine.disk.capacityBytes;
      const bytes = quantity(soleAt(call, given, 'spec', 'resources', 'requests', 'storage'));
      if (bytes < before)
        fail(
          1,
          `The PersistentVolumeClaim "${name}" is invalid: spec.resources.requests.storage: Forbidden: field can not be less than status.capacity`,
        );
      machine.disk.grow(bytes);
      return bytes > before;
    };
    return { ...claimResource(call, metadataOf(name, app), machine), patch };
  });
}

function nodeOf(call: Call, cluster: Kubernetes, node: Node): Resource {
  const { machine, capacity, isCordoned, hasMemoryPressure } = node;
  const percent = (part: number, whole: number): string => `${Math.floor((part * 100) / whole)}%`;
  return {
    ...nodeResource(call, machine.name, isCordoned ? 'Ready,SchedulingDisabled' : 'Ready'),
    describe: () => [
      `Taints:        ${hasMemoryPressure ? 'node.kubernetes.io/memory-pressure:NoSchedule' : '<none>'}`,
      `Unschedulable: ${isCordoned}`,
    ],
    patch: (patch) => set(node, 'isCordoned', flag(soleAt(call, patch, 'spec', 'unschedulable'))),
    measure: () => () => {
      const { milliCpu, bytes } = cluster.usageOn(node);
      return [`${milliCpu}m`, percent(milliCpu, capacity.milliCpu), mebibytes(bytes), percent(bytes, capacity.bytes)];
    },
  };
}

function cronJobOf(call: Call, job: CronJob): Resource {
  const { name, isSuspended: suspend } = job;
  const [schedule, suspended] = [`0 ${job.hour} * * *`, suspend ? 'True' : 'False'];
  return {
    name,
    document: { ...head(call, 'CronJob', metadataOf(name)), spec: { schedule, suspend } },
    cells: [name, schedule, '<none>', suspended, '0', age(call, job.lastUs), age(call, Math.min(0, job.lastUs))],
    describe: () => [`Schedule:      ${schedule}`, `Suspend:       ${suspended}`],
    patch: (patch) => set(job, 'isSuspended', flag(soleAt(call, patch, 'spec', 'suspend'))),
    runNow: () => job.run(),
  };
}
