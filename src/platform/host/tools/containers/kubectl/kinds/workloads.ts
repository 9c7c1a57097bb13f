import { valueAt } from '../../../../documents.ts';
import type { Kubernetes } from '../../../../kubernetes/kubernetes.ts';
import type { Autoscaler, Template, Workload } from '../../../../kubernetes/objects.ts';
import { conditionsOf, isActive, isRolledOut } from '../../../../kubernetes/rollout.ts';
import { type Call, fail, gap } from '../../../../tool.ts';
import type { Resource } from '../api.ts';
import { age, flag, head, invalid, metadataOf, only, quantity, replicaCount, set } from './fields.ts';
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
    const text = (each: Template): string =>
      JSON.stringify([containerDocument(container, each, workload), each.restartedUs, each.unset ?? []]);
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
        paused: workload.isPaused || undefined,
        replicas,
        selector: { matchLabels: { [cluster.naming.appLabel]: workload.app } },
        template: { spec: { containers: [containerDocument(container, template, workload)] } },
        updateStrategy: isSet ? updateDocument(workload) : undefined,
      },
      status: {
        availableReplicas: ready.length,
        conditions: isSet ? undefined : conditionsOf(workload, cluster.world.nowUs),
        readyReplicas: ready.length,
        replicas: pods.length,
        updatedReplicas,
      },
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
    scale: (count) => scale(call, workload, count),
    patch: (patch) => patchWorkload(call, workload, patch, revise),
    setEnv: (variables) =>
      revise({ env: withVariables(template, variables), unset: unsetAfter(call, workload, variables) }),
    setImage: (wanted, image) =>
      wanted === container || wanted === '*'
        ? revise({ image })
        : fail(1, `error: unable to find container named "${wanted}"`),
    ...rolloutOf(cluster, workload),
  };
}

/** What the subcommands of `rollout` do. */
function rolloutOf(cluster: Kubernetes, workload: Workload): Partial<Resource> {
  const isSet = workload.kind === 'StatefulSet';
  const refuse = (why: string): never =>
    fail(1, `error: ${workload.kind.toLowerCase()}s.apps "${workload.name}" ${why}`);
  return {
    restart() {
      if (workload.isPaused) refuse("can't restart paused deployment (run rollout resume first)");
      cluster.restart(workload);
    },
    undo(revision) {
      if (workload.isPaused)
        fail(
          1,
          "error: you cannot rollback a paused deployment; resume it first with 'kubectl rollout resume' and try again",
        );
      if (revision === workload.revisions.at(-1)?.number)
        return `skipped rollback (current template already matches revision ${revision})`;
      return cluster.undo(workload, revision) ? 'rolled back' : fail(1, `error: ${noRevision(workload, revision)}`);
    },
    pause(isPaused) {
      if (isSet) refuse(`${isPaused ? 'pausing' : 'resuming'} is not supported`);
      if (!setPaused(workload, isPaused)) refuse(isPaused ? 'is already paused' : 'is not paused');
    },
    history: () => workload.revisions.map((each) => [each.number, each.template.image]),
    progress: () => (isSet ? setProgress(workload) : progress(cluster, workload)),
  };
}

function setPaused(workload: Workload, isPaused: boolean): boolean {
  workload.isPaused ??= false;
  workload.hasHeldRevision &&= isPaused;
  return set(workload, 'isPaused', isPaused);
}

function scale(call: Call, workload: Workload, given: unknown): boolean {
  const { isUnbounded, hosts, name } = workload;
  const count = replicaCount(call, given);
  if (isUnbounded === true && count > hosts.length) gap(call.args, `more than ${hosts.length} pods of ${name}`);
  return set(workload, 'replicas', count);
}

function noRevision({ kind, name }: Workload, revision: number): string {
  if (revision !== 0) return `unable to find specified revision ${revision} in history`;
  return kind === 'StatefulSet'
    ? 'no last revision to roll back to'
    : `no rollout history found for deployment "${name}"`;
}

/** A user's program also has the variables of its definition, which the template does not list. */
function unsetAfter(
  { fleet }: Call,
  { pods, template }: Workload,
  variables: ReadonlyMap<string, string | null>,
): string[] {
  const own = pods.flatMap(({ machine }) => (machine === null ? [] : (fleet.runtime.variablesOf?.(machine) ?? [])));
  const removed = own.filter((name) => variables.get(name) === null);
  return [...new Set([...(template.unset ?? []), ...removed])].filter(
    (name) => typeof variables.get(name) !== 'string',
  );
}

function withVariables({ env }: Template, variables: Iterable<readonly [string, string | null]>): Template['env'] {
  const all = [...new Map<string, string | null>([...env, ...variables])];
  return new Map(all.flatMap(([name, value]) => (value === null ? [] : [[name, value]])));
}

function patchWorkload(
  call: Call,
  workload: Workload,
  patch: unknown,
  revise: (changes: Partial<Template>) => boolean,
): boolean {
  const spec = only(call, patch, 'spec');
  if (workload.kind === 'StatefulSet' && valueAt(spec, 'updateStrategy') !== undefined)
    return patchUpdate(call, workload, patch);
  const template = only(call, spec, 'template', 'replicas', 'paused');
  const containers = only(call, only(call, template, 'spec', 'metadata'), 'containers');
  const [replicas = workload.replicas, paused = workload.isPaused === true] = [
    valueAt(spec, 'replicas'),
    valueAt(spec, 'paused'),
  ];
  // A changed annotation is the old way to restart the pods.
  const restarts = only(call, valueAt(template, 'metadata'), 'annotations') !== undefined;
  const changes = {
    ...(containers === undefined ? {} : patchedContainer(call, workload, containers)),
    ...(restarts && { restartedUs: call.fleet.world.nowUs }),
  };
  // A stateful set has no such field, and the API drops it.
  const isPaused = flag(paused) && workload.kind === 'Deployment';
  return [scale(call, workload, replicas), setPaused(workload, isPaused), revise(changes)].includes(true);
}

/** Containers are merged by their names: one of another name would be added, and lacks an image. */
function patchedContainer(call: Call, workload: Workload, given: unknown): Partial<Template> {
  const { kind, name, container, template } = workload;
  if (!Array.isArray(given) || given.length !== 1) return gap(call.args, 'a patch of anything but one container');
  if (only(call, given[0], 'name', 'resources', 'image', 'env') !== container)
    fail(1, `The ${kind} "${name}" is invalid: spec.template.spec.containers[0].image: Required value`);
  const { resources, image = template.image, env = [] } = given[0];
  const limits = only(call, resources, 'limits', 'requests');
  const [cpu, memory, requested] = [
    only(call, limits, 'cpu', 'memory'),
    valueAt(limits, 'memory'),
    valueAt(resources, 'requests', 'memory'),
  ];
  if (valueAt(resources, 'requests', 'cpu') !== undefined)
    call.mayDiffer?.('a request for CPU, which has no effect here,');
  if (requested !== undefined) workload.requestBytes = quantity(requested);
  const variables = (Array.isArray(env) ? env : gap(call.args, 'this patch of env')).map(
    (each) => [`${only(call, each, 'name', 'value')}`, `${valueAt(each, 'value')}`] as const,
  );
  return {
    image: String(image),
    env: withVariables(template, variables),
    limits: {
      milliCpu: cpu === undefined ? template.limits.milliCpu : Math.floor(quantity(cpu) * 1_000 + 0.5),
      bytes: memory === undefined ? template.limits.bytes : quantity(memory),
    },
  };
}

function progress({ world }: Kubernetes, workload: Workload): string {
  const { name, replicas, pods, template } = workload;
  const subject = `deployment "${name}"`;
  const counted = pods.filter((pod) => (workload.isStrict === true ? isActive(pod) : pod.phase !== 'Evicted'));
  if (isRolledOut({ ...workload, pods: counted })) return `${subject} successfully rolled out\n`;
  if (conditionsOf(workload, world.nowUs).some(({ reason }) => reason === 'ProgressDeadlineExceeded'))
    return `error: ${subject} exceeded its progress deadline\n`;
  const fresh = pods.filter((pod) => isActive(pod) && pod.template === template);
  const old = counted.length - fresh.length;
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
    remove() {
      cluster.autoscalers.splice(cluster.autoscalers.indexOf(autoscaler), 1);
      return () => true;
    },
    patch(patch) {
      const spec = only(call, patch, 'spec');
      const least = replicaCount(call, only(call, spec, 'minReplicas', 'maxReplicas') ?? minReplicas);
      const most = replicaCount(call, valueAt(spec, 'maxReplicas') ?? maxReplicas);
      if (most < least) invalid(most, 'must be greater than or equal to `minReplicas`');
      return [set(autoscaler, 'minReplicas', least), set(autoscaler, 'maxReplicas', most)].includes(true);
    },
  };
}
