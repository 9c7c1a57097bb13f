import { valueAt } from '../../../../documents.ts';
import type { Kubernetes } from '../../../../kubernetes/kubernetes.ts';
import type { Autoscaler, Template, Workload } from '../../../../kubernetes/objects.ts';
import { isActive, isRolledOut } from '../../../../kubernetes/rollout.ts';
import type { Amounts } from '../../../../runtime.ts';
import { type Call, fail, gap } from '../../../../tool.ts';
import type { Resource } from '../api.ts';
import { age, head, invalid, metadataOf, only, quantity, replicaCount, set, soleAt } from './fields.ts';
import { containerDocument, containerOf, templateLines } from './pods.ts';
import { patchUpdate, setProgress, updateDocument } from './stateful-sets.ts';

export function workloadOf(call: Call, cluster: Kubernetes, workload: Workload): Resource {
  const { kind, name, container, replicas, template } = workload;
  const pods = workload.pods.filter(isActive);
  const ready = pods.filter((pod) => pod.ready);
  const updatedReplicas = pods.filter((pod) => pod.template === template).length;
  const isSet = kind === 'StatefulSet';
  const counts = isSet ? [] : [`${updatedReplicas}`, `${ready.length}`];
  const revise = (changes: Partial<Template>): boolean => {
    const next = { ...template, ...changes };
    const text = (each: Template): string => JSON.stringify([containerDocument(container, each), each.restartedUs]);
    // Pods that were made of an equal template are up to date again.
    const known = workload.revisions.findLast((each) => text(each.template) === text(next))?.template;
    if (known !== template) cluster.revise(workload, known ?? next);
    return known !== template;
  };
  return {
    name,
    document: {
      ...head(call, kind, metadataOf(cluster.naming, name, workload.app)),
      spec: {
        replicas,
        template: { spec: { containers: [containerDocument(container, template)] } },
        updateStrategy: isSet ? updateDocument(workload) : undefined,
      },
      status: { availableReplicas: ready.length, readyReplicas: ready.length, replicas: pods.length, updatedReplicas },
    },
    cells: [name, `${ready.length}/${replicas}`, ...counts, age(call, 0), container, template.image],
    container: () => containerOf(ready[0] ?? pods[0] ?? fail(1, 'error: timed out waiting for the condition')),
    describe: () => [
      `Replicas:      ${replicas} desired | ${updatedReplicas} updated | ${pods.length} total | ${ready.length} available | ${Math.max(0, replicas - ready.length)} unavailable`,
      'Pod Template:',
      '  Containers:',
      `   ${container}:`,
      `    Image:  ${template.image}`,
      ...templateLines(template),
    ],
    scale: (count) => set(workload, 'replicas', replicaCount(call, count)),
    patch: (patch) =>
      isSet && valueAt(patch, 'spec', 'template') === undefined
        ? patchUpdate(call, workload, patch)
        : revise({ limits: patchedLimits(call, workload, patch) }),
    setEnv: (variables) => revise({ env: new Map([...template.env, ...variables]) }),
    setImage: (wanted, image) =>
      wanted === container || wanted === '*'
        ? revise({ image })
        : fail(1, `error: unable to find container named "${wanted}"`),
    restart: () => cluster.restart(workload),
    undo: (revision) => void (cluster.undo(workload, revision) || fail(1, `error: ${noRevision(workload, revision)}`)),
    history: () => workload.revisions.map((each) => [each.number, each.template.image]),
    progress: () => (isSet ? setProgress(workload) : progress(workload)),
  };
}

function noRevision({ kind, name }: Workload, revision: number): string {
  if (revision !== 0) return `unable to find specified revision ${revision} in history`;
  return kind === 'StatefulSet'
    ? 'no last revision to roll back to'
    : `no rollout history found for deployment "${name}"`;
}

/** Containers are merged by their names: one of another name would be added, and lacks an image. */
function patchedLimits(call: Call, { kind, name, container, template }: Workload, patch: unknown): Amounts {
  const given = soleAt(call, patch, 'spec', 'template', 'spec', 'containers');
  if (!Array.isArray(given) || given.length !== 1) return gap(call.args, 'a patch of anything but one container');
  if (only(call, given[0], 'name', 'resources') !== container)
    fail(1, `The ${kind} "${name}" is invalid: spec.template.spec.containers[0].image: Required value`);
  const limits = only(call, valueAt(given[0], 'resources'), 'limits');
  const [cpu, memory] = [only(call, limits, 'cpu', 'memory'), valueAt(limits, 'memory')];
  return {
    milliCpu: cpu === undefined ? template.limits.milliCpu : Math.floor(quantity(cpu) * 1_000 + 0.5),
    bytes: memory === undefined ? template.limits.bytes : quantity(memory),
  };
}

function progress(workload: Workload): string {
  const { name, replicas, pods, template } = workload;
  const subject = `deployment "${name}"`;
  if (isRolledOut(workload)) return `${subject} successfully rolled out\n`;
  const fresh = pods.filter((pod) => isActive(pod) && pod.template === template);
  const old = pods.filter((pod) => pod.phase !== 'Evicted').length - fresh.length;
  const waiting = (what: string): string => `Waiting for ${subject} rollout to finish: ${what}...\n`;
  if (fresh.length < replicas) return waiting(`${fresh.length} out of ${replicas} new replicas have been updated`);
  if (old > 0) return waiting(`${old} old replicas are pending termination`);
  return waiting(`${fresh.filter(({ ready }) => ready).length} of ${replicas} updated replicas are available`);
}

const cpuMetric = (side: string, milliCpu: number): unknown => ({
  resource: { name: 'cpu', [side]: { averageValue: `${milliCpu}m` } },
  type: 'Resource',
});

export function autoscalerOf(call: Call, cluster: Kubernetes, autoscaler: Autoscaler): Resource {
  const { workload, minReplicas, maxReplicas, milliCpu } = autoscaler;
  const { name, kind, replicas, pods } = workload;
  const mean = Math.floor(pods.reduce((sum, pod) => sum + cluster.usageOf(pod).milliCpu, 0) / Math.max(1, replicas));
  return {
    name,
    document: {
      ...head(call, 'HorizontalPodAutoscaler', metadataOf(cluster.naming, name)),
      spec: { maxReplicas, metrics: [cpuMetric('target', milliCpu)], minReplicas, scaleTargetRef: { kind, name } },
      status: { currentMetrics: [cpuMetric('current', mean)], currentReplicas: replicas },
    },
    cells: [
      name,
      `${kind}/${name}`,
      `cpu: ${mean}m/${milliCpu}m`,
      `${minReplicas}`,
      `${maxReplicas}`,
      `${replicas}`,
      age(call, 0),
    ],
    patch(patch) {
      const spec = only(call, patch, 'spec');
      const least = replicaCount(call, only(call, spec, 'minReplicas', 'maxReplicas') ?? minReplicas);
      const most = replicaCount(call, valueAt(spec, 'maxReplicas') ?? maxReplicas);
      if (most < least) invalid(most, 'must be greater than or equal to `minReplicas`');
      return [set(autoscaler, 'minReplicas', least), set(autoscaler, 'maxReplicas', most)].includes(true);
    },
  };
}
