import { ascending } from '../../../../columns.ts';
import type { Kubernetes } from '../../../../kubernetes/kubernetes.ts';
import type { Workload } from '../../../../kubernetes/objects.ts';
import type { Call } from '../../../../tool.ts';
import type { Api, Kind, Resource } from '../api.ts';
import { endpointsOf, policyOf, readPolicy, serviceOf } from './network.ts';
import { claimsOf, cronJobOf, eventsOf, nodeOf } from './others.ts';
import { podOf } from './pods.ts';
import { replicaSetsOf, storedKinds, volumeOf } from './stored.ts';
import { autoscalerOf, workloadOf } from './workloads.ts';

const PODS = {
  names: ['pod', 'pods', 'po'],
  titles: ['NAME', 'READY', 'STATUS', 'RESTARTS', 'AGE'],
  wideTitles: ['IP', 'NODE', 'NOMINATED NODE', 'READINESS GATES'],
} as const;
const SETS = {
  names: ['statefulset.apps', 'statefulsets.apps', 'statefulset', 'statefulsets', 'sts'],
  titles: ['NAME', 'READY', 'AGE'],
  wideTitles: ['CONTAINERS', 'IMAGES'],
} as const;
const CLAIMS = {
  names: ['persistentvolumeclaim', 'persistentvolumeclaims', 'pvc'],
  titles: ['NAME', 'STATUS', 'VOLUME', 'CAPACITY', 'ACCESS MODES', 'STORAGECLASS', 'VOLUMEATTRIBUTESCLASS', 'AGE'],
  wideTitles: ['VOLUMEMODE'],
} as const;
const EVENTS = {
  names: ['event', 'events', 'ev'],
  titles: ['LAST SEEN', 'TYPE', 'REASON', 'OBJECT', 'MESSAGE'],
  wideTitles: [],
} as const;
const NODES = {
  names: ['node', 'nodes', 'no'],
  titles: ['NAME', 'STATUS', 'ROLES', 'AGE', 'VERSION'],
  wideTitles: ['INTERNAL-IP'],
  isGlobal: true,
} as const;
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

const REPLICA_SETS = {
  names: ['replicaset.apps', 'replicasets.apps', 'replicaset', 'replicasets', 'rs'],
  titles: ['NAME', 'DESIRED', 'CURRENT', 'READY', 'AGE'],
  wideTitles: [],
} as const;
const VOLUMES = {
  names: ['persistentvolume', 'persistentvolumes', 'pv'],
  titles: ['NAME', 'CAPACITY', 'STATUS', 'CLAIM', 'STORAGECLASS', 'AGE'],
  wideTitles: [],
  isGlobal: true,
} as const;

/** The fleet's cluster as kubectl sees it now. */
export function apiOf(call: Call): Api {
  const { kubernetes: cluster } = call.fleet;
  if (cluster === null)
    return { namespace: '', kinds: [PODS, SETS, CLAIMS, EVENTS, NODES].map((kind) => ({ ...kind, list: () => [] })) };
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
  const claims = (): Resource[] => workloads.flatMap((workload) => claimsOf(call, cluster, workload));
  return {
    namespace: cluster.naming.namespace,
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
        apply: (name, manifest) => policies.apply(readPolicy(call, cluster.naming, name, manifest)),
      },
      {
        ...NODES,
        list: listing(
          cluster.nodes.filter(({ isSpare }) => isSpare !== true),
          nodeOf,
        ),
      },
      { ...CRON_JOBS, list: () => cluster.cronJobs.map((job) => cronJobOf(call, cluster, job)) },
      { ...CLAIMS, list: claims },
      { ...VOLUMES, list: () => claims().map((claim) => volumeOf(call, claim)) },
      { ...REPLICA_SETS, list: () => ofKind('Deployment').flatMap((each) => replicaSetsOf(call, cluster, each)) },
      ...storedKinds(call, cluster),
      { ...EVENTS, list: () => eventsOf(call, cluster) },
    ],
  };
}
