/** The metrics of kube-state-metrics that alert rules use most, under its names and labels. */
import type { Kubernetes } from '../../../platform/host/kubernetes/kubernetes.ts';
import type { Pod, Workload } from '../../../platform/host/kubernetes/objects.ts';
import { isActive } from '../../../platform/host/kubernetes/rollout.ts';
import type { Sample } from '../../../platform/host/metrics-text.ts';

type Row = readonly [name: string, value: number | boolean, labels?: Readonly<Record<string, string>>];

const WAITING = ['ContainerCreating', 'CrashLoopBackOff', 'ImagePullBackOff'] as const;

function podRows({ workload: { container }, phase, ready, restarts }: Pod): Row[] {
  const isPending = ['Pending', 'ContainerCreating', 'ImagePullBackOff'].includes(phase);
  return [
    ['status_ready', ready, { condition: 'true' }],
    ['status_ready', !ready, { condition: 'false' }],
    ['status_phase', isPending, { phase: 'Pending' }],
    ['status_phase', !isPending, { phase: 'Running' }],
    ['container_status_ready', ready, { container }],
    ['container_status_restarts_total', restarts, { container }],
    ...WAITING.map((reason): Row => ['container_status_waiting_reason', phase === reason, { container, reason }]),
  ];
}

function workloadRows({ kind, pods, replicas, template }: Workload): Row[] {
  const active = pods.filter(isActive);
  const ready = active.filter((pod) => pod.ready).length;
  const isSet = kind === 'StatefulSet';
  return [
    [isSet ? 'replicas' : 'spec_replicas', replicas],
    ['status_replicas', active.length],
    ['status_replicas_ready', ready],
    ['status_replicas_available', ready],
    ['status_replicas_updated', active.filter((pod) => pod.template === template).length],
    ...(isSet ? [] : [['status_replicas_unavailable', Math.max(replicas, active.length) - ready] as const]),
  ];
}

export function kubeSamples({ naming: { namespace }, workloads, pods }: Kubernetes): Sample[] {
  const samplesOf = (kind: string, object: string, rows: readonly Row[]): Sample[] =>
    rows.map(([name, value, labels]) => ({
      name: `kube_${kind}_${name}`,
      labels: Object.entries({ ...labels, namespace, [kind]: object }).sort(([one], [other]) => (one < other ? -1 : 1)),
      value: Number(value),
    }));
  return [
    ...workloads.flatMap((each) => samplesOf(each.kind.toLowerCase(), each.name, workloadRows(each))),
    ...pods.flatMap((pod) => samplesOf('pod', pod.name, podRows(pod))),
  ];
}
