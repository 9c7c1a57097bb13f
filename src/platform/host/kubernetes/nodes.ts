import type { Machine } from '../../../sim/host/machine.ts';
import type { Kubernetes } from './kubernetes.ts';
import type { Node, Pod } from './objects.ts';

/** The kubelet's default threshold of a hard eviction. */
const AVAILABLE_BYTES_MIN = 100 * 1_048_576;

function unrequestedBytes({ workloads }: Kubernetes, node: Node): number {
  let { bytes } = node.capacity;
  for (const { pods, requestBytes } of workloads) for (const pod of pods) if (pod.node === node) bytes -= requestBytes;
  return bytes;
}

function objection(cluster: Kubernetes, node: Node, pod: Pod): string {
  if (node.isCordoned) return 'node(s) were unschedulable';
  if (node.hasMemoryPressure) return 'node(s) had untolerated taint {node.kubernetes.io/memory-pressure: }';
  return unrequestedBytes(cluster, node) < pod.workload.requestBytes ? 'Insufficient memory' : '';
}

/** Gives a pending pod a host and the emptiest node, or notes why not. A host that is a node runs its own pod. */
export function schedule(cluster: Kubernetes, pod: Pod): void {
  const { nodes } = cluster;
  const { kind, hosts, claims, pods, startUs, pullUs = 0 } = pod.workload;
  const isClosed = (host: Machine): boolean =>
    nodes.some((node) => node.machine === host && (node.isCordoned || !host.powered));
  const place =
    kind === 'StatefulSet'
      ? pod.ordinal
      : hosts.findIndex((host) => !isClosed(host) && pods.every(({ machine }) => machine !== host));
  const machine = hosts[place];
  const own = nodes.find((node) => node.machine === machine);
  const fit = (own === undefined ? nodes : [own]).filter((node) => objection(cluster, node, pod) === '');
  if (machine === undefined && kind === 'Deployment' && claims.length === hosts.length) {
    cluster.note(pod, 'Warning', 'FailedAttachVolume', `Multi-Attach error for volume "${claims[0]}"`);
  } else if (machine === undefined || fit.length === 0) {
    const reasons = new Set(nodes.map((node) => objection(cluster, node, pod) || 'Too many pods'));
    cluster.note(
      pod,
      'Warning',
      'FailedScheduling',
      `0/${nodes.length} nodes are available: ${[...reasons].join(', ')}.`,
    );
  } else {
    pod.node = fit.reduce((best, node) =>
      unrequestedBytes(cluster, node) > unrequestedBytes(cluster, best) ? node : best,
    );
    pod.node.isSpare = false;
    pod.machine = machine;
    pod.phase = 'ContainerCreating';
    pod.dueUs =
      cluster.world.nowUs + startUs + (cluster.pulled.has(`${machine.id} ${pod.template.image}`) ? 0 : pullUs);
    if (place >= claims.length && !pod.workload.keepsDisks && machine.incarnation > 0 && !machine.isUp) {
      for (const file of machine.disk.files()) machine.disk.removeFile(file);
      machine.disk.syncNames();
    }
    cluster.note(
      pod,
      'Normal',
      'Scheduled',
      `Successfully assigned ${cluster.naming.namespace}/${pod.name} to ${pod.node.machine.name}`,
    );
    cluster.containers.onPlaced?.(machine);
  }
}

/** Kills what is above its limit, and evicts one pod of each node that is short of memory. */
export function enforceMemory(cluster: Kubernetes): void {
  const { pods } = cluster;
  for (const pod of pods) {
    if (cluster.usageOf(pod).bytes <= pod.template.limits.bytes) continue;
    pod.node?.machine.logLine(
      'kernel',
      'error',
      `Memory cgroup out of memory: Killed process (${pod.workload.container})`,
    );
    pod.machine?.reached('pod-oom-killed');
    pod.machine?.stop('oom-kill');
  }
  const excess = (pod: Pod): number => cluster.usageOf(pod).bytes - pod.workload.requestBytes;
  for (const node of cluster.nodes) {
    node.hasMemoryPressure = node.capacity.bytes - cluster.usageOn(node).bytes < AVAILABLE_BYTES_MIN;
    if (!node.hasMemoryPressure) continue;
    const [victim] = pods
      .filter((pod) => pod.node === node && pod.phase === 'Running')
      .sort(
        (left, right) =>
          Number(excess(right) > 0) - Number(excess(left) > 0) ||
          left.workload.priority - right.workload.priority ||
          excess(right) - excess(left),
      );
    if (victim !== undefined) evict(cluster, victim);
  }
}

function evict(cluster: Kubernetes, pod: Pod): void {
  cluster.note(pod, 'Warning', 'Evicted', 'The node was low on resource: memory.');
  pod.machine?.reached('pod-evicted');
  pod.machine?.stop('stop');
  // A stateful set needs the name for the successor.
  pod.phase = pod.workload.kind === 'StatefulSet' ? 'Terminating' : 'Evicted';
  pod.ready = false;
  pod.machine = null;
  pod.node = null;
}
