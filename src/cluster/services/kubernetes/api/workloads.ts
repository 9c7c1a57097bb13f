import { valueAt } from '../../../host/documents.ts';
import { type Call, fail, gap } from '../../../host/tool.ts';
import type { Resource } from '../../../host/tools/containers/kubectl/api.ts';
import { age, head, only, workloadLines } from '../../../host/tools/containers/kubectl/resources.ts';
import type { Kubernetes } from '../kubernetes.ts';
import type { Amounts, Autoscaler, Template, Workload } from '../objects.ts';
import { isActive, isRolledOut } from '../rollout.ts';
import { invalid, mebibytes, metadataOf, quantity, replicaCount, set, soleAt } from './fields.ts';
import { containerDocument, containerOf } from './pods.ts';

export function workloadOf(call: Call, cluster: Kubernetes, workload: Workload): Resource {
  const { kind, name, container, replicas, template } = workload;
  const pods = workload.pods.filter(isActive);
  const ready = pods.filter((pod) => pod.ready);
  const updatedReplicas = pods.filter((pod) => pod.template === template).length;
  const counts = kind === 'Deployment' ? [`${updatedReplicas}`, `${ready.length}`] : [];
  const revise = (changes: Partial<Template>): boolean => {
    const next = { ...template, ...changes };
    const [before, after] = [template, next].map((each) => JSON.stringify(containerDocument(container, each)));
    if (before !== after) cluster.revise(workload, next);
    return before !== after;
  };
  return {
    name,
    document: {
      ...head(call, kind, metadataOf(name, workload.app)),
      spec: { replicas, template: { spec: { containers: [containerDocument(container, template)] } } },
      status: { availableReplicas: ready.length, readyReplicas: ready.length, replicas: pods.length, updatedReplicas },
    },
    cells: [name, `${ready.length}/${replicas}`, ...counts, age(call, 0), container, template.image],
    container: () => containerOf(ready[0] ?? pods[0] ?? fail(1, 'error: timed out waiting for the condition')),
    describe: () => [
      ...workloadLines(replicas, updatedReplicas, pods.length, ready.length, container, template.image),
      '    Limits:',
      `      cpu:     ${template.limits.milliCpu}m`,
      `      memory:  ${mebibytes(template.limits.bytes)}`,
      '    Environment:',
      ...[...template.env].map(([variable, value]) => `      ${variable}:  ${value}`),
    ],
    scale: (count) => set(workload, 'replicas', replicaCount(call, count)),
    patch: (patch) => revise({ limits: patchedLimits(call, workload, patch) }),
    setEnv: (variables) => revise({ env: new Map([...template.env, ...variables]) }),
    setImage: (wanted, image) =>
      wanted === container || wanted === '*'
        ? revise({ image })
        : fail(1, `error: unable to find container named "${wanted}"`),
    restart: () => cluster.restart(workload),
    undo(revision) {
      if (cluster.undo(workload, revision)) return;
      fail(
        1,
        revision === 0
          ? `error: no rollout history found for deployment "${name}"`
          : `error: unable to find specified revision ${revision} in history`,
      );
    },
    history: () => workload.revisions.map((each) => [each.number, each.template.image]),
    progress: () => progress(workload),
  };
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
  const { kind, name, replicas, pods, template } = workload;
  const subject = `${kind.toLowerCase()} "${name}"`;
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
      ...head(call, 'HorizontalPodAutoscaler', metadataOf(name)),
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
