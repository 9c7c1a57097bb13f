import type { Machine } from '../../../../sim/host/machine.ts';
import { MS, SECOND, type Us } from '../../../../sim/time.ts';
import { type Document, valueAt } from '../../documents.ts';
import { addressOf } from '../../host-fleet.ts';
import type { Pod, StatefulSet } from '../../stateful-set.ts';
import { type Call, fail, gap } from '../../tool.ts';
import { isoText } from '../../wall-time.ts';

/** An object of the API: those fields of the real one that the model knows, and its row in `kubectl get -o wide`. */
export interface Resource {
  readonly name: string;
  readonly document: Document;
  readonly cells: readonly string[];
  readonly pod?: Pod;
}

export interface Kind {
  /** Singular and plural as kubectl prints them, then what else may be typed. */
  readonly names: readonly [string, string, ...string[]];
  readonly titles: readonly string[];
  readonly wideTitles: readonly string[];
  readonly list: (call: Call, set: StatefulSet) => Resource[];
}

export const nodeOf = ({ fleet }: Call, { host }: Pod): Machine => fleet.world.machines[host] as Machine;
export const namespaceOf = ({ args }: Call): string => args.text('-n') ?? 'default';
const stamp = ({ fleet }: Call, us: Us): string => `${isoText(fleet.startWallMs + us / MS).slice(0, 19)}Z`;

/** Kubernetes gives an age two or three digits. */
function age({ fleet }: Call, sinceUs: Us): string {
  const seconds = Math.floor((fleet.world.nowUs - sinceUs) / SECOND);
  const [minutes, hours] = [Math.floor(seconds / 60), Math.floor(seconds / 3_600)];
  const rest = (shown: boolean, count: number, unit: string): string => (shown && count > 0 ? `${count}${unit}` : '');
  if (minutes < 2) return `${seconds}s`;
  if (hours < 3) return `${minutes}m${rest(minutes < 10, seconds % 60, 's')}`;
  return hours < 48
    ? `${hours}h${rest(hours < 8, minutes % 60, 'm')}`
    : `${Math.floor(hours / 24)}d${rest(hours < 192, hours % 24, 'h')}`;
}

function head(call: Call, set: StatefulSet, kind: string, name: string, createdUs: Us): Document {
  const metadata = {
    creationTimestamp: stamp(call, createdUs),
    labels: { app: set.name },
    name,
    namespace: set.namespace,
  };
  return { apiVersion: kind === 'StatefulSet' ? 'apps/v1' : 'v1', kind, metadata };
}

const containerOf = (set: StatefulSet, tag: string): Document => ({ image: `${set.image}:${tag}`, name: set.name });

function podResource(call: Call, set: StatefulSet, pod: Pod): Resource {
  const [name, node, phase] = [set.nameOf(pod), nodeOf(call, pod), set.phaseOf(pod)];
  const state =
    pod.startUs < 0 ? { running: { startedAt: stamp(call, node.startedUs) } } : { waiting: { reason: phase } };
  const status = {
    conditions: [{ status: pod.ready ? 'True' : 'False', type: 'Ready' }],
    containerStatuses: [{ ...containerOf(set, pod.tag), ready: pod.ready, restartCount: pod.restarts, state }],
    phase: phase === 'ContainerCreating' ? 'Pending' : 'Running',
    podIP: addressOf(node),
  };
  const restarts = pod.restarts === 0 ? '0' : `${pod.restarts} (${age(call, pod.diedUs)} ago)`;
  return {
    name,
    pod,
    document: {
      ...head(call, set, 'Pod', name, pod.createdUs),
      spec: { containers: [containerOf(set, pod.tag)], nodeName: node.name },
      status,
    },
    cells: [
      name,
      pod.ready ? '1/1' : '0/1',
      phase,
      restarts,
      age(call, pod.createdUs),
      addressOf(node),
      node.name,
      '<none>',
      '<none>',
    ],
  };
}

function setResource(call: Call, set: StatefulSet): Resource {
  const { name, pods, partition } = set;
  const [replicas, readyReplicas] = [pods.length, pods.filter((pod) => pod.ready).length];
  const updateStrategy = { ...(partition === null ? {} : { rollingUpdate: { partition } }), type: set.strategy };
  const spec = { replicas, template: { spec: { containers: [containerOf(set, set.tag)] } }, updateStrategy };
  const status = { readyReplicas, replicas, updatedReplicas: pods.filter((pod) => set.isUpdated(pod)).length };
  return {
    name,
    document: { ...head(call, set, 'StatefulSet', name, 0), spec, status },
    cells: [name, `${readyReplicas}/${replicas}`, age(call, 0), name, `${set.image}:${set.tag}`],
  };
}

function claimResource(call: Call, set: StatefulSet, pod: Pod): Resource {
  const [name, volumeName] = [`data-${set.nameOf(pod)}`, `pvc-${pod.host}`];
  const storage = `${Math.ceil(nodeOf(call, pod).disk.capacityBytes / 1_073_741_824)}Gi`;
  return {
    name,
    document: {
      ...head(call, set, 'PersistentVolumeClaim', name, 0),
      spec: { volumeName },
      status: { capacity: { storage }, phase: 'Bound' },
    },
    cells: [name, 'Bound', volumeName, storage, 'RWO', 'gp3', '<unset>', age(call, 0), 'Filesystem'],
  };
}

function events(call: Call, set: StatefulSet): Resource[] {
  return set.events.map(({ atUs, pod, type, reason, message }, at) => ({
    name: `${pod}.${at}`,
    document: {
      ...head(call, set, 'Event', `${pod}.${at}`, atUs),
      involvedObject: { kind: 'Pod', name: pod },
      lastTimestamp: stamp(call, atUs),
      message,
      reason,
      type,
    },
    cells: [age(call, atUs), type, reason, `pod/${pod}`, message],
  }));
}

export const PODS: Kind = {
  names: ['pod', 'pods', 'po'],
  titles: ['NAME', 'READY', 'STATUS', 'RESTARTS', 'AGE'],
  wideTitles: ['IP', 'NODE', 'NOMINATED NODE', 'READINESS GATES'],
  list: (call, set) => set.pods.map((pod) => podResource(call, set, pod)),
};
export const SETS: Kind = {
  names: ['statefulset.apps', 'statefulsets.apps', 'statefulset', 'statefulsets', 'sts'],
  titles: ['NAME', 'READY', 'AGE'],
  wideTitles: ['CONTAINERS', 'IMAGES'],
  list: (call, set) => [setResource(call, set)],
};
const KINDS: readonly Kind[] = [
  PODS,
  SETS,
  {
    names: ['persistentvolumeclaim', 'persistentvolumeclaims', 'pvc'],
    titles: ['NAME', 'STATUS', 'VOLUME', 'CAPACITY', 'ACCESS MODES', 'STORAGECLASS', 'VOLUMEATTRIBUTESCLASS', 'AGE'],
    wideTitles: ['VOLUMEMODE'],
    list: (call, set) => (set.volume === 'claim' ? set.pods.map((pod) => claimResource(call, set, pod)) : []),
  },
  {
    names: ['event', 'events', 'ev'],
    titles: ['LAST SEEN', 'TYPE', 'REASON', 'OBJECT', 'MESSAGE'],
    wideTitles: [],
    list: events,
  },
];

function isSelected({ args }: Call, { document }: Resource): boolean {
  const holds = (selector: string, read: (key: string) => unknown): boolean => {
    const [, key = '', relation, value] =
      /^([\w./-]+)(!=|==?)([\w.-]*)$/.exec(selector) ?? gap(args, `the selector ${selector}`);
    return (read(key) === value) === (relation !== '!=');
  };
  return (
    args.list('-l').every((each) => holds(each, (key) => valueAt(document, 'metadata', 'labels', key))) &&
    args.list('--field-selector').every((each) => holds(each, (key) => valueAt(document, ...key.split('.'))))
  );
}

/** What `TYPE [NAME...]` or `TYPE/NAME...` and the selectors of a call stand for, and how many were asked for by name. */
export function lookUp(
  call: Call,
  words: readonly string[],
  kinds = KINDS,
): { kind: Kind; found: Resource[]; named: number } {
  const { args, fleet } = call;
  const [type = '', name] = (words[0] ?? '').split('/');
  const kind =
    kinds.find(({ names }) => names.includes(type.toLowerCase())) ?? gap(args, `the resource type "${type}"`);
  const names = words.slice(name === undefined ? 1 : 0).map((word) => word.replace(`${type}/`, ''));
  const set = fleet.statefulSet;
  const all = set !== null && (args.has('-A') || namespaceOf(call) === set.namespace) ? kind.list(call, set) : [];
  const byName = (wanted: string): Resource =>
    all.find((each) => each.name === wanted) ??
    fail(1, `Error from server (NotFound): ${kind.names[1]} "${wanted}" not found`);
  return {
    kind,
    found: (names.length === 0 ? all : names.map(byName)).filter((each) => isSelected(call, each)),
    named: names.length,
  };
}
