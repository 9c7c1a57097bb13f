import type { Machine } from '../../../../../sim/host/machine.ts';
import { type Document, valueAt } from '../../../documents.ts';
import type { Pod, StatefulSet } from '../../../stateful-set.ts';
import { type Call, fail, gap } from '../../../tool.ts';
import { coresOf, cpuUse, readCpu } from '../../processes/cpu-reading.ts';
import { MIB, memoryOf, serverProcess } from '../../processes/process-table.ts';
import type { Api, Container, Resource } from './api.ts';
import {
  age,
  CLAIMS,
  claimResource,
  EVENTS,
  eventResources,
  head,
  type Metadata,
  NODES,
  nodeResource,
  only,
  PODS,
  podResource,
  SETS,
  workloadLines,
} from './resources.ts';

/** A cluster that runs the fleet's servers as one stateful set, each on a node of its own, or nothing at all. */
export function statefulSetApi(call: Call): Api {
  const set = call.fleet.statefulSet;
  if (set === null)
    return { namespace: '', kinds: [PODS, SETS, CLAIMS, EVENTS, NODES].map((kind) => ({ ...kind, list: () => [] })) };
  const { pods, namespace } = set;
  const claimOf = (pod: Pod): Resource =>
    claimResource(call, metadataOf(set, `data-${set.nameOf(pod)}`), nodeOf(call, pod));
  return {
    namespace,
    kinds: [
      { ...PODS, list: () => pods.map((pod) => podOf(call, set, pod)) },
      { ...SETS, list: () => [setResource(call, set)] },
      { ...CLAIMS, list: () => (set.volume === 'claim' ? pods.map(claimOf) : []) },
      { ...EVENTS, list: () => eventResources(call, namespace, set.events) },
      { ...NODES, list: () => pods.map((pod) => measuredNode(call, nodeOf(call, pod))) },
    ],
  };
}

const nodeOf = ({ fleet }: Call, { host }: Pod): Machine => fleet.world.machines[host] as Machine;
const metadataOf = (set: StatefulSet, name: string): Metadata => ({
  name,
  namespace: set.namespace,
  labels: { app: set.name },
});
const imageOf = (set: StatefulSet, tag: string): Document => ({ image: `${set.image}:${tag}`, name: set.name });

function containerOf(call: Call, { name }: StatefulSet, pod: Pod): Container {
  return { name, machine: nodeOf(call, pod), restarts: pod.restarts };
}

function podOf(call: Call, set: StatefulSet, pod: Pod): Resource {
  const [name, machine] = [set.nameOf(pod), nodeOf(call, pod)];
  const facts = {
    ...pod,
    phase: set.phaseOf(pod),
    isRunning: pod.startUs < 0,
    container: imageOf(set, pod.tag),
    machine,
    nodeName: machine.name,
    claim: set.volume === 'claim' ? `data-${name}` : undefined,
  };
  return {
    ...podResource(call, { ...metadataOf(set, name), createdUs: pod.createdUs }, facts),
    container: () => containerOf(call, set, pod),
    isReady: () => pod.ready,
    remove(isForced) {
      if (isForced) gap(call.args, '--force for a pod of a stateful set');
      set.deletePod(pod, `kubectl delete pod ${name}`);
      return () => pod.terminatingUs < 0;
    },
    measure() {
      const before = serverProcess(call.fleet, machine);
      return () => {
        const now = serverProcess(call.fleet, machine);
        if (now === null || now.pid !== before?.pid) return null;
        return [`${Math.ceil((now.cpuUs - before.cpuUs) / 1_000)}m`, `${Math.floor(now.bytes / MIB)}Mi`];
      };
    },
  };
}

function measuredNode(call: Call, node: Machine): Resource {
  const { fleet } = call;
  return {
    ...nodeResource(call, node.name, node.powered ? 'Ready' : 'NotReady'),
    measure() {
      const before = readCpu(fleet, node);
      return () => {
        const [{ user }, { used, total }] = [cpuUse(node, before, readCpu(fleet, node)).all, memoryOf(node)];
        const cells = [
          `${Math.ceil(user * 10 * coresOf(node))}m`,
          `${Math.floor(user)}%`,
          `${Math.floor(used / MIB)}Mi`,
          `${Math.floor((used * 100) / total)}%`,
        ];
        return cells.map((cell) => (node.powered ? cell : '<unknown>'));
      };
    },
  };
}

function setResource(call: Call, set: StatefulSet): Resource {
  const { name, pods, partition } = set;
  const [replicas, readyReplicas] = [pods.length, pods.filter((pod) => pod.ready).length];
  const updateStrategy = { ...(partition === null ? {} : { rollingUpdate: { partition } }), type: set.strategy };
  const spec = { replicas, template: { spec: { containers: [imageOf(set, set.tag)] } }, updateStrategy };
  const status = { readyReplicas, replicas, updatedReplicas: pods.filter((pod) => set.isUpdated(pod)).length };
  return {
    name,
    document: { ...head(call, 'StatefulSet', metadataOf(set, name)), spec, status },
    cells: [name, `${readyReplicas}/${replicas}`, age(call, 0), name, `${set.image}:${set.tag}`],
    container: () => containerOf(call, set, pods.find(({ ready }) => ready) ?? (pods[0] as Pod)),
    describe: () =>
      workloadLines(replicas, status.updatedReplicas, replicas, readyReplicas, name, `${set.image}:${set.tag}`),
    patch: (given) => patch(call, set, given),
    progress: () => progress(set),
    restart: () => set.restart(),
    undo(revision) {
      if (revision !== 0) gap(call.args, '--to-revision for a stateful set');
      if (!set.undo()) fail(1, 'error: no last revision to roll back to');
    },
    setImage(container, image) {
      if (container !== name && container !== '*') fail(1, `error: unable to find container named "${container}"`);
      const [, repository, tag = ''] = /^(.*):(v\d+\.\d+\.\d+)$/.exec(image) ?? [];
      if (repository !== set.image) gap(call.args, `an image other than ${set.image}:vN.N.N`);
      return set.setImage(tag);
    },
  };
}

/** A patch is merged into what is there: a partition stays unless the patch takes it out, and OnDelete allows none. */
function patch(call: Call, set: StatefulSet, given: unknown): boolean {
  const wanted = only(call, only(call, given, 'spec'), 'updateStrategy');
  const rolling = only(call, wanted, 'rollingUpdate', 'type');
  const type = valueAt(wanted, 'type') ?? set.strategy;
  const partition = rolling === null ? null : (only(call, rolling, 'partition') ?? set.partition);
  const invalid = (field: string, value: unknown, why: string): never =>
    fail(
      1,
      `The StatefulSet "${set.name}" is invalid: spec.updateStrategy${field}: Invalid value: ${JSON.stringify(value)}: ${why}`,
    );
  if (type !== 'OnDelete' && type !== 'RollingUpdate')
    return invalid('', type, "must be 'RollingUpdate' or 'OnDelete'");
  if (partition !== null && (typeof partition !== 'number' || !Number.isInteger(partition) || partition < 0)) {
    return invalid('.rollingUpdate.partition', partition, 'must be greater than or equal to 0');
  }
  if (type === 'OnDelete' && partition !== null) {
    return invalid(
      '.rollingUpdate',
      { Partition: partition, MaxUnavailable: null },
      "only allowed for updateStrategy 'RollingUpdate'",
    );
  }
  if (type === set.strategy && partition === set.partition) return false;
  set.strategy = type;
  set.partition = partition;
  return true;
}

function progress(set: StatefulSet): string {
  if (set.strategy === 'OnDelete') fail(1, 'error: rollout status is only available for RollingUpdate strategy type');
  const { pods, partition } = set;
  const [unready, updated] = [pods.filter((pod) => !pod.ready).length, pods.filter((pod) => set.isUpdated(pod)).length];
  if (unready > 0) return `Waiting for ${unready} pods to be ready...\n`;
  if (partition === null) {
    const state = updated < pods.length ? 'waiting for statefulset rolling update to' : 'statefulset rolling update';
    return `${state} complete ${updated} pods at revision ${set.name}-${set.tag}...\n`;
  }
  if (updated >= pods.length - partition)
    return `partitioned roll out complete: ${updated} new pods have been updated...\n`;
  return `Waiting for partitioned roll out to finish: ${updated} out of ${pods.length - partition} new pods have been updated...\n`;
}
