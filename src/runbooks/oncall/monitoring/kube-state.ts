/** The metrics of kube-state-metrics that alert rules use most, under its names and labels. */
import type { Kubernetes } from '../../../platform/host/kubernetes/kubernetes.ts';
import type { Node, Pod, Workload } from '../../../platform/host/kubernetes/objects.ts';
import { conditionsOf, statusOf } from '../../../platform/host/kubernetes/rollout.ts';
import type { Sample } from '../../../platform/host/metrics-text.ts';
import { mixString } from '../../../sim/mix.ts';
import type { Us } from '../../../sim/time.ts';
import { sampleOf } from '../../../system/http/exposition.ts';

type Labels = Readonly<Record<string, string>>;
type Row = readonly [name: string, value: number | boolean, labels?: Labels];

/** kube-state-metrics has a series for a reason only while the reason holds. It never reads 0. */
export const PASSING_METRICS = ['waiting_reason', 'last_terminated_reason'].map(
  (name) => `kube_pod_container_status_${name}`,
);
const WAITING = /^(?:ContainerCreating|CrashLoopBackOff|ImagePullBackOff)$/;
const STATUSES = ['true', 'false', 'unknown'];

/** One series for each of the `values` of a label, of which the `present` one reads 1. */
const oneOf = (name: string, label: string, values: readonly string[], present: string, more: Labels = {}): Row[] =>
  values.map((value) => [name, value === present, { ...more, [label]: value }]);

function containerRows({ workload: { container }, phase, ready, restarts, lastState }: Pod): Row[] {
  const isWaiting = WAITING.test(phase);
  const rows: Row[] = [
    ['ready', ready],
    ['restarts_total', restarts],
    ['running', !isWaiting],
    ['waiting', isWaiting],
  ];
  if (isWaiting) rows.push(['waiting_reason', 1, { reason: phase }]);
  if (lastState !== '') rows.push(['last_terminated_reason', 1, { reason: lastState }]);
  return rows.map(([name, value, labels]) => [`container_status_${name}`, value, { ...labels, container }]);
}

function podRows(pod: Pod): Row[] {
  const { workload, phase, ready, node, name } = pod;
  const isPending = ['Pending', 'ContainerCreating', 'ImagePullBackOff'].includes(phase);
  const owner =
    workload.kind === 'StatefulSet'
      ? { owner_kind: workload.kind, owner_name: workload.name }
      : { owner_kind: 'ReplicaSet', owner_name: name.replace(/-\w+$/, '') };
  return [
    ['info', 1, node === null ? {} : { node: node.machine.name }],
    ['owner', 1, { ...owner, owner_is_controller: 'true' }],
    ...oneOf(
      'status_phase',
      'phase',
      ['Pending', 'Succeeded', 'Failed', 'Unknown', 'Running'],
      isPending ? 'Pending' : 'Running',
    ),
    // A pod without a node has neither the condition Ready nor a status of its container.
    ...(node === null ? [] : [...oneOf('status_ready', 'condition', STATUSES, String(ready)), ...containerRows(pod)]),
  ];
}

function workloadRows(workload: Workload, nowUs: Us): Row[] {
  const { kind, replicas, isPaused = false } = workload;
  const { all, updated, ready } = statusOf(workload);
  const common: Row[] = [
    ['status_replicas', all],
    ['status_replicas_ready', ready],
    ['status_replicas_available', ready],
    ['status_replicas_updated', updated],
  ];
  if (kind === 'StatefulSet') return [['replicas', replicas], ...common];
  return [
    ['spec_replicas', replicas],
    ['spec_paused', isPaused],
    ...common,
    ['status_replicas_unavailable', Math.max(replicas, all) - ready],
    ...conditionsOf(workload, nowUs).flatMap(({ type, status }) =>
      oneOf('status_condition', 'status', STATUSES, status.toLowerCase(), { condition: type }),
    ),
  ];
}

const nodeRows = ({ machine, isCordoned }: Node): Row[] => [
  ['spec_unschedulable', isCordoned],
  ...oneOf('status_condition', 'status', STATUSES, machine.powered ? 'true' : 'unknown', { condition: 'Ready' }),
];

export function kubeSamples({ naming: { namespace }, workloads, pods, nodes, world }: Kubernetes): Sample[] {
  const samplesOf = (kind: string, object: string, rows: readonly Row[], shared: Labels): Sample[] =>
    rows.map(([name, value, labels]) =>
      sampleOf(`kube_${kind}_${name}`, Number(value), { ...labels, ...shared, [kind]: object }),
    );
  // The successor of a stateful set's pod has the same name, and only this label tells their series apart.
  const uidOf = ({ name, createdUs }: Pod): string => (mixString(0, `${name} ${createdUs}`) >>> 0).toString(16);
  return [
    ...workloads.flatMap((each) =>
      samplesOf(each.kind.toLowerCase(), each.name, workloadRows(each, world.nowUs), { namespace }),
    ),
    ...pods.flatMap((pod) =>
      pod.isForgotten ? [] : samplesOf('pod', pod.name, podRows(pod), { namespace, uid: uidOf(pod) }),
    ),
    ...nodes.flatMap((node) => (node.isSpare ? [] : samplesOf('node', node.machine.name, nodeRows(node), {}))),
  ];
}
