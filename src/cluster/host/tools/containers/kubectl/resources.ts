import type { Machine } from '../../../../../sim/host/machine.ts';
import { MS, SECOND, type Us } from '../../../../../sim/time.ts';
import { type Document, namesOf, valueAt } from '../../../documents.ts';
import { addressOf } from '../../../host-fleet.ts';
import type { PodEvent } from '../../../stateful-set.ts';
import { type Call, gap } from '../../../tool.ts';
import { isoText } from '../../../wall-time.ts';
import type { Resource } from './api.ts';

// How the objects look that every cluster has, whatever keeps them.

export const PODS = {
  names: ['pod', 'pods', 'po'],
  titles: ['NAME', 'READY', 'STATUS', 'RESTARTS', 'AGE'],
  wideTitles: ['IP', 'NODE', 'NOMINATED NODE', 'READINESS GATES'],
} as const;
export const SETS = {
  names: ['statefulset.apps', 'statefulsets.apps', 'statefulset', 'statefulsets', 'sts'],
  titles: ['NAME', 'READY', 'AGE'],
  wideTitles: ['CONTAINERS', 'IMAGES'],
} as const;
export const CLAIMS = {
  names: ['persistentvolumeclaim', 'persistentvolumeclaims', 'pvc'],
  titles: ['NAME', 'STATUS', 'VOLUME', 'CAPACITY', 'ACCESS MODES', 'STORAGECLASS', 'VOLUMEATTRIBUTESCLASS', 'AGE'],
  wideTitles: ['VOLUMEMODE'],
} as const;
export const EVENTS = {
  names: ['event', 'events', 'ev'],
  titles: ['LAST SEEN', 'TYPE', 'REASON', 'OBJECT', 'MESSAGE'],
  wideTitles: [],
} as const;
export const NODES = {
  names: ['node', 'nodes', 'no'],
  titles: ['NAME', 'STATUS', 'ROLES', 'AGE', 'VERSION'],
  wideTitles: [],
  isGlobal: true,
} as const;

const API_GROUPS: ReadonlyMap<string, string> = new Map([
  ['StatefulSet', 'apps/'],
  ['Deployment', 'apps/'],
  ['CronJob', 'batch/'],
  ['NetworkPolicy', 'networking.k8s.io/'],
  ['HorizontalPodAutoscaler', 'autoscaling/'],
]);

export interface Metadata {
  readonly name: string;
  readonly namespace?: string;
  readonly labels?: Document;
  readonly createdUs?: Us;
}

const stamp = ({ fleet }: Call, us: Us): string => `${isoText(fleet.startWallMs + us / MS).slice(0, 19)}Z`;

/** Kubernetes gives an age two or three digits. */
export function age({ fleet }: Call, sinceUs: Us): string {
  const seconds = Math.floor((fleet.world.nowUs - sinceUs) / SECOND);
  const [minutes, hours] = [Math.floor(seconds / 60), Math.floor(seconds / 3_600)];
  const rest = (shown: boolean, count: number, unit: string): string => (shown && count > 0 ? `${count}${unit}` : '');
  if (minutes < 2) return `${seconds}s`;
  if (hours < 3) return `${minutes}m${rest(minutes < 10, seconds % 60, 's')}`;
  return hours < 48
    ? `${hours}h${rest(hours < 8, minutes % 60, 'm')}`
    : `${Math.floor(hours / 24)}d${rest(hours < 192, hours % 24, 'h')}`;
}

export function head(call: Call, kind: string, { name, namespace, labels, createdUs = 0 }: Metadata): Document {
  const metadata = { creationTimestamp: stamp(call, createdUs), labels, name, namespace };
  return { apiVersion: `${API_GROUPS.get(kind) ?? ''}v1`, kind, metadata };
}

/** A field of a patch, beside which only the `others` may stand: the model would ignore any more. */
export function only({ args }: Call, value: unknown, name: string, ...others: readonly string[]): unknown {
  const strange = namesOf(value).find((each) => each !== name && !others.includes(each));
  return strange === undefined ? valueAt(value, name) : gap(args, `a patch of ${strange}`);
}

export interface PodFacts {
  /** As the column STATUS has it. */
  readonly phase: string;
  readonly ready: boolean;
  readonly isRunning: boolean;
  readonly restarts: number;
  readonly diedUs: Us;
  readonly container: Document;
  readonly machine: Machine | null;
  readonly nodeName: string | undefined;
  /** The claim that its data lies on. */
  readonly claim: string | undefined;
}

export function podResource(call: Call, metadata: Metadata, pod: PodFacts): Resource {
  const { name, createdUs = 0 } = metadata;
  const { phase, ready, machine, container, nodeName } = pod;
  const state = pod.isRunning
    ? { running: { startedAt: stamp(call, machine?.startedUs ?? 0) } }
    : { waiting: { reason: phase } };
  const podIP = machine === null ? undefined : addressOf(machine);
  const status = {
    conditions: [{ status: ready ? 'True' : 'False', type: 'Ready' }],
    containerStatuses: [{ ...container, ready, restartCount: pod.restarts, state }],
    phase:
      phase === 'Evicted' ? 'Failed' : /^(Pending|ContainerCreating|ImagePull)/.test(phase) ? 'Pending' : 'Running',
    podIP,
  };
  const restarts = pod.restarts === 0 ? '0' : `${pod.restarts} (${age(call, pod.diedUs)} ago)`;
  const place = [podIP ?? '<none>', nodeName ?? '<none>', '<none>', '<none>'];
  const volumes =
    pod.claim === undefined ? undefined : [{ name: 'data', persistentVolumeClaim: { claimName: pod.claim } }];
  return {
    name,
    document: { ...head(call, 'Pod', metadata), spec: { containers: [container], nodeName, volumes }, status },
    cells: [name, ready ? '1/1' : '0/1', phase, restarts, age(call, createdUs), ...place],
  };
}

/** A claim is bound to the disk of a host. */
export function claimResource(call: Call, metadata: Metadata, { id, disk }: Machine): Resource {
  const [storage, volumeName] = [`${Math.ceil(disk.capacityBytes / 1_073_741_824)}Gi`, `pvc-${id}`];
  return {
    name: metadata.name,
    document: {
      ...head(call, 'PersistentVolumeClaim', metadata),
      spec: {
        accessModes: ['ReadWriteOnce'],
        resources: { requests: { storage } },
        storageClassName: 'gp3',
        volumeMode: 'Filesystem',
        volumeName,
      },
      status: { accessModes: ['ReadWriteOnce'], capacity: { storage }, phase: 'Bound' },
    },
    cells: [metadata.name, 'Bound', volumeName, storage, 'RWO', 'gp3', '<unset>', age(call, 0), 'Filesystem'],
    describe: () => ['StorageClass:  gp3', 'Status:        Bound', `Capacity:      ${storage}`, 'Access Modes:  RWO'],
  };
}

/** What `kubectl describe` says of a deployment or a stateful set. */
export function workloadLines(
  desired: number,
  updated: number,
  total: number,
  ready: number,
  container: string,
  image: string,
): string[] {
  return [
    `Replicas:      ${desired} desired | ${updated} updated | ${total} total | ${ready} available | ${Math.max(0, desired - ready)} unavailable`,
    'Pod Template:',
    '  Containers:',
    `   ${container}:`,
    `    Image:  ${image}`,
  ];
}

export function nodeResource(call: Call, name: string, status: string): Resource {
  const kubeletVersion = 'v1.34.0';
  const document = {
    ...head(call, 'Node', { name }),
    spec: status.endsWith('SchedulingDisabled') ? { unschedulable: true } : {},
    status: {
      conditions: [{ status: status.startsWith('Ready') ? 'True' : 'Unknown', type: 'Ready' }],
      nodeInfo: { kubeletVersion },
    },
  };
  return { name, document, cells: [name, status, '<none>', age(call, 0), kubeletVersion] };
}

export function eventResources(call: Call, namespace: string, events: readonly PodEvent[]): Resource[] {
  return events.map(({ atUs, pod, type, reason, message }, at) => ({
    name: `${pod}.${at}`,
    document: {
      ...head(call, 'Event', { name: `${pod}.${at}`, namespace, createdUs: atUs }),
      involvedObject: { kind: 'Pod', name: pod },
      lastTimestamp: stamp(call, atUs),
      message,
      reason,
      type,
    },
    cells: [age(call, atUs), type, reason, `pod/${pod}`, message],
  }));
}
