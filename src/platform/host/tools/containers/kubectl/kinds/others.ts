import type { Machine } from '../../../../../../sim/host/machine.ts';
import { addressOf } from '../../../../host-fleet.ts';
import type { Kubernetes } from '../../../../kubernetes/kubernetes.ts';
import type { CronJob, Node, Workload } from '../../../../kubernetes/objects.ts';
import { type Call, fail } from '../../../../tool.ts';
import { coresOf, cpuUse, readCpu } from '../../../processes/cpu-reading.ts';
import { memoryOf } from '../../../processes/process-table.ts';
import type { Resource } from '../api.ts';
import { age, flag, head, mebibytes, metadataOf, quantity, set, soleAt, stamp } from './fields.ts';

export const KUBELET_VERSION = 'v1.34.0';

/** A pod with disks of its own has a claim for each. */
function boundClaims({ name: set, claims, hosts }: Workload) {
  return claims.flatMap((name, place) => {
    const { id, disk } = hosts[place] as Machine;
    const own = (disk.journal?.ownDisks ?? []).filter((each) => !each.name.startsWith('/'));
    if (own.length === 0)
      return [{ name, volumeName: `pvc-${id}`, disk: disk as { capacityBytes: number }, grow: disk.grow.bind(disk) }];
    return own.map((each) => ({
      name: `${each.name}-${set}-${place}`,
      volumeName: `pvc-${id}-${each.name}`,
      disk: each,
      grow: (bytes: number): void => void Object.assign(each, { capacityBytes: bytes }),
    }));
  });
}

/** A claim is bound to the disk of a host, whose file system grows with it at once. */
export function claimsOf(call: Call, { naming }: Kubernetes, workload: Workload): Resource[] {
  const { app } = workload;
  return boundClaims(workload).map(({ name, volumeName, disk, grow }) => {
    const patch = (given: unknown): boolean => {
      const before = disk.capacityBytes;
      const bytes = quantity(soleAt(call, given, 'spec', 'resources', 'requests', 'storage'));
      if (bytes < before)
        fail(
          1,
          `The PersistentVolumeClaim "${name}" is invalid: spec.resources.requests.storage: Forbidden: field can not be less than status.capacity`,
        );
      grow(bytes);
      return bytes > before;
    };
    const storage = `${Math.ceil(disk.capacityBytes / 1_073_741_824)}Gi`;
    return {
      name,
      patch,
      document: {
        ...head(call, 'PersistentVolumeClaim', metadataOf(naming, name, app)),
        spec: {
          accessModes: ['ReadWriteOnce'],
          resources: { requests: { storage } },
          storageClassName: 'gp3',
          volumeMode: 'Filesystem',
          volumeName,
        },
        status: { accessModes: ['ReadWriteOnce'], capacity: { storage }, phase: 'Bound' },
      },
      cells: [name, 'Bound', volumeName, storage, 'RWO', 'gp3', '<unset>', age(call, 0), 'Filesystem'],
      describe: () => ['StorageClass:  gp3', 'Status:        Bound', `Capacity:      ${storage}`, 'Access Modes:  RWO'],
    };
  });
}

export function nodeOf(call: Call, cluster: Kubernetes, node: Node): Resource {
  const { machine, isCordoned, hasMemoryPressure } = node;
  const { name, powered } = machine;
  const conditions = [
    { status: hasMemoryPressure ? 'True' : 'False', type: 'MemoryPressure' },
    { status: powered ? 'True' : 'Unknown', type: 'Ready' },
  ];
  const capacity = { cpu: `${node.capacity.milliCpu}m`, memory: mebibytes(node.capacity.bytes) };
  const addresses = [{ address: addressOf(machine), type: 'InternalIP' }];
  const pods = cluster.pods.filter((pod) => pod.node === node);
  const status = `${powered ? 'Ready' : 'NotReady'}${isCordoned ? ',SchedulingDisabled' : ''}`;
  return {
    name,
    document: {
      ...head(call, 'Node', { name }),
      spec: isCordoned ? { unschedulable: true } : {},
      status: { addresses, allocatable: capacity, capacity, conditions, nodeInfo: { kubeletVersion: KUBELET_VERSION } },
    },
    cells: [name, status, '<none>', age(call, 0), KUBELET_VERSION, addressOf(machine)],
    describe: () => [
      `Taints:        ${hasMemoryPressure ? 'node.kubernetes.io/memory-pressure:NoSchedule' : '<none>'}`,
      `Unschedulable: ${isCordoned}`,
      'Conditions:',
      ...conditions.map((each) => `  ${each.type.padEnd(16)} ${each.status}`),
      `Allocatable:\n  cpu:     ${capacity.cpu}\n  memory:  ${capacity.memory}`,
      `Non-terminated Pods:  (${pods.length} in total)`,
      ...pods.map((pod) => `  ${pod.name}`),
      `Allocated resources:\n  memory  ${mebibytes(pods.reduce((sum, pod) => sum + pod.workload.requestBytes, 0))}`,
    ],
    patch: (patch) => set(node, 'isCordoned', flag(soleAt(call, patch, 'spec', 'unschedulable'))),
    measure: () => measureNode(call, cluster, node),
  };
}

/** Where the programs do not say what they use, the figures are those of the node's own CPU and memory. */
function measureNode({ fleet }: Call, cluster: Kubernetes, node: Node): () => string[] {
  const { machine, capacity } = node;
  const before = readCpu(fleet, machine);
  const percent = (part: number, whole: number): string => `${Math.floor((part * 100) / whole)}%`;
  return () => {
    const own = Math.ceil(cpuUse(machine, before, readCpu(fleet, machine)).all.user * 10 * coresOf(machine));
    const { milliCpu, bytes } =
      cluster.containers.usage === undefined ? { milliCpu: own, bytes: memoryOf(machine).used } : cluster.usageOn(node);
    const cells = [
      `${milliCpu}m`,
      percent(milliCpu, capacity.milliCpu),
      mebibytes(bytes),
      percent(bytes, capacity.bytes),
    ];
    return cells.map((cell) => (machine.powered ? cell : '<unknown>'));
  };
}

export function cronJobOf(call: Call, { naming }: Kubernetes, job: CronJob): Resource {
  const { name, isSuspended: suspend } = job;
  const [schedule, suspended] = [`0 ${job.hour} * * *`, suspend ? 'True' : 'False'];
  return {
    name,
    document: {
      ...head(call, 'CronJob', { ...metadataOf(naming, name), createdUs: Math.min(0, job.lastUs) }),
      spec: { schedule, suspend },
      status: { lastScheduleTime: stamp(call, job.lastUs) },
    },
    cells: [name, schedule, '<none>', suspended, '0', age(call, job.lastUs), age(call, Math.min(0, job.lastUs))],
    describe: () => [`Schedule:      ${schedule}`, `Suspend:       ${suspended}`],
    patch: (patch) => set(job, 'isSuspended', flag(soleAt(call, patch, 'spec', 'suspend'))),
    runNow: () => job.run(),
  };
}

export function eventsOf(call: Call, { naming: { namespace }, events }: Kubernetes): Resource[] {
  return events.map(({ atUs, pod, type, reason, message }, at) => ({
    name: `${pod}.${at}`,
    document: {
      ...head(call, 'Event', { name: `${pod}.${at}`, namespace, createdUs: atUs }),
      count: 1,
      involvedObject: { kind: 'Pod', name: pod },
      lastTimestamp: stamp(call, atUs),
      message,
      reason,
      type,
    },
    cells: [age(call, atUs), type, reason, `pod/${pod}`, message],
  }));
}
